package io.muster.node.membership;

import io.muster.CommandId;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RefusalMapper;
import io.muster.node.call.RemoteCall;
import io.muster.node.peer.NodePorts;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Payload;
import io.muster.raft.Refusal;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.quorum.VoterSet;
import io.muster.wire.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks after who the members of a group are and who leads it: takes motions to the leader, and where that is here puts
 * them to the replica, together with those of the {@link Autopilot}.
 */
@ConfinedTo("loop")
public final class MembershipCoordinator {
    private static final int REMOTE_MAX = 1024;
    private static final long KEEPS_MAX = Duration.ofMinutes(1).toNanos();

    /** Hears what has become of a motion: null if it has begun or is fulfilled, else why not. */
    public interface Answer extends Consumer<@Nullable MusterException> {}

    private final int group;
    private final NodePorts node;
    private final Consumer<Input> replica;
    private final Supplier<Status> status;
    private final Duration election;
    private final Autopilot autopilot;
    private final LeaderPriority leaderPriority;
    private final LogStallDetector stallDetector = new LogStallDetector();
    private final LongSupplier uncommitted;
    private long leader;
    private boolean leads;
    // term in which this node has begun to hand over, 0 if it has not
    private long handedOverIn;
    // whom a node with little room has asked last to lead, 0 if it has room; and when the next one is asked
    private long passedTo;
    private long passOnAt;
    private long keeps;
    private long requests;
    private long tokens;
    // put to the replica
    private final Map<Long, Answer> asked = new HashMap<>();
    // sent to the leader
    private final Map<Long, Answer> sent = new HashMap<>();

    /**
     * Nobody has asked yet.
     *
     * @param replica takes questions, and answers them by effects of the same turn
     * @param status of the replica
     * @param batched bytes that the replica gets in this turn
     * @param seed start of the tokens, as those of {@code WriteRouter}, but negative
     */
    public MembershipCoordinator(
            int group,
            NodePorts node,
            Consumer<Input> replica,
            Supplier<Status> status,
            LongSupplier batched,
            long seed) {
        this.group = group;
        this.node = node;
        this.replica = replica;
        this.status = status;
        this.uncommitted = () -> batched.getAsLong() + status.get().backlog().uncommitted();
        this.tokens = -1 - seed;
        this.election = node.config().timing().electionTimeout();
        this.autopilot = new Autopilot(node);
        this.leaderPriority = new LeaderPriority(
                node.config(),
                peer -> node.connected(peer)
                        ? node.peerAdmission().peerRegistry().eagerness(peer)
                        : 0);
    }

    /** Whether the leader of a term was chosen by this node, which led before. */
    public boolean hasHandedOver(long term) {
        boolean chosen = handedOverIn != 0 && term == handedOverIn + 1 && !leads;
        handedOverIn = 0;
        return chosen;
    }

    /**
     * This node can write nothing down, or has no state: somebody else should lead, if there is anybody. Asked again
     * and again until that is so.
     *
     * @param seen the replica as it was lately
     */
    public void stepAside(Status seen) {
        if (leads && seen.successor() == 0) {
            put(AdminRequest.leader(0), refusal -> {});
        }
    }

    /**
     * Why the log of this leader takes no command now, null if it does. Others may have room, so all are asked in turn
     * to lead, and no others than those who write notice it. If all are full, each leads for longer than the last time,
     * so that reads are not disturbed.
     */
    public @Nullable MusterException full(@Nullable CommandId id, long now) {
        MusterException full = node.full(id, uncommitted);
        if (full == null) {
            passedTo = 0;
        } else if (passedTo == 0 || passOnAt - now <= 0) {
            Status seen = status.get();
            if (seen.successor() == 0) {
                passOn(seen, now);
            }
        }
        return full;
    }

    private void passOn(Status seen, long now) {
        long next = next(seen, passedTo == 0 ? node.self() : passedTo);
        if (next != 0) {
            keeps = passedTo == 0 ? election.toNanos() : Math.min(2 * keeps, KEEPS_MAX);
            passOnAt = now + keeps;
            passedTo = next;
            put(AdminRequest.leader(next), refusal -> {});
        }
    }

