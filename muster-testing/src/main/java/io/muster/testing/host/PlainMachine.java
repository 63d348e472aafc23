package io.muster.testing.host;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.spi.CommandHandler;
import io.muster.spi.Storage;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimHost;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Starts a {@link MusterNode} on a simulated machine, without a container. */
public final class PlainMachine {
    private PlainMachine() {}

    /**
     * Starts a Muster node on a simulated machine that is not running yet, using the data on its disk. The first {@code
     * initialVoters} machines of the simulation form the cluster, and any other machine joins it. Closing the
     * returned node ends the simulated process.
     */
    public static MusterNode start(
            SimWorld world,
            SimNode node,
            int initialVoters,
            Map<String, String> properties,
            Map<String, CommandHandler> groups) {
        Map<String, String> keys = MachineKeys.of(world, node, properties);
        String members = properties.getOrDefault("muster.peers", MachineKeys.peers(world.nodes()));
        if (world.asksPeers() && properties.containsKey("muster.peers")) {
            keys.put("muster.peers", properties.get("muster.peers"));
        } else if ("client".equals(keys.get("muster.role"))) {
            // The id must follow from the seed.
            keys.put("muster.node.id", node.name() + "~" + node.incarnation());
        } else if (node.index() >= initialVoters) {
            keys.put("muster.bootstrap.join", "true");
        } else if (initialVoters == 1 && members.contains(",")) {
            if (node.incarnation() == 0) {
                formAlone(node, keys, groups.keySet());
            }
            keys.put("muster.peers", members);
            keys.put("muster.bootstrap.join", "true");
        } else {
            keys.put("muster.peers", MachineKeys.peers(world.nodes().subList(0, initialVoters)));
        }
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        return SimNodeFactory.on(
                (read, handlers, schema) -> new WatchedNode(
                        node, SimHost.start(node, read, handlers, schema), Map.of(), new ClusterMonitor()),
                () -> MusterNode.start(config, groups, 0, Storage.STANDARD));
    }

    /** A node that lists no other admits none, so the only initial voter restarts at once with the list of all. */
    private static void formAlone(SimNode node, Map<String, String> keys, Set<String> groups) {
        Map<String, String> alone = new TreeMap<>(keys);
        alone.put("muster.peers", "");
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        groups.forEach(name -> handlers.put(name, CommandHandler.NONE));
        var _ = SimHost.start(
                node, MusterConfig.read(alone::get, alone.keySet()).orThrow(), handlers, 0);
        node.crash(SimDisk.Loss.NONE);
    }
}
