package io.muster.node.admin;

import io.muster.ClusterEvent;
import io.muster.codes.NodeCodes;
import io.muster.node.components.NodeComponents;
import io.muster.node.events.EventHub;
import io.muster.node.groups.LocalGroup;
import io.muster.node.telemetry.StorageObserver;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Publishes storage and application events as cluster events, adding the group name and term that their sources do not
 * know.
 */
final class OperationalEvents implements StorageObserver {
    private final NodeComponents parts;
    private final EventHub hub;
    private final String node;

    OperationalEvents(NodeComponents parts, EventHub hub) {
        this.hub = hub;
        this.parts = parts;
        this.node = parts.config().node().id();
    }

    @Override
    public void snapshotTaken(int group, long index, long bytes) {
        publish(group, (name, term) -> new ClusterEvent.SnapshotTaken(name, term, node, index, bytes));
    }

    @Override
    public void snapshotFailed(int group, Exception cause) {
        // Omit the exception's message: it may quote the state, which a monitoring client must not see.
        String reason = NodeCodes.NO_SNAPSHOT + " the snapshot failed with "
                + cause.getClass().getName() + ": see the node's log";
        publish(group, (name, term) -> new ClusterEvent.SnapshotFailed(name, term, node, reason));
    }

    @Override
    public void snapshotReceived(int group, long index) {
        publish(group, (name, term) -> new ClusterEvent.SnapshotReceived(name, term, node, index));
    }

    @Override
    public void diskChanged(boolean low, long freeBytes, long totalBytes) {
        publish(
                firstGroup(),
                (name, term) -> low
                        ? new ClusterEvent.DiskLow(name, term, node, freeBytes, totalBytes)
                        : new ClusterEvent.DiskRecovered(name, term, node, freeBytes, totalBytes));
    }

    void custom(String event, Map<String, String> fields) {
        publish(firstGroup(), (name, term) -> new ClusterEvent.Custom(name, term, node, event, fields));
    }

    private int firstGroup() {
        return parts.table().staticGroups().values().iterator().next().driver().id();
    }

    private void publish(int id, BiFunction<String, Long, ClusterEvent> event) {
        for (LocalGroup group : parts.groups().values()) {
            if (group.driver().id() == id) {
                hub.publish(event.apply(group.handle().name(), group.status().term()));
                return;
            }
        }
    }
}
