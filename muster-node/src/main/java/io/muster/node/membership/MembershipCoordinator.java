package io.muster.node.membership;

import io.muster.MemberChange;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.config.PeerList;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RefusalCode;
import io.muster.node.call.RefusalMapper;
import io.muster.node.call.RemoteCall;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PromotionPolicy;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Payload;
import io.muster.raft.Refusal;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.wire.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes membership and transfer requests to the leader of a group, and submits them there.
 *
 * <p>On the leader it also submits the changes of the {@link Autopilot}.
 */
@ConfinedTo("loop")
public final class MembershipCoordinator {
    private static final int REMOTE_MAX = 1024;

    /**
     * A callback for the outcome of a membership change or leadership transfer request. The argument is null if the
     * leader has started the operation or nothing needs to change. Otherwise the argument is the exception with which
     * the request failed.
     */
    public interface Answer extends Consumer<@Nullable MusterException> {}

    private final int group;
    private final NodePorts node;
    private final Consumer<Input> replica;
    private final Supplier<Status> status;
    private final Duration election;
    private final Autopilot autopilot;
    private final LeaderPlacement placement;
    private long leader;
    private boolean leads;
    private boolean followsPriority = true;
    private long requests;
    private long tokens;
    // Requests submitted to the local replica, by token.
    private final Map<Long, Answer> asked = new HashMap<>();
    // Requests forwarded to the leader, by token.
    private final Map<Long, Answer> sent = new HashMap<>();

    /**
     * Creates the component that routes one group's membership changes and leadership transfers to its leader.
     *
     * @param replica passes a request to the local Raft replica, which answers in the same iteration of the event loop
     * @param batched supplies the size in bytes of the writes that are batched but not yet passed to the replica
     * @param seed determines the first correlation id for requests that are forwarded to the leader. These ids are
     *     negative, so they never collide with the ids of forwarded writes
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
        this.tokens = -1 - seed;
        this.election = node.config().timing().electionTimeout();
        this.autopilot = new Autopilot(node);
        this.placement = new LeaderPlacement(node, status, batched, (target, answer) -> {
            asked.put(++requests, answer);
            replica.accept(new Input.TransferAsked(requests, target));
        });
    }

    /**
     * Disables, for this group, the automatic transfer of leadership to voters with a higher {@code
     * muster.leadership.priority}.
     */
    public void ignorePriority() {
        followsPriority = false;
    }

    /** Lets this group admit joining nodes only while a condition holds. */
    public void admitWhile(BooleanSupplier condition) {
        autopilot.admitWhile(condition);
    }

    /** Sets the source of this group's policy for promotions, which gives null while there is none. */
    public void promoteBy(Supplier<@Nullable PromotionPolicy> policy) {
        autopilot.promoteBy(policy);
    }

    /** Proposes changes that this node has computed as the leader. They are dropped if another change is under way. */
    public void propose(List<Membership.Change> changes) {
        submit(changes, _ -> {});
    }

    /** Proposes the next changes that give this group the members of the catalog. */
    public void follow(Membership model) {
        Membership group = status.get().membership();
        List<Membership.Change> changes = MemberAlignment.towards(group, model, node::alive);
        if (!changes.isEmpty()) {
            propose(autopilot.completed(group, changes));
        }
    }

    public LeaderPlacement placement() {
        return placement;
    }

    /**
     * Records the group's current leader. If the leader has changed, all requests that were forwarded to the previous
     * leader fail with the reason {@code UNFINISHED}, because that leader may or may not have started them.
     */
    public void leaderIs(long key, boolean self) {
        if (key != leader) {
            disconnected(leader);
        }
        leader = key;
        leads = self;
        placement.leads(self);
    }

    /**
     * Handles a lost connection. If the peer is the leader, fails the membership and leadership requests that were
     * forwarded to it and are still unanswered.
     */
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

    /**
     * Starts a membership change or leadership transfer that a local caller has requested, or forwards the request if
     * another node is the leader. {@code answer} receives the outcome.
     */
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

    /**
     * Handles a membership change or leadership transfer that another node has forwarded. Replies with a refusal if
     * this node is not the leader or cannot decode the request.
     */
    public void received(RemoteCall call, Payload bytes) {
        AdminRequest adminRequest = AdminRequest.decode(bytes.toArray());
        Answer answer = refusal -> node.send(
                call.peer(),
                refusal == null
                        ? new Call.Reply(group, call.token(), Call.Reply.APPLIED, 0, Payload.EMPTY)
                        : RefusalCode.of(refusal).reply(group, call.token(), Call.Reply.REFUSED, refusal.getMessage()));
        if (adminRequest == null) {
            answer.accept(impossible("the leader does not understand the request; upgrade it"));
        } else if (leads) {
            put(adminRequest, answer);
        } else {
            answer.accept(noLeader("this node does not lead any more"));
        }
    }

