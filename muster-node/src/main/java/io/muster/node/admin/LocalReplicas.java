package io.muster.node.admin;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.view.StateObject;
import io.muster.inspect.History;
import io.muster.inspect.ReplicaAccess;
import io.muster.node.client.ReplicaQuery;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.state.BoundedDigest;
import io.muster.node.state.GroupStateMachine;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BiFunction;

/** Implements {@link ReplicaAccess} for a running node, on the caller's thread. */
final class LocalReplicas implements ReplicaAccess {
    private final NodeComponents parts;
    private final History history;

    /** The bounded digest of each group. The keys are weak, so that the entry of a deleted group is collected. */
    private final Map<GroupStateMachine, BoundedDigest> digests = Collections.synchronizedMap(new WeakHashMap<>());

    LocalReplicas(NodeComponents parts, History history) {
        this.history = history;
        this.parts = parts;
    }

    @Override
    public ClusterStatus boundedStatus(String name) {
        LocalGroup group = parts.table().require(name);
        GroupStateMachine.Digest digest = digests.computeIfAbsent(
                        group.state(), _ -> new BoundedDigest(parts.environment()::nanoTime))
                .of(group.state());
        return parts.view()
                .status(
                        name,
                        group.driver().published(),
                        group.state(),
                        digest,
                        parts.environment().nanoTime());
    }

    @Override
    public List<String> stateNames(String name) {
        return objects(parts.table().require(name)).stream()
                .map(StateObject::name)
                .toList();
    }

    @Override
    public <T> T read(String name, Consistency level, Duration timeout, BiFunction<List<StateObject>, Long, T> query) {
        LocalGroup group = parts.table().require(name);
        ReplicaInspection.requireState(group);
        return group.handle().read(level, timeout, (ReplicaQuery<T>) () -> {
            // Check again, because the group may have switched releases during the wait.
            ReplicaInspection.requireState(group);
            return query.apply(objects(group), group.state().applied());
        });
    }

    @Override
    public History history() {
        return history;
    }

    private static List<StateObject> objects(LocalGroup group) {
        return HandlerTraits.of(group.state().handler()).state().stateObjects();
    }
}
