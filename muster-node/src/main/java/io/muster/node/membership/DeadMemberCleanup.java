package io.muster.node.membership;

import io.muster.MusterConfig;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds members that have been disconnected for longer than {@code muster.autopilot.dead-after}.
 *
 * <p>A voter is removed only if enough voters remain. Followers measure the time too, so that a new leader does not
 * have to restart the measurement.
 */
@ConfinedTo("loop")
final class DeadMemberCleanup {
    private static final long ELECTION_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    private final MusterConfig.Autopilot rules;
    private final long self;
    private final LongPredicate connected;
    private final Map<Long, Long> silentSince = new TreeMap<>();
    private long cutOffAt;
    private boolean cutOff;

    DeadMemberCleanup(MusterConfig.Autopilot rules, long self, LongPredicate connected) {
        this.rules = rules;
        this.self = self;
        this.connected = connected;
    }

    /**
     * Returns a change that removes the member which has been disconnected longest. The list is empty if no removable
     * member has been disconnected for {@code muster.autopilot.dead-after}.
     */
    List<Membership.Change> due(Status seen, long now) {
        if (rules.deadAfter().isZero()) {
            return List.of();
        }
        observe(seen, now);
        Membership members = seen.membership();
        boolean spare = members.electorate().voters().size() > rules.minVoters();
        return silentSince.entrySet().stream()
                .filter(each -> now - each.getValue() >= rules.deadAfter().toNanos())
                .filter(each -> spare || !keepsPlace(members.member(each.getKey())))
                .min((one, other) -> Long.signum(one.getValue() - other.getValue()))
                .map(each -> List.of(new Membership.Change(each.getKey(), Standing.GONE, null)))
                .orElse(List.of());
    }

    /**
     * Returns whether a member is treated as a voter when dead members are removed. This is true for voters, and for
     * learners that are waiting to be promoted, such as a former voter that is recovering from data loss.
     */
    private static boolean keepsPlace(Membership.@Nullable Member member) {
        return member != null
                && (member.standing() == Standing.VOTER || MemberInfo.of(member).awaitsPromotion());
    }

    /**
     * Records since when each member has been disconnected. Discards these times if this node has known no leader for
     * long, because this node may be the one that is cut off.
     */
    void observe(Status seen, long now) {
        if (rules.deadAfter().isZero()) {
            return;
        }
        if (cutOff
                && now - cutOffAt
                        > Math.min(ELECTION_NANOS_MAX, rules.deadAfter().toNanos() / 2)) {
            silentSince.clear();
        }
        cutOffAt = cutOff ? cutOffAt : now;
        cutOff = seen.leader() == 0;
        Membership members = seen.membership();
        silentSince.keySet().removeIf(key -> members.member(key) == null || connected.test(key));
        for (Membership.Member member : members.members()) {
            if (member.key() != self && !connected.test(member.key())) {
                silentSince.putIfAbsent(member.key(), now);
            }
        }
    }
}
