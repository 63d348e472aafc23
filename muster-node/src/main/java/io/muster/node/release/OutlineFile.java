package io.muster.node.release;

import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codes.NodeCodes;
import io.muster.log.ChecksumLayout;
import io.muster.log.LogDevice;
import io.muster.node.storage.NodeStorage;
import io.muster.node.telemetry.NodeLogger;
import io.muster.release.CodeOutline;
import io.muster.wire.FormatNumber;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The file with the code outlines of the builds that have written this node's data, by group and release.
 * Thread-safe.
 *
 * <pre>
 * file  = int32 CRC-32C of the rest, bool true (ignored), group, ...
 * group = int id, int active release, int count, (int release, bin outline), ...
 * </pre>
 *
 * <p>The entry with the negated number of a release holds its label in UTF-8, instead of an outline. The entry with
 * that number plus 2^48 holds the fingerprint of a release that has no label, and the process that
 * recorded it, as two int64. Earlier versions have also written an empty entry with that number plus 2^49. The entry
 * 2^50 + 1 holds the name of the group in UTF-8. The entry 2^50 + 2 has one byte: the {@link FormatNumber} of the last
 * build that has run the active release on this node, or 0 for any number below 7.
 *
 * <p>A missing or damaged file counts as empty, and the earlier builds are then unknown.
 */
public final class OutlineFile {
    /** The pseudo release id under which the outline of the most recently started build is stored. */
    static final long LAST_BUILD = 0;

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final String NAME = "code-outlines";
    private static final int BYTES_MAX = 64 << 20;
    private static final int OUTLINES_MAX = 24;
    private static final long FINGERPRINT = 1L << 48;
    private static final long GROUP_NAME = (1L << 50) + 1;
    private static final long FORMAT = GROUP_NAME + 1;

    /** The format number of the release that has begun to record the names of groups. */
    private static final int FORMAT_WITH_NAMES = 7;

    private static final class Group {
        private final SequencedMap<Long, byte[]> outlines = new LinkedHashMap<>();
        private long active;
    }

    private final LogDevice files;
    private final Map<Integer, Group> groups = new TreeMap<>();
    /** The groups whose names the file had at the start. */
    private final Set<Integer> named = new HashSet<>();

    private byte[] stored = {};

    /** Reads the file of a node whose storage has just been opened. */
    public OutlineFile(NodeStorage storage) {
        this.files = storage.files();
        if (files.exists(NAME)) {
            read();
        }
        groups.keySet().stream().filter(group -> name(group) != null).forEach(named::add);
    }

    private void read() {
        try {
            byte[] content = ChecksumLayout.FIRST.read(files, NAME, BYTES_MAX);
            if (content == null || content.length == 0) {
                return;
            }
            Unpacker in = new Unpacker(content);
            var _ = in.bool();
            while (!in.isAtEnd()) {
                Group group = of(in.integer(1, Integer.MAX_VALUE));
                group.active = in.integer();
                for (long left = in.integer(); left > 0; left--) {
                    group.outlines.put(in.integer(), in.binary());
                }
            }
            stored = content;
        } catch (UncheckedIOException e) {
            // Fails instead of ignoring the file: a later read may succeed, and without the outlines a changed type
            // could be misread.
            StorageException failure = new StorageException(
                    StorageException.Reason.FAILED,
                    Outcome.DEFINITE,
                    NAME + " at offset 0: cannot read the record of earlier builds (" + e.getMessage()
                            + "): check the disk, and start this node again",
                    null);
            failure.initCause(e);
            throw failure;
        }
    }

    private Group of(int group) {
        return groups.computeIfAbsent(group, _ -> new Group());
    }

    /** Returns the group's active release as this node last recorded it, or 0. */
    synchronized long active(int group) {
        return of(group).active;
    }

    /** Returns the encoded outline of a release, or null. */
    synchronized byte @Nullable [] get(int group, long release) {
        return of(group).outlines.get(release);
    }

    /** Returns the label of a release, or null. */
    public @Nullable String label(int group, long release) {
        byte[] label = release > 0 ? get(group, -release) : null;
        return label == null ? null : new String(label, StandardCharsets.UTF_8);
    }

