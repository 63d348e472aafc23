package io.muster.node.loop;

import io.muster.apply.VoidDecision;
import io.muster.duty.ConfinedTo;
import io.muster.node.state.ApplyGate;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.Restored;
import io.muster.raft.Status;
import io.muster.raft.Write;
import java.util.List;

/**
 * Keeps a replica that was absent from applying a write that the group has voided meanwhile.
 *
 * <p>This class notifies the {@code ApplyGate} as soon as an entry that voids a write reaches the local log. It also
 * holds committed entries back until the log has reached the commit index and the term that the leader had when they
 * were first seen. Any later entry can void a write only with this replica's promise, or by an operator's command.
 */
@ConfinedTo("loop")
final class VoidLookahead {
    private final ApplyGate gate;
    private EntryId last;

    // The entries up to this index may be applied.
    private long cleared;
    // {@code cleared} advances to {@code waiting} once the log reaches {@code neededIndex} and {@code neededTerm}.
    private long waiting;
    private long neededIndex;
    private long neededTerm;

    VoidLookahead(ApplyGate gate, Restored restored) {
        this.gate = gate;
        this.last = restored.terms().last();
        this.cleared = restored.hardState().commit();
    }

    void onWrite(Write write) {
        if (write instanceof Write.Append append) {
            List<Entry> entries = append.entries();
            for (int i = 0; i < entries.size(); i++) {
                VoidDecision proposed = VoidDecision.of(entries.get(i));
                if (proposed != null) {
                    gate.announce(proposed);
                }
            }
            last = entries.getLast().id();
        } else if (write instanceof Write.CompactPrefix compacted
                && compacted.base().term() > last.term()) {
            last = compacted.base();
        }
    }

    /** Returns the index up to which committed entries may be applied. */
    long cleared(Status status) {
        clearIfReached(status);
        if (waiting <= cleared && status.commit() > cleared) {
            waiting = status.commit();
            neededIndex = status.leaderCommit();
            neededTerm = status.leader() == 0 ? 0 : status.term();
            clearIfReached(status);
        }
        return cleared;
    }

    private void clearIfReached(Status status) {
        if (status.last() >= neededIndex && last.term() >= neededTerm) {
            cleared = Math.max(cleared, waiting);
        }
    }
}
