package io.muster.testing.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.raft.ElectionTiming;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Membership;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.ReplicationLimits;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.Write;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.function.Executable;

/** A fake node that reports to the checkers whatever a test specifies, whether legal or not. */
final class Actor extends ReplicaNodeView {
    static final int GROUP = 1;
    static final int ELECTION = 100;
    static final int BINDING = 26;
    static final int LEASE = 20;

    private final Checkers checkers;
    private final ReplicaConfig config;
    private long sequence;
    private boolean inStep;
    private Membership members;
    private long membersIndex;

    /** Creates one of several voters, which reports to the given checkers. */
    Actor(Checkers checkers, long key, int voters) {
        super(new CommittedLog());
        this.checkers = checkers;
        this.config = new ReplicaConfig(
                key,
                GROUP,
                Membership.ofVoters(LongStream.rangeClosed(1, voters).toArray()),
                new ElectionTiming(10, ELECTION, 50, 1, BINDING, LEASE),
                ReplicationLimits.DEFAULT,
                key,
                false);
        this.members = config.members();
        is(Role.FOLLOWER, 0, 0, 0);
        checkers.started(this);
    }

    static Checkers only(Checker checker) {
        return new Checkers(List.of(checker));
    }

    static Status status(Role role, long term, long leader, long index) {
        return new Status(
                role,
                term,
                leader,
                index,
                index,
                index,
                index,
                index,
                0,
                Membership.NONE,
                0,
                Membership.NONE,
                0,
                0,
                Status.Backlog.NONE,
                List.of());
    }

    static void breaks(String id, Executable what) {
        InvariantViolation violation = assertThrows(InvariantViolation.class, what);
        assertEquals(id, violation.name(), violation.getMessage());
    }

    /** Reports a restart. */
    Actor restarts() {
        checkers.started(this);
        return this;
    }

    /** Sets the status without notifying the checkers. */
    Actor is(Role role, long term, long leader, long index) {
        reset(knowingAll(status(role, term, leader, index)));
        return this;
    }

    /** Sets the membership and its log index for all later states. */
    Actor goesBy(Membership newest, long index) {
        members = newest;
        membersIndex = index;
        return this;
    }

    /** Returns a copy of the status with this node's membership. */
    private Status knowingAll(Status some) {
        return new Status(
                some.role(),
                some.term(),
                some.leader(),
                some.commit(),
                some.applied(),
                some.durable(),
                some.last(),
                some.leaderCommit(),
                some.quorumContact(),
                members,
                membersIndex,
                members,
                some.snapshot(),
                some.successor(),
                some.backlog(),
                some.peers());
    }

    /** Writes the term and vote, optionally making them durable. */
    Actor saves(long term, long vote, boolean durable) {
        return writes(new Write.SaveHardState(GROUP, ++sequence, new HardState(term, vote, 0)), durable);
    }

    /** Appends an entry of the given term to the log. */
    Actor appends(long term, boolean durable) {
        long index = journal.issued().last() + 1;
        Entry entry = new Entry(index, term, EntryKind.NOOP, Payload.EMPTY);
        return writes(new Write.Append(GROUP, ++sequence, List.of(entry)), durable);
    }

    /** Appends a durable configuration entry to the log. */
    Actor configures(long term, Membership next) {
        long index = journal.issued().last() + 1;
        return writes(new Write.Append(GROUP, ++sequence, List.of(config(index, term, next))), true);
    }

    /** Truncates the log from an index. */
    Actor cuts(long from) {
        return writes(new Write.TruncateSuffix(GROUP, ++sequence, from, status.term()), true);
    }

    static Entry config(long index, long term, Membership members) {
        return new Entry(index, term, EntryKind.CONFIG, members.encode());
    }

    private Actor writes(Write write, boolean durable) {
        given = inStep ? given : null;
        checkers.writing(this, write);
        journal.issue(write);
        if (durable) {
            journal.forced(sequence);
        }
        return this;
    }

    /** Takes a step that changes nothing. */
    Actor gets(Input input) {
        return gets(input, status);
    }

    Actor gets(Message message) {
        return gets(new Input.Received(message));
    }

    Actor gets(Message message, Status after) {
        return gets(new Input.Received(message), after);
    }

    /** Reports a step that ends in the given status. */
    Actor gets(Input input, Status after) {
        return gets(input, after, () -> {});
    }

    /** Reports a step that issues writes and ends in the given status. */
    Actor gets(Input input, Status after, Runnable writes) {
        given = input;
        inStep = true;
        checkers.stepping(this, input);
        writes.run();
        before = status;
        status = knowingAll(after);
        checkers.stepped(this);
        inStep = false;
        return this;
    }

    Actor says(Message message) {
        checkers.sending(this, message);
        return this;
    }

    @Override
    public ReplicaConfig config() {
        return config;
    }
}
