package io.muster.node.peer;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Membership;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A cached list of the members of all groups on this node, by each group's newest configuration.
 *
 * <p>It supplies names and addresses; each group decides alone who votes. The event loop writes it; any thread may read
 * it.
 */
public final class KnownMembers {
    private volatile Map<Long, MemberInfo> members = Map.of();
    private boolean outdated = true;

    /** Marks the cached list of members as needing a rebuild, because a group's membership has changed. */
    @ConfinedTo("loop")
    void outdated() {
        outdated = true;
    }

    /** Returns whether any group's membership has changed since this cached list of members was last rebuilt. */
    @ConfinedTo("loop")
    public boolean isOutdated() {
        return outdated;
    }

    /** Rebuilds the cached list of cluster members from the newest configurations of all groups. */
    @ConfinedTo("loop")
    public void follow(Collection<Membership> groups) {
        TreeMap<String, Long> order = new TreeMap<>();
        Map<Long, MemberInfo> found = new TreeMap<>();
        for (Membership group : groups) {
            for (Membership.Member member : group.members()) {
                MemberInfo profile = MemberInfo.of(member);
                MemberInfo other = found.get(member.key());
                // Groups are reconfigured one at a time, so they may differ. Details with an address are the newer
                // ones.
                if (other == null || other.address().isEmpty()) {
                    found.put(member.key(), profile);
                }
                order.put(profile.id(), member.key());
            }
        }
        Map<Long, MemberInfo> sorted = new LinkedHashMap<>();
        order.values().forEach(key -> sorted.put(key, found.getOrDefault(key, MemberInfo.of("?"))));
        members = Collections.unmodifiableMap(sorted);
        outdated = false;
    }

    /**
     * Returns the members of all groups by node key, in the order of their node ids. The map is empty until this node
     * has joined the cluster.
     */
    public Map<Long, MemberInfo> members() {
        return members;
    }

    /** Returns the configured node id of the member with the given numeric key, or null if there is no such member. */
    public @Nullable String nameOf(long key) {
        MemberInfo profile = members.get(key);
        return profile == null ? null : profile.id();
    }
}
