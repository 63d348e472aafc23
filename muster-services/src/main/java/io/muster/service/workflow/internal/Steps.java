package io.muster.service.workflow.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.workflow.HistoryEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The durable operations of one run, as an engine provides them to the thread that replays it. All waits of workflow
 * code happen here. A step is named by its position, which counts the calls that add one.
 *
 * <p>Any method may throw an {@link Error} to unwind the thread; all later calls must then throw it too. Until {@link
 * #shield}, each cancellation is delivered once: as a {@code CancelledException} from a call that would add a step, or
 * as the outcome {@code CANCELLED} of a wait. It never takes the place of an activity that may have begun.
 */
public interface Steps {
    /** The most names under which an execution publishes values. */
    int PUBLISHED_MAX = 100;

    /**
     * The identity of a run.
     *
     * @param key the key of its execution
     * @param runId the id of its execution
     * @param version the version that it runs with
     * @param seed a number that differs between runs
     * @param secret the key of its random values, or null if an older version of Muster has started it
     * @param started the engine's time of its start
     */
    record Run(
            String key,
            String runId,
            int version,
            long seed,
            @Nullable Bytes secret,
            Instant started) {}

    /**
     * How a step has ended.
     *
     * @param outcome {@code OK}, {@code FAILED}, {@code TIMED_OUT} or {@code CANCELLED}
     * @param value the result or the signal
     * @param fault the failure; for a child its type is the name of a {@code WorkflowState}
     * @param attempts the number of attempts at an activity
     * @param time the engine's time of the end
     * @param withdrawn whether {@link #withdraw}, and not a cancellation of the execution, has ended it
     */
    record Result(
            HistoryEntry.Outcome outcome,
            Bytes value,
            @Nullable Fault fault,
            int attempts,
            Instant time,
            boolean withdrawn) {}

    /** Returns the identity of this run. */
    Run run();

    /**
     * Returns whether the journal's entry for the next call was written by the first version of Muster (command level
     * 1). That version accepted sorted collections that lose their order when encoded, and this one refuses them as
     * arguments.
     */
    boolean recordedByFirstVersion(String name);

    /** Starts an activity with its retries, and returns its position. */
    int activity(ActivityType type, Bytes arguments);

    /** Like {@link #activity}, for a step that the code joins before it does anything else. */
    default int awaitedActivity(ActivityType type, Bytes arguments) {
        return activity(type, arguments);
    }

    /** Starts a timer, and returns its position. */
    int timer(Duration duration);

    /** Starts a child, and returns its position. */
    int child(WorkflowType type, Bytes input);

    /** Waits for a step. */
    Result join(int slot);

    /** Starts a timer and waits for it. */
    Result sleep(Duration duration);

    /**
     * Waits for the oldest unread signal of a name, with or without a limit. A signal for which {@code mismatch} gives
     * a reason is set aside as a step of its own, unless a version with only command level 1 has already passed it to
     * the code.
     */
    Result signal(String name, @Nullable Duration limit, Function<Bytes, @Nullable String> mismatch);

    /**
     * Gives up a step without waiting: a timer or a back-off ends, an activity starts no further attempt, and a child
     * is asked to cancel. An attempt that may have begun gets its outcome. Every replay repeats the call.
     */
    void withdraw(int slot);

    /** Reports that the code has returned. The engine unwinds the thread if the run must not end yet. */
    void returned();

    /**
     * Asks whether a run that would be parked must compensate instead, because it was cancelled. If so, the engine
     * gives up all open steps, and takes calls again even if it had unwound the thread in order to park.
     *
     * @return the failure text of the cancelled execution, or null to park it or to let the error pass
     */
    @Nullable
    String cancelInsteadOfParking();

    /** Waits for the first of some steps; the value is the {@linkplain Payloads#ofSlots position} of the winner. */
    Result any(List<Integer> slots);

    /** Returns the error that unwinds a run because this node lacks something. The run is replayed later. */
    Error stall(String lacking);

    /** Returns the error that unwinds a run whose data only a newer build can read. */
    default Error stall(Unreadable data) {
        return stall(data.lacking());
    }

    /** Sets the status text. */
    void status(String text);

    /** Begins the compensations: a cancellation now only ends the back-offs of activities that were started earlier. */
    void shield();

    /** Returns the values of the context carriers at the start of the execution. */
    Map<String, String> context();

    /** Returns whether the code is repeating a part of the run that an earlier replay has already executed. */
    boolean replaying();

    /** Sets a published value. Every replay repeats the call. */
    void publish(String name, Bytes value);

    /** Answers a request, unless it has an answer. Every replay repeats the call. */
    void answer(String request, WorkflowEngine.Answer answer);

    /**
     * Reports that the code has registered a compensation, and returns its number. {@code ofNext} is true if it undoes
     * the next activity or child, and false if it undoes the latest.
     */
    default int compensation(boolean ofNext) {
        return 0;
    }

    /** Reports that a compensation begins. Its target counts as undone once the compensation makes a step. */
    default void undoing(int number) {}

    /** Reports that the code has thrown. {@code slot} is the failed step that caused the exception, or -1. */
    default void threw(int slot) {}
}
