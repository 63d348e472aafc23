package io.muster.temporal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.HistoryEntry.Kind;
import io.muster.service.workflow.HistoryEntry.Outcome;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.Steps;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowMonitor;
import io.muster.service.workflow.internal.WorkflowType;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.unsafe.WorkflowUnsafe;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one run, as commands to Temporal. Each attempt is an activity there and each back-off a timer, so that
 * a cancellation can end a back-off and leave a running attempt alone. Steps advance while the code waits.
 */
final class TemporalSteps implements Steps {
    private final WorkflowType type;
    private final Stored.Start start;
    private final Mailbox mailbox;
    private final WorkflowRun.Site site;
    private final WorkflowTasks tasks = new WorkflowTasks();
    private final Cancellations cancellations;
    private final Requests requests;
    private final Run run;
    private final Announcements announcements;
    private final List<Step> steps = new ArrayList<>();
    private final Map<Integer, Step> open = new TreeMap<>();
    private final Map<Integer, Step> changed = new TreeMap<>();

    /** The latest failed attempt of each activity that no retry has made good, the newest last. */
    private final SequencedMap<Integer, String> failures = new LinkedHashMap<>();

    private int next;
    private int shieldedAt = -1;

    /** The position of the cancellation that took the place of parking, or -1. */
    private int cancelledAt = -1;

    private String status = "";

    TemporalSteps(
            WorkflowType type,
            Stored.Start start,
            Mailbox mailbox,
            BooleanSupplier cancelRequest,
            WorkflowRun.Site site) {
        this.type = type;
        this.start = start;
        this.mailbox = mailbox;
        this.site = site;
        this.announcements = new Announcements(start.told());
        this.cancellations =
                new Cancellations(() -> start.cancelRequested() || cancelRequest.getAsBoolean(), mailbox, tasks);
        Stored.Origin origin = start.origin();
        UUID id = UUID.fromString(origin.runId());
        long seed = id.getMostSignificantBits() * 31 + id.getLeastSignificantBits() + origin.generation();
        this.run = new Run(
                WorkflowIds.position(WorkflowRun.name()).key(),
                origin.runId(),
                origin.version(),
                seed * 0x9E3779B97F4A7C15L,
                start.secret(),
                Instant.ofEpochMilli(Workflow.getInfo().getRunStartedTimestampMillis()));
        this.requests = new Requests(type, start, run.key(), tasks);
    }

    /** Throws the error that has unwound the code, even if the code has swallowed it. */
    void check() {
        tasks.check();
    }

    boolean cancellationPending() {
        cancellations.admit();
        return cancellations.pending();
    }

    /** Tells the monitor something once, and not in each replay. */
    private void report(Consumer<WorkflowMonitor> update) {
        if (!WorkflowUnsafe.isReplaying()) {
            update.accept(site.catalog().monitor());
        }
    }

