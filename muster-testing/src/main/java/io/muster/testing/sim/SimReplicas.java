package io.muster.testing.sim;

import io.muster.node.storage.GroupIds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The replicas of one node, indexed by simulation group number and by production group id. */
final class SimReplicas {
    private final SimNode node;
    private final List<SimReplica> staticReplicas = new ArrayList<>();
    // The replicas that are not of the first generation of their group, by id.
    private final Map<Integer, SimReplica> successors = new TreeMap<>();
    // The production id of each static group.
    private int[] ids = {};

    SimReplicas(SimNode node) {
        this.node = node;
    }

    /** Adds this node's replica of a Raft group that is declared at startup, as opposed to created at run time. */
    void join(SimGroup group) {
        SimReplica replica = new SimReplica(node, group);
        staticReplicas.add(replica);
        group.join(replica);
        List<String> names =
                staticReplicas.stream().map(each -> each.group().name()).toList();
        ids = GroupIds.of(names).values().stream().mapToInt(Integer::intValue).toArray();
    }

    /**
     * Returns this node's replicas of the Raft groups declared at startup, in the order in which they were added.
     * Groups created at run time are not included.
     */
    List<SimReplica> staticReplicas() {
        return Arrays.stream(ids).mapToObj(this::withId).toList();
    }

    /**
     * Returns this node's replica of a Raft group that was declared at startup, as opposed to created at run time.
     * These groups are numbered from 0.
     */
    SimReplica get(int group) {
        return withId(ids[group], staticReplicas.get(group));
    }

    /**
     * Returns the replica of the Raft group that has the given id in messages and in the log. The id is not a list
     * position, because nodes open their groups in different orders and need not host every group.
     */
    SimReplica withId(int id) {
        return withId(id, ofFirstGeneration(id));
    }

    private SimReplica withId(int id, SimReplica first) {
        return successors.isEmpty() ? first : successors.getOrDefault(id, first);
    }

    private SimReplica ofFirstGeneration(int id) {
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == id) {
                return staticReplicas.get(i);
            }
        }
        return node.world().created(id).replica(node.index());
    }

    /** Makes the replica of a term's generation the one that {@link #withId} returns. Returns whether it is another. */
    boolean enter(int id, long term) {
        SimReplica before = withId(id);
        SimGroup generation = node.world().successor(id, term);
        if (generation == null) {
            successors.remove(id);
        } else {
            successors.put(id, generation.replica(node.index()));
        }
        SimReplica now = withId(id);
        before.isCurrent(false);
        now.isCurrent(true);
        return !now.equals(before);
    }
}