    /** Returns the name of a group of the application, or null if it is not recorded. */
    @Nullable
    String name(int group) {
        byte[] name = get(group, GROUP_NAME);
        return name == null ? null : new String(name, StandardCharsets.UTF_8);
    }

    /** Returns the recorded names of the groups by id. */
    public synchronized Map<Integer, String> names() {
        return named.stream().collect(Collectors.toMap(group -> group, group -> Objects.requireNonNull(name(group))));
    }

    /** Adds the name of a group, which is durable after the next {@link #save}. */
    void putName(int group, String name) {
        put(group, GROUP_NAME, name.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the format number of the last build that has run the active release on this node. The answer is recorded,
     * because this start removes the evidence for it.
     */
    int format(int group) {
        byte[] known = get(group, FORMAT);
        int format = known != null ? known[0] : named.contains(group) ? FORMAT_WITH_NAMES : 0;
        putFormat(group, format);
        return format;
    }

    /** Records the result of {@link #format}, which is durable after the next {@link #save}. */
    synchronized void putFormat(int group, int format) {
        of(group).outlines.put(FORMAT, new byte[] {(byte) format});
    }

    /** Returns the test of whether this node's build applies a named write as a release did. */
    public Predicate<String> appliesLike(int group, long release) {
        byte[] own = get(group, LAST_BUILD);
        byte[] other = get(group, release);
        if (own == null || other == null) {
            return _ -> false;
        }
        CodeOutline ofBuild = CodeOutline.decode(own);
        CodeOutline ofRelease = CodeOutline.decode(other);
        return write -> ofBuild.appliesLike(ofRelease, write);
    }

    /** Adds the label of a release, which is durable after the next {@link #save}. */
    void putLabel(int group, long release, String label) {
        put(group, -release, label.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the fingerprint of a release's code if {@code process}, which ran it, has recorded that, or else 0. */
    long fingerprint(int group, long release, long process) {
        byte[] known = get(group, release + FINGERPRINT);
        return known == null || ByteBuffer.wrap(known).getLong(Long.BYTES) != process
                ? 0
                : ByteBuffer.wrap(known).getLong();
    }

    /**
     * Keeps the fingerprint of the last build, which this start is about to overwrite, if that build is the active
     * release of a version without labels. The outlines of that version often cannot prove a write unchanged.
     */
    void keepFingerprint(int group, long lastProcess, LongSupplier ofLastBuild) {
        long active = active(group);
        byte[] outline = active == 0 || label(group, active) != null ? null : get(group, active);
        if (outline != null && Arrays.equals(outline, get(group, LAST_BUILD))) {

            put(
                    group,
                    active + FINGERPRINT,
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(ofLastBuild.getAsLong())
                            .putLong(lastProcess)
                            .array());
            save();
        }
    }

    /** Adds an outline, which is durable after the next {@link #save}. */
    synchronized void put(int group, long release, byte[] outline) {
        Group known = of(group);
        known.outlines.putLast(release, outline);
        if (known.outlines.size() > OUTLINES_MAX) {
            known.outlines.keySet().stream()
                    .filter(each -> Math.abs(each) % FINGERPRINT != known.active && each != LAST_BUILD)
                    .filter(each -> each != GROUP_NAME && each != FORMAT)
                    .findFirst()
                    .ifPresent(known.outlines::remove);
        }
    }

    /** Records the active release of a group. */
    synchronized void onActive(int group, long release) {
        if (of(group).active != release) {
            of(group).active = release;
            save();
        }
    }

    /** Replaces the file if it has changed. A failure is only logged, so that a node with a full disk can start. */
    synchronized void save() {
        Packer out = new Packer();
        out.bool(true);
        groups.forEach((id, group) -> {
            out.integer(id);
            out.integer(group.active);
            out.integer(group.outlines.size());
            group.outlines.forEach((release, outline) -> {
                out.integer(release);
                out.binary(outline);
            });
        });
        byte[] content = out.toByteArray();
        try {
            if (!Arrays.equals(content, stored)) {
                ChecksumLayout.FIRST.replace(files, NAME, content);
                stored = content;
            }
        } catch (UncheckedIOException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.LOG_FAILED
                            + " cannot record this node's build, so the next start may overlook a changed type: "
                            + e.getMessage());
        }
    }
}
