package io.muster.node.heap;

import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.PublishedStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The members and groups of a running node, for its {@link HeapMonitor}. */
public record NodeTopology(NodeComponents parts) implements HeapMonitor.Topology {
    /** The lag from which a replica's heap lacks too much of its group's state. */
    private static final long LAG_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    @Override
    public Collection<String> peers() {
        List<String> ids = new ArrayList<>();
        parts.context().knownMembers().members().forEach((key, member) -> {
            if (key != parts.context().self()
                    && parts.context().connected(key)
                    && parts.context().alive(key)
                    && !parts.context().peerAdmission().peerRegistry().witness(key, member)) {
                ids.add(member.id());
            }
        });
        return ids;
    }

    @Override
    public Map<String, HeapMonitor.Standing> groups() {
        long now = parts.environment().nanoTime();
        Map<String, HeapMonitor.Standing> held = new LinkedHashMap<>();
        parts.table().staticGroups().forEach((name, group) -> {
            if (group.driver().published().remote() == null
                    && !group.isCatalog()
                    && parts.table().hasMembers(group)) {
                held.put(name, standing(group, now));
            }
        });
        return held;
    }

    private static HeapMonitor.Standing standing(LocalGroup group, long now) {
        PublishedStatus seen = group.driver().published();
        if (seen.leadingTerm() != 0) {
            return HeapMonitor.Standing.LEADING;
        }
        boolean lags =
                seen.lag().upTo() > group.state().applied() && now - seen.lag().since() > LAG_NANOS_MAX;
        return seen.lag().caughtUp() && !lags && group.state().standing().givesState()
                ? HeapMonitor.Standing.CAUGHT_UP
                : HeapMonitor.Standing.BEHIND;
    }
}
