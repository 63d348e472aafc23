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
    // what was looked at last
    private Membership known = Membership.NONE;
    private long news = -1;
    private Set<Long> strangers = Set.of();
    // what the replica was told last
    private boolean disowned;

    /**
     * Has looked at nobody yet.
     *
     * @param group the group
     * @param newest its newest configuration, committed or not: else two members that hold everything could wait for a
     *     third one for ever
     */
    public IdentityFence(int group, long self, PeerAdmission others, Supplier<Membership> newest) {
        this(group, self, others, newest, () -> true);
    }

    /** Creates a fence that also keeps this node out of elections while its log is not {@code complete}. */
    public IdentityFence(
            int group, long self, PeerAdmission others, Supplier<Membership> newest, BooleanSupplier complete) {
        this.complete = complete;
        this.group = group;
        this.self = self;
        this.others = others;
        this.newest = newest;
    }

    /**
     * Whether a message counts. The others may have taken a member in again while this node was away. If it leads,
     * nobody else could bring this node up to date; so it is heard as a leader and as a candidate. It holds the entry
     * that has taken it in, and with it all that was acknowledged before.
     */
    public boolean hears(Message message) {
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

    /** By this group alone: the log of another one, from which this node was removed, will never know more. */
    private boolean mayAsk(long key) {
        return !others.peerRegistry().isAheadOfLog(key) || (newest.get().member(key) != null && knows(key));
    }

    /**
     * Whether a message may leave. A node whose data are not what they were, or whose cluster was given up, has no say
     * in who leads.
     */
    public boolean says(Message message) {
        boolean election = message instanceof Message.Vote || message instanceof Message.VoteReply;
        return !election || (others.identity().mayVote() && began() && knows(self));
    }

    /**
     * Whoever is there when a group begins has its first entry; without that, it was lost here. Unless this node came
     * later: then it waits for the groups of the application, and may have a vote before it has heard of them.
     */
    private boolean began() {
        return !newest.get().members().isEmpty() || !others.keeps() || (group >= 0 && !others.wasQuarantined());
    }

    /** What the replica has to be told of its own place, null if nothing has changed. */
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
        long latest = others.news();
        // nearly always the very same one
        if (latest != news || !Objects.equals(now, known)) {
            strangers = strangers(now);
            known = now;
            news = latest;
        }
        return strangers.isEmpty() || !strangers.contains(key);
    }

    private Set<Long> strangers(Membership now) {
        Set<Long> found = new TreeSet<>();
        for (Membership.Member member : now.members()) {
            long key = member.key();
            long named = MemberInfo.of(member).data();
            // while a change takes its vote away the old one counts as well, and that was given by other data
            boolean leaves = member.outgoing() && member.standing() != Standing.VOTER;
            boolean doubted = strangers.contains(key) || others.peerRegistry().isAheadOfLog(key);
            boolean other = key == self
                    ? !others.isMeant(group, named)
                    : isOther(named, others.peerRegistry().data(key)) || (doubted && named == 0);
            if (other || (doubted && leaves)) {
                found.add(key);
            }
        }
        return found;
    }

    /** Whether a member that is known by some data speaks with other ones. */
    static boolean isOther(long named, long shown) {
        return named != 0 && shown != 0 && named != shown;
    }
}