    /** Another leader, or none: what the old one was asked may have begun, and whoever asked looks for himself. */
    public void leaderIs(long key, boolean self) {
        if (key != leader) {
            disconnected(leader);
        }
        leader = key;
        leads = self;
    }

    /** The answers of a peer will not come. */
    public void disconnected(long peer) {
        if (peer == leader) {
            List<Answer> lost = new ArrayList<>(sent.values());
            sent.clear();
            lost.forEach(answer -> answer.accept(new MembershipException(
                    MembershipException.Reason.UNFINISHED, "the leader was lost before it had answered")));
        }
    }

    private NoQuorumException noLeader(String why) {
        return new NoQuorumException(why, election, null);
    }

    /** Somebody on this node has a motion. */
    public void ask(AdminRequest adminRequest, Answer answer) {
        if (leads) {
            put(adminRequest, answer);
        } else if (leader == 0 || sent.size() >= REMOTE_MAX) {
            answer.accept(noLeader("no leader is known"));
        } else {
            Payload bytes = adminRequest.encode();
            long token = --tokens;
            if (node.send(leader, new Call.Propose(group, token, 0, EntryKind.CONFIG.code(), bytes))) {
                sent.put(token, answer);
            } else {
                answer.accept(noLeader("no connection to the leader " + node.nameOf(leader)));
            }
        }
    }

    /** Another node has sent a motion. */
    public void received(RemoteCall call, Payload bytes) {
        AdminRequest adminRequest = AdminRequest.decode(bytes.toArray());
        Answer answer = refusal -> node.send(
                call.peer(),
                new Call.Reply(
                        group,
                        call.token(),
                        refusal == null ? Call.Reply.APPLIED : Call.Reply.REFUSED,
                        0,
                        refusal == null
                                ? Payload.EMPTY
                                : Payload.wrap(RefusalMapper.text(refusal).getBytes(StandardCharsets.UTF_8))));
        if (adminRequest == null) {
            answer.accept(impossible("the leader does not understand the question; upgrade it"));
        } else if (leads) {
            put(adminRequest, answer);
        } else {
            answer.accept(noLeader("this node does not lead any more"));
        }
    }

    /** The leader's answer to a motion of this node; false if the token is none of these. */
    public boolean reply(Call.Reply reply) {
        Answer answer = sent.remove(reply.token());
        if (answer != null) {
            String text = new String(reply.payload().toArray(), StandardCharsets.UTF_8);
            answer.accept(reply.outcome() == Call.Reply.APPLIED ? null : RefusalMapper.parse(text, null, election));
        }
        return reply.token() < 0;
    }

    private void put(AdminRequest adminRequest, Answer answer) {
        long request = ++requests;
        if (adminRequest.changes().isEmpty()) {
            long next = adminRequest.leader() == 0 ? transferTarget() : adminRequest.leader();
            String why = whyNotLeader(next);
            if (next == node.self()) {
                answer.accept(null);
            } else if (why != null) {
                answer.accept(impossible(why));
            } else {
                asked.put(request, refusal -> {
                    handedOverIn = refusal == null ? status.get().term() : 0;
                    answer.accept(refusal);
                });
                replica.accept(new Input.TransferAsked(request, next));
            }
            return;
        }
        List<Membership.Change> open;
        try {
            open = adminRequest.against(
                    status.get().membership(),
                    node.peerAdmission()::completed,
                    node.peerAdmission().peerRegistry()::mayLead);
        } catch (IllegalArgumentException e) {
            answer.accept(impossible(String.valueOf(e.getMessage())));
            return;
        }
        Membership.Change silent = open.stream()
                .filter(change -> change.standing() == Standing.VOTER
                        && node.peerAdmission().peerRegistry().isQuarantined(change.key()))
                .findFirst()
                .orElse(null);
        if (open.isEmpty()) {
            answer.accept(null);
        } else if (silent != null) {
            answer.accept(new MembershipException(
                    MembershipException.Reason.NOT_CAUGHT_UP,
                    "node " + node.nameOf(silent.key())
                            + " had lost its data, and votes as soon as it has heard that it was taken in again"));
        } else {
            asked.put(request, answer);
            replica.accept(new Input.MembershipAsked(
                    request, autopilot.completed(status.get().membership(), open)));
        }
    }

