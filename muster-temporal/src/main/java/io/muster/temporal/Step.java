package io.muster.temporal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.Steps;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One step of a run, in memory. A replay of Temporal's history builds it again. */
final class Step {
    /** The type of the fault of an attempt that parks its run. */
    static final String PARKED = "parked";

    final int slot;
    final HistoryEntry.Kind kind;
    final String name;

    HistoryEntry.Outcome outcome = HistoryEntry.Outcome.PENDING;
    Bytes value = Bytes.EMPTY;

    @Nullable
    Fault fault;

    Instant time = now();

    /** The code and the arguments of an activity. */
    @Nullable
    ActivityType activity;

    Bytes arguments = Bytes.EMPTY;

    /** Understands the arguments of an activity or a child, or is null if a replay may change them. */
    RecordedArguments.@Nullable Callee callee;

    /** Says why a signal is not of the awaited type, or returns null. */
    Function<Bytes, @Nullable String> mismatch = _ -> null;

    /** Whether the code has given up the step. */
    boolean withdrawn;

    int attempts;
    /** When the first attempt since the start or the latest resumption was requested. */
    Instant begun = time;
    /** The latest progress that a failed attempt has reported. */
    @Nullable
    Bytes checkpoint;

    /** The attempts before the latest resumption, which do not count against the retries. */
    int forgiven;

    /** The attempts after those that have parked the run, which do not count either. */
    int parked;

    /** Whether an attempt may be running, so that the step must not be cancelled. */
    boolean attempting;

    /** The steps that an {@code ANY} waits for. */
    List<Step> members = List.of();

    private @Nullable Promise<Stored.Outcome> pending;
    private @Nullable CancellationScope scope;
    private String until = "";

    Step(int slot, HistoryEntry.Kind kind, String name) {
        this.slot = slot;
        this.kind = kind;
        this.name = name;
    }

    static Instant now() {
        return Instant.ofEpochMilli(Workflow.currentTimeMillis());
    }

    boolean done() {
        return outcome != HistoryEntry.Outcome.PENDING && outcome != HistoryEntry.Outcome.RETRYING;
    }

    boolean inBackOff() {
        return outcome == HistoryEntry.Outcome.RETRYING && !attempting;
    }

    /** Returns whether the step waits for a resumption. */
    boolean isParked() {
        return inBackOff() && fault != null && fault.type().equals(PARKED);
    }

    /** Asks Temporal for something, in a scope that only {@link #cancelRequest} cancels. */
    void request(Supplier<Promise<Stored.Outcome>> command) {
        until = "";
        CancellationScope own = Workflow.newDetachedCancellationScope(() -> pending = command.get());
        scope = own;
        own.run();
    }

    void requestTimer(Duration duration) {
        request(() -> Workflow.newTimer(duration.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS))
                .handle((_, _) -> Stored.Outcome.of(Bytes.EMPTY)));
        until = " until " + now().plus(duration);
    }

    /** Cancels the timer or the child that has not ended. */
    void cancelRequest() {
        if (scope != null && pending != null && !pending.isCompleted()) {
            scope.cancel();
            scope = null;
        }
    }

    boolean answered() {
        return pending != null && pending.isCompleted();
    }

    /** Returns Temporal's answer to the latest request, once, or null. */
    Stored.@Nullable Outcome takeAnswer() {
        Promise<Stored.Outcome> answer = pending;
        if (answer == null || !answer.isCompleted()) {
            return null;
        }
        pending = null;
        return answer.get();
    }

    Steps.Result result() {
        return new Steps.Result(
                outcome, value, fault, attempts, time, withdrawn && outcome == HistoryEntry.Outcome.CANCELLED);
    }

    HistoryEntry entry() {
        return new HistoryEntry(slot, kind, name, outcome, attempts, fault == null ? "" : fault.text(), time);
    }

    /** Describes a wait for this step. */
    String describe() {
        return (inBackOff() ? "a retry of " : "")
                + kind.name().toLowerCase(Locale.ROOT)
                + (name.isEmpty() ? "" : " '" + name + "'")
                + until;
    }
}
