package io.muster.testing.sim;

import io.muster.node.storage.GroupIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The replicas of one node, indexed by simulation group number and by production group id. */
final class SimReplicas {
    private final SimNode node;
    private final List<SimReplica> staticReplicas = new ArrayList<>();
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
        return Collections.unmodifiableList(staticReplicas);
    }

    /**
     * Returns this node's replica of a Raft group that was declared at startup, as opposed to created at run time.
     * These groups are numbered from 0.
     */
    SimReplica get(int group) {
        return staticReplicas.get(group);
    }

    /**
     * Returns the replica of the Raft group that has the given id in messages and in the log. The id is not a list
     * position, because nodes open their groups in different orders and need not host every group.
     */
    SimReplica withId(int id) {
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == id) {
                return staticReplicas.get(i);
            }
        }
        return node.world().created(id).replica(node.index());
    }
}
