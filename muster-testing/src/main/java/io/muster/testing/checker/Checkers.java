package io.muster.testing.checker;

import io.muster.Consistency;
import io.muster.raft.Entry;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Status;
import io.muster.raft.Write;
import java.util.List;
import java.util.Set;

/** Dispatches the events of one simulation to all replica checkers that subscribe to them. */
public final class Checkers extends Checker {
    private final List<Checker> all;
    private final Checker[] onStart;
    private final Subscribers onInput;
    private final Subscribers onReceive;
    private final Subscribers onWrite;
    private final Subscribers onStep;
    private final Checker[] onWrote;
    private final Checker[] onTurn;
    private final Checker[] onCommit;
    private final Checker[] onLead;
    private final Subscribers onSend;
    private final Checker[] onForce;
    private final Checker[] onApply;
    private final Checker[] onRestore;
    private final Checker[] onExecuted;
    private final Checker[] onAnswer;
    private final Checker[] onRead;
    private final Checker[] onKnown;
    private long checks;
    // The input type of the current step, and whether the step issued writes.
    private Class<?> given = Input.class;
    private boolean wrote;

    Checkers(List<Checker> checkers) {
        all = checkers;
        onStart = subscribersOf("started", NodeView.class);
        onInput = new Subscribers(all, "stepping", NodeView.class, Input.class);
        onReceive = new Subscribers(all, "receiving", NodeView.class, Message.class);
        onWrite = new Subscribers(all, "writing", NodeView.class, Write.class);
        onStep = new Subscribers(all, "stepped", NodeView.class);
        onWrote = subscribersOf("wrote", NodeView.class);
        onTurn = subscribersOf("turned", NodeView.class);
        onCommit = subscribersOf("committed", NodeView.class);
        onLead = subscribersOf("leading", NodeView.class);
        onSend = new Subscribers(all, "sending", NodeView.class, Message.class);
        onForce = subscribersOf("forced", NodeView.class);
        onApply = subscribersOf("applying", NodeView.class, Entry.class);
        onRestore = subscribersOf("restoring", NodeView.class, SnapshotMark.class);
        onExecuted = subscribersOf("executed", NodeView.class, long.class, long.class);
        onAnswer = subscribersOf("answering", NodeView.class, long.class, long.class);
        onRead = subscribersOf("reading", NodeView.class, long.class, long.class);
        onKnown = subscribersOf("known", NodeView.class, Consistency.class);
    }

    private Checker[] subscribersOf(String event, Class<?>... parameters) {
        return new Subscribers(all, event, parameters).all();
    }

    /**
     * Returns the checkers of all safety, read and election invariants that are observable outside a replica.
     *
     * @param nodes the voters of the group, in the order of their keys
     * @param committed the group's committed log, which the checkers update
     */
    public static Checkers safety(List<? extends NodeView> nodes, CommittedLog committed) {
        return new Checkers(List.of(
                new ElectionSafety(),
                new LeaderAppendOnly(),
                new LogMatching(),
                new NoTruncateCommitted(committed),
                new LeaderCompleteness(committed),
                new CommittedImmutable(committed),
                new CommittedOnQuorum(nodes),
                new CommitRule(),
                new FollowerCommit(),
                new AckDurable(),
                new VoteDurable(),
                new Monotonic(),
                new Ordering(),
                new MatchIndexTrue(nodes),
                new NextAboveMatch(),
                new StateMachineSafety(committed.log()),
                new DigestEqual(),
                new NoCrossTalk(),
                new CountersReturn(),
                new NoStaleEffect(),
                new PreVoteHarmless(),
                new PreVoteGrant(),
                new VotesOfOneRound(),
                new SameAnswer(),
                new ReadAfterOwnCommit(),
                new ReadIndexFresh(committed),
                new AppliedBeforeRead(),
                new LeaseKept(),
                new FollowerReadFromLeader(),
                new KnownBeforeRead(),
                new ConfigInForce(committed),
                new QuorumIntersection(),
                new SnapshotConfig(),
                new VotersOnly(),
                new TransferToComplete(nodes),
                new TransferEnds(),
                new RemovedNeverWins(),
                new CampaignByNewestConfig()));
    }

