package io.muster.node.groups;

import io.muster.node.storage.Generation;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The catalog's record of the cluster itself. Immutable.
 *
 * @param term a term of the catalog in which it has adopted the cluster. A recovery gives all groups a new generation,
 *     so the catalog then adopts them again
 * @param size the number of voters that the cluster keeps, or 0 until the adoption is complete
 * @param groups the static groups by id
 * @param removed the directory ids of the nodes that an operator has removed, by key
 * @param learners the directory ids of the silent learners that were removed, by key. They return without a vote
 */
public record ClusterRecord(
        long term,
        int size,
        SortedMap<Integer, StaticGroup> groups,
        SortedMap<Long, Long> removed,
        SortedMap<Long, Long> learners) {
    /** The least size, with which one voter can fail. */
    public static final int SIZE_MIN = 3;

    static final ClusterRecord NONE = new ClusterRecord(0, 0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    private static final int REMOVED_MAX = 1024;

    public ClusterRecord {
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        removed = Collections.unmodifiableSortedMap(new TreeMap<>(removed));
        learners = Collections.unmodifiableSortedMap(new TreeMap<>(learners));
    }

    /** Returns whether the adoption is complete for a catalog that is in a term. */
    public boolean isAdoptedIn(long catalogTerm) {
        return size > 0 && Generation.compare(term, catalogTerm) == 0;
    }

    ClusterRecord adopt(GroupCatalog.Adopt order, long catalogTerm) {
        if (isAdoptedIn(catalogTerm)) {
            return this;
        }
        SortedMap<Integer, StaticGroup> all =
                new TreeMap<>(Generation.compare(term, catalogTerm) == 0 ? groups : NONE.groups);
        order.groups().forEach(group -> all.putIfAbsent(group.id(), group));
        return new ClusterRecord(catalogTerm, order.size(), all, NONE.removed, NONE.learners);
    }

    ClusterRecord with(List<StaticGroup> changed) {
        SortedMap<Integer, StaticGroup> all = new TreeMap<>(groups);
        changed.forEach(group -> all.merge(group.id(), group, (old, next) -> next.follows(old) ? next : old));
        return new ClusterRecord(term, size, all, removed, learners);
    }

    ClusterRecord resize(GroupCatalog.Resize order) {
        return new ClusterRecord(
                term, Math.max(SIZE_MIN, order.size()), groups, merged(removed, order.removed()), learners);
    }

    ClusterRecord keepRole(GroupCatalog.KeepRole order) {
        return new ClusterRecord(
                term, size, groups, removed, merged(learners, Map.of(order.node(), order.learnerDirectory())));
    }

    /** Returns a bounded table of directory ids after some changes, in which 0 deletes an entry. */
    private static SortedMap<Long, Long> merged(SortedMap<Long, Long> directories, Map<Long, Long> changes) {
        SortedMap<Long, Long> all = new TreeMap<>(directories);
        while (!all.isEmpty() && all.size() + changes.size() > REMOVED_MAX) {
            all.pollFirstEntry();
        }
        all.putAll(changes);
        all.values().removeIf(directory -> directory == 0);
        return all;
    }

    void save(SnapshotOut out) {
        // The previous release reads the snapshots of a catalog that has adopted nothing.
        if (term != 0) {
            out.value("term", Long.class, term);
            out.value("size", Integer.class, size);
            out.entries("static", Integer.class, StaticGroup.class, groups);
            out.entries("removed", Long.class, Long.class, removed);
            out.entries("learners", Long.class, Long.class, learners);
        }
    }

    static ClusterRecord load(SnapshotIn in) {
        if (!in.has("term")) {
            return NONE;
        }
        long term = in.value("term", Long.class);
        int size = in.value("size", Integer.class);
        SortedMap<Integer, StaticGroup> groups = new TreeMap<>();
        in.entries("static", Integer.class, StaticGroup.class, groups);
        SortedMap<Long, Long> removed = new TreeMap<>();
        in.entries("removed", Long.class, Long.class, removed);
        SortedMap<Long, Long> learners = new TreeMap<>();
        in.entries("learners", Long.class, Long.class, learners);
        return new ClusterRecord(term, size, groups, removed, learners);
    }
}
