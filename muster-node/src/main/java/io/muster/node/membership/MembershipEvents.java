package io.muster.node.membership;

import io.muster.ClusterEvent;
import io.muster.Member;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Derives membership events from the committed, completed configuration changes of a group. */
@ConfinedTo("loop")
public final class MembershipEvents {
    private final String group;
    private final String self;
    private Membership reported;

    /**
     * Creates the source of one group's membership events. The first events describe the changes since the
     * configuration {@code known}.
     */
    public MembershipEvents(String group, String self, Membership known) {
        this.group = group;
        this.self = self;
        this.reported = known;
    }

    /** Returns the events for the membership changes that have completed since the last call. */
    public List<ClusterEvent> since(Status seen) {
        Membership now = seen.membership();
        boolean over = !now.electorate().joint() && seen.membershipIndex() <= seen.commit();
        if (now.equals(reported) || !over) {
            return List.of();
        }
        List<ClusterEvent> events = new ArrayList<>();
        for (Membership.Member member : now.members()) {
            Membership.Member before = reported.member(member.key());
            Member.Role role = MemberInfo.roleOf(member);
            if (before == null || MemberInfo.roleOf(before) != role) {
                events.add(new ClusterEvent.MemberRoleChanged(
                        group, seen.term(), MemberInfo.of(member).id(), role));
            }
        }
        for (Membership.Member before : reported.members()) {
            if (now.member(before.key()) == null) {
                events.add(new ClusterEvent.MemberLeft(
                        group, seen.term(), MemberInfo.of(before).id()));
            }
        }
        if (!events.isEmpty()) {
            events.add(new ClusterEvent.ConfigurationChanged(
                    group, seen.term(), self, ids(now, Standing.VOTER), ids(now, Standing.LEARNER)));
        }
        reported = now;
        return Collections.unmodifiableList(events);
    }

    private static List<String> ids(Membership members, Standing standing) {
        return members.members().stream()
                .filter(member -> member.standing() == standing)
                .map(member -> MemberInfo.of(member).id())
                .sorted()
                .toList();
    }
}
