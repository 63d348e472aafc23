package io.muster.release;

import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The release that this node runs in one group. Thread-safe. */
public final class LocalRelease {

    private static final long BITS = (1L << 48) - 1;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final ApplicationCode code;
    private final String text;
    private volatile @Nullable CodeOutline active;
    private final LongSupplier nanoTime;
    private volatile long id;

    /**
     * Describes the code of one group.
     *
     * @param text what the configuration adds to the fingerprint
     * @param nanoTime the monotonic clock with which trials are timed
     */
    public LocalRelease(ApplicationCode code, String text, LongSupplier nanoTime) {
        this.code = code;
        this.text = text;
        this.nanoTime = nanoTime;
    }

    /** Returns the code of the group's handler. */
    public ApplicationCode code() {
        return code;
    }

    /** Returns the monotonic time. */
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** Returns the positive number of the release. The first call reads the application's files. */
    public long id() {
        if (id == 0) {
            id = idWith(code.fingerprint(), code.content());
        }
        return id;
    }

    private long idWith(long fingerprint, long content) {
        long hash = withText(fingerprint);
        // Mixes all bits of the hash, so that the names of two releases already differ in their first digits.
        return positive(content == 0 ? hash : new SplittableRandom(hash ^ content).nextLong());
    }

    /**
     * Returns whether an earlier version of Muster gave this build the number {@code release}. A call may take long.
     *
     * @param recorded the outline of that release without the configured text, or null
     */
    public boolean wasKnownAs(long release, @Nullable CodeOutline recorded) {
        // Equal files prove equal classes, whichever classes of Muster the recorded fingerprint covers.
        OptionalLong revealed = recorded == null ? OptionalLong.empty() : code.fingerprintIn(recorded);
        return revealed.stream().anyMatch(each -> hasSameFiles(release, each))
                || Stream.concat(Stream.of(code.fingerprint()), code.formerFingerprints().stream())
                        .anyMatch(each -> release == idWith(each, 0) || hasSameFiles(release, each));
    }

    private boolean hasSameFiles(long release, long fingerprint) {
        return release == idWith(fingerprint, code.content()) || release == idWith(fingerprint, code.formerContent());
    }

    /** Sets the outline of the active release while this node is on standby, or null if it is not known. */
    public void onActive(@Nullable CodeOutline outline) {
        active = outline;
        code.onActive(outline);
    }

    /** Returns a trial of this release with only those losses that need an operator's consent, and lack it. */
    public Trial unaccepted(Trial trial, ReleaseLedger ledger) {
        return trial.withoutDerived(active).without(ledger.consents(id()));
    }

    /** Returns the text that the configuration adds to the fingerprint of the code. */
    public String text() {
        return text;
    }

    private long withText(long fingerprint) {
        long hash = fingerprint;
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (each & 0xff)) * FNV_PRIME;
        }
        return hash;
    }

    private static long positive(long hash) {
        return Math.max(1, (hash ^ (hash >>> 32)) & BITS);
    }
}
