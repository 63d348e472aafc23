package io.muster.testing.combined;

import io.muster.testing.combined.Moments.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Decides which writes fail on which replicas, and knows which writes have returned on any. */
final class WriteFaults {
    enum Effect {
        /** Throws an error after it has changed the state. */
        ERROR,
        /** Cannot be decoded. */
        UNREADABLE,
        /** Returns after two seconds, which is less than {@code muster.health.stuck-after}. */
        SLOW,
        /** Returns shortly before or after the time limit, unless it is interrupted. */
        NEAR_LIMIT,
        /** Returns shortly before or after the time limit, and notices no interrupt. */
        NEAR_LIMIT_IGNORING_INTERRUPTS,
        /** Returns only if it is interrupted. */
        ENDLESS,
        /** Never returns. */
        ENDLESS_IGNORING_INTERRUPTS;

        boolean blocks() {
            return this != ERROR && this != UNREADABLE;
        }
    }

    private record Rule(Effect effect, Predicate<Ledger> where, Mechanism mechanism) {}

    private final Timeline timeline;
    private final Coverage coverage;
    private final Moments moments;
    private final Map<Long, Rule> rules = new HashMap<>();
    private final Map<Long, Long> returnedAtIndex = new HashMap<>();
    private final Map<Long, Map<String, Long>> durations = new HashMap<>();

    WriteFaults(Timeline timeline, Coverage coverage, Moments moments) {
        this.timeline = timeline;
        this.coverage = coverage;
        this.moments = moments;
    }

    /** Returns a new write that has an effect each time that a matching replica runs it. */
    long add(Effect effect, boolean onAll, Predicate<Ledger> where) {
        Mechanism mechanism = switch (effect) {
            case ERROR -> onAll ? Mechanism.ERROR_ON_ALL : Mechanism.ERROR_ON_SOME;
            case UNREADABLE -> Mechanism.UNREADABLE_WRITE;
            case SLOW, ENDLESS, ENDLESS_IGNORING_INTERRUPTS -> Mechanism.ENDLESS_WRITE;
            case NEAR_LIMIT, NEAR_LIMIT_IGNORING_INTERRUPTS -> Mechanism.WRITE_NEAR_LIMIT;
        };
        long write = -1L - rules.size();
        rules.put(write, new Rule(effect, where, mechanism));
        return write;
    }

    static boolean isRisky(long write) {
        return write < 0;
    }

    boolean isUnreadable(long write, Ledger replica) {
        return isRisky(write) && rules.get(write).effect == Effect.UNREADABLE && effect(write, replica, 0) != null;
    }

    /** Returns what a write does on a replica now, or null if it simply returns. The index is 0 if it is unknown. */
    Effect effect(long write, Ledger replica, long index) {
        Rule rule = rules.get(write);
        if (rule == null || !rule.where.test(replica)) {
            return null;
        }
        timeline.note(
                replica.node(), "app: write " + write + (index == 0 ? "" : " at " + index) + " is " + rule.effect);
        coverage.observe(rule.mechanism);
        moments.reach(Moment.STOP, replica.node());
        return rule.effect;
    }

    void onReturned(long write, Ledger replica, long index) {
        if (isRisky(write)) {
            timeline.note(replica.node(), "app: write " + write + " at " + index + " returns");
            returnedAtIndex.put(index, write);
        }
    }

    /** Returns the write at an index if it has returned on any replica, so that a caller may have its result. */
    OptionalLong returnedAt(long index) {
        Long write = returnedAtIndex.get(index);
        return write == null ? OptionalLong.empty() : OptionalLong.of(write);
    }

    /** Removes the cause of failure from each write that has ever returned. All others fail for ever. */
    void removeCauseOfReturnedWrites() {
        for (long write : returnedAtIndex.values()) {
            rules.computeIfPresent(write, (key, rule) -> new Rule(rule.effect, replica -> false, rule.mechanism));
        }
    }

    void onRestore() {
        returnedAtIndex.clear();
    }

    /** Sets how long a write near the time limit takes on each node. */
    void takes(long write, Map<String, Long> millis) {
        durations.put(write, millis);
    }

    /** Returns how long a write with a blocking effect takes on a node. */
    long millisOf(long write, String node) {
        if (durations.containsKey(write)) {
            return durations.get(write).get(node);
        }
        return rules.get(write).effect == Effect.SLOW
                ? 2_000
                : Duration.ofDays(1).toMillis();
    }
}
