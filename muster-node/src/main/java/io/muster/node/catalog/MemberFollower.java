package io.muster.node.catalog;

import io.muster.duty.ConfinedTo;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.membership.AdminRequest;
import io.muster.node.membership.MemberAlignment;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.List;

/**
 * Gives the members of the catalog to the unplaced groups that this node leads.
 *
 * <p>It confirms the catalog before each change, because an old copy would undo a newer change.
 */
@ConfinedTo("loop")
final class MemberFollower {
    private final NodeComponents parts;
    private final CatalogRead confirmation;
    private Membership followed = Membership.NONE;
    private List<LocalGroup> behind = List.of();
    private long checkedAt;

    MemberFollower(NodeComponents parts) {
        this.parts = parts;
        this.confirmation = new CatalogRead(parts);
    }

    /** Called on every tick. Until the catalog has adopted the cluster, only the created groups follow it. */
    void tick(boolean adopted, long now) {
        Status catalog = parts.table().catalogGroup().status();
        Membership model = catalog.membership();
        if (catalog.membershipIndex() > catalog.commit() || model.electorate().joint()) {
            return;
        }
        // The periodic check finds the groups that this node has come to lead.
        if (!model.equals(followed)
                || now - checkedAt
                        >= parts.config().timing().heartbeatInterval().toNanos()) {
            followed = model;
            checkedAt = now;
            behind = parts.groups().values().stream()
                    .filter(group -> adopted
                            ? !group.isCatalog() && !group.driver().placement().placed()
                            : group.driver().id() < 0)
                    .filter(group -> isBehind(group, model))
                    .toList();
            if (model.member(parts.context().self()) == null) {
                // The catalog does not answer a node that it has removed.
                behind.forEach(group -> group.driver().ask(AdminRequest.leader(0), _ -> {}));
                behind = List.of();
            }
        }
        if (behind.isEmpty()) {
            confirmation.reset();
        } else if (confirmation.poll()) {
            behind = behind.stream().filter(group -> isBehind(group, model)).toList();
            behind.forEach(group -> group.driver().coordinator().follow(model));
        }
    }

    private boolean isBehind(LocalGroup group, Membership model) {
        return group.status().role() == Role.LEADER
                && group.equals(parts.groups().get(group.handle().name()))
                && !MemberAlignment.towards(group.status().membership(), model, parts.context()::alive)
                        .isEmpty();
    }
}
