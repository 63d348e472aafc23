package io.muster.testing.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** The replicas of one node, indexed by simulation group number and by production group id. */
final class SimReplicas {
    private final SimNode node;
    private final List<SimReplica> lasting = new ArrayList<>();
    // in the order in which production has numbered them for the first time
    private int[] ids = {};

    SimReplicas(SimNode node) {
        this.node = node;
    }

    /** Takes part in a group that lasts as long as the node. */
    void join(SimGroup group) {
        SimReplica replica = new SimReplica(node, group);
        lasting.add(replica);
        group.join(replica);
    }

    /** Those that were joined, in that order. */
    List<SimReplica> lasting() {
        return Collections.unmodifiableList(lasting);
    }

    /** The one that was joined as this number, from 0. */
    SimReplica get(int group) {
        return lasting.get(group);
    }

    /** The one with an id of production, which first names its groups in their order, then those it has made. */
    SimReplica withId(int id) {
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == id) {
                return lasting.get(i);
            }
        }
        if (ids.length == lasting.size()) {
            return node.world().created(id).replica(node.index());
        }
        ids = IntStream.concat(IntStream.of(ids), IntStream.of(id)).toArray();
        return lasting.get(ids.length - 1);
    }
}
