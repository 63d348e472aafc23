package io.muster.node.membership;

import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.PeerAdmission;
import io.muster.raft.Input;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Message;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drops, in one group, the votes and acknowledgements of a member whose data directory was replaced.
 *
 * <p>Groups readmit such a member one after the other. Until a group has done so, it relies on entries and votes that
 * the new directory does not hold.
 */
@ConfinedTo("loop")
public final class IdentityFence {
    private final int group;
    private final long self;
    private final PeerAdmission others;
    private final Supplier<Membership> newest;
    private final BooleanSupplier complete;
    // The configuration for which {@code mismatched} was last computed.
    private Membership known = Membership.NONE;
    private long peerVersion = -1;
    private Set<Long> mismatched = Set.of();
    // Whether the replica was last told that the group does not recognize this node's data directory.
    private boolean disowned;

    /**
     * Creates the message filter of one group, which drops the votes and acknowledgements of members whose data
     * directory was replaced.
     *
     * @param newest supplies the newest configuration, even if uncommitted; otherwise two up-to-date members could wait
     *     forever for a third
     */
    public IdentityFence(int group, long self, PeerAdmission others, Supplier<Membership> newest) {
        this(group, self, others, newest, () -> true);
    }

    /**
     * Creates the message filter of one group, which drops the votes and acknowledgements of members whose data
     * directory was replaced. It also keeps this node out of elections while {@code complete} returns false, that is,
     * while the local log may lack entries that this node has acknowledged.
     */
    public IdentityFence(
            int group, long self, PeerAdmission others, Supplier<Membership> newest, BooleanSupplier complete) {
        this.complete = complete;
        this.group = group;
        this.self = self;
        this.others = others;
        this.newest = newest;
    }

    /**
     * Returns whether to accept a message. A member with a new directory is still accepted as a leader or candidate: it
     * may have been readmitted while this node was down, and only the leader can update this node. Its log then holds
     * the readmission and everything acknowledged before it.
     */
    public boolean accepts(Message message) {
        return switch (message) {
            case Message.Append append -> true;
            case Message.Heartbeat heartbeat -> true;
            case Message.SnapshotOffer offer -> true;
            case Message.ReadIndexReply reply -> true;
            case Message.Vote vote -> true;
            case Message.AppendReply reply -> knows(reply.from());
            case Message.HeartbeatReply reply -> knows(reply.from());
            case Message.VoteReply reply -> knows(reply.from());
            case Message.ReadIndex question -> mayAsk(question.from());
            case Message.TimeoutNow request -> mayAsk(request.from());
        };
    }

    /**
     * Returns whether to accept a ReadIndex or TimeoutNow message from a peer.
     *
     * <p>If the peer was readmitted with a new data directory that some local log does not record yet, this group's
     * configuration alone decides. Waiting for all logs could take forever, because a group that has removed this node
     * no longer updates its log here.
     */
    private boolean mayAsk(long key) {
        return !others.peerRegistry().isAheadOfLog(key) || (newest.get().member(key) != null && knows(key));
    }

    /**
     * Returns whether to send a message. A node with a replaced directory or an abandoned cluster stays out of
     * elections.
     */
    public boolean maySend(Message message) {
        boolean election = message instanceof Message.Vote || message instanceof Message.VoteReply;
        return !election || (others.identity().mayVote() && began() && knows(self));
    }

    /**
     * Returns whether this node may vote in the group, judging by whether its log could have been lost. An empty log
     * suggests a loss, because every initial member writes the first entry.
     *
     * <p>An empty log is accepted on a node without storage. It is also accepted in a group declared at startup if this
     * node has never lost its data, because the node may simply have joined later.
     */
    private boolean began() {
        return !newest.get().members().isEmpty() || !others.hasStorage() || (group >= 0 && !others.wasQuarantined());
    }

    /** Returns the input that tells the replica whether its directory is recognized, or null if that is unchanged. */
    public Input.@Nullable Disowned takeDisowned() {
        boolean now = !knows(self);
        if (now == disowned) {
            return null;
        }
        disowned = now;
        return new Input.Disowned(now);
    }

    private boolean knows(long key) {
        if (key == self && !complete.getAsBoolean()) {
            return false;
        }
        Membership now = newest.get();
        long latest = others.peerVersion();
        // The comparison is cheap, because it is almost always the same instance.
        if (latest != peerVersion || !Objects.equals(now, known)) {
            mismatched = mismatched(now);
            known = now;
            peerVersion = latest;
        }
        return mismatched.isEmpty() || !mismatched.contains(key);
    }

    private Set<Long> mismatched(Membership now) {
        Set<Long> found = new TreeSet<>();
        for (Membership.Member member : now.members()) {
            long key = member.key();
            long named = MemberInfo.of(member).data();
            // A demoted member still votes in the joint configuration, but that vote belongs to its old directory.
            boolean leaves = member.outgoing() && member.standing() != Standing.VOTER;
            boolean doubted = mismatched.contains(key) || others.peerRegistry().isAheadOfLog(key);
            boolean other = key == self
                    ? !others.refersToThisDirectory(group, named)
                    : isOther(named, others.peerRegistry().data(key)) || (doubted && named == 0);
            if (other || (doubted && leaves)) {
                found.add(key);
            }
        }
        return found;
    }

    /** Returns whether the recorded and the presented directory ids are both known and differ. */
    static boolean isOther(long named, long shown) {
        return named != 0 && shown != 0 && named != shown;
    }
}
