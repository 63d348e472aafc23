package io.muster.node.membership;

import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.PromotionPolicy;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Keeps a promotion from making the quorum depend on the promoted member. Such a member would not be ready, and a
 * platform may kill a machine that is not ready.
 */
final class PromotionMargin {
    private static final int VOTERS_WITH_STATE_MIN = 2;

    private PromotionMargin() {}

    /**
     * Returns the changes that must accompany some promotions, or empty if none gives a margin. A silent voter that
     * loses its vote gets it back when it returns.
     */
    static Optional<List<Membership.Change>> keep(
            Membership group, List<Membership.Change> promotions, PromotionPolicy policy, LongPredicate alive) {
        List<Membership.Member> voters = group.members().stream()
                .filter(member -> member.standing() == Standing.VOTER
                        || promotions.stream().anyMatch(change -> change.key() == member.key()))
                .toList();
        List<Membership.Member> silent =
                voters.stream().filter(voter -> !alive.test(voter.key())).toList();
        if (promotions.isEmpty() || silent.isEmpty() || voters.size() - silent.size() > voters.size() / 2 + 1) {
            return Optional.of(List.of());
        }
        long withState =
                voters.stream().filter(voter -> !MemberInfo.of(voter).witness()).count();
        return silent.stream()
                .filter(voter -> voter.standing() == Standing.VOTER
                        && policy.replaceable().test(voter.key()))
                .filter(voter -> MemberInfo.of(voter).witness() || withState > VOTERS_WITH_STATE_MIN)
                .findFirst()
                .map(voter -> List.of(new Membership.Change(
                        voter.key(),
                        Standing.LEARNER,
                        MemberInfo.of(voter).withPromotion(true).encode())));
    }
}
