package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.apply.entry.Envelope;
import io.muster.codec.msgpack.Digests;
import io.muster.platform.KeyedRandom;
import io.muster.scope.ReplayScope;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The {@link ApplyContext} of one command, derived from the entry, the group's secret and the log time. */
public final class EntryContext extends ReplayScope implements ApplyContext {

    // The numbers of this context's own sequences. Those of the scope are not negative.
    private static final int RANDOM = -1;
    private static final int UUIDS = -2;

    private final long index;
    private final long term;
    private final String group;
    private final long millis;
    private final CommandId commandId;
    /**
     * Derives from the group and the log index. Without a secret, it alone seeds the values, as on nodes below
     * format 2.
     */
    private final long seed;

    private byte[] secret = GroupSecret.NONE.bytes();
    private long salt;
    private boolean keepsEvents;
    private @Nullable RandomGenerator random;
    private @Nullable RandomGenerator uuidBits;
    private int uuids;
    private List<Object> notices = List.of();

    public EntryContext(long index, long term, String group, long groupSeed, long millis, CommandId commandId) {
        this.index = index;
        this.term = term;
        this.group = group;
        this.millis = millis;
        this.commandId = commandId;
        this.seed = Digests.then(groupSeed, index);
    }

    /** Makes the values depend on the group's secret, and on a random number from the log. */
    EntryContext keyedBy(GroupSecret groupSecret, long logged) {
        secret = groupSecret.bytes();
        salt = logged;
        return this;
    }

    /** Sets whether the entry has the mark of {@link Envelope#markKeepingEvents}. */
    EntryContext keepingEvents(boolean marked) {
        keepsEvents = marked;
        return this;
    }

    @Override
    public boolean keepsEvents() {
        return keepsEvents;
    }

    @Override
    protected boolean hasShallowJson() {
        // The mark for events shows that all members have format 7. The results of a service never depend on the
        // limits.
        return term > 0 && !keepsEvents && !group.startsWith("muster-");
    }

    @Override
    protected boolean isSharedWithOlder() {
        // Releases without secrets have written only entries without one. A migration has no term, and no result.
        return secret.length == 0 && term > 0;
    }

    @Override
    protected boolean hasOldLimits() {
        // A service has no secret, and its results never depend on the limits.
        return term > 0 && !GroupSecret.allowsAllValues(secret) && !group.startsWith("muster-");
    }

    @Override
    public boolean allowsWork() {
        return GroupSecret.allowsWork(secret);
    }

    @Override
    protected RandomGenerator newSequence(int number) {
        return new KeyedRandom(secret, seed, salt, millis, number);
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public String group() {
        return group;
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(millis);
    }

    @Override
    public CommandId commandId() {
        return commandId;
    }

    @Override
    public RandomGenerator random() {
        RandomGenerator present = random;
        if (present == null) {
            present = secret.length == 0 ? new SeededRandom(seed) : newSequence(RANDOM);
            random = present;
        }
        return present;
    }

    /**
     * Returns a version 7 UUID (RFC 9562) that is the same on every replica. It consists of the 48-bit leader timestamp
     * from the log, a per-entry counter, and 62 random bits.
     */
    @Override
    public UUID nextUuid() {
        int counter = uuids++;
        long high = (millis << 16) | 0x7000L | (counter & 0xFFFL);
        if (uuidBits == null && secret.length > 0) {
            uuidBits = newSequence(UUIDS);
        }
        long bits = uuidBits == null ? Digests.then(~seed, counter) : uuidBits.nextLong();
        return new UUID(high, 0x8000_0000_0000_0000L | (bits >>> 2));
    }

    @Override
    public void publish(Object notice) {
        Objects.requireNonNull(notice, "notice");
        if (notices.isEmpty()) {
            notices = new ArrayList<>(2);
        }
        notices.add(notice);
    }

    void discardNoticesFrom(int position) {
        notices = new ArrayList<>(notices.subList(0, position));
    }

    /** Returns the objects that the command passed to {@link #publish}, in order. */
    List<Object> notices() {
        return notices;
    }

    /** A SplitMix64 generator, which yields the same values for the same seed on every JVM. */
    private static final class SeededRandom implements RandomGenerator {
        private static final long GOLDEN = 0x9E3779B97F4A7C15L;
        private long state;

        SeededRandom(long seed) {
            this.state = seed;
        }

        @Override
        public long nextLong() {
            long value = Digests.mix(state);
            state += GOLDEN;
            return value;
        }
    }
}
