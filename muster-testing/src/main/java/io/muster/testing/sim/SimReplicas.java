package io.muster.testing.sim;

import io.muster.node.storage.GroupIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The replicas of one node, indexed by simulation group number and by production group id. */
final class SimReplicas {
    private final SimNode node;
    private final List<SimReplica> lasting = new ArrayList<>();
    // The production id of each lasting replica.
    private int[] ids = {};

    SimReplicas(SimNode node) {
        this.node = node;
    }

    /** Takes part in a group that lasts as long as the node. */
    void join(SimGroup group) {
        SimReplica replica = new SimReplica(node, group);
        lasting.add(replica);
        group.join(replica);
        List<String> names = lasting.stream().map(each -> each.group().name()).toList();
        ids = GroupIds.of(names).values().stream().mapToInt(Integer::intValue).toArray();
    }

    /** Those that were joined, in that order. */
    List<SimReplica> lasting() {
        return Collections.unmodifiableList(lasting);
    }

    /** The one that was joined as this number, from 0. */
    SimReplica get(int group) {
        return lasting.get(group);
    }

    /** Returns the replica with an id of production. Nodes open their groups in different orders, and may lack some. */
    SimReplica withId(int id) {
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == id) {
                return lasting.get(i);
            }
        }
        return node.world().created(id).replica(node.index());
    }
}
