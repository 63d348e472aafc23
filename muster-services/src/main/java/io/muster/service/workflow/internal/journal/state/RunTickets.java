package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.queue.internal.Admission;
import io.muster.service.queue.internal.Claim;
import io.muster.service.queue.internal.TicketTable;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Keeps the queue tickets of one execution in step with its row, during apply. */
public record RunTickets(RunEdit run) {
    /** The pseudo-position of the ticket that an execution holds for itself, and not for one of its steps. */
    public static final int EXECUTION = -1;

    private TicketTable table() {
        return run.tables.tickets;
    }

    private @Nullable Admission admission() {
        return run.extras.given().admission();
    }

    private TicketTable.@Nullable Ticket find(int step) {
        return table().find(run.origin.serial(), step);
    }

    void release(int step) {
        table().release(run.origin.serial(), step, run.context);
    }

    /** Returns the position of the execution's start in its queue: when it was enqueued, or when its delay ended. */
    long orderOfStart() {
        Admission admission = admission();
        boolean delayed = run.origin.begun() > run.origin.started();
        return admission == null || admission.order() == 0 || delayed ? run.origin.begun() * 1000 : admission.order();
    }

    /** Requests the queue permit that the execution needs, if any. No workflow code runs until it is granted. */
    void awaitFirstPermit(long order) {
        Admission admission = admission();
        if (admission != null
                && admission.scope() != Admission.Scope.INHERITED
                && !admission.claim().queue().isEmpty()) {
            int step = admission.scope() == Admission.Scope.JOB ? 0 : EXECUTION;
            table().request(run.origin.serial(), step, admission.claim(), order, run.context);
            run.state = WorkflowState.WAITING;
            run.wake = false;
        }
    }

    /** Returns whether the execution waits for a permit, and has made no step. */
    boolean awaitsFirstPermit() {
        return run.length == 0
                && run.state == WorkflowState.WAITING
                && table().of(run.origin.serial()).stream().anyMatch(ticket -> !ticket.granted());
    }

    /** Returns a claim with the execution's queue key and priority. Call it only for a command of the leader. */
    private Claim claim(String queue) {
        Admission own = admission();
        int home = run.context.locate(Claim.HOME_TYPE, queue).number();
        return own == null
                ? new Claim(queue, home, "", 0)
                : new Claim(queue, home, own.claim().key(), own.claim().priority());
    }

    /** Returns the admission of a child, or null. {@code queue} is the queue that its workflow declares, if any. */
    @Nullable
    Admission forChild(@Nullable String queue) {
        Admission own = admission();
        if (queue != null && (own == null || !own.covers(queue))) {
            return new Admission(claim(queue), Admission.Scope.EXECUTION, 0);
        }
        return own == null ? null : new Admission(own.claim(), Admission.Scope.INHERITED, 0);
    }

    /** Queues an attempt for a permit. It keeps its place if an earlier leader has used its rate-limited permit. */
    void enqueue(JournalCommand.Enqueue step) {
        int slot = step.slot();
        Slot row = run.slot(slot);
        if (row == null) {
            row = run.pending(HistoryEntry.Kind.ACTIVITY, step.name(), Bytes.EMPTY, step.arguments(), 0)
                    .traced(new StepTrace(0, null, run.extras.roundOf(slot), null));
        } else if (row.done()) {
            return;
        }
        TicketTable.Ticket used = find(slot);
        // A job regains its original place if a leader that lacked its code has taken it out of the queue.
        boolean firstOfJob = run.extras.given().isJob() && row.attempts() == 0 && run.extras.round() == 0;
        long order = used != null ? used.order() : firstOfJob ? orderOfStart() : run.now * 1000;
        release(slot);
        run.move(slot, doubted(row, used), Slot.Phase.BACKOFF, Bytes.EMPTY, row.fault());
        table().request(run.origin.serial(), slot, claim(step.queue()), order, run.context);
    }

    private Slot doubted(Slot row, TicketTable.@Nullable Ticket ticket) {
        return ticket != null && ticket.granted() && ticket.token() != run.context.token()
                ? row.marked(Slot.Mark.IN_DOUBT)
                : row;
    }

    /** Adds the time spent waiting for a permit to the step's trace. Returns whether the step has a row. */
    boolean granted(int step) {
        Slot row = run.slot(step);
        if (row != null) {
            run.put(step, row.traced(run.traceOf(step, row).waited(run.now - row.time())));
        }
        return row != null;
    }

    /** Gives up the tickets of all activities. The next replay asks for them again. */
    void releaseSteps() {
        for (TicketTable.Ticket ticket : table().of(run.origin.serial())) {
            int slot = ticket.id().step();
            Slot row = run.slot(slot);
            if (slot != EXECUTION) {
                table().releaseUnused(run.origin.serial(), slot, run.context);
            }
            if (row != null && !row.done()) {
                run.move(slot, doubted(row, ticket), Slot.Phase.DUE, Bytes.EMPTY, row.fault());
                run.await = run.await != null && run.await.slot() == slot ? null : run.await;
            }
        }
    }

    /** Returns whether the execution has a ticket and an open child, which may run under its permit. */
    private boolean hasOpenChild() {
        return find(EXECUTION) != null
                && IntStream.range(0, run.length)
                        .mapToObj(run::slot)
                        .anyMatch(row -> row != null && row.kind() == HistoryEntry.Kind.CHILD && !row.done());
    }

    /** Returns the admission of a restarted execution. A child that has left its parent needs a permit of its own. */
    @Nullable
    Admission forRestart() {
        Admission own = admission();
        boolean orphan = own != null && own.scope() == Admission.Scope.INHERITED && run.origin.parent() == null;
        return own != null && orphan && !own.claim().queue().isEmpty()
                ? new Admission(own.claim(), Admission.Scope.EXECUTION, 0)
                : own;
    }

    /** Releases the permits of a run that has stopped, and makes a run wait if it lacks a required permit. */
    void settle(long serialBefore) {
        if (serialBefore != run.origin.serial() || run.state.closed()) {
            table().of(serialBefore)
                    .forEach(ticket -> table().release(serialBefore, ticket.id().step(), run.context));
        }
        Admission admission = admission();
        if (run.state == WorkflowState.PARKED) {
            releaseSteps();
            if (!hasOpenChild()) {
                release(EXECUTION);
            }
        } else if (run.state == WorkflowState.RUNNING
                && admission != null
                && admission.scope() == Admission.Scope.EXECUTION) {
            TicketTable.Ticket ticket = find(EXECUTION);
            if (ticket == null) {
                awaitFirstPermit(run.now * 1000);
            } else if (!ticket.granted()) {
                run.state = WorkflowState.WAITING;
                run.wake = false;
            }
        }
    }
}
