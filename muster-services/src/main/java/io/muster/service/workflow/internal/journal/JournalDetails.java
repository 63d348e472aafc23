package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.ValueText;
import io.muster.service.workflow.internal.journal.state.Attachments;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.Extras;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.Slot;
import io.muster.service.workflow.internal.journal.state.StepTrace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Turns the stored data of an execution into the view that operators get. */
final class JournalDetails {
    private final JournalQueries.Data data;
    private final Execution run;
    private final ValueText text;

    JournalDetails(JournalQueries.Data data, ValueText text) {
        this.data = data;
        this.run = data.copy().execution();
        this.text = text;
    }

    WorkflowDetails build() {
        Attachments.Kept kept = data.copy().kept();
        List<WorkflowDetails.Step> steps = new ArrayList<>();
        kept.annex().replaced().forEach(step -> steps.add(step(step, true)));
        SortedMap<Integer, Slot> journal = new TreeMap<>(data.copy().slots());
        data.checkpoints().forEach((slot, checkpoint) -> journal.computeIfAbsent(slot, _ -> firstAttempt(checkpoint)));
        Extras.Compensations undoing = run.extras().compensations();
        journal.forEach((slot, row) -> steps.add(step(
                new Attachments.ReplacedStep(
                        slot, row, run.stepKey(slot, row), undoing != null && slot >= undoing.firstSlot()),
                false)));
        Map<String, String> published = new TreeMap<>();
        kept.annex().published().forEach((name, value) -> published.put(name, text.typed(value)));
        Extras.Given given = run.extras().given();
        String type = data.info().type();
        return new WorkflowDetails(
                data.info(),
                new TreeMap<>(given.attributes()),
                Optional.of(given.deadline()).filter(time -> time != 0).map(Instant::ofEpochMilli),
                text.input(type, run.runInput()),
                text.result(type, run.result()),
                ValueText.stackTrace(run.fault()),
                List.copyOf(steps),
                kept.unread().stream()
                        .map(signal -> text.signal(signal.name(), signal.value()))
                        .toList(),
                published,
                run.extras().round());
    }

    /** Returns a stand-in row for an activity that has sent a heartbeat but has no outcome, and so no row, yet. */
    private Slot firstAttempt(Attachments.Checkpoint beat) {
        StepTrace trace = new StepTrace(
                beat.time() - beat.attempt().millis(),
                beat.attempt().node(),
                run.extras().round(),
                null);
        return new Slot(
                HistoryEntry.Kind.ACTIVITY,
                beat.name(),
                Slot.Phase.PENDING,
                Bytes.EMPTY,
                null,
                0,
                0,
                beat.time(),
                0,
                null,
                0,
                null,
                trace);
    }

    private WorkflowDetails.Step step(Attachments.ReplacedStep step, boolean replaced) {
        Slot row = step.row();
        StepTrace trace = Objects.requireNonNullElse(row.trace(), new StepTrace(0, null, 0, null));
        long started = trace.started() == 0 ? row.time() : trace.started();
        boolean activity = row.kind() == HistoryEntry.Kind.ACTIVITY;
        boolean child = row.kind() == HistoryEntry.Kind.CHILD;
        Bytes arguments = row.arguments() == null ? null : row.arguments().value();
        Attachments.Checkpoint checkpoint = replaced ? null : data.checkpoints().get(step.slot());
        return new WorkflowDetails.Step(
                row.entry(step.slot()),
                row.round(),
                replaced,
                step.compensation(),
                Instant.ofEpochMilli(started),
                row.time() - started,
                Objects.requireNonNullElse(trace.node(), ""),
                activity || child ? step.key() : "",
                activity ? text.arguments(row.name(), arguments) : text.input(row.name(), arguments),
                result(row),
                answer(row),
                checkpoint == null ? "" : text.typed(checkpoint.value()),
                failures(row, trace));
    }

    private String result(Slot row) {
        return switch (row.kind()) {
            case ACTIVITY -> text.activityResult(row.name(), row.value());
            case CHILD -> text.result(row.name(), row.value());
            case SIGNAL -> text.typed(row.value());
            case ANY ->
                row.phase() == Slot.Phase.OK && row.value().size() > 0
                        ? Integer.toString(Payloads.slots(row.value())[0])
                        : "";
            case TIMER, CANCEL -> "";
        };
    }

    private String answer(Slot row) {
        String id = row.kind() == HistoryEntry.Kind.SIGNAL && row.value().size() > 0
                ? Payloads.Signal.of(row.value()).request()
                : null;
        Attachments.Request request = id == null ? null : data.copy().kept().request(id);
        return text.answer(request == null ? null : request.answer());
    }

    private static List<WorkflowDetails.Failure> failures(Slot row, StepTrace trace) {
        List<WorkflowDetails.Failure> failures = new ArrayList<>();
        for (StepTrace.Failure earlier : trace.failures()) {
            failures.add(ValueText.failure(
                    earlier.attempt(), Instant.ofEpochMilli(earlier.time()), earlier.node(), earlier.fault()));
        }
        if (row.fault() != null) {
            failures.add(ValueText.failure(
                    row.attempts(),
                    Instant.ofEpochMilli(trace.timeOfFailure(row)),
                    Objects.requireNonNullElse(trace.node(), ""),
                    row.fault()));
        }
        return List.copyOf(failures);
    }
}
