package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus.Phase;
import io.muster.Host;
import io.muster.NotReadyException;
import io.muster.internal.NodeInternals;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.spi.RunningNode;
import io.muster.spi.SystemTasks;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeInternalsTest extends WithCluster {
    @Test
    void aNodeThatWaitsForItsPeersHasThePortThatItKeepsAfterwards() {
        cluster = Cluster.of(directory, 2).bare();
        RunningNode node = cluster.start(0).node();
        String group = node.groups().getFirst();
        NodeInternals port = NodeInternals.of(node.host());
        assertSame(port, NodeInternals.of(node.telemetry()));
        assertEquals(
                Phase.STARTING,
                assertThrows(NotReadyException.class, port::replicas).phase());
        assertEquals(
                Phase.STARTING,
                assertThrows(NotReadyException.class, port::erasure).phase());
        assertEquals(0, port.keyBytes(group));
        assertFalse(port.isUpgraded());

        cluster.start(1);
        Await.until("the node is ready", () -> node.glance(group).ready());
        assertSame(port, NodeInternals.of(node.host()));
        assertSame(port, NodeInternals.of(node.telemetry()));
        assertEquals("n1", port.replicas().boundedStatus(group).nodeId());
        Await.until("the node has heard its peer's format", port::isUpgraded);
    }

    @Test
    void aWrapperOfTheHostMustReturnTheSystemTasksOfItsNode() {
        cluster = Cluster.started(directory, 1);
        Host host = cluster.get(0).node().host();
        assertSame(NodeInternals.of(host), NodeInternals.of(wrapper(host.system())));

        Host replacing = wrapper(SystemTasks.on(host));
        String message = assertThrows(IllegalStateException.class, () -> NodeInternals.of(replacing))
                .getMessage();
        assertTrue(message.startsWith("Host.system() has returned"), message);
    }

    private static Host wrapper(SystemTasks system) {
        return (Host)
                Proxy.newProxyInstance(Host.class.getClassLoader(), new Class<?>[] {Host.class}, (_, _, _) -> system);
    }
}
