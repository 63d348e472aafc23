package io.muster.node.catalog;

import io.muster.duty.ConfinedTo;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.ClusterRecord;
import io.muster.node.groups.GenerationChanges;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.StaticGroup;
import io.muster.node.peer.CatalogView;
import io.muster.raft.Payload;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Compares the static groups of this node's build with the catalog, and finds out what the new ones wait for. */
@ConfinedTo("loop")
final class StaticGroups {
    /** The election timeouts for which readiness still ignores a group after the last member has got it. */
    private static final int GRACE_TIMEOUTS = 3;

    private final NodeComponents parts;
    private final GenerationChanges generations;
    private final CatalogView view;
    private final Map<String, Long> ignoredUntil = new TreeMap<>();
    private Set<String> pending;

    StaticGroups(NodeComponents parts, GenerationChanges generations) {
        this.parts = parts;
        this.generations = generations;
        this.view = parts.context().peerAdmission().catalog();
        this.pending = new TreeSet<>(parts.table().names());
    }

    /** Moves each replica into the generation that a confirmed catalog lists. */
    void follow(ClusterRecord cluster, long now) {
        parts.table().staticGroups().forEach((name, group) -> {
            StaticGroup listed = cluster.groups().get(group.driver().id());
            if (listed != null) {
                generations.enter(group, listed.term(), Payload.wrap(listed.members()), now);
            }
            if (listed != null && listed.exists()) {
                generations.rejoin(group, listed.term(), now);
            } else if (!group.isCatalog()) {
                pending.add(name);
            }
        });
    }

    /** Returns whether a group of this build has not begun. */
    boolean awaitsBegin() {
        return pending.stream().anyMatch(name -> !view.hasBegun(name));
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    /**
     * Publishes which groups do not work yet.
     *
     * @param cluster the confirmed record, or null if this node must judge by its own log
     * @param lacking returns the id of a member that keeps a group from beginning, or null
     */
    void publish(@Nullable ClusterRecord cluster, IntFunction<@Nullable String> lacking, long now) {

        Map<String, CatalogView.Pending> next = new TreeMap<>();
        for (String name : pending) {
            LocalGroup group = parts.table().require(name);
            boolean begun = hasBegun(group, cluster);
            String member = begun ? null : lacking.apply(group.driver().id());
            if (member != null) {
                // All earlier nodes of a rollout would otherwise be unready at once, during the first election.
                ignoredUntil.put(
                        name,
                        now
                                + GRACE_TIMEOUTS
                                        * parts.config()
                                                .timing()
                                                .electionTimeout()
                                                .toNanos());
            }
            boolean ignored = ignoredUntil.getOrDefault(name, now) - now > 0
                    && (!begun || parts.view().ofReplica(group.driver().published(), group.state(), now) != null);
            if (!begun || ignored) {
                next.put(name, new CatalogView.Pending(begun, member == null ? null : obstacle(name, member), ignored));
            }
        }
        pending = new TreeSet<>(next.keySet());
        ignoredUntil.keySet().retainAll(pending);
        view.publishPending(next);
    }

    private static String obstacle(String group, String member) {
        return "group '" + group + "' has not begun, because it waits for member '" + member
                + "'. Deploy this build there, or remove the member";
    }

    private static boolean hasBegun(LocalGroup group, @Nullable ClusterRecord cluster) {
        int id = group.driver().id();
        if (cluster == null) {
            return StoredGroup.of(id, group.status()).stage() == StoredGroup.Stage.LED
                    || group.driver().placement().report().leader() != 0;
        }
        StaticGroup listed = cluster.groups().get(id);
        return listed != null && listed.exists();
    }
}
