package io.muster.temporal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.HistoryEntry.Kind;
import io.muster.service.workflow.HistoryEntry.Outcome;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.Steps;
import io.muster.service.workflow.internal.WorkflowType;
import io.temporal.activity.ActivityOptions;
import io.temporal.api.enums.v1.ParentClosePolicy;
import io.temporal.api.enums.v1.WorkflowIdReusePolicy;
import io.temporal.common.RetryOptions;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.failure.TerminatedFailure;
import io.temporal.workflow.ChildWorkflowOptions;
import io.temporal.workflow.Workflow;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one run, as commands to Temporal. Each attempt is an activity there and each back-off a timer, so that
 * a cancellation can end a back-off and leave a running attempt alone. Steps advance while the code waits.
 */
final class TemporalSteps implements Steps {
    /** Temporal terminates an execution at 51,200 events or 50 MiB. The rest is room for compensations. */
    private static final long EVENTS_MAX = 25_000;

    private static final long HISTORY_BYTES_MAX = 24L << 20;
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private final Stored.Start start;
    private final Mailbox mailbox;
    private final BooleanSupplier cancelRequest;
    private final String node;
    private final Run run;
    private final List<Step> steps = new ArrayList<>();
    private final Map<Integer, Step> open = new TreeMap<>();
    private final Map<Integer, Step> changed = new TreeMap<>();
    private int next;
    private int shieldedAt = -1;
    private boolean cancelDelivered;
    private String status = "";
    private String failure = "";
    private @Nullable Error unwound;

    TemporalSteps(Stored.Start start, Mailbox mailbox, BooleanSupplier cancelRequest, String node) {
        this.start = start;
        this.mailbox = mailbox;
        this.cancelRequest = cancelRequest;
        this.node = node;
        Stored.Origin origin = start.origin();
        UUID id = UUID.fromString(origin.runId());
        long seed = id.getMostSignificantBits() * 31 + id.getLeastSignificantBits() + origin.generation();
        this.run = new Run(
                Stored.position(Workflow.getInfo().getWorkflowId()).key(),
                origin.runId(),
                origin.version(),
                seed * 0x9E3779B97F4A7C15L,
                Instant.ofEpochMilli(Workflow.getInfo().getRunStartedTimestampMillis()));
    }

    /** Returns the time after which Temporal repeats an attempt that still sends heartbeats. */
    static Duration longestAttempt(ActivityType type) {
        return type.options().timeout().plusMinutes(1);
    }

    /** Throws the error that has unwound the code, even if the code has swallowed it. */
    void check() {
        if (unwound != null) {
            throw unwound;
        }
    }

    private Error halt(String prefix, String text) {
        check();
        unwound = new Halt(prefix, text);
        return unwound;
    }

    private boolean cancelRequested() {
        return start.cancelRequested() || cancelRequest.getAsBoolean();
    }

    boolean cancellationPending() {
        return cancelRequested() && !cancelDelivered;
    }

    /** Takes the next slot, and begins its step unless the code passes it again after a resumption. */
    private int claim(Kind kind, String name, Consumer<Step> begin) {
        check();
        int slot = next++;
        if (slot == steps.size()) {
            checkRoom();
            boolean cancelled = shieldedAt < 0 && cancellationPending();
            Step step = cancelled ? new Step(slot, Kind.CANCEL, "") : new Step(slot, kind, name);
            steps.add(step);
            open.put(slot, step);
            changed.put(slot, step);
            if (cancelled) {
                deliverCancellation(step);
            } else {
                begin.accept(step);
            }
        }
        if (steps.get(slot).kind == Kind.CANCEL) {
            throw new CancelledException();
        }
        return slot;
    }

    private void checkRoom() {
        long factor = shieldedAt < 0 ? 1 : 2;
        long events = Workflow.getInfo().getHistoryLength();
        long bytes = Workflow.getInfo().getHistorySize();
        if (events >= factor * EVENTS_MAX || bytes >= factor * HISTORY_BYTES_MAX) {
            throw halt(
                    Halt.PARKED,
                    "the history is full, with " + events + " events and " + bytes
                            + " bytes; call continueAsNew before " + EVENTS_MAX + " events or " + HISTORY_BYTES_MAX
                            + " bytes");
        }
    }

    private void move(Step step, Outcome outcome, Bytes value) {
        step.outcome = outcome;
        step.value = value;
        step.time = Step.now();
        changed.put(step.slot, step);
        if (step.done()) {
            open.remove(step.slot);
            step.withdraw();
        }
    }

