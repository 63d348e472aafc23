package io.muster.node.catalog;

import io.muster.duty.ConfinedTo;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.GenerationChanges;
import io.muster.node.groups.LocalGroup;
import io.muster.node.membership.BirthMark;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Gives a catalog to a cluster that has none: one of an earlier release, or one that was restored from a backup.
 *
 * <p>The leader of the lowest-numbered group that all members run commits a configuration with a {@link BirthMark}.
 * Each member that sees the commit writes that configuration as the catalog's first entry. The group changes no member
 * until the catalog has had a leader. A crash at any step only delays the next.
 */
@ConfinedTo("loop")
record CatalogBirth(NodeComponents parts, GenerationChanges generations) {
    /** Returns whether this node leads a group, and so might have to propose the mark. */
    boolean mayPropose() {
        return parts.table().commonGroups().stream()
                .anyMatch(group -> group.driver().published().leadingTerm() > 0);
    }

    /** Proposes the mark if it is this node's turn. {@code reports} has those of all members. */
    void propose(Map<Long, MemberReport> reports) {
        LocalGroup group = parts.table().commonGroups().stream()
                .filter(each -> !each.isCatalog()
                        && Generation.isEstablished(each.status().last()))
                .filter(each -> reports.values().stream()
                        .allMatch(
                                report -> report.groups().contains(each.driver().id())))
                .min(Comparator.comparingInt(each -> each.driver().id()))
                .orElse(null);
        if (group == null
                || group.driver().published().leadingTerm() == 0
                || reports.values().stream().anyMatch(MemberReport::marked)) {
            return;
        }
        Membership present = group.driver().status().membership();
        Adoption found = new Adoption(reports, present.electorate().voters());
        List<Membership.Member> members = withDirectories(present, reports);
        if (found.generation(GroupIds.CATALOG).isEmpty()
                && members.size() == present.members().size()) {
            long term = Math.max(
                    found.successorTerm(GroupIds.CATALOG),
                    Generation.addedTerm(group.status().term()));
            group.driver().coordinator().propose(BirthMark.changes(members, term));
        }
    }

    /** Returns the members with the directories that they have reported, without those that await a readmission. */
    static List<Membership.Member> withDirectories(Membership group, Map<Long, MemberReport> reports) {
        List<Membership.Member> members = new ArrayList<>();
        for (Membership.Member member : group.members()) {
            MemberInfo logged = MemberInfo.of(member);
            MemberReport report = reports.get(member.key());
            long directory = report == null ? logged.directoryId() : report.directoryId();
            if (logged.directoryId() == 0 || logged.directoryId() == directory) {
                Payload about = logged.withDirectoryId(directory).encode();
                members.add(new Membership.Member(member.key(), member.standing(), member.outgoing(), about));
            }
        }
        return members;
    }

    /** Writes the catalog's first entry if a group has committed the mark. */
    void follow(long now) {
        for (LocalGroup group : parts.table().commonGroups()) {
            BirthMark mark = BirthMark.of(group.status().committed());
            if (mark != null) {
                generations.enter(parts.table().catalogGroup(), mark.term(), mark.members(), now);
            }
        }
    }
}
