package io.muster.service.management.internal;

import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.BulkActions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executions and steps as the API shows them. Application values, such as inputs and results, are nested JSON, and only
 * administrators get them.
 */
public final class WorkflowViews {
    private final Disclosure disclosure;
    private final Predicate<WorkflowInfo> hasJournal;

    /** A {@link WorkflowInfo} with the routes below {@code workflows} that can have an effect on it. */
    public record Listed(
            String type,
            String key,
            String runId,
            WorkflowState state,
            int version,
            String status,
            String waitingFor,
            String failure,
            boolean cancelRequested,
            int steps,
            Instant started,
            Instant updated,
            List<String> actions) {}

    /** A {@link WorkflowPage}. */
    public record Page(List<Listed> executions, String cursor) {}

    /** A {@link WorkflowSearch.Progress}. A dry run also lists the executions that would accept the action. */
    public record Applied(
            long matched,
            long changed,
            long refused,
            List<String> examples,
            String cursor,
            List<BulkActions.Target> targets) {}

    /** A {@link WorkflowInfo} with the fields of {@link WorkflowDetails}. An absent or hidden value is null. */
    public record Execution(
            String type,
            String key,
            String runId,
            WorkflowState state,
            int version,
            String status,
            String waitingFor,
            String failure,
            boolean cancelRequested,
            int steps,
            Instant started,
            Instant updated,
            Map<String, String> attributes,
            Optional<Instant> deadline,
            int retries,
            boolean valuesShown,
            @Nullable Object input,
            @Nullable Object result,
            String stackTrace,
            List<Signal> unreadSignals,
            Map<String, @Nullable Object> published,
            boolean child,
            List<String> actions) {}

    /** A {@link HistoryEntry} with the fields of {@link WorkflowDetails.Step}. */
    public record Step(
            int slot,
            HistoryEntry.Kind kind,
            String name,
            HistoryEntry.Outcome outcome,
            int attempts,
            String failure,
            Instant time,
            int round,
            boolean replaced,
            boolean compensation,
            Instant started,
            long durationMillis,
            String node,
            String key,
            @Nullable Object arguments,
            @Nullable Object result,
            @Nullable Object answer,
            @Nullable Object checkpoint,
            List<WorkflowDetails.Failure> failures) {}

    /** A {@link WorkflowDetails.Signal}. */
    public record Signal(String name, String type, @Nullable Object value, boolean request) {}

    /** The outcome of a start. */
    public record Started(String runId, boolean created) {}

    /** The answer to a request, and the idempotency key with which a repeated request gets the same answer. */
    public record Answer(@Nullable Object answer, String idempotencyKey) {}

    WorkflowViews(Disclosure disclosure, Predicate<WorkflowInfo> hasJournal) {
        this.disclosure = disclosure;
        this.hasJournal = hasJournal;
    }

    Page page(WorkflowPage page) {
        return new Page(page.executions().stream().map(this::listed).toList(), page.cursor());
    }

    private Listed listed(WorkflowInfo info) {
        return new Listed(
                info.type(),
                info.key(),
                info.runId(),
                info.state(),
                info.version(),
                info.status(),
                info.waitingFor(),
                info.failure(),
                info.cancelRequested(),
                info.steps(),
                info.started(),
                info.updated(),
                actions(info));
    }

    private List<String> actions(WorkflowInfo info) {
        List<String> actions = new ArrayList<>();
        boolean parked = info.state() == WorkflowState.PARKED;
        if (parked || (info.state() == WorkflowState.FAILED && !BulkActions.isChild(info) && hasJournal.test(info))) {
            actions.add("retry");
        }
        if (parked) {
            actions.add("resume");
        }
        if (BulkActions.applies(WorkflowSearch.Action.CANCEL, info) && !BulkActions.hasFailedCompensation(info)) {
            actions.add("cancel");
        }
        actions.add(info.state().closed() ? "delete" : "terminate");
        return actions;
    }

    /** Adds the actions that only the details of an execution justify, or that a list does not offer. */
    private List<String> actions(WorkflowDetails details) {
        WorkflowInfo info = details.info();
        List<String> actions = actions(info);
        boolean journal = hasJournal.test(info);
        if (!info.state().closed() && info.state() != WorkflowState.PARKED && info.cancelRequested()) {
            actions.addAll(compensates(details) ? List.of() : List.of("cancel"));
        }
        if (info.state().closed() || (journal && info.state() == WorkflowState.PARKED)) {
            actions.add("restart");
        }
        if (journal) {
            actions.add("export");
        }
        return actions;
    }

    /** Returns whether the compensations of an execution have begun. */
    static boolean compensates(WorkflowDetails details) {
        return details.steps().stream().anyMatch(step -> step.compensation() && !step.replaced());
    }

    Execution execution(WorkflowDetails details) {
        WorkflowInfo info = details.info();
        Map<String, @Nullable Object> published = new TreeMap<>();
        details.published().forEach((name, json) -> published.put(name, value(json)));
        return new Execution(
                info.type(),
                info.key(),
                info.runId(),
                info.state(),
                info.version(),
                info.status(),
                info.waitingFor(),
                info.failure(),
                info.cancelRequested(),
                info.steps(),
                info.started(),
                info.updated(),
                details.attributes(),
                details.deadline(),
                details.retries(),
                disclosure.showsValues(),
                value(details.input()),
                value(details.result()),
                details.stackTrace(),
                details.unreadSignals().stream()
                        .map(signal ->
                                new Signal(signal.name(), signal.type(), value(signal.value()), signal.request()))
                        .toList(),
                published,
                BulkActions.isChild(info),
                actions(details));
    }

    Step step(WorkflowDetails.Step step) {
        HistoryEntry entry = step.entry();
        return new Step(
                entry.slot(),
                entry.kind(),
                entry.name(),
                entry.outcome(),
                entry.attempts(),
                entry.failure(),
                entry.time(),
                step.round(),
                step.replaced(),
                step.compensation(),
                step.started(),
                step.durationMillis(),
                step.node(),
                step.key(),
                value(step.arguments()),
                value(step.result()),
                value(step.answer()),
                value(step.checkpoint()),
                step.failures());
    }

    private @Nullable Object value(String json) {
        return disclosure.value(json);
    }
}
