package io.muster.node;

import io.muster.CommandId;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.apply.NodeClock;
import io.muster.apply.WriteLookup;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.config.CountLimits;
import io.muster.heap.HeapBudget;
import io.muster.inspect.Erasure;
import io.muster.inspect.ReplicaAccess;
import io.muster.internal.NodeInternals;
import io.muster.node.admin.Administrator;
import io.muster.node.components.NodeComponents;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.NodeEnvironment;
import io.muster.status.AbandonedGroups;
import io.muster.status.CopyPause;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link NodeInternals} of a node.
 *
 * @param abandoned returns the groups that the check of the data has found
 * @param opened returns the parts that need the node's data, or empty while the node waits for its peers
 * @param notReady returns the refusal of a node that has not opened its data
 */
record NodePort(
        NodeMetrics metrics,
        NodeEnvironment environment,
        CopyPause pause,
        NodeClock clock,
        Supplier<AbandonedGroups> abandoned,
        Supplier<Optional<Opened>> opened,
        Supplier<NotReadyException> notReady)
        implements NodeInternals {

    /** The parts that exist once the node has opened its data. */
    record Opened(NodeComponents parts, Administrator administrator) {}

    @Override
    public HeapBudget heap() {
        return metrics.heapBudget();
    }

    @Override
    public CountLimits limits() {
        return metrics.limits();
    }

    @Override
    public byte[] newSecret() {
        byte[] secret = new byte[32];
        environment.random().nextBytes(secret);
        return secret;
    }

    @Override
    public void observeLatencies(ObjLongConsumer<String> observer) {
        metrics.telemetry().observeLatencies(observer);
    }

    @Override
    public void takeOver(NodeInternals previous) {
        metrics.telemetry().takeOver(((NodePort) previous).metrics.telemetry());
    }

    @Override
    public AbandonedGroups abandonedGroups() {
        return abandoned.get();
    }

    @Override
    public boolean isUpgraded() {
        return parts().filter(parts -> parts.context().isUpgraded()).isPresent();
    }

    @Override
    public boolean leavesAtStop() {
        return parts().filter(NodeComponents::leavesAtStop).isPresent();
    }

    @Override
    public @Nullable String clusterGroup() {
        return parts().filter(parts -> !parts.config().client())
                .map(parts -> parts.table().primary().handle().name())
                .orElse(null);
    }

    @Override
    public long keyBytes(String group) {
        return keys(group).map(keys -> keys.usage().bytes()).orElse(0L);
    }

    @Override
    public boolean holdsKey(String group, String key) {
        return keys(group).filter(keys -> keys.contains(key)).isPresent();
    }

    @Override
    public byte @Nullable [] resultOf(String group, String key) {
        Optional<IdempotencyKeys> keys = keys(group);
        return keys.isEmpty() ? null : WriteLookup.resultIn(keys.get(), key);
    }

    private Optional<IdempotencyKeys> keys(String group) {
        return parts().map(parts -> parts.groups().get(group))
                .map(local -> local.state().keys());
    }

    private Optional<NodeComponents> parts() {
        return opened.get().map(Opened::parts);
    }

    @Override
    public OverloadedException exchangeId(String group, CommandId used, OverloadedException refusal) {
        return parts().orElseThrow(notReady).table().require(group).handle().exchangeId(used, refusal);
    }

    @Override
    public ReplicaAccess replicas() {
        return opened.get().orElseThrow(notReady).administrator().replicas();
    }

    @Override
    public Erasure erasure() {
        return opened.get().orElseThrow(notReady).administrator();
    }
}