    private void deliverCancellation(Step receiver) {
        cancelDelivered = true;
        move(receiver, Outcome.CANCELLED, Bytes.EMPTY);
        for (Step step : List.copyOf(open.values())) {
            if (step.inBackOff()) {
                move(step, Outcome.CANCELLED, Bytes.EMPTY);
            } else if (step.kind == Kind.CHILD) {
                step.withdraw();
            }
        }
    }

    @Override
    public Run run() {
        return run;
    }

    @Override
    public int activity(ActivityType type, Bytes arguments) {
        return claim(Kind.ACTIVITY, type.name(), step -> {
            step.activity = type;
            step.arguments = arguments;
            attempt(step);
        });
    }

    private void attempt(Step step) {
        ActivityOptions options = ActivityOptions.newBuilder()
                .setStartToCloseTimeout(longestAttempt(Objects.requireNonNull(step.activity)))
                .setHeartbeatTimeout(SILENCE_MAX)
                .setRetryOptions(RetryOptions.newBuilder()
                        .setMaximumInterval(SILENCE_MAX)
                        .build())
                .build();
        int number = step.attempts + 1;
        Object call = Stored.encode(new Stored.Call(
                start.origin().stepKey(step.slot), run.key(), number, number - step.forgiven, step.arguments));
        step.attempting = true;
        step.request(() -> Workflow.newUntypedActivityStub(options)
                .executeAsync(step.name, byte[].class, call)
                .handle((bytes, failed) -> failed == null
                        ? Stored.decode(Stored.Outcome.class, bytes)
                        : new Stored.Outcome(Bytes.EMPTY, Fault.of(failed), -1)));
    }

    @Override
    public int timer(Duration duration) {
        return claim(Kind.TIMER, "", step -> step.requestTimer(duration));
    }

