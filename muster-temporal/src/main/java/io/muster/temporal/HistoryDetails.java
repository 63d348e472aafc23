package io.muster.temporal;

import com.google.protobuf.util.Timestamps;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.ValueText;
import io.temporal.api.common.v1.Memo;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the values of one run from the events of its history. */
final class HistoryDetails {
    private static final int FAILURES_MAX = 10;

    private final ValueText text;
    private final Map<Integer, Data> steps = new HashMap<>();
    private final Map<Long, Data> byEvent = new HashMap<>();
    private final Map<String, Data> byActivityId = new HashMap<>();
    private final SortedMap<Integer, HistoryEntry> entries = new TreeMap<>();
    private final List<Stored.Signal> signals = new ArrayList<>();
    private final Set<String> signalIds = new HashSet<>();
    private Bytes input = Bytes.EMPTY;

    /** What the events say of one step. */
    private static final class Data {
        final List<WorkflowDetails.Failure> failures = new ArrayList<>();
        final Instant started;
        String key = "";
        String node = "";
        int attempt;
        Bytes arguments = Bytes.EMPTY;
        Bytes result = Bytes.EMPTY;

        @Nullable
        Bytes checkpoint;

        Data(Instant started) {
            this.started = started;
        }
    }

    HistoryDetails(List<HistoryEvent> events, ValueText text) {
        this.text = text;
        events.forEach(this::read);
    }

    List<HistoryEntry> entries() {
        return List.copyOf(entries.values());
    }

    private void read(HistoryEvent event) {
        Instant time = Instant.ofEpochMilli(Timestamps.toMillis(event.getEventTime()));
        switch (event.getAttributesCase()) {
            case WORKFLOW_EXECUTION_STARTED_EVENT_ATTRIBUTES -> {
                Stored.Start start = first(
                        Stored.Start.class,
                        event.getWorkflowExecutionStartedEventAttributes().getInput());
                input = start.input();
                signals.addAll(start.unread());
                signalIds.addAll(start.signalKeys());
            }
            case WORKFLOW_EXECUTION_SIGNALED_EVENT_ATTRIBUTES -> signalled(event);
            case WORKFLOW_PROPERTIES_MODIFIED_EVENT_ATTRIBUTES -> {
                Memo memo = event.getWorkflowPropertiesModifiedEventAttributes().getUpsertedMemo();
                if (memo.containsFields(Stored.CHANGES)) {
                    for (HistoryEntry entry : Stored.decode(Stored.Changes.class, memo.getFieldsOrThrow(Stored.CHANGES))
                            .steps()) {
                        entries.put(entry.slot(), entry);
                        steps.computeIfAbsent(entry.slot(), _ -> new Data(entry.time()));
                    }
                }
            }
            case ACTIVITY_TASK_SCHEDULED_EVENT_ATTRIBUTES -> {
                var scheduled = event.getActivityTaskScheduledEventAttributes();
                Stored.Call call = first(Stored.Call.class, scheduled.getInput());
                Data step = requested(event, call.stepKey(), call.arguments(), time);
                step.attempt = call.attempt();
                byActivityId.put(scheduled.getActivityId(), step);
            }
            case ACTIVITY_TASK_COMPLETED_EVENT_ATTRIBUTES -> {
                var completed = event.getActivityTaskCompletedEventAttributes();
                ended(
                        completed.getScheduledEventId(),
                        first(Stored.Outcome.class, completed.getResult()),
                        completed.getIdentity(),
                        time);
            }
            case START_CHILD_WORKFLOW_EXECUTION_INITIATED_EVENT_ATTRIBUTES -> {
                var child = event.getStartChildWorkflowExecutionInitiatedEventAttributes();
                requested(
                        event,
                        WorkflowIds.position(child.getWorkflowId()).key(),
                        first(Stored.Start.class, child.getInput()).input(),
                        time);
            }
            case CHILD_WORKFLOW_EXECUTION_COMPLETED_EVENT_ATTRIBUTES -> {
                var child = event.getChildWorkflowExecutionCompletedEventAttributes();
                ended(child.getInitiatedEventId(), first(Stored.Outcome.class, child.getResult()), "", time);
            }
            default -> {}
        }
    }

    private static <T> T first(Class<T> type, io.temporal.api.common.v1.Payloads payloads) {
        return Stored.decode(type, payloads.getPayloads(0));
    }

