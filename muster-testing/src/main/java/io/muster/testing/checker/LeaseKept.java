package io.muster.testing.checker;

import io.muster.Consistency;
import io.muster.raft.ElectionTiming;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.raft.Write;
import io.muster.raft.quorum.Electorate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks RD4: a lease ends a fixed time after the sending of a round that a majority received. Until then, no voter
 * that received the round votes for any node in any term. The exception is a vote for the target of a leadership
 * transfer, which ends the lease permanently. Times are ticks of each node's own clock; the lease is shortened to allow
 * for their drift.
 */
final class LeaseKept extends Checker {
    private record Round(long number, long tick) {}

    /**
     * The target of a leadership transfer, and the term in which it stands for election. Voters may vote for it in that
     * term, even if they have promised to withhold their votes during the old leader's lease.
     */
    private record TransferTarget(long term, long candidate) {}

    /**
     * What the lease checker has seen of one node since the node last started: its clock, how long it must withhold its
     * vote, and the lease-renewing heartbeats that it sent as leader.
     */
    private static final class Clock {
        private boolean ticked;
        private boolean restarted;
        private long now;
        private long boundUntil = Long.MIN_VALUE;
        private long term;
        private long vote;
        // The last term in which this node, as leader, sent heartbeats that renew its lease. The fields rounds
        // and heard describe that term: when the heartbeat rounds were sent, and the newest round that each
        // voter received.
        private long ledTerm;
        private final Deque<Round> rounds = new ArrayDeque<>();
        private final Map<Long, Long> heard = new HashMap<>();
        // The last term in which this node started a leadership transfer.
        private long handedOver;
    }

    private final PerNode<Clock> clocks = new PerNode<>(Clock::new);
    private final Map<Long, Clock> byKey = new HashMap<>();
    private final Set<TransferTarget> targets = new HashSet<>();

    @Override
    public String id() {
        return "RD4";
    }

    @Override
    public void started(NodeView node) {
        Clock clock = clocks.reset(node);
        byKey.put(node.key(), clock);
        clock.term = node.journal().durableState().term();
        clock.vote = node.journal().durableState().votedFor();
        clock.restarted = clock.term > 0;
    }

    @Override
    @Only(Input.Tick.class)
    public void stepping(NodeView node, Input input) {
        if (input instanceof Input.Tick tick) {
            Clock clock = clocks.of(node);
            clock.now = tick.now();
            if (!clock.ticked && clock.restarted) {
                // A restarted node may have made a lease promise just before it stopped.
                clock.boundUntil = clock.now + timing(node).bindingTicks();
            }
            clock.ticked = true;
        }
    }

    private static ElectionTiming timing(NodeView node) {
        return node.config().timing();
    }

    @Override
    @Only({Message.TimeoutNow.class, Message.Heartbeat.class})
    public void sending(NodeView node, Message message) {
        if (message instanceof Message.TimeoutNow told) {
            clocks.of(node).handedOver = told.term();
            targets.add(new TransferTarget(told.term() + 1, told.to()));
        }
        if (message instanceof Message.Heartbeat beat && beat.binding()) {
            Clock leader = clocks.of(node);
            if (leader.ledTerm != beat.term()) {
                leader.ledTerm = beat.term();
                leader.rounds.clear();
                leader.heard.clear();
            }
            if (leader.rounds.isEmpty() || leader.rounds.getLast().tick != leader.now) {
                leader.rounds.addLast(new Round(beat.round(), leader.now));
            }
            while (leader.rounds.getFirst().tick + timing(node).bindingTicks() < leader.now) {
                leader.rounds.removeFirst();
            }
        }
    }

    @Override
    @Only({Message.Heartbeat.class, Message.TimeoutNow.class})
    public void receiving(NodeView node, Message message) {
        if (message instanceof Message.TimeoutNow told
                && told.term() >= node.status().term()) {
            // The leader has given up its lease, regardless of who wins the election.
            clocks.of(node).boundUntil = Long.MIN_VALUE;
        }
        if (message instanceof Message.Heartbeat beat
                && beat.binding()
                && beat.term() >= node.status().term()) {
            Clock voter = clocks.of(node);
            voter.boundUntil = voter.now + timing(node).bindingTicks();
            Clock leader = byKey.get(beat.from());
            if (leader != null && leader.ledTerm == beat.term()) {
                leader.heard.merge(node.key(), beat.round(), Math::max);
            }
        }
    }

    @Override
    @Only(Write.SaveHardState.class)
    public void writing(NodeView node, Write write) {
        if (!(write instanceof Write.SaveHardState save)) {
            return;
        }
        Clock voter = clocks.of(node);
        boolean votes = save.state().votedFor() != 0
                && (save.state().votedFor() != voter.vote || save.state().term() != voter.term);
        voter.term = save.state().term();
        voter.vote = save.state().votedFor();
        boolean target = targets.contains(new TransferTarget(voter.term, voter.vote));
        if (votes && !target && !alone(node) && voter.now < voter.boundUntil) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " votes for " + voter.vote + " in term " + voter.term + " at tick " + voter.now
                            + ", but a leader relies on it until " + voter.boundUntil);
        }
    }

    private static boolean alone(NodeView node) {
        return node.status().membership().electorate().keys().equals(List.of(node.key()));
    }

    @Override
    public void known(NodeView node, Consistency level) {
        if (level != Consistency.LEASE || alone(node)) {
            return;
        }
        Clock leader = clocks.of(node);
        long sent = Long.MIN_VALUE;
        if (node.status().role() == Role.LEADER
                && leader.ledTerm == node.status().term()
                && leader.handedOver != leader.ledTerm) {
            Electorate electorate = node.status().membership().electorate();
            long round = electorate.reached(
                    voter -> voter == node.key() ? Long.MAX_VALUE : leader.heard.getOrDefault(voter, 0L));
            for (Round each : leader.rounds) {
                sent = each.number <= round ? each.tick : sent;
            }
        }
        if (sent == Long.MIN_VALUE || leader.now >= sent + timing(node).leaseTicks()) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " serves a lease read at tick " + leader.now + ", but "
                            + (sent == Long.MIN_VALUE
                                    ? "no majority has received a round"
                                    : "the newest round that a majority received was sent at tick " + sent));
        }
    }
}
