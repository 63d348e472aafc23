package io.muster.cdi.health;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.cdi.Cluster;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;

/** Adds this node's release, and the progress of a switch, to the data of a readiness check. */
final class ReleaseData {
    private ReleaseData() {}

    static void add(HealthCheckResponseBuilder response, Cluster cluster, ClusterStatus group) {
        cluster.administration().release(group.group()).ifPresent(status -> add(response, group.nodeId(), status));
    }

    private static void add(HealthCheckResponseBuilder response, String self, Administration.ReleaseStatus status) {
        status.nodes().stream().filter(node -> node.id().equals(self)).forEach(node -> {
            Optional.ofNullable(node.release()).ifPresent(name -> response.withData("release", name));
            response.withData("standby", node.standby());
        });
        Optional.ofNullable(status.active()).ifPresent(name -> response.withData("activeRelease", name));
        Optional.ofNullable(status.next()).ifPresent(name -> response.withData("nextRelease", name));
        Optional.ofNullable(status.progress()).ifPresent(text -> response.withData("switch", text));
    }
}
