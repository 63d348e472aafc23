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
    private final PeerAdmission admission;
    private final Supplier<Membership> newest;
    private final BooleanSupplier logComplete;
    // The configuration for which {@code mismatched} was last computed.
    private Membership known = Membership.NONE;
    private long peerVersion = -1;
    private Set<Long> mismatched = Set.of();
    // The value last sent to the Raft replica in an Input.Disowned. True means that this node must not vote, because
    // the group's configuration does not match the node's current data directory.
    private boolean disowned;

    /**
     * Creates the message filter of one group, which drops the votes and acknowledgements of members whose data
     * directory was replaced.
     *
     * @param newest supplies the newest configuration, even if it is not committed. If only committed configurations
     *     counted, two up-to-date members could wait forever for a third member
     * @param logComplete tells whether the local log still has every entry that this node has acknowledged; while it
     *     returns false, this node takes no part in elections
     */
    public IdentityFence(
            int group, long self, PeerAdmission admission, Supplier<Membership> newest, BooleanSupplier logComplete) {
        this.logComplete = logComplete;
        this.group = group;
        this.self = self;
        this.admission = admission;
        this.newest = newest;
    }

    /**
     * Returns whether an incoming Raft message may be processed. Votes and acknowledgements are dropped if the sender's
     * data directory is not the one recorded in the configuration.
     *
     * <p>Vote requests and a leader's replication messages are always accepted. The sender may have rejoined with a new
     * directory while this node was down, and this node can learn that only from the leader. Accepting is safe, because
     * such a member's log holds every entry that was acknowledged before it rejoined.
     */
    public boolean accepts(Message message) {
        return switch (message) {
            case Message.Append _, Message.Heartbeat _, Message.SnapshotOffer _, Message.ReadIndexReply _ -> true;
            case Message.Vote _ -> true;
            case Message.AppendReply reply -> isTrusted(reply.from());
            case Message.HeartbeatReply reply -> isTrusted(reply.from());
            case Message.VoteReply reply -> isTrusted(reply.from());
            case Message.ReadIndex request -> acceptsRequestFrom(request.from());
            case Message.TimeoutNow request -> acceptsRequestFrom(request.from());
        };
    }

    /**
     * Returns whether to accept a ReadIndex or TimeoutNow message from a peer.
     *
     * <p>The message is refused only if the peer has replaced its data directory and this group's configuration does
     * not list the new one yet.
     *
     * <p>The node's other groups need not list the new directory. A group that has removed this node sends it no more
     * entries, so waiting for all groups might never end.
     */
    private boolean acceptsRequestFrom(long key) {
        return !admission.peerRegistry().isAheadOfLog(key) || (newest.get().member(key) != null && isTrusted(key));
    }

    /**
     * Returns whether this node may send a Raft message. Only vote requests and vote replies are ever withheld. They
     * are withheld while this node may have lost data. They are also withheld while peers report that an operator has
     * replaced this cluster through a forced recovery.
     */
    public boolean maySend(Message message) {
        boolean election = message instanceof Message.Vote || message instanceof Message.VoteReply;
        return !election || (admission.identity().mayVote() && hasExpectedLog() && isTrusted(self));
    }

    /**
     * Returns false if this node must not vote because it may have lost the group's log. Every initial member of a
     * group writes the first log entry itself, so an empty log is a sign of data loss.
     *
     * <p>There are two cases in which a node with an empty log may still vote. In the first, the node runs without
     * storage. In the second, the group was declared at startup and the node has never lost its data, so the node may
     * simply have joined the cluster later.
     */
    private boolean hasExpectedLog() {
        return !newest.get().members().isEmpty()
                || !admission.hasStorage()
                || (group >= 0 && !admission.wasQuarantined());
    }

    /**
     * Returns an input that tells the Raft replica that this node has lost or regained the right to vote, or null if
     * nothing has changed since the last call. The node may vote only while the group's configuration refers to its
     * current data directory.
     */
    public Input.@Nullable Disowned takeDisowned() {
        boolean now = !isTrusted(self);
        if (now == disowned) {
            return null;
        }
        disowned = now;
        return new Input.Disowned(now);
    }

    private boolean isTrusted(long key) {
        if (key == self && !logComplete.getAsBoolean()) {
            return false;
        }
        Membership now = newest.get();
        long latest = admission.peerVersion();
        // Comparing the configurations is cheap, because they are almost always the same instance.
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
            long loggedId = MemberInfo.of(member).directoryId();
            // A demoted member still votes in the joint configuration, but that vote belongs to its old directory.
            boolean demoted = member.outgoing() && member.standing() != Standing.VOTER;
            boolean suspect =
                    mismatched.contains(key) || admission.peerRegistry().isAheadOfLog(key);
            boolean other = key == self
                    ? !admission.refersToThisDirectory(group, loggedId)
                    : isReplaced(loggedId, admission.peerRegistry().directoryId(key)) || (suspect && loggedId == 0);
            if (other || (suspect && demoted)) {
                found.add(key);
            }
        }
        return found;
    }

    /**
     * Returns whether a member has replaced its data directory: {@code loggedId}, the directory id in the
     * configuration, differs from {@code reportedId}, the id in its handshake. Returns false if either id is 0, which
     * means unknown.
     */
    static boolean isReplaced(long loggedId, long reportedId) {
        return loggedId != 0 && reportedId != 0 && loggedId != reportedId;
    }
}
