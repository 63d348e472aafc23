package io.muster.service.internal;

import io.muster.Member;
import io.muster.MusterNode;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The sets of members to which the services send their questions, as this node knows them. */
public final class Members {
    private Members() {}

    /** Returns the members of the node's first group, to which every member of the cluster belongs. */
    public static List<Member> ofFirstGroup(MusterNode node) {
        return node.glance(node.groups().getFirst()).members();
    }

    /** Returns the other members that run services. A witness runs none. */
    public static List<String> othersWithServices(MusterNode node) {
        return ofFirstGroup(node).stream()
                .filter(member ->
                        member.role() != Member.Role.WITNESS && !member.id().equals(node.id()))
                .map(Member::id)
                .toList();
    }

    /**
     * Returns all nodes whose files may hold data: this node, and the members of any group. That includes witnesses,
     * which store logs, and a node that has left only some groups.
     */
    public static SortedSet<String> allWithData(MusterNode node) {
        SortedSet<String> members = new TreeSet<>(List.of(node.id()));
        node.groups().forEach(group -> node.glance(group).members().forEach(member -> members.add(member.id())));
        return members;
    }
}
