package io.muster.node.peer;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Membership;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Holds the pending requests of nodes that want to be admitted or readmitted. */
@ConfinedTo("loop")
public final class JoinRequests {
    /** How long a join request is kept. A node that still waits repeats its request at least every two seconds. */
    static final long TTL_NANOS = 10_000_000_000L;

    private static final int MAX = 64;

    /**
     * A node's request to join the cluster, or to rejoin it after losing its data.
     *
     * @param directoryId the id of the node's data directory
     * @param joins whether groups that lack the node should add it; false for a removed node that has kept its data
     * @param lostData whether the node was a member before, with a data directory that it has since lost
     * @param receivedAt when the request was last received
     */
    public record JoinRequest(
            String id,
            String address,
            long directoryId,
            boolean joins,
            boolean votes,
            boolean lostData,
            long receivedAt,
            boolean witness) {}

    private final Map<Long, JoinRequest> requests = new LinkedHashMap<>();

    /**
     * Stores the request to join the cluster that a peer's handshake contains, unless too many requests are pending.
     * {@code lostData} is true if the peer is a member that has lost its data.
     */
    void put(Hello theirs, boolean lostData, long now) {
        HandshakeInfo handshake = theirs.info();
        if (requests.size() < MAX || requests.containsKey(theirs.key())) {
            JoinRequest request = new JoinRequest(
                    theirs.nodeId(),
                    handshake.address(),
                    handshake.directoryId(),
                    handshake.requestedAdmission().joins(),
                    handshake.requestedAdmission().votes(),
                    lostData,
                    now,
                    handshake.witness());
            requests.put(theirs.key(), request);
        }
    }

    void remove(long key) {
        requests.remove(key);
    }

    /**
     * Drops the join requests of nodes that are members in {@code before} but not in {@code now}. A removed node that
     * still wants to join must ask again.
     */
    public void dropRemovedMembers(Membership before, Membership now) {
        requests.keySet().removeIf(key -> before.member(key) != null && now.member(key) == null);
    }

    /**
     * Drops the join requests that have expired or whose node has become a member. If a member's request were kept and
     * the member were later removed, the old request would add the node to the cluster again.
     */
    void tick(long now, LoggedMembership logs) {
        if (!requests.isEmpty()) {
            requests.entrySet()
                    .removeIf(each -> now - each.getValue().receivedAt() > TTL_NANOS
                            || (!logs.isMissingFromStaticGroup(each.getKey())
                                    && logs.confirmsDirectory(
                                            each.getKey(), each.getValue().directoryId())));
        }
    }

    /** Returns a copy of the pending requests of nodes to join the cluster, or to rejoin it after a data loss. */
    public Collection<JoinRequest> all() {
        return requests.isEmpty() ? List.of() : Collections.unmodifiableCollection(List.copyOf(requests.values()));
    }
}
