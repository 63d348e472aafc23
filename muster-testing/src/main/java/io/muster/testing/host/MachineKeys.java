package io.muster.testing.host;

import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the configuration of a node on a simulated machine. */
final class MachineKeys {
    private MachineKeys() {}

    /**
     * Returns the configuration of a simulated node. The test's values override the simulator's defaults, but not the
     * values that the simulator must control, such as the node id and port.
     */
    static Map<String, String> of(SimWorld world, SimNode node, Map<String, String> ofTest) {
        Map<String, String> keys = new TreeMap<>();
        keys.put("muster.preset", "testing");
        // A simulated clock jumps only as a fault, which a node must treat as in production.
        keys.put("muster.clock.step-wait", "5m");
        // Simulated disks are held in memory, and a node keeps several segments.
        keys.put("muster.limits.command-size", "256KiB");
        keys.put("muster.log.segment-size", "2MiB");
        // These override the production configuration files. A test may override them in turn.
        keys.put("muster.role", "voter");
        keys.put("muster.bootstrap.expect", "");
        keys.put("muster.bootstrap.join", "auto");
        keys.put("muster.node.advertise", "");
        keys.putAll(ofTest);
        keys.put("muster.node.id", node.name());
        keys.put("muster.node.port", "9993");
        keys.put("muster.log.fsync", "group");
        for (String name : List.of("dns", "file", "srv", "srv-server", "multicast", "multicast-interface", "custom")) {
            keys.put("muster.discovery." + name, "");
        }
        // A simulated node has no real directory and no real network.
        keys.put("muster.workflow.store", "heap");
        keys.put("muster.workflow.engine", "muster");
        keys.put("muster.temporal.target", "");
        keys.put("muster.data.dir", "/simulated/" + node.name());
        keys.put("muster.autopilot.repair", "false");
        keys.put("muster.peers", peers(world.nodes()));
        return keys;
    }

    static String peers(List<SimNode> nodes) {
        if (nodes.size() == 1) {
            // A single node needs no peer list.
            return "";
        }
        return String.join(
                ",",
                nodes.stream()
                        .map(each -> each.name() + "=" + each.name() + ":9993")
                        .toList());
    }
}
