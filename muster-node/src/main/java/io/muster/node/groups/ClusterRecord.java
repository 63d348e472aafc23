package io.muster.node.groups;

import io.muster.node.storage.Generation;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.util.Collections;
import java.util.List;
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
 */
public record ClusterRecord(
        long term, int size, SortedMap<Integer, StaticGroup> groups, SortedMap<Long, Long> removed) {
    /** The least size, with which one voter can fail. */
    public static final int SIZE_MIN = 3;

    static final ClusterRecord NONE = new ClusterRecord(0, 0, new TreeMap<>(), new TreeMap<>());
    private static final int REMOVED_MAX = 1024;

    public ClusterRecord {
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        removed = Collections.unmodifiableSortedMap(new TreeMap<>(removed));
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
        return new ClusterRecord(catalogTerm, order.size(), all, NONE.removed);
    }

    ClusterRecord with(List<StaticGroup> changed) {
        SortedMap<Integer, StaticGroup> all = new TreeMap<>(groups);
        changed.forEach(group -> all.merge(group.id(), group, (old, next) -> next.follows(old) ? next : old));
        return new ClusterRecord(term, size, all, removed);
    }

    ClusterRecord resize(GroupCatalog.Resize order) {
        SortedMap<Long, Long> all = new TreeMap<>(removed);
        while (!all.isEmpty() && all.size() + order.removed().size() > REMOVED_MAX) {
            all.pollFirstEntry();
        }
        all.putAll(order.removed());
        all.values().removeIf(directory -> directory == 0);
        return new ClusterRecord(term, Math.max(SIZE_MIN, order.size()), groups, all);
    }

    void save(SnapshotOut out) {
        // The previous release reads the snapshots of a catalog that has adopted nothing.
        if (term != 0) {
            out.value("term", Long.class, term);
            out.value("size", Integer.class, size);
            out.entries("static", Integer.class, StaticGroup.class, groups);
            out.entries("removed", Long.class, Long.class, removed);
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
        return new ClusterRecord(term, size, groups, removed);
    }
}
