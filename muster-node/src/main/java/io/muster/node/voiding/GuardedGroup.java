package io.muster.node.voiding;

import io.muster.apply.entry.Envelope;
import io.muster.node.groups.GroupAccess;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.state.ApplyGate;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;

/** One group whose writes can be voided. Thread-safe. */
final class GuardedGroup extends GroupAccess {
    private final ApplyGate gate;
    private final PromiseFile promises;
    private final long startedMillis;

    /** Creates the group. {@code startedMillis} is the wall-clock time at which this process started. */
    GuardedGroup(LocalGroup local, NodeAccess access, ApplyGate gate, PromiseFile promises, long startedMillis) {
        super(local, access);
        this.gate = gate;
        this.promises = promises;
        this.startedMillis = startedMillis;
    }

    ApplyGate gate() {
        return gate;
    }

    /** Promises durably never to make a write visible. Returns false if this process has made it visible. */
    boolean promise(EntryId write) {
        boolean promised = gate.promise(write);
        if (promised) {
            promises.add(new PromiseFile.Note(id(), write, true), snapshotIndex());
        }
        return promised;
    }

    /** Records on disk, for later processes, that no process has made the write visible so far, if that is certain. */
    void noteFailure(EntryId write) {
        gate.note(
                write,
                () -> promises.add(new PromiseFile.Note(id(), write, false, gate.hasVoted(write)), snapshotIndex()),
                () -> promises.eraseFailure(id()));
    }

    /**
     * Returns whether it is certain that this member has never made a write visible.
     *
     * @param millis the time of the write in the log
     * @param directoryId the id of the data directory with which this node was then a member
     */
    boolean isCertain(EntryId write, long millis, long directoryId) {
        PeerAdmission admission = node().peerAdmission();
        boolean ownsHistory = admission.hasStorage()
                ? !admission.identity().isQuarantined()
                        && (directoryId == 0 ? !admission.wasQuarantined() : admission.bootstraps(id(), directoryId))
                : millis >= startedMillis;
        return ownsHistory && gate.wasNeverVisible(write);
    }

    /** Returns the name of the write in an entry, or of the first write if the entry has several. */
    String describe(Entry entry) {
        try {
            return entry.kind() == EntryKind.COMMAND
                    ? state().handler()
                            .describe(
                                    Envelope.commands(entry.payload().toArray()).getFirst())
                    : "the entry";
        } catch (RuntimeException e) {
            return "a malformed command";
        }
    }
}
