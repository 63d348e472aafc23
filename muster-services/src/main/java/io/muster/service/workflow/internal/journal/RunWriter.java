package io.muster.service.workflow.internal.journal;

import io.muster.CommandRejectedException;
import io.muster.service.internal.Driver;
import io.muster.service.sharding.internal.ShardLeader;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Writes the progress of one run under the leader's token. The run's thread and its activities share it. */
final class RunWriter {
    private final ShardLeader<JournalState, JournalCommand, JournalReply> leader;
    private final long serial;
    private volatile boolean compensating;
    private volatile boolean journalFull;
    private volatile String status;
    private volatile String storedStatus;
    private volatile ShardLeader.@Nullable Permit permit;

    RunWriter(
            ShardLeader<JournalState, JournalCommand, JournalReply> leader,
            Execution run,
            ShardLeader.@Nullable Permit permit) {
        this.leader = leader;
        this.serial = run.serial();
        this.status = run.status();
        this.storedStatus = run.status();
        this.permit = permit;
        this.journalFull = leader.level() >= 2 && run.bytes() >= JournalTables.RESULTS_MAX;
    }

    void status(String text) {
        status = text;
    }

    void beginCompensation() {
        compensating = true;
        journalFull = false;
    }

    boolean statusChanged() {
        return !status.equals(storedStatus);
    }

    /** Returns whether the run was still open. */
    boolean write(JournalCommand.Progress progress) throws InterruptedException {
        String text = status;
        JournalReply reply = send(text.equals(storedStatus) ? null : text, progress);
        storedStatus = text;
        if (progress instanceof JournalCommand.Attempted
                || (progress instanceof JournalCommand.Note note
                        && !note.stall().isEmpty())) {
            releasePermit();
        }
        if (reply.status() == JournalReply.Status.FULL) {
            journalFull = true;
            return true;
        }
        return reply.status() == JournalReply.Status.OK;
    }

    private JournalReply send(@Nullable String text, JournalCommand.Progress progress) throws InterruptedException {
        boolean level2 = leader.level() >= 2;
        if (level2) {
            try {
                return leader.write(new JournalCommand.Advance(serial, text, progress, compensating));
            } catch (CommandRejectedException tooLarge) {
                Driver.LOG.log(Level.DEBUG, "a step is recorded without its arguments and stack traces");
            }
        }
        try {
            return leader.write(
                    new JournalCommand.Advance(serial, text, progress.withoutDetails(), level2 && compensating));
        } catch (CommandRejectedException tooLarge) {
            return leader.write(new JournalCommand.Advance(serial, null, progress.shortened(), level2 && compensating));
        }
    }

    /** Throws {@link CommandRejectedException} if not even the smallest form of a step fits a command. */
    void requireFits(JournalCommand.Progress progress) {
        leader.requireFits(new JournalCommand.Advance(serial, null, progress.shortened(), true));
    }

    /** Returns whether the journal has had no room for a result, so that no further attempt should begin. */
    boolean journalFull() {
        return journalFull;
    }

    /** Lets other inherited work run, once this run has shown that it does not end the JVM. */
    synchronized void releasePermit() {
        ShardLeader.Permit held = permit;
        permit = null;
        if (held != null) {
            held.close();
        }
    }
}