    /** Takes the next position, and begins its step unless the code passes it again after a resumption. */
    private int claim(Kind kind, String name, Consumer<Step> begin) {
        check();
        int slot = next++;
        if (slot == steps.size()) {
            tasks.checkRoom(shieldedAt >= 0);
            boolean cancelled = shieldedAt < 0 && cancellationPending();
            Step step = cancelled ? add(Kind.CANCEL, "") : add(kind, name);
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

    private Step add(Kind kind, String name) {
        Step step = new Step(steps.size(), kind, name);
        steps.add(step);
        open.put(step.slot, step);
        changed.put(step.slot, step);
        return step;
    }

    private void move(Step step, Outcome outcome, Bytes value) {
        step.outcome = outcome;
        step.value = value;
        step.time = Step.now();
        changed.put(step.slot, step);
        if (step.done()) {
            open.remove(step.slot);
            step.cancelRequest();
        }
    }

    private void deliverCancellation(Step receiver) {
        if (cancellations.deliver()) {
            report(monitor -> monitor.cancelledAgain(type.name(), run.key()));
        }
        move(receiver, Outcome.CANCELLED, Bytes.EMPTY);
        for (Step step : List.copyOf(open.values())) {
            if (step.inBackOff()) {
                move(step, Outcome.CANCELLED, Bytes.EMPTY);
            } else if (step.kind == Kind.CHILD) {
                step.cancelRequest();
            }
        }
    }

    @Override
    public boolean recordedByFirstVersion(String name) {
        check();
        return !tasks.decide("sorted-" + next, true);
    }

    @Override
    public Run run() {
        return run;
    }

    @Override
    public int activity(ActivityType activity, Bytes arguments) {
        Refusals.refuseQueue(activity.options().queue());
        return claim(Kind.ACTIVITY, activity.name(), step -> {
            step.activity = activity;
            step.arguments = arguments;
            step.callee = activity.checksArguments() ? activity : null;
            requests.attempt(step);
        });
    }

    @Override
    public int timer(Duration duration) {
        return claim(Kind.TIMER, "", step -> step.requestTimer(duration));
    }

    @Override
    public int child(WorkflowType child, Bytes input) {
        Refusals.refuseQueue(child.options().queue());
        return claim(Kind.CHILD, child.name(), step -> {
            step.arguments = input;
            step.callee = child;
            requests.child(step, child);
        });
    }

    @Override
    public Result sleep(Duration duration) {
        return join(timer(duration));
    }

    @Override
    public Result signal(String name, @Nullable Duration limit, Function<Bytes, @Nullable String> mismatch) {
        Instant begun = Step.now();
        Result result;
        do {
            result = join(claim(Kind.SIGNAL, name, step -> {
                step.mismatch = mismatch;
                if (limit != null && !mailbox.has(name)) {
                    step.requestTimer(Waits.max(Duration.ZERO, limit.minus(Duration.between(begun, Step.now()))));
                }
            }));
        } while (result.outcome() == Outcome.FAILED);
        return result;
    }

    private void receive(Step step, Bytes signal) {
        String mismatch = step.mismatch.apply(signal);
        if (!tasks.decide("set-aside-" + step.slot, mismatch != null)) {
            move(step, Outcome.OK, signal);
            return;
        }
        String reason = Objects.requireNonNullElse(mismatch, "earlier code expected another type");
        step.fault = new Fault("set aside", reason);
        move(step, Outcome.FAILED, Bytes.EMPTY);
        Optional.ofNullable(Payloads.Signal.of(signal).request())
                .ifPresent(id -> answer(id, new WorkflowEngine.Answer(Bytes.EMPTY, reason)));
        report(monitor -> monitor.signalSetAside(type.name(), run.key(), step.name, reason));
    }

    @Override
    public void withdraw(int slot) {
        check();
        Step step = steps.get(slot);
        // After a resumption the code passes this call again, and must not give up the resumed step.
        if (step.done() || step.withdrawn || step.forgiven > 0 || !tasks.decide("withdraw-" + slot, true)) {
            return;
        }
        step.withdrawn = true;
        giveUp(step);
    }

    private void giveUp(Step step) {
        if (step.kind == Kind.CHILD) {
            step.cancelRequest();
        } else if (!step.attempting) {
            move(step, Outcome.CANCELLED, Bytes.EMPTY);
        }
    }

    /** Temporal refuses to close a run that has a new signal. It repeats the task, in which the code finds it. */
    @Override
    public void returned() {
        check();
    }

    @Override
    public @Nullable String cancelInsteadOfParking() {
        if (!tasks.canCompensate()) {
            return null;
        }
        if (cancelledAt < 0) {
            if (!cancellations.outnumberDeliveries()) {
                return null;
            }
            tasks.reopen();
            cancellations.admit();
            cancellations.deliver();
            cancelledAt = add(Kind.CANCEL, "").slot;
            for (Step step : List.copyOf(open.values())) {
                step.withdrawn = step.kind == Kind.ACTIVITY;
                giveUp(step);
            }
        }
        return "cancelled";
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
                WorkflowState state = open.values().stream().anyMatch(Step::isParked)
                        ? WorkflowState.PARKED
                        : busy ? WorkflowState.RUNNING : WorkflowState.WAITING;
                updateMemo(state, waitingFor(step), failure(), null);
                awaitUpdate(step);
            }
        }
        return step.result();
    }

    private void awaitUpdate(Step step) {
        BooleanSupplier update = () -> cancels(step)
                || (step.kind == Kind.SIGNAL && mailbox.has(step.name))
                || open.values().stream().anyMatch(Step::answered);
        do {
            int resumptions = mailbox.resumptions();
            tasks.block(() -> update.getAsBoolean() || cancellations.arrived() || mailbox.resumptions() > resumptions);
            cancellations.admit();
            List<Step> parked = open.values().stream().filter(Step::isParked).toList();
            if (mailbox.resumptions() > resumptions
                    && !parked.isEmpty()
                    && tasks.decide("resume-" + resumptions, true)) {
                // The end of its timer starts the next attempt.
                parked.forEach(Step::cancelRequest);
            }
        } while (!update.getAsBoolean());
    }

    private String failure() {
        return failures.isEmpty() ? "" : failures.lastEntry().getValue();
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
                ? cancellations.pending() && !step.attempting
                : step.slot < shieldedAt && cancellations.requested() && step.inBackOff();
    }

