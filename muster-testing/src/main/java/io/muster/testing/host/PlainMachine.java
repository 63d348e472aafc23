package io.muster.testing.host;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.spi.CommandHandler;
import io.muster.spi.Storage;
import io.muster.testing.sim.SimHost;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.Map;

/** Starts a {@link MusterNode} on a simulated machine, without a container. */
public final class PlainMachine {
    private PlainMachine() {}

    /**
     * Starts a node from the data on the machine's disk.
     *
     * @param world the simulation
     * @param node a machine that runs nothing
     * @param properties configuration beyond what the simulation needs
     * @param groups the handler of each group, by name
     * @return the node; closing it ends the simulated process
     */
    public static MusterNode start(
            SimWorld world, SimNode node, Map<String, String> properties, Map<String, CommandHandler> groups) {
        return start(world, node, world.nodes().size(), properties, groups);
    }

    /**
     * Starts a node of a cluster that only the first machines bootstrap; the others join it.
     *
     * @param world the simulation
     * @param node a machine that runs nothing
     * @param founders the number of initial voters
     * @param properties configuration beyond what the simulation needs
     * @param groups the handler of each group, by name
     * @return the node; closing it ends the simulated process
     */
    public static MusterNode start(
            SimWorld world,
            SimNode node,
            int founders,
            Map<String, String> properties,
            Map<String, CommandHandler> groups) {
        Map<String, String> keys = MachineKeys.of(world, node, properties);
        if (node.index() >= founders) {
            keys.put("muster.bootstrap.join", "true");
        } else {
            keys.put("muster.peers", MachineKeys.peers(world.nodes().subList(0, founders)));
        }
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        return SimNodeFactory.on(
                (read, handlers, schema) ->
                        new WatchedNode(node, SimHost.start(node, read, handlers, schema), Map.of(), new Witness()),
                () -> MusterNode.start(config, groups, 0, Storage.STANDARD));
    }
}
