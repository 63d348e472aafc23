package io.muster.node.membership;

import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** Computes the changes by which a group follows the members of the catalog. */
public final class MemberAlignment {
    private MemberAlignment() {}

    /**
     * Returns the next changes that turn {@code group} into {@code model}. A new voter becomes a learner that the
     * {@link Autopilot} promotes. No voter goes before those promotions, because a large group catches up much later
     * than the catalog. A learner that is not {@code alive} holds up nothing.
     */
    public static List<Membership.Change> towards(Membership group, Membership model, LongPredicate alive) {
        List<Membership.Change> changes = new ArrayList<>();
        boolean promotes = false;
        for (Membership.Member wanted : model.members()) {
            Membership.Member present = group.member(wanted.key());
            MemberInfo info = present == null ? MemberInfo.of(wanted).withBackupId(0) : MemberInfo.of(present);
            if (present == null || present.standing() != Standing.VOTER) {
                promotes |= wanted.standing() == Standing.VOTER && alive.test(wanted.key());
                if (present == null || votes(present) != votes(wanted)) {
                    changes.add(learner(wanted.key(), info.withPromotion(votes(wanted))));
                }
            }
        }
        for (Membership.Member present : group.members()) {
            Membership.Member wanted = model.member(present.key());
            boolean isVoter = present.standing() == Standing.VOTER;
            if (wanted == null && !(isVoter && promotes)) {
                changes.add(new Membership.Change(present.key(), Standing.GONE, null));
            } else if (wanted != null && isVoter && !votes(wanted) && !promotes) {
                changes.add(learner(present.key(), MemberInfo.of(present)));
            }
        }
        return changes;
    }

    /** Returns whether a member is a voter, or is to become one. */
    public static boolean votes(Membership.Member member) {
        return member.standing() == Standing.VOTER || MemberInfo.of(member).awaitsPromotion();
    }

    private static Membership.Change learner(long key, MemberInfo info) {
        return new Membership.Change(key, Standing.LEARNER, info.encode());
    }
}