    /** Drops repetitions as the run does. */
    private void signalled(HistoryEvent event) {
        var sent = event.getWorkflowExecutionSignaledEventAttributes();
        try {
            if (sent.getSignalName().equals(Stored.SIGNAL) && sent.getInput().getPayloadsCount() == 1) {
                Stored.Signal signal = first(Stored.Signal.class, sent.getInput());
                String id = !signal.key().isEmpty() ? signal.key() : signal.nonce() != 0 ? "#" + signal.nonce() : "";
                if (id.isEmpty() || signalIds.add(id)) {
                    signals.add(signal);
                }
            }
        } catch (MalformedValueException e) {
            Driver.LOG.log(System.Logger.Level.DEBUG, "a signal that Muster did not send is not shown", e);
        }
    }

    private Data requested(HistoryEvent event, String key, Bytes arguments, Instant time) {
        Data step = steps.computeIfAbsent(Stored.slotOf(key), _ -> new Data(time));
        step.key = key;
        step.arguments = arguments;
        byEvent.put(event.getEventId(), step);
        return step;
    }

    private void ended(long request, Stored.Outcome outcome, String identity, Instant time) {
        Data step = Objects.requireNonNull(byEvent.get(request));
        step.node = identity.contains("@") ? identity.substring(0, identity.lastIndexOf('@')) : identity;
        step.result = outcome.value();
        step.checkpoint = outcome.checkpoint();
        if (outcome.fault() != null) {
            step.failures.add(ValueText.failure(step.attempt, time, step.node, outcome.fault()));
            if (step.failures.size() > FAILURES_MAX) {
                step.failures.remove(1);
            }
        }
    }

    WorkflowDetails build(Executions.Found found) {
        for (PendingActivityInfo running : found.response().getPendingActivitiesList()) {
            Data step = byActivityId.get(running.getActivityId());
            if (step != null && Executions.checkpoint(running) != null) {
                step.checkpoint = Executions.checkpoint(running);
            }
        }
        Stored.Told told = found.told();
        int compensationsFrom = found.progress().compensationsFrom();
        List<WorkflowDetails.Step> shown = new ArrayList<>();
        entries.forEach(
                (slot, entry) -> shown.add(step(entry, told, compensationsFrom > 0 && slot >= compensationsFrom - 1)));
        Map<String, String> published = new TreeMap<>();
        told.published().forEach((name, value) -> published.put(name, text.typed(value)));
        Stored.Given given = found.origin().given();
        WorkflowInfo info = found.snapshot().info();
        return new WorkflowDetails(
                info,
                new TreeMap<>(given.attributes()),
                Optional.of(given.deadline()).filter(time -> time != 0).map(Instant::ofEpochMilli),
                text.input(info.type(), input),
                text.result(info.type(), found.snapshot().result()),
                ValueText.stackTrace(found.snapshot().fault()),
                List.copyOf(shown),
                signals.stream()
                        .map(signal -> text.signal(signal.name(), signal.value()))
                        .toList(),
                published,
                0);
    }

    private WorkflowDetails.Step step(HistoryEntry entry, Stored.Told told, boolean compensation) {
        Data step = Objects.requireNonNull(steps.get(entry.slot()));
        boolean activity = entry.kind() == HistoryEntry.Kind.ACTIVITY;
        Bytes signal = takeSignal(entry);
        String request = signal == null ? null : Payloads.Signal.of(signal).request();
        List<WorkflowDetails.Failure> failures =
                step.failures.isEmpty() && !entry.failure().isEmpty()
                        ? List.of(new WorkflowDetails.Failure(
                                entry.attempts(), entry.time(), "", entry.failure(), entry.failure(), ""))
                        : List.copyOf(step.failures);
        return new WorkflowDetails.Step(
                entry,
                0,
                false,
                compensation,
                step.started,
                Math.max(0, Duration.between(step.started, entry.time()).toMillis()),
                step.node,
                step.key,
                activity ? text.arguments(entry.name(), step.arguments) : text.input(entry.name(), step.arguments),
                signal != null
                        ? text.typed(signal)
                        : activity
                                ? text.activityResult(entry.name(), step.result)
                                : text.result(entry.name(), step.result),
                text.answer(request == null ? null : told.answer(request)),
                text.typed(step.checkpoint),
                failures);
    }

    /** The waits for a name have taken its signals in order. */
    private @Nullable Bytes takeSignal(HistoryEntry entry) {
        boolean took = entry.kind() == HistoryEntry.Kind.SIGNAL
                && (entry.outcome() == HistoryEntry.Outcome.OK || entry.outcome() == HistoryEntry.Outcome.FAILED);
        for (int i = 0; took && i < signals.size(); i++) {
            if (signals.get(i).name().equals(entry.name())) {
                return signals.remove(i).value();
            }
        }
        return null;
    }
}