    /**
     * Returns the invariant checkers that examine a single replica and need no view of the other nodes. They are used
     * by tests that explore all input sequences exhaustively.
     */
    public static Checkers ofOneNode() {
        return new Checkers(List.of(
                new LeaderAppendOnly(),
                new CommitRule(),
                new FollowerCommit(),
                new AckDurable(),
                new VoteDurable(),
                new Monotonic(),
                new Ordering(),
                new NextAboveMatch(),
                new CountersReturn(),
                new PreVoteHarmless(),
                new SameAnswer()));
    }

    /** Returns the number of checks run so far, counting one for each checker that was notified of an event. */
    public long checks() {
        return checks;
    }

    @Override
    public String id() {
        return "all";
    }

    @Override
    public void started(NodeView node) {
        for (Checker each : onStart) {
            each.started(node);
        }
    }

    /**
     * Notifies the checkers that a replica is about to handle an input. Also calls {@link #receiving} if the input is a
     * message.
     */
    @Override
    public void stepping(NodeView node, Input input) {
        Message message = input instanceof Input.Received received ? received.message() : null;
        given = message == null ? input.getClass() : message.getClass();
        wrote = false;
        for (Checker each : onInput.of(given)) {
            each.stepping(node, input);
        }
        if (message != null) {
            receiving(node, message);
        }
    }

    @Override
    public void receiving(NodeView node, Message message) {
        for (Checker each : onReceive.of(message.getClass())) {
            each.receiving(node, message);
        }
    }

    @Override
    public void writing(NodeView node, Write write) {
        wrote = true;
        for (Checker each : onWrite.of(write.getClass())) {
            each.writing(node, write);
        }
    }

    @Override
    public void stepped(NodeView node) {
        Checker[] always = onStep.of(given);
        checks += always.length;
        for (Checker each : always) {
            each.stepped(node);
        }
        Status before = node.before();
        Status after = node.status();
        if (wrote) {
            wrote(node);
        }
        if (after.role() != before.role() || after.term() != before.term()) {
            turned(node);
        }
        if (after.commit() != before.commit()) {
            committed(node);
        }
        if (after.role() == Role.LEADER) {
            leading(node);
        }
    }

    @Override
    public void wrote(NodeView node) {
        checks += onWrote.length;
        for (Checker each : onWrote) {
            each.wrote(node);
        }
    }

    @Override
    public void turned(NodeView node) {
        checks += onTurn.length;
        for (Checker each : onTurn) {
            each.turned(node);
        }
    }

    @Override
    public void committed(NodeView node) {
        checks += onCommit.length;
        for (Checker each : onCommit) {
            each.committed(node);
        }
    }

    @Override
    public void leading(NodeView leader) {
        checks += onLead.length;
        for (Checker each : onLead) {
            each.leading(leader);
        }
    }

    @Override
    public void sending(NodeView node, Message message) {
        for (Checker each : onSend.of(message.getClass())) {
            each.sending(node, message);
        }
    }

    @Override
    public void forced(NodeView node) {
        for (Checker each : onForce) {
            each.forced(node);
        }
    }

    @Override
    public void applying(NodeView node, Entry entry) {
        for (Checker each : onApply) {
            each.applying(node, entry);
        }
    }

    @Override
    public void restoring(NodeView node, SnapshotMark mark) {
        for (Checker each : onRestore) {
            each.restoring(node, mark);
        }
    }

    @Override
    public void executed(NodeView node, long index, long digest) {
        for (Checker each : onExecuted) {
            each.executed(node, index, digest);
        }
    }

    @Override
    public void answering(NodeView node, long read, long index) {
        for (Checker each : onAnswer) {
            each.answering(node, read, index);
        }
    }

    @Override
    public void reading(NodeView node, long index, long applied) {
        for (Checker each : onRead) {
            each.reading(node, index, applied);
        }
    }

    @Override
    public void known(NodeView node, Consistency level) {
        for (Checker each : onKnown) {
            each.known(node, level);
        }
    }

    @Override
    public void resting(NodeView node, Set<Long> working) {
        for (Checker each : all) {
            each.resting(node, working);
        }
    }
}
