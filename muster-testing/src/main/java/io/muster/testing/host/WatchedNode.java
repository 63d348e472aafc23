package io.muster.testing.host;

import io.muster.Administration;
import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.Group;
import io.muster.Host;
import io.muster.Requests;
import io.muster.spi.RunningNode;
import io.muster.spi.Telemetry;
import io.muster.testing.sim.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The simulated node that the container of one application incarnation sees. */
final class WatchedNode implements RunningNode {
    private final SimNode machine;
    private final RunningNode node;
    private final Map<String, WatchedGroup> groups = new TreeMap<>();
    private final Thread owner = Thread.currentThread();

    WatchedNode(SimNode machine, RunningNode node, Map<String, WatchedHandler> replicas, ClusterMonitor monitor) {
        this.machine = machine;
        this.node = node;
        replicas.forEach((name, replica) -> groups.put(
                name, new WatchedGroup(machine.name(), node.group(name), replica, monitor.history(name), owner)));
    }

    /**
     * Fails the unanswered client requests of all Raft groups on this node. Called after the simulated machine has
     * crashed.
     */
    void crashed() {
        groups.values().forEach(WatchedGroup::crashed);
    }

    @Override
    public String id() {
        return node.id();
    }

    @Override
    public List<String> groups() {
        return node.groups();
    }

    @Override
    public Group group(String name) {
        WatchedGroup watched = groups.get(name);
        return watched == null ? node.group(name) : watched;
    }

    @Override
    public ClusterStatus status(String group) {
        return node.status(group);
    }

    @Override
    public ClusterStatus glance(String group) {
        return node.glance(group);
    }

    @Override
    public long leadingTerm(String group) {
        return node.leadingTerm(group);
    }

    @Override
    public String awaitLeader(String group, Duration timeout) {
        WatchedGroup.check(owner);
        return node.awaitLeader(group, timeout);
    }

    @Override
    public Conditions when(String group) {
        WatchedGroup.check(owner);
        return node.when(group);
    }

    @Override
    public Host host() {
        return node.host();
    }

    @Override
    public Administration administration() {
        WatchedGroup.check(owner);
        return node.administration();
    }

    @Override
    public Requests requests() {
        return node.requests();
    }

    @Override
    public AutoCloseable listen(Consumer<ClusterEvent> listener) {
        return node.listen(listener);
    }

    @Override
    public SortedMap<String, Long> metrics() {
        return node.metrics();
    }

    @Override
    public Telemetry telemetry() {
        return node.telemetry();
    }

    @Override
    public Map<String, List<String>> claims(String nodeId) {
        return node.claims(nodeId);
    }

    @Override
    public void prepareToClose() {
        node.prepareToClose();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a restart creates another node
    public void close() {
        if (machine.node() == node) {
            machine.stop();
        }
    }
}
