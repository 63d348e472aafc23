package io.muster.service.workflow.internal.journal;

import io.muster.Host;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.internal.WorkflowMonitor;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import java.util.Optional;

/** Keeps the note up to date that the attempts of a run wait for an activity slot. Only the run's thread uses it. */
final class SlotWaitNote {
    private final Host host;
    private final WorkflowMonitor monitor;
    private final String node;
    private long next;

    SlotWaitNote(Host host, WorkflowMonitor monitor, String node) {
        this.host = host;
        this.monitor = monitor;
        this.node = node;
        this.next = host.nanoTime();
    }

    /** Returns the command that sets or clears the note. Every outcome clears it, so there is at most one a second. */
    Optional<JournalCommand.Queued> update(RunningAttempts running, String stall) {
        if (Waits.left(host, next).isPositive()) {
            return Optional.empty();
        }
        next = Waits.deadline(host, Driver.IDLE);
        boolean waiting = running.waitForSlot();
        if (waiting != stall.isEmpty()) {
            return Optional.empty();
        }
        String text = monitor.slots().describeWait(node);
        return waiting || stall.equals(text)
                ? Optional.of(new JournalCommand.Queued(waiting ? text : ""))
                : Optional.empty();
    }
}
