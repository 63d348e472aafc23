package io.muster.node.divergence;

import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The peers of one group that are <em>current</em>: known to be able to restore everything that this node's snapshots
 * can hold. Thread-safe.
 */
public final class CurrentMembers {
    private final Set<Long> keys = ConcurrentHashMap.newKeySet();
    private final long self;

    CurrentMembers(long self) {
        this.self = self;
    }

    /** Records that a peer is current. {@code members} bounds the number of remembered peers. */
    public void add(long peer, Membership members) {
        if (keys.size() >= 2 * Membership.MEMBERS_MAX) {
            keys.removeIf(key -> members.member(key) == null);
        }
        keys.add(peer);
    }

    boolean contains(long peer) {
        return keys.contains(peer);
    }

    /** Returns the id of a member that has a state and is not known to be current, or null if there is none. */
    public @Nullable String older(Membership members) {
        return members.members().stream()
                .filter(member -> member.key() != self && !keys.contains(member.key()))
                .map(MemberInfo::of)
                .filter(member -> !member.witness())
                .map(MemberInfo::id)
                .findFirst()
                .orElse(null);
    }
}
