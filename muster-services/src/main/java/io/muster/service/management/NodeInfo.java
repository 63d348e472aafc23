package io.muster.service.management;

import io.muster.ClusterStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A node and its groups, as that node sees them.
 *
 * @param nodeId its id
 * @param clusterName its {@code muster.cluster.name}
 * @param started when it started, by its own clock
 * @param reason why it is not ready in some group; empty if it is ready in all
 * @param services the services that it runs, in lower case
 * @param admin whether the caller may make changes
 * @param groups the status of each group, without digest; the application's main group is first
 */
public record NodeInfo(
        String nodeId,
        String clusterName,
        Instant started,
        Optional<String> reason,
        List<String> services,
        boolean admin,
        List<ClusterStatus> groups) {
    /** Copies the lists. */
    public NodeInfo {
        services = List.copyOf(services);
        groups = List.copyOf(groups);
    }

    /** {@return how many more nodes can fail before some group loses its quorum, as far as this node reaches them} */
    public int failuresTolerated() {
        return groups.stream().mapToInt(ClusterStatus::failuresTolerated).min().orElse(0);
    }
}
