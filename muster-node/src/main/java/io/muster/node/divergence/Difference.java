package io.muster.node.divergence;

import io.muster.raft.Payload;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A difference between this replica and its peers.
 *
 * @param index the first entry with a different result if {@code exact}, and otherwise a later one
 * @param method the write at {@code index}, or empty
 * @param forked the writes that different builds may have applied differently; null if the builds were the same
 */
record Difference(
        String group,
        List<String> peers,
        long index,
        boolean exact,
        String method,
        @Nullable List<String> forked) {

    /** Finds where the results begin to differ. */
    static Difference find(
            String group,
            List<String> peers,
            CheckpointHistory.Own own,
            Collection<Checkpoint> others,
            Rollout rollout) {
        Checkpoint mine = own.checkpoint();
        long index = mine.index();
        boolean exact = false;
        for (Checkpoint theirs : others) {
            Payload trail = theirs.trail();
            if (trail != null && trail.size() > 0 && mine.resultsDiffer(theirs)) {
                index = Math.min(index, own.trail().firstDifference(trail, mine.index(), theirs.portable() != null));
                exact = true;
            }
        }
        String method = own.trail().method(index);
        if (!rollout.isUnsettled()) {
            return new Difference(group, peers, index, exact, method, null);
        }
        SortedSet<String> writes = new TreeSet<>(rollout.writes());
        if (writes.isEmpty() && !method.isEmpty()) {
            writes.add(method);
        }
        List<String> forked = exact && !method.isEmpty() ? List.of(method) : List.copyOf(writes);
        return new Difference(group, peers, index, exact, method, forked);
    }

    /** Returns the description for the log and the status. */
    String text() {
        String where = DivergenceDetector.CODE + " group " + group + " has diverged from " + peers + ": "
                + (exact ? "the first different result is at index " : "the replicas differ at or before index ")
                + index;
        if (forked == null) {
            return where + (method.isEmpty() ? "" : ", method " + method)
                    + ". The cause may lie outside that write, such as an earlier one, or a timer, a thread"
                    + " or a listener that changes the state."
                    + " Make the writes deterministic, and change state only in writes";
        }
        return where + ". Different builds may have applied "
                + (forked.isEmpty() ? "its writes" : String.join(", ", forked))
                + ", so no replica is repaired automatically. Finish or undo the rollout. If the states still differ,"
                + " choose the right one with 'muster adopt'. Change writes only while a release is active";
    }
}
