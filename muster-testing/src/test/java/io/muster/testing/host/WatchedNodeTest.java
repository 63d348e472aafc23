package io.muster.testing.host;

import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.internal.NodeInternals;
import io.muster.spi.RunningNode;
import io.muster.testing.SimCluster;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WatchedNodeTest {
    @Test
    void theWrapperPassesOnThePortOfItsNode() {
        SimNode machine = SimCluster.start(1, SimOptions.THREE_NODES).leader();
        RunningNode node = machine.node();
        RunningNode watched = new WatchedNode(machine, node, Map.of(), null);

        assertSame(NodeInternals.of(node.host()), NodeInternals.of(watched.host()));
        assertSame(NodeInternals.of(node.host()), NodeInternals.of(watched.telemetry()));
    }
}