    /** Takes Temporal's answers, and ends the awaited step if it can end. */
    private void advance(Step awaited) {
        Bytes signal = awaited.kind == Kind.SIGNAL && !cancels(awaited) ? mailbox.take(awaited.name) : null;
        if (signal != null) {
            receive(awaited, signal);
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
            step.parked += step.isParked() ? 1 : 0;
            requests.attempt(step);
            return;
        }
        requests.compare(step, answer.recorded(), site.listener());
        Fault fault = answer.fault();
        step.fault = fault;
        step.checkpoint = answer.checkpoint() != null ? answer.checkpoint() : step.checkpoint;
        if (step.attempting) {
            step.attempting = false;
            step.attempts++;
            failures.remove(step.slot);
            if (fault != null) {
                failures.put(
                        step.slot, "attempt " + step.attempts + " at activity '" + step.name + "': " + fault.text());
            }
        }
        if (answer.retryAfter() >= 0 && step.withdrawn) {
            move(step, Outcome.CANCELLED, Bytes.EMPTY);
        } else if (answer.retryAfter() >= 0) {
            move(step, Outcome.RETRYING, Bytes.EMPTY);
            tasks.checkRoom(shieldedAt >= 0);
            step.requestTimer(Duration.ofMillis(answer.retryAfter()));
        } else {
            move(
                    step,
                    fault != null ? Outcome.FAILED : step.kind == Kind.SIGNAL ? Outcome.TIMED_OUT : Outcome.OK,
                    answer.value());
        }
    }

    /** It is called whether or not anything has changed, so that a new status text is no change of the history. */
    private void updateMemo(WorkflowState state, String waitingFor, String failure, Ending.@Nullable Closed end) {
        var progress = new Stored.Progress(
                start.origin(),
                state,
                status,
                waitingFor,
                failure,
                cancellations.requested(),
                steps.size(),
                Workflow.currentTimeMillis(),
                end == null ? null : end.fault(),
                end != null && cancellations.requested() ? end.result() : null,
                shieldedAt + 1);
        List<HistoryEntry> entries = changed.values().stream().map(Step::entry).toList();
        changed.clear();
        Map<String, Object> memo = new TreeMap<>(Map.of(
                Stored.PROGRESS, Stored.encode(progress), Stored.CHANGES, Stored.encode(new Stored.Changes(entries))));
        announcements.addChangesTo(memo);
        Workflow.upsertMemo(memo);
    }

    /** Waits until a failed compensation may be tried again. The code must then run from the top. */
    void awaitResumption(Ending.Parked parked) {
        int before = mailbox.resumptions();
        updateMemo(WorkflowState.PARKED, "", Names.shown(parked.reason(), 2 * Fault.TEXT_MAX), null);
        tasks.block(() -> mailbox.resumptions() > before);
        Step step = steps.get(parked.retry());
        step.forgiven = step.attempts;
        step.parked = 0;
        open.put(step.slot, step);
        move(step, Outcome.RETRYING, Bytes.EMPTY);
        step.withdrawn = false;
        requests.attempt(step);
        failures.clear();
        next = 0;
        shieldedAt = -1;
    }

    /** Records the end. Temporal cancels the open children. */
    void close(Ending.Closed end) {
        for (Step step : open.values()) {
            step.outcome = Outcome.CANCELLED;
            changed.put(step.slot, step);
        }
        List<String> unread = mailbox.names();
        updateMemo(end.state(), WorkflowMonitor.describeUnread(unread), end.failure(), end);
        if (!unread.isEmpty()) {
            report(monitor -> monitor.signalsUnread(type.name(), run.key(), unread));
        }
        if (end.state() == WorkflowState.FAILED) {
            report(monitor -> monitor.executionFailed(type.name(), run.key(), end.failure(), end.fault()));
        }
    }

    @Override
    public Error stall(String lacking) {
        return tasks.halt(Halt.STALLED, lacking + " on node '" + site.node() + "'");
    }

    @Override
    public void status(String text) {
        check();
        status = text;
    }

    @Override
    public Map<String, String> context() {
        return start.origin().given().context();
    }

    @Override
    public boolean replaying() {
        return WorkflowUnsafe.isReplaying() || next < steps.size();
    }

    @Override
    public void publish(String name, Bytes value) {
        check();
        announcements.publish(name, value);
    }

    @Override
    public void answer(String request, WorkflowEngine.Answer answer) {
        check();
        announcements.answer(request, answer);
    }

    Stored.@Nullable Told told() {
        return announcements.all();
    }

    @Override
    public void shield() {
        check();
        next = Math.max(next, cancelledAt + 1);
        shieldedAt = next;
    }
}
