package io.muster.node;

import io.muster.config.ClusterKeys;
import io.muster.config.CountLimits;
import io.muster.config.CountLimits.Limit;
import io.muster.node.client.Watches;
import io.muster.node.components.NodeComponents;
import io.muster.raft.Membership;
import java.util.Map;
import java.util.stream.Collectors;

/** Connects the counts of a running node to its {@link CountLimits}. */
final class NodeLimits {
    private NodeLimits() {}

    static void watch(NodeComponents parts) {
        CountLimits limits = parts.context().metrics().limits();
        limits.watch(
                new Limit("members", Membership.MEMBERS_MAX, true, "remove members, or run some as clients"),
                () -> parts.context().knownMembers().members().size());
        limits.watch(
                new Limit("clients", parts.config().get(ClusterKeys.CLIENTS_MAX), false, "raise muster.clients.max"),
                parts.context().clients()::count);
        limits.watchEach(
                new Limit("conditions of a group", Watches.OPEN_MAX, false, "cancel the futures that are not needed"),
                () -> parts.groups().entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                group -> group.getValue().watches().count())));
        if (!parts.table().kinds().isEmpty()) {
            limits.watch(
                    new Limit("groups", parts.config().limits().groups(), true, "raise muster.limits.groups"),
                    () -> parts.table().catalog().groups().size());
        }
    }
}
