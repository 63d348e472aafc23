package io.muster.service.workflow.internal.journal.worker;

import io.muster.CommandRejectedException;
import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.ShardLeader;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.Extras;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the progress of one run under the leader's token. The run's thread and its activities share it. */
final class RunWriter {
    private final JournalWorker worker;
    private final ShardLeader<JournalState, JournalCommand, JournalReply> leader;
    private final long serial;
    private final HeldResults results;
    private volatile Extras.@Nullable Compensations compensations;
    private volatile Extras.@Nullable RetryPoint retryPoint;
    private volatile boolean journalFull;
    private volatile boolean storedCompensating;
    private volatile String status;
    private volatile String storedStatus;
    private volatile ShardLeader.@Nullable Permit permit;

    // The published values that no log entry has carried yet. Guarded by this object.
    private final SortedMap<String, Bytes> unwritten = new TreeMap<>();

    RunWriter(JournalWorker worker, Execution run, ShardLeader.@Nullable Permit permit) {
        this.worker = worker;
        this.leader = worker.leader();
        this.serial = run.serial();
        this.results = new HeldResults(
                run.extras().round(), leader.node().config().limits().commandSize());
        this.status = run.status();
        this.storedStatus = run.status();
        this.permit = permit;
        this.storedCompensating = run.compensating();
        this.journalFull = run.bytes() >= JournalTables.RESULTS_MAX;
    }

    void status(String text) {
        status = text;
    }

    /** Stores a published value, to be written with the next command of the run's own thread. */
    synchronized void publish(String name, Bytes value) {
        unwritten.put(name, value);
    }

    void compensating(Extras.Compensations value) {
        journalFull &= compensations != null;
        compensations = value;
    }

    /**
     * Returns whether the start of the compensations must still be written, before any of them has an effect. Otherwise
     * a cancellation after a crash could repeat a compensation at another position, with another idempotency key.
     */
    boolean beginsCompensations() {
        return compensations != null && !storedCompensating;
    }

    void endsAt(Extras.@Nullable RetryPoint point) {
        retryPoint = point;
    }

    /** Returns whether a changed status, a published value or a held result has yet to be written. */
    synchronized boolean statusChanged() {
        return !status.equals(storedStatus) || hasValues() || !results.isEmpty();
    }

    /** Returns whether a published value waits for an entry. */
    synchronized boolean hasValues() {
        return !unwritten.isEmpty();
    }

    /**
     * Removes and returns the unwritten values. Only commands of the run's own thread get them, so that an older value
     * never overtakes a newer one.
     */
    private synchronized SortedMap<String, Bytes> takeValues(JournalCommand.Progress progress) {
        if (unwritten.isEmpty()
                || progress instanceof JournalCommand.Attempted
                || progress instanceof JournalCommand.Heartbeat) {
            return Collections.emptySortedMap();
        }
        SortedMap<String, Bytes> taken = new TreeMap<>(unwritten);
        unwritten.clear();
        return Collections.unmodifiableSortedMap(taken);
    }

    /** Writes a command of the run, and returns whether the run was still open. */
    boolean write(JournalCommand.Progress progress) throws InterruptedException {
        String text = status;
        boolean compensating = compensations != null;
        JournalReply reply = send(text.equals(storedStatus) ? null : text, progress);
        storedStatus = text;
        if (compensating) {
            storedCompensating = true;
        }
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

    /** Tries ever smaller forms of a step, until one fits {@code muster.limits.command-size}. */
    private JournalReply send(@Nullable String text, JournalCommand.Progress progress) throws InterruptedException {
        worker.reportSensitiveFields();
        SortedMap<String, Bytes> values = takeValues(progress);
        try {
            return commit(advance(text, progress, values, retryPoint));
        } catch (CommandRejectedException tooLarge) {
            for (Map.Entry<String, Bytes> value : values.entrySet()) {
                sendAlone(value, progress);
            }
        }
        try {
            return commit(advance(text, progress.withoutDetails(), Collections.emptySortedMap(), retryPoint));
        } catch (CommandRejectedException tooLarge) {
            return commit(advance(null, progress.shortened(), Collections.emptySortedMap(), null));
        }
    }

    HeldResults held() {
        return results;
    }

    /** Writes a command together with the held results, or after them if both do not fit one entry. */
    private JournalReply commit(JournalCommand.Advance next) throws InterruptedException {
        JournalCommand.PureSteps before = results.all();
        if (before == null) {
            return leader.write(next);
        }
        JournalReply reply;
        try {
            reply = leader.write(new JournalCommand.Advance(
                    serial, next.status(), next.progress(), next.compensating(), next.remarks(), before));
        } catch (CommandRejectedException tooLarge) {
            leader.write(new JournalCommand.Advance(serial, null, new JournalCommand.Unchanged(), false, null, before));
            reply = leader.write(next);
        }
        // After a refusal the results stay, so that no effect begins on their basis.
        if (reply.status() == JournalReply.Status.OK || reply.status() == JournalReply.Status.FULL) {
            results.committed(before);
            releasePermit();
        }
        return reply;
    }

    private void sendAlone(Map.Entry<String, Bytes> value, JournalCommand.Progress next) throws InterruptedException {
        try {
            commit(advance(null, new JournalCommand.Unchanged(), new TreeMap<>(Map.ofEntries(value)), null));
        } catch (CommandRejectedException tooLarge) {
            // A Park goes on without the value, or the run would be replayed forever. The next replay publishes it.
            if (!(next instanceof JournalCommand.Park)) {
                throw tooLarge;
            }
        }
    }

    private JournalCommand.Advance advance(
            @Nullable String text,
            JournalCommand.Progress progress,
            SortedMap<String, Bytes> values,
            Extras.@Nullable RetryPoint point) {
        Extras.Compensations undoing = compensations;
        return values.isEmpty() && undoing == null && point == null
                ? new JournalCommand.Advance(serial, text, progress, false, null, null)
                : new JournalCommand.Advance(
                        serial,
                        text,
                        progress,
                        undoing != null,
                        new JournalCommand.Remarks(values, undoing, point),
                        null);
    }

    /** Throws {@link CommandRejectedException} if not even the smallest form of a step fits a command. */
    void requireFits(JournalCommand.Progress progress) {
        leader.requireFits(advance(null, progress.shortened(), Collections.emptySortedMap(), null));
    }

    /** Returns whether the journal has had no room for a result, so that no further attempt should begin. */
    boolean journalFull() {
        return journalFull;
    }

    /** Lets other work from an earlier leader run, once this run has shown that it does not crash the JVM. */
    synchronized void releasePermit() {
        ShardLeader.Permit held = permit;
        permit = null;
        if (held != null) {
            held.close();
        }
    }
}
