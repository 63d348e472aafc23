package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.queue.internal.Admission;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The data that only some executions have. It is part of their row from command level 2 on.
 *
 * @param given what the start has asked for
 * @param round the number of retries and restarts that have replaced steps
 * @param earlierRounds the round of each step that was in flight at a retry and is not replaced, by position
 * @param compensations where the compensations are, or null before the first
 * @param retryPoint what the code had seen when it failed or was parked, or null
 * @param tail the round of the steps that may have been in flight beyond the journal at a retry, or null
 * @param awaitsTurn whether the execution was reopened, and waits until its schedule lets it run
 */
public record Extras(
        Given given,
        int round,
        SortedMap<Integer, Integer> earlierRounds,
        @Nullable Compensations compensations,
        @Nullable RetryPoint retryPoint,
        @Added(level = Levels.EVICTION) @Nullable Tail tail,
        @Added(level = Levels.EVICTION) boolean awaitsTurn) {
    /** Stands for the absence of extras, and is not stored. */
    static final Extras NONE = of(Given.NONE, 0);

    /**
     * The options of a start.
     *
     * @param attributes the attributes for searches
     * @param context the values of the context carriers
     * @param deadline the time of day of the cancellation, or 0
     * @param firstSignalKey the idempotency key of the signal that came with the start, or empty
     * @param admission its queue, its queue key and its priority; or null
     * @param schedule the stored schedule that has started it, or null
     */
    public record Given(
            SortedMap<String, String> attributes,
            SortedMap<String, String> context,
            long deadline,
            String firstSignalKey,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Admission admission,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            ScheduleRef schedule) {
        static final Given NONE =
                new Given(Collections.emptySortedMap(), Collections.emptySortedMap(), 0, "", null, null);

        Given withDeadline(long time) {
            return new Given(attributes, context, time, firstSignalKey, admission, schedule);
        }

        Given withSchedule(ScheduleRef next) {
            return new Given(attributes, context, deadline, firstSignalKey, admission, next);
        }

        /** Returns whether the start needs neither a timer for its deadline nor a permit of a queue. */
        boolean letsBeginAtOnce() {
            return deadline == 0
                    && (admission == null || admission.claim().queue().isEmpty());
        }

        /** Returns whether the execution is a job. */
        public boolean isJob() {
            return admission != null && admission.scope() == Admission.Scope.JOB;
        }
    }

    /**
     * The compensations of a run.
     *
     * @param firstSlot the position of their first step
     * @param undoneFrom the first step that they have undone; {@code firstSlot} if they have made no step
     * @param undone the steps that they have undone, as the bytes of a bit set; null below command level 4
     * @param registered the number of compensations that the code had registered; 0 below command level 4
     */
    public record Compensations(
            int firstSlot,
            int undoneFrom,
            @Added(level = Levels.EVICTION) @Nullable Bytes undone,
            @Added(level = Levels.EVICTION) int registered) {
        /** Returns the steps that were undone, or null if only the first is known. */
        @Nullable
        BitSet undoneSlots() {
            return undone == null ? null : BitSet.valueOf(undone.array());
        }

        /** Merges a further report into this one. A replay also reports the compensations of earlier replays. */
        public Compensations and(Compensations told) {
            BitSet all = told.undoneSlots();
            if (all == null) {
                return told.undoneFrom < undoneFrom ? told : this;
            }
            all.or(Objects.requireNonNullElse(undoneSlots(), all));
            Compensations further = told.undoneFrom < undoneFrom ? told : this;
            return new Compensations(
                    further.firstSlot, further.undoneFrom, Bytes.of(all.toByteArray()), told.registered);
        }
    }

    /** The steps from position {@code from} on get the idempotency keys of the earlier round {@code round}. */
    record Tail(int from, int round) {}

    /**
     * What decides which steps a retry runs again.
     *
     * @param failedSlot the step whose failure has ended the code, or -1
     * @param calls the steps that the code had made when it saw that failure, or else when it ended
     * @param seen the failures that the code has seen, if they are few
     * @param packed those failures as pairs of unsigned 16-bit numbers, if they are many; or null
     */
    public record RetryPoint(
            int failedSlot,
            int calls,
            List<Seen> seen,
            @Added(level = Levels.EVICTION) @Nullable Bytes packed) {
        /** The most failures that {@code seen} has. */
        public static final int LISTED_MAX = 500;

        /** Returns a point in the form that suits the number of its failures. */
        public static RetryPoint of(int failedSlot, int calls, SortedMap<Integer, Integer> seenAt) {
            if (seenAt.size() <= LISTED_MAX) {
                List<Seen> seen = seenAt.entrySet().stream()
                        .map(each -> new Seen(each.getKey(), each.getValue()))
                        .toList();
                return new RetryPoint(failedSlot, calls, seen, null);
            }
            ByteBuffer pairs = ByteBuffer.allocate(2 * Character.BYTES * seenAt.size());
            seenAt.forEach((slot, made) -> pairs.putChar((char) slot.intValue()).putChar((char) made.intValue()));
            return new RetryPoint(failedSlot, calls, List.of(), Bytes.of(pairs.array()));
        }

        /** Returns {@link Seen#calls} by position. */
        Map<Integer, Integer> seenAt() {
            Map<Integer, Integer> all = new HashMap<>();
            seen.forEach(each -> all.put(each.slot(), each.calls()));
            ByteBuffer pairs = ByteBuffer.wrap(
                    Objects.requireNonNullElse(packed, Bytes.EMPTY).array());
            while (pairs.hasRemaining()) {
                all.put((int) pairs.getChar(), (int) pairs.getChar());
            }
            return all;
        }
    }

    /** A failed or cancelled step, and the number of steps that the code had made when it saw or cancelled it. */
    record Seen(int slot, int calls) {}

    static Extras of(Given given, int round) {
        return new Extras(given, round, Collections.emptySortedMap(), null, null, null, false);
    }

    /** Returns the round of a step that has no row yet. */
    int roundOf(int slot) {
        return earlierRounds.getOrDefault(slot, tail != null && slot >= tail.from() ? tail.round() : round);
    }

    Extras with(@Nullable Compensations nextCompensations, @Nullable RetryPoint nextPoint) {
        return new Extras(given, round, earlierRounds, nextCompensations, nextPoint, tail, awaitsTurn);
    }

    /** Returns whether a step had no row at the latest retry, so that an activity may have been in flight there. */
    public boolean mayHaveBegun(int slot) {
        return earlierRounds.containsKey(slot);
    }

    Extras withDeadline(long time) {
        return new Extras(given.withDeadline(time), round, earlierRounds, compensations, retryPoint, tail, awaitsTurn);
    }

    Extras withTurn(ScheduleRef schedule, boolean awaited) {
        return new Extras(given.withSchedule(schedule), round, earlierRounds, compensations, retryPoint, tail, awaited);
    }

    /** Returns these extras as a row stores them: null if they are empty. */
    @Nullable
    Extras stored() {
        return given.admission() == null && equals(NONE) ? null : this;
    }

    long weight() {
        long characters = weight(given.attributes()) + weight(given.context());
        return 100 + 80L * earlierRounds.size() + characters + SearchIndex.weight(given.attributes());
    }

    private static long weight(SortedMap<String, String> texts) {
        return texts.isEmpty()
                ? 0
                : texts.entrySet().stream()
                        .mapToLong(entry -> 100L
                                + entry.getKey().length()
                                + entry.getValue().length())
                        .sum();
    }
}
