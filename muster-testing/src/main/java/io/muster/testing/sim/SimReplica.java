package io.muster.testing.sim;

import io.muster.Consistency;
import io.muster.raft.Effect;
import io.muster.raft.Entry;
import io.muster.raft.HardState;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Restored;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.Write;
import io.muster.testing.checker.Journal;
import io.muster.testing.checker.Ledger;
import io.muster.testing.checker.ReplicaNodeView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The checkers' view of one group's replica on one node, across all its incarnations. */
final class SimReplica extends ReplicaNodeView {

    private final SimNode node;
    private final SimGroup group;
    private final long key;
    private @Nullable ReplicaConfig config;
    private long tick;
    // Whether the replica has been created since the node last started.
    private boolean stepping;
    private boolean forgotten;
    private boolean current = true;
    // A copy of the expected log and hard state, taken just before the node deleted this replica's log. A crash can
    // undo a deletion that has not been fsynced. The recovered log is then checked against this copy.
    private @Nullable Journal beforeDrop;

    SimReplica(SimNode node, SimGroup group) {
        super(group.committed());
        this.node = node;
        this.group = group;
        this.key = node.key();
    }

    SimGroup group() {
        return group;
    }

    boolean stepping() {
        return stepping;
    }

    /** Records that the node is starting and has not created this replica yet. */
    void starting() {
        stepping = false;
    }

    /** Records whether the node is in this replica's generation of the group. */
    void isCurrent(boolean now) {
        current = now;
    }

    /** Records that the node comes to this generation with an empty log. */
    void beginEmpty(HardState state) {
        stepping = false;
        beforeDrop = null;
        Journal empty = new Journal(group.committed());
        empty.issue(new Write.SaveHardState(0, 0, state));
        empty.forced(0);
        journal.become(empty);
    }

    /**
     * Records that this replica's Raft group was deleted. If the node finds an empty log at its next start, the
     * invariant checkers do not report data loss.
     */
    void forgotten() {
        forgotten = true;
    }

    /** Records that the node is deleting this replica's log, because it no longer hosts the Raft group. */
    void dropped() {
        stepping = false;
        beforeDrop = journal.copy();
        journal.become(new Journal(group.committed()));
    }

    /** Discards the replica's last status, which is meaningless once disaster recovery has replaced the cluster. */
    void forgetStatus() {
        reset(NOT_STARTED);
    }

    boolean isForgotten() {
        return forgotten;
    }

    void recovered(Ledger found, Restored restored) {
        // A term without entries means that the node stopped before it had deleted the group.
        if (forgotten && found.last() == 0 && restored.hardState().term() == 0) {
            journal.become(new Journal(group.committed()));
        }
        if (beforeDrop != null && found.last() > 0) {
            journal.become(beforeDrop);
        }
        beforeDrop = null;
        if (group.adopts(found, restored.hardState().term())) {
            journal.adopt(found, restored.hardState());
        }
        journal.recovered(name(), found, restored.hardState());
        node.note("recovered " + group.name() + " up to " + found.idAt(found.last()) + ", " + restored.hardState());
    }

    void created(ReplicaConfig told, Status first) {
        stepping = true;
        config = told;
        tick = 0;
        reset(first);
        given = null;
        group.checkers().started(this);
    }

    void stepping(Input input) {
        given = input;
        if (input instanceof Input.Tick(long now)) {
            tick = now;
        }
        group.checkers().stepping(this, input);
        if (!(input instanceof Input.Tick)) {
            node.note(input);
        }
    }

    void stepped(Input input, List<Effect> effects, Status next) {
        for (int i = 0; i < effects.size(); i++) {
            Effect effect = effects.get(i);
            if (effect instanceof Effect.Halt halt) {
                node.note(halt);
                throw new InvariantViolation(idOf(halt.reason()), name() + " halted: " + halt.reason());
            }
            if (effect instanceof Write write) {
                group.checkers().writing(this, write);
                journal.issue(write);
            }
        }
        boolean wasQuiescent = isQuiescent();
        before = status;
        status = next;
        if (wasQuiescent != isQuiescent() && status.role() == Role.LEADER) {
            node.count(wasQuiescent ? "silence: ended" : "silence: begun");
        }
        group.checkers().stepped(this);
        node.world().trace().step(node.scheduler().now(), node.index(), input, status);
        for (int i = 0; i < effects.size(); i++) {
            Effect effect = effects.get(i);
            node.note(effect);
            look(effect);
        }
    }

    /**
     * Returns whether the replica has suspended heartbeats because its group is idle. Such a replica reports a time in
     * the future as its last contact with a quorum, which is what this method tests.
     */
    boolean isQuiescent() {
        return status.quorumContact() > tick;
    }

    private static String idOf(String reason) {
        int end = reason.indexOf(' ');
        return end < 0 ? reason : reason.substring(0, end);
    }

    private void look(Effect effect) {
        switch (effect) {
            case Write.TruncateSuffix _ -> node.count("suffixes cut");
            case Write.CompactPrefix _ -> node.count("prefixes compacted");
            case Effect.Fetch _ -> node.count("fetches");
            case Effect.FetchSnapshot _ -> node.count("snapshots asked for");
            case Effect.Restore restore -> {
                group.checkers().restoring(this, restore.mark());
                node.count("snapshots installed");
            }
            case Effect.Distrust _ -> node.count("voters that had lost entries");
            case Effect.Began _ -> node.count("changes and transfers begun");
            case Effect.RefuseRequest refused ->
                node.count("changes and transfers refused: "
                        + refused.refusal().getClass().getSimpleName());
            case Effect.Apply apply -> applying(apply.entries());
            case Effect.AnswerRead answer -> group.checkers().answering(this, answer.read(), answer.index());
            case Effect.RefuseRead _ -> node.count("reads refused");
            case Effect.RefuseProposal refused ->
                node.count("proposals refused: " + refused.refusal().getClass().getSimpleName());
            case Effect.Announce announce -> {
                if (announce.role() == Role.LEADER) {
                    node.count("leaders elected");
                    if (config().witness()) {
                        node.count("witness: elected");
                    }
                }
            }
            case Write.Append _ -> {}
            case Write.SaveHardState _ -> {}
            case Effect.Send _ -> {}
            case Effect.Accepted _ -> {}
            case Effect.Halt halt ->
                throw new IllegalStateException("a halt should have been handled earlier: " + halt);
        }
    }

    private void applying(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            group.checkers().applying(this, entries.get(i));
        }
    }

    void reading(long index, long applied) {
        group.checkers().reading(this, index, applied);
    }

    /**
     * Runs the invariant checks for a read that the replica serves without contacting other nodes, such as a lease
     * read. A violation is reported directly to the scheduler. If it were thrown, it would fail only the read and not
     * the simulation.
     */
    void known(Consistency level) {
        node.guarded(() -> group.checkers().known(this, level));
    }

    void sending(Message message) {
        group.checkers().sending(this, message);
    }

    void forced(long sequence) {
        beforeDrop = null;
        journal.forced(sequence);
        group.checkers().forced(this);
    }

    @Override
    public long key() {
        return key;
    }

    @Override
    public String name() {
        return node.name();
    }

    @Override
    public ReplicaConfig config() {
        ReplicaConfig told = config;
        if (told == null) {
            throw new IllegalStateException(name() + " has not started yet");
        }
        return told;
    }

    @Override
    public boolean running() {
        return current && node.running();
    }

    @Override
    public int incarnation() {
        return node.incarnation();
    }
}
