package io.muster.service.workflow.internal.journal.state;

import io.muster.service.queue.internal.Claim;
import io.muster.service.queue.internal.TicketTable;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an open execution does while other work waits for it.
 *
 * @param key the execution
 * @param idleMillis the time since one of its steps began or ended; 0 while it runs without a failure
 * @param activity what it does, without values of the application
 * @param children its open children
 * @param queues the queues in which it waits for a slot
 */
public record HolderStatus(RunKey key, long idleMillis, String activity, List<RunKey> children, List<Claim> queues) {
    private static final int LISTED_MAX = 20;

    /** Names an execution by its key, or else by the serial of its run. {@code now} is the time of day. */
    public record Question(@Nullable RunKey key, long serial, long now) {}

    static @Nullable HolderStatus of(JournalTables tables, Question question) {
        RunKey key = question.key() != null ? question.key() : tables.keyOf(question.serial());
        Execution run = key == null ? null : tables.executions.find(key);
        if (key == null || run == null) {
            return null;
        }
        Map<Integer, Slot> steps = tables.withJournal(run, null).slots();
        long moved = steps.values().stream()
                .filter(step -> !step.keepsFailing())
                .mapToLong(Slot::time)
                .reduce(run.origin().begun(), Math::max);
        boolean failing =
                steps.values().stream().anyMatch(step -> step.keepsFailing() && step.phase() != Slot.Phase.DUE);
        Execution.Await await = run.await();
        Slot awaited = await == null ? null : steps.get(await.slot());
        return new HolderStatus(
                key,
                run.state() == WorkflowState.RUNNING && !failing ? 0 : Math.max(0, question.now() - moved),
                awaited == null || run.state() == WorkflowState.PARKED
                        ? "is " + run.state().name().toLowerCase(Locale.ROOT)
                        : "waits for " + Slot.describe(awaited.kind(), awaited.name()),
                steps.entrySet().stream()
                        .filter(step -> step.getValue().kind() == HistoryEntry.Kind.CHILD
                                && !step.getValue().done())
                        .limit(LISTED_MAX)
                        .map(step -> new RunKey(step.getValue().name(), run.stepKey(step.getKey(), step.getValue())))
                        .toList(),
                tables.tickets.of(run.serial()).stream()
                        .filter(ticket -> !ticket.granted())
                        .map(TicketTable.Ticket::claim)
                        .distinct()
                        .limit(LISTED_MAX)
                        .toList());
    }
}
