package io.muster.node.catalog;

import io.muster.node.groups.StaticGroup;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import io.muster.raft.quorum.VoterSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds out from the reports of all members which static groups exist, and in which generation. */
final class Adoption {
    private final Map<Long, MemberReport> reports;
    private final VoterSet voters;
    private final SortedMap<Integer, Map<Long, StoredGroup>> stored = new TreeMap<>();

    Adoption(Map<Long, MemberReport> reports, VoterSet voters) {
        this.reports = reports;
        this.voters = voters;
        reports.forEach((key, report) -> report.stored()
                .forEach(group ->
                        stored.computeIfAbsent(group.id(), _ -> new TreeMap<>()).put(key, group)));
    }

    /** Returns the record of each static group that any member stores. {@code names} has the known names by id. */
    List<StaticGroup> groups(Map<Integer, String> names) {
        return stored.keySet().stream()
                .filter(id -> id != GroupIds.CATALOG)
                .map(id -> group(id, names.getOrDefault(id, "")))
                .toList();
    }

    private StaticGroup group(int id, String name) {
        OptionalLong term = generation(id);
        if (term.isEmpty()) {
            return StaticGroup.retired(id, name, successorTerm(id));
        }
        boolean unused = replicas(id).size() == 1
                && reports.values().stream().noneMatch(report -> report.groups().contains(id));
        StaticGroup.State state = unused ? StaticGroup.State.UNUSED : StaticGroup.State.ACTIVE;
        return new StaticGroup(id, name, term.getAsLong(), state, new byte[0]);
    }

    /**
     * Returns the first term of the latest generation of a group that has had a leader, or can still elect one. The
     * result is empty if there is none, or if most voters have retired it.
     */
    OptionalLong generation(int id) {
        Map<Long, StoredGroup> all = replicas(id);
        OptionalLong latest = all.values().stream()
                .filter(each -> each.stage() == StoredGroup.Stage.LED || canElect(each, all.values()))
                .mapToLong(each -> Generation.firstTerm(each.term()))
                .max();
        long beyond = all.entrySet().stream()
                .filter(each -> voters.contains(each.getKey()))
                .filter(each -> Generation.compare(each.getValue().term(), latest.orElse(0)) > 0)
                .count();
        return beyond >= voters.majority() ? OptionalLong.empty() : latest;
    }

    private static boolean canElect(StoredGroup one, Collection<StoredGroup> all) {
        return one.stage() == StoredGroup.Stage.FIRST_ENTRY
                && all.stream()
                                .filter(each ->
                                        each.stage() == one.stage() && Generation.compare(each.term(), one.term()) == 0)
                                .count()
                        > one.voters() / 2;
    }

    /** Returns the first term of a generation of a group that no member has taken part in, or 0. */
    long successorTerm(int id) {
        return replicas(id).values().stream()
                .mapToLong(StoredGroup::successorTerm)
                .max()
                .orElse(0);
    }

    private Map<Long, StoredGroup> replicas(int id) {
        return stored.getOrDefault(id, Map.of());
    }
}
