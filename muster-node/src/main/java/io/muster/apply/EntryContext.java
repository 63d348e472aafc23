package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.CommandId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The {@link ApplyContext} of one command, derived from the entry, the group and the log time. */
final class EntryContext implements ApplyContext {
    private final long index;
    private final long term;
    private final String group;
    private final long millis;
    private final CommandId commandId;
    /** The seed of the random numbers and UUIDs, derived from the group and the log index. */
    private final long seed;

    private @Nullable RandomGenerator random;
    private int uuids;
    private List<Object> notices = List.of();

    EntryContext(long index, long term, String group, long groupSeed, long millis, CommandId commandId) {
        this.index = index;
        this.term = term;
        this.group = group;
        this.millis = millis;
        this.commandId = commandId;
        this.seed = Fingerprint.then(groupSeed, index);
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
            present = new SeededRandom(seed);
            random = present;
        }
        return present;
    }

    /**
     * Returns a version 7 UUID (RFC 9562) that is the same on every replica. It consists of the 48-bit leader timestamp
     * from the log, a per-entry counter, and a hash of the group, log index and counter.
     */
    @Override
    public UUID nextUuid() {
        int counter = uuids++;
        long high = (millis << 16) | 0x7000L | (counter & 0xFFFL);
        long low = 0x8000_0000_0000_0000L | (Fingerprint.then(~seed, counter) >>> 2);
        return new UUID(high, low);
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
            long value = Fingerprint.mix(state);
            state += GOLDEN;
            return value;
        }
    }
}
