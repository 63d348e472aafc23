package io.muster.node.membership;

import io.muster.MusterConfig;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Status;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds members that have been disconnected for longer than {@code muster.autopilot.dead-after}.
 *
 * <p>A voter is removed only if enough voters remain. The time counts from the start of the current leadership.
 */
@ConfinedTo("loop")
final class DeadMemberCleanup {
    private final MusterConfig.Autopilot rules;
    private final long self;
    private final LongPredicate connected;
    private final Map<Long, Long> silentSince = new TreeMap<>();
    private long term;

    /**
     * Has seen nobody yet.
     *
     * @param self key of this node
     * @param connected whether there is a connection to a node
     */
    DeadMemberCleanup(MusterConfig.Autopilot rules, long self, LongPredicate connected) {
        this.rules = rules;
        this.self = self;
        this.connected = connected;
    }

    /**
     * The removal of the one that has been silent for the longest time; empty if nobody is to go.
     *
     * @param seen a leader as it was lately
     */
    List<Membership.Change> due(Status seen, long now) {
        if (rules.deadAfter().isZero()) {
            return List.of();
        }
        if (seen.term() != term) {
            term = seen.term();
            silentSince.clear();
        }
        Membership members = seen.membership();
        silentSince.keySet().removeIf(key -> members.member(key) == null || connected.test(key));
        for (Membership.Member member : members.members()) {
            if (member.key() != self && !connected.test(member.key())) {
                silentSince.putIfAbsent(member.key(), now);
            }
        }
        boolean spare = members.electorate().voters().size() > rules.minVoters();
        return silentSince.entrySet().stream()
                .filter(each -> now - each.getValue() >= rules.deadAfter().toNanos())
                .filter(each -> spare || !keepsPlace(members.member(each.getKey())))
                .min((one, other) -> Long.signum(one.getValue() - other.getValue()))
                .map(each -> List.of(new Membership.Change(each.getKey(), Standing.GONE, null)))
                .orElse(List.of());
    }

    /** Also of one that lost its vote with its data, and was to get it back. */
    private static boolean keepsPlace(Membership.@Nullable Member member) {
        return member != null
                && (member.standing() == Standing.VOTER || MemberInfo.of(member).rises());
    }
}
