package io.muster.cdi.extension;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.MusterNode;
import io.muster.cdi.Cluster;
import io.muster.cdi.Leadership;
import io.muster.spi.Telemetry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The implementations of {@link Cluster} and {@link Leadership}. */
final class ClusterView {
    private ClusterView() {}

    private static String main(MusterNode node) {
        List<String> groups = node.groups();
        return groups.contains(MusterNode.DEFAULT_GROUP) ? MusterNode.DEFAULT_GROUP : groups.get(0);
    }

    /** A {@link Cluster} backed by the application's node. */
    record NodeCluster(Supplier<MusterNode> node) implements Cluster {
        @Override
        public String self() {
            return node.get().id();
        }

        @Override
        public List<String> groups() {
            return node.get().groups();
        }

        @Override
        public ClusterStatus status() {
            MusterNode running = node.get();
            return running.status(main(running));
        }

        @Override
        public ClusterStatus status(String group) {
            return node.get().status(group);
        }

        @Override
        public ClusterStatus glance() {
            MusterNode running = node.get();
            return running.glance(main(running));
        }

        @Override
        public ClusterStatus glance(String group) {
            return node.get().glance(group);
        }

        @Override
        public Conditions when(String group) {
            return node.get().when(group);
        }

        @Override
        public Administration administration() {
            return node.get().administration();
        }

        @Override
        public SortedMap<String, Long> metrics() {
            return node.get().metrics();
        }

        @Override
        public Map<String, List<String>> claims(String nodeId) {
            return node.get().claims(nodeId);
        }

        @Override
        public Telemetry telemetry() {
            return node.get().telemetry();
        }
    }

    /** The {@link Leadership} of one group, backed by the application's node. A null group means the main group. */
    record NodeLeadership(
            Supplier<MusterNode> node, @Nullable String group) implements Leadership {
        private String named(MusterNode running) {
            return group == null ? main(running) : group;
        }

        @Override
        public boolean isLeader() {
            MusterNode running = node.get();
            return running.isLeader(named(running));
        }

        @Override
        public long fencingToken() {
            MusterNode running = node.get();
            return running.fencingToken(named(running));
        }

        @Override
        public String awaitLeader(Duration timeout) {
            MusterNode running = node.get();
            return running.awaitLeader(named(running), timeout);
        }

        @Override
        public void transferTo(String id, Duration timeout) {
            MusterNode running = node.get();
            running.administration().transfer(named(running), id, timeout);
        }

        @Override
        public void stepDown(Duration timeout) {
            MusterNode running = node.get();
            running.administration().stepDown(named(running), timeout);
        }

        @Override
        public Leadership of(String other) {
            MusterNode running = node.get();
            running.glance(other);
            return new NodeLeadership(node, other);
        }
    }
}
