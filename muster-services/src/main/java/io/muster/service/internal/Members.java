package io.muster.service.internal;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The sets of members to which the services send their questions, as this node knows them. */
public final class Members {
    private Members() {}

    /** Returns the name of the group whose members are those of the cluster. */
    public static String clusterGroup(MusterNode node) {
        String primary = NodeInternals.of(node).clusterGroup();
        return primary != null
                ? primary
                : node.groups().stream()
                        .min(Comparator.comparing(name -> name.startsWith("muster-shard-")))
                        .orElseThrow();
    }

    /** Returns the members of the cluster. */
    public static List<Member> ofCluster(MusterNode node) {
        return node.glance(clusterGroup(node)).members();
    }

    /** Returns the other members that run services. A witness runs none. */
    public static List<String> othersWithServices(MusterNode node) {
        return ofCluster(node).stream()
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