    /**
     * Handles the leader's reply to a forwarded membership or leadership request. Replies to forwarded writes have the
     * same message type. For those, this method returns false, and the caller must handle the reply.
     */
    public boolean reply(Call.Reply reply) {
        Answer answer = sent.remove(reply.token());
        if (answer != null) {

            answer.accept(reply.outcome() == Call.Reply.APPLIED ? null : RefusalCode.exception(reply, null, election));
        }
        return reply.token() < 0;
    }

    private void put(AdminRequest adminRequest, Answer answer) {
        if (adminRequest.backupId() != 0) {
            if (node.previousBuild().mayReturn()) {
                answer.accept(impossible("a group may still need the previous build"));
            } else {
                submit(Autopilot.firstBackupId(status.get().membership(), adminRequest.backupId()), answer);
            }
            return;
        }
        if (adminRequest.changes().isEmpty()) {
            placement.transfer(adminRequest.leader(), answer);
            return;
        }
        MemberChange added = adminRequest.changes().stream()
                .filter(change -> !change.address().isEmpty()
                        && !change.id().equals(node.config().node().id()))
                .findFirst()
                .orElse(null);
        if (added != null && PeerList.hasOnlySelf(node.config())) {
            answer.accept(impossible(PeerList.adviceToGrow(node.config().node().id(), added.id())));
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
        if (silent != null) {
            answer.accept(new MembershipException(
                    MembershipException.Reason.NOT_CAUGHT_UP,
                    "node " + node.nameOf(silent.key())
                            + " lost its data and can vote once it learns that it was readmitted"));
        } else {
            submit(open.isEmpty() ? open : autopilot.completed(status.get().membership(), open), answer);
        }
    }

    private void submit(List<Membership.Change> changes, Answer answer) {
        if (changes.isEmpty()) {
            answer.accept(null);
        } else if (!node.peerAdmission().catalog().isEstablished()
                && BirthMark.of(status.get().membership()) != null) {
            answer.accept(new MembershipException(
                    MembershipException.Reason.PENDING, "the members are creating their catalog: try again"));
        } else if (losesQuorum(changes)) {
            answer.accept(new MembershipException(
                    MembershipException.Reason.NO_MAJORITY,
                    "most of the remaining voters do not answer, so the change could never complete."
                            + " Remove those first"));
        } else {
            asked.put(++requests, answer);
            replica.accept(new Input.MembershipAsked(requests, changes));
        }
    }

    /**
     * Returns whether the changes take the vote of a running member, and leave no running majority. The core checks
     * that too, but a new leader takes all members for reachable at first.
     */
    private boolean losesQuorum(List<Membership.Change> changes) {
        Set<Long> voters =
                new TreeSet<>(status.get().membership().electorate().voters().keys());
        boolean takesVote = false;
        for (Membership.Change change : changes) {
            if (change.standing() == Standing.VOTER) {
                voters.add(change.key());
            } else if (voters.remove(change.key())) {
                takesVote |= node.alive(change.key());
            }
        }
        return takesVote
                && !voters.isEmpty()
                && 2
                                * voters.stream()
                                        .filter(key -> key == node.self() || (node.connected(key) && node.alive(key)))
                                        .count()
                        <= voters.size();
    }

    private static MembershipException impossible(String why) {
        return new MembershipException(MembershipException.Reason.IMPOSSIBLE, why);
    }

    /**
     * Tells the requester that the local Raft replica has started the membership change or leadership transfer with the
     * id {@code request}.
     */
    public void began(long request) {
        Answer answer = asked.remove(request);
        if (answer != null) {
            answer.accept(null);
        }
    }

    /**
     * Fails the membership change or leadership transfer with the id {@code request}, which the local Raft replica has
     * refused.
     */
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
     * On the leader, proposes the automatic membership changes that are due, such as promoting a learner, and transfers
     * leadership if another voter should lead.
     */
    public void tick(Status seen, long now) {
        boolean unfit = placement.isUnfit(seen, now);
        if (seen.role() == Role.LEADER && unfit) {
            placement.stepAside(seen);
        } else if (seen.role() == Role.LEADER) {
            propose(autopilot.due(seen, now));
            if (followsPriority) {
                placement.maybeYield(seen, now);
            }
        }
    }
}
