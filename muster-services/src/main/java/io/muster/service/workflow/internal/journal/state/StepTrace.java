package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.internal.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the journal keeps of a step for operators, and for the keys of steps that run again.
 *
 * @param started the time of day at which the step or its first attempt began; 0 after a resumption
 * @param node the node of an activity's latest attempt, or null
 * @param round the number of retries and restarts before the step was made
 * @param earlier the failed attempts before the latest attempt, or null
 * @param queued the time that it has waited for permits since {@code started}
 * @param key the key that the step has kept through a retry, or null if it follows from its position and its round
 * @param succeededBefore whether the step has succeeded under that key with other arguments
 * @param failed the time of day at which the latest attempt has failed, or 0 if it has not or that was not recorded
 */
public record StepTrace(
        long started,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable String node,
        @Added(level = Levels.JOBS_AND_RETRIES) int round,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Failures earlier,
        @Added(level = Levels.JOBS_AND_RETRIES) long queued,
        @Added(level = Levels.EVICTION) @Nullable String key,
        @Added(level = Levels.EVICTION) boolean succeededBefore,
        @Added(level = Levels.FAILURE_TIMES) long failed) {
    private static final int FAILURES_MAX = 9;

    record Failures(List<Failure> attempts) {}

    /** A failed attempt. */
    public record Failure(int attempt, long time, String node, Fault fault) {}

    /** Creates the trace of a step that has not waited and has kept no key. */
    public StepTrace(long started, @Nullable String node, int round, @Nullable Failures earlier) {
        this(started, node, round, earlier, 0, null, false, 0);
    }

    StepTrace failedAt(long time) {
        return new StepTrace(started, node, round, earlier, queued, key, succeededBefore, time);
    }

    /** Returns when the latest attempt has failed. The time of the row is no substitute once the next one is due. */
    public long timeOfFailure(Slot row) {
        return failed == 0 ? row.time() : failed;
    }

    StepTrace waited(long millis) {
        long sum = started == 0 ? 0 : queued + millis;
        return new StepTrace(started, node, round, earlier, sum, key, succeededBefore, failed);
    }

    /** Returns the failed attempts before the latest one. */
    public List<Failure> failures() {
        return earlier == null ? List.of() : earlier.attempts();
    }

    /** Returns the trace after a further attempt. The first failure stays, because it often explains the others. */
    StepTrace after(@Nullable Slot previous, JournalCommand.@Nullable Timing timing, long now) {
        List<Failure> kept = new ArrayList<>(failures());
        Fault fault = previous == null ? null : previous.fault();
        if (previous != null && fault != null) {
            Fault withoutFields = new Fault(fault.type(), fault.message(), fault.stack(), fault.cause(), null);
            kept.add(new Failure(
                    previous.attempts(), timeOfFailure(previous), Objects.requireNonNullElse(node, ""), withoutFields));
        }
        if (kept.size() > FAILURES_MAX) {
            kept.remove(1);
        }
        long begun = previous != null && started != 0 ? started : now - (timing == null ? 0 : timing.millis());
        return new StepTrace(
                begun,
                timing == null ? null : timing.node(),
                round,
                kept.isEmpty() ? null : new Failures(List.copyOf(kept)),
                queued,
                key,
                succeededBefore,
                0);
    }

    StepTrace setBack(long millis) {
        return new StepTrace(
                started == 0 ? 0 : started - millis,
                node,
                round,
                earlier,
                queued,
                key,
                succeededBefore,
                failed == 0 ? 0 : failed - millis);
    }

    StepTrace resumed() {
        return new StepTrace(0, node, round, earlier, 0, key, succeededBefore, failed);
    }

    StepTrace abridged() {
        return new StepTrace(started, node, round, null, queued, key, succeededBefore, failed);
    }

    long weight() {
        long weight = key == null ? 0 : 50L + key.length();
        for (Failure failure : failures()) {
            weight += 200 + failure.fault().message().length() + failure.fault().detailWeight();
        }
        return weight;
    }
}