    @Override
    public int child(WorkflowType type, Bytes input) {
        return claim(Kind.CHILD, type.name(), step -> {
            String key = start.origin().stepKey(step.slot);
            String runId =
                    UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).toString();
            var origin = new Stored.Origin(runId, 0, type.options().version(), Bytes.EMPTY, 0);
            ChildWorkflowOptions options = ChildWorkflowOptions.newBuilder()
                    .setWorkflowId(Stored.id(type.name(), key))
                    .setWorkflowIdReusePolicy(WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_REJECT_DUPLICATE)
                    .setParentClosePolicy(ParentClosePolicy.PARENT_CLOSE_POLICY_REQUEST_CANCEL)
                    .setMemo(Map.of(Stored.PROGRESS, Stored.encode(new Stored.Progress(origin))))
                    .build();
            Object argument = Stored.encode(new Stored.Start(origin, input));
            step.request(() -> Workflow.newUntypedChildWorkflowStub(type.name(), options)
                    .executeAsync(byte[].class, argument)
                    .handle((bytes, failed) -> failed == null
                            ? Stored.decode(Stored.Outcome.class, bytes)
                            : new Stored.Outcome(Bytes.EMPTY, childFault(failed), -1)));
        });
    }

    private static Fault childFault(RuntimeException failed) {
        return switch (Objects.requireNonNullElse(failed.getCause(), failed)) {
            case ApplicationFailure own ->
                new Fault(
                        own.getType().equals(WorkflowState.CANCELLED.name())
                                ? own.getType()
                                : WorkflowState.FAILED.name(),
                        own.getOriginalMessage());
            case CanceledFailure cancelled -> new Fault(WorkflowState.CANCELLED.name(), "cancelled");
            case TerminatedFailure terminated -> new Fault(WorkflowState.TERMINATED.name(), "terminated");
            case Throwable other ->
                new Fault(WorkflowState.FAILED.name(), Fault.of(other).text());
        };
    }

    @Override
    public Result sleep(Duration duration) {
        return join(timer(duration));
    }

    @Override
    public Result signal(String name, @Nullable Duration limit, Function<Bytes, @Nullable String> mismatch) {
        return join(claim(Kind.SIGNAL, name, step -> {
            if (limit != null && !mailbox.has(name)) {
                step.requestTimer(limit);
            }
        }));
    }

    @Override
    public Result any(List<Integer> slots) {
        return join(claim(
                Kind.ANY,
                Payloads.nameOf(slots),
                step -> step.members = slots.stream().map(steps::get).toList()));
    }

    @Override
    public Result join(int slot) {
        check();
        Step step = steps.get(slot);
        while (!step.done()) {
            advance(step);
            if (!step.done()) {
                boolean busy = open.values().stream().anyMatch(each -> each.attempting);
                publish(busy ? WorkflowState.RUNNING : WorkflowState.WAITING, waitingFor(step));
                block(() -> cancels(step)
                        || (step.kind == Kind.SIGNAL && mailbox.has(step.name))
                        || open.values().stream().anyMatch(Step::answered));
            }
        }
        return step.result();
    }

    private String waitingFor(Step step) {
        return step.attempting
                ? ""
                : step.describe()
                        + (step.kind == Kind.CHILD
                                ? " with the key " + start.origin().stepKey(step.slot)
                                : "");
    }

    /** Returns whether a cancellation ends the wait for a step. */
    private boolean cancels(Step step) {
        return shieldedAt < 0
                ? cancellationPending() && !step.attempting
                : step.slot < shieldedAt && cancelRequested() && step.inBackOff();
    }

    /** Takes Temporal's answers, and ends the awaited step if it can end. */
    private void advance(Step awaited) {
        Bytes signal = awaited.kind == Kind.SIGNAL && !cancels(awaited) ? mailbox.take(awaited.name) : null;
        if (signal != null) {
            move(awaited, Outcome.OK, signal);
        }
        // Before the answers, so that no attempt begins whose back-off the cancellation ends, and again after them.
        cancelWait(awaited);
        for (Step step : List.copyOf(open.values())) {
            Stored.Outcome answer = step.takeAnswer();
            if (answer != null) {
                answered(step, answer);
            }
        }
        cancelWait(awaited);
        if (!awaited.done()) {
            awaited.members.stream()
                    .filter(Step::done)
                    .min(Comparator.comparing(member -> member.time))
                    .ifPresent(first -> move(awaited, Outcome.OK, Payloads.ofSlots(List.of(first.slot))));
        }
    }

    private void cancelWait(Step awaited) {
        if (awaited.done() || !cancels(awaited)) {
            return;
        }
        if (shieldedAt < 0) {
            deliverCancellation(awaited);
        } else {
            move(awaited, Outcome.CANCELLED, Bytes.EMPTY);
        }
    }

    private void answered(Step step, Stored.Outcome answer) {
        if (step.inBackOff()) {
            attempt(step);
            return;
        }
        Fault fault = answer.fault();
        step.fault = fault;
        if (step.attempting) {
            step.attempting = false;
            step.attempts++;
            failure = fault == null
                    ? failure
                    : "attempt " + step.attempts + " at activity '" + step.name + "': " + fault.text();
        }
        if (answer.retryAfter() >= 0) {
            move(step, Outcome.RETRYING, Bytes.EMPTY);
            checkRoom();
            step.requestTimer(Duration.ofMillis(answer.retryAfter()));
        } else {
            move(
                    step,
                    fault != null ? Outcome.FAILED : step.kind == Kind.SIGNAL ? Outcome.TIMED_OUT : Outcome.OK,
                    answer.value());
        }
    }

    private void block(Supplier<Boolean> condition) {
        try {
            Workflow.await(condition);
        } catch (Error evicted) {
            unwound = evicted;
            throw evicted;
        }
    }

    /** It is called whether or not anything has changed, so that a new status text is no change of the history. */
    private void publish(WorkflowState state, String waitingFor) {
        var progress = new Stored.Progress(
                start.origin(),
                state,
                status,
                waitingFor,
                failure,
                cancelRequested(),
                steps.size(),
                Workflow.currentTimeMillis());
        List<HistoryEntry> entries = changed.values().stream().map(Step::entry).toList();
        changed.clear();
        Workflow.upsertMemo(Map.of(
                Stored.PROGRESS, Stored.encode(progress), Stored.CHANGES, Stored.encode(new Stored.Changes(entries))));
    }

    /** Waits until a failed compensation may be tried again. The code must then run from the top. */
    void awaitResumption(Ending.Parked parked) {
        failure = Names.shown(parked.reason(), 2 * Fault.TEXT_MAX);
        int before = mailbox.resumptions();
        publish(WorkflowState.PARKED, "");
        block(() -> mailbox.resumptions() > before);
        Step step = steps.get(parked.retry());
        step.forgiven = step.attempts;
        open.put(step.slot, step);
        move(step, Outcome.RETRYING, Bytes.EMPTY);
        attempt(step);
        failure = "";
        next = 0;
        shieldedAt = -1;
    }

    /** Publishes the end. Temporal cancels the open children. */
    void close(Ending.Closed end) {
        for (Step step : open.values()) {
            step.outcome = Outcome.CANCELLED;
            changed.put(step.slot, step);
        }
        failure = end.failure();
        publish(end.state(), "");
    }

    @Override
    public Error stall(String lacking) {
        return halt(Halt.STALLED, lacking + " on node '" + node + "'");
    }

    @Override
    public void status(String text) {
        check();
        status = text;
    }

    @Override
    public void withdraw(int slot) {
        check();
    }

    @Override
    public void returned() {
        check();
    }

    @Override
    public @Nullable String cancelInsteadOfParking() {
        return null;
    }

    @Override
    public void shield() {
        check();
        shieldedAt = next;
    }
}