    /** An observer that was asked to lead would not, and nobody could write until that is noticed. */
    private @Nullable String whyNotLeader(long key) {
        if (key == 0) {
            return "no other voter that may lead can be reached";
        }
        String name = node.nameOf(key);
        if (name == null || !status.get().membership().electorate().contains(key)) {
            return (name == null ? "the node that was named" : "'" + name + "'") + " does not vote in this group";
        }
        return node.peerAdmission().peerRegistry().mayLead(key)
                ? null
                : "'" + name + "' never leads: that is its muster.leadership.preference";
    }

    /**
     * The voter that is best prepared and may lead, the one that wants to most if there are several; 0 if none is in
     * contact.
     */
    private long transferTarget() {
        Status seen = status.get();
        VoterSet voters = seen.membership().electorate().voters();
        // one that is about to lose its vote may be the only one who holds the log
        return transferCandidates(seen)
                .max(Comparator.comparing((Status.PeerStatus peer) -> Autopilot.holdsLog(seen, peer))
                        .thenComparing(peer -> node.speaks(peer.peer()))
                        .thenComparing(peer -> voters.contains(peer.peer()))
                        .thenComparingInt(
                                peer -> node.peerAdmission().peerRegistry().eagerness(peer.peer()))
                        .thenComparingLong(Status.PeerStatus::match))
                .map(Status.PeerStatus::peer)
                .orElse(0L);
    }

    /** The voter whose turn it is after another one; that one if there is no third, 0 if nobody else may lead. */
    private long next(Status seen, long last) {
        return transferCandidates(seen)
                .map(Status.PeerStatus::peer)
                .filter(seen.membership().electorate().voters()::contains)
                .min(Comparator.comparing((Long peer) -> peer <= last).thenComparing(Comparator.naturalOrder()))
                .orElse(0L);
    }

    private Stream<Status.PeerStatus> transferCandidates(Status seen) {
        return seen.peers().stream()
                .filter(peer -> seen.membership().electorate().contains(peer.peer()))
                .filter(peer -> node.connected(peer.peer())
                        && node.peerAdmission().peerRegistry().mayLead(peer.peer()));
    }

    private static MembershipException impossible(String why) {
        return new MembershipException(MembershipException.Reason.IMPOSSIBLE, why);
    }

    /** The replica has taken up what it was asked for. */
    public void began(long request) {
        Answer answer = asked.remove(request);
        if (answer != null) {
            answer.accept(null);
        }
    }

    /** The replica has refused what it was asked for. */
    public void refused(long request, Refusal refusal) {
        Answer answer = asked.remove(request);
        if (answer != null) {
            answer.accept(
                    refusal instanceof Refusal.NoQuorum(int reachable, int needed)
                            ? new MembershipException(
                                    MembershipException.Reason.NO_MAJORITY,
                                    reachable + " of the voters that would be left can be reached, and " + needed
                                            + " are needed")
                            : RefusalMapper.of(refusal, null, node::nameOf, election));
        }
    }

    /**
     * Lets the autopilot look at the members, and hands over to somebody who shall rather lead.
     *
     * @param seen the replica as it was lately
     */
    public void tick(Status seen, long now) {
        // in time to hand over: after a whole election timeout a leader that cannot write steps down without an heir
        boolean hangs = stallDetector.lasts(seen, now) > election.toNanos() / 2;
        if (seen.role() == Role.LEADER && (hangs || node.config().membership().witness())) {
            stepAside(seen);
        } else if (seen.role() == Role.LEADER) {
            List<Membership.Change> due = autopilot.due(seen, now);
            if (!due.isEmpty()) {
                replica.accept(new Input.MembershipAsked(++requests, due));
            }
            long preferred = leaderPriority.due(seen, now);
            if (preferred != 0) {
                put(AdminRequest.leader(preferred), refusal -> {});
            }
        }
    }
}
