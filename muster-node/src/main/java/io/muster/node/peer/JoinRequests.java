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
    /** Whoever wants something asks again at least every two seconds. */
    static final long LASTS_NANOS = 10_000_000_000L;

    private static final int MAX = 64;

    /**
     * What one of them wants.
     *
     * @param id id of the node
     * @param address where it may be dialled
     * @param data number of the data with which it comes
     * @param joins whether groups without it shall take it in; one that was removed and has kept its data wants nothing
     * @param votes whether it wants to vote
     * @param lost whether it was a member with other data
     * @param at when it has last said so
     * @param witness whether it keeps no state
     */
    public record Claim(
            String id,
            String address,
            long data,
            boolean joins,
            boolean votes,
            boolean lost,
            long at,
            boolean witness) {}

    private final Map<Long, Claim> claims = new LinkedHashMap<>();

    /** Somebody has said what it wants. */
    void put(Hello theirs, boolean lost, long now) {
        HandshakeInfo shown = theirs.passport();
        if (claims.size() < MAX || claims.containsKey(theirs.key())) {
            Claim claim = new Claim(
                    theirs.nodeId(),
                    shown.address(),
                    shown.data(),
                    shown.wish().joins(),
                    shown.wish().votes(),
                    lost,
                    now,
                    shown.witness());
            claims.put(theirs.key(), claim);
        }
    }

    void remove(long key) {
        claims.remove(key);
    }

    /** Whoever has left a group wants nothing of what it said before; if it runs and wants to join it asks again. */
    public void left(Membership before, Membership now) {
        claims.keySet().removeIf(key -> before.member(key) != null && now.member(key) == null);
    }

    /** Forgets those who want nothing any more: one that was granted must not undo a later removal. */
    void tick(long now, LoggedMembership logs) {
        if (!claims.isEmpty()) {
            claims.entrySet()
                    .removeIf(each -> now - each.getValue().at() > LASTS_NANOS
                            || (!logs.lacks(each.getKey())
                                    && logs.name(each.getKey(), each.getValue().data())));
        }
    }

    /** All of them; a copy. */
    public Collection<Claim> all() {
        return claims.isEmpty() ? List.of() : Collections.unmodifiableCollection(List.copyOf(claims.values()));
    }
}
