package io.muster.node.admin;

import io.muster.CallInterruptedException;
import io.muster.Group;
import io.muster.GroupException;
import io.muster.GroupException.Reason;
import io.muster.MusterNode;
import io.muster.StorageException;
import io.muster.log.LogOptions;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Creates and deletes groups by changing the {@link GroupCatalog} and waiting until this node has started or stopped
 * the group.
 *
 * <p>Both operations are idempotent. Runs on the caller's thread.
 */
final class GroupRegistrar {
    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();
    /** The pause between attempts to create a group whose name is still reserved by a deleted group. */
    private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private final NodeComponents parts;
    private final GroupTable table;

    GroupRegistrar(NodeComponents parts) {
        this.parts = parts;
        this.table = parts.table();
    }

    Group create(String name, String kind, Duration timeout) {
        if (!name.matches(MusterNode.GROUP_NAME)) {
            throw new IllegalArgumentException("group '" + name + "': the name must match " + MusterNode.GROUP_NAME);
        }
        if (!table.kinds().contains(kind)) {
            throw new IllegalArgumentException("this node has no kind '" + kind + "', only " + table.kinds()
                    + ": register it with MusterNode.builder().kind(..)");
        }
        requireFreeName(name);
        StorageException full = parts.health().full(null, () -> false);
        if (full != null) {
            throw full;
        }
        long deadline = now() + timeout.toNanos();
        GroupCatalog.Answer answer = tryCreate(name, kind, deadline);
        while (answer.verdict() == GroupCatalog.Verdict.ENDING || answer.verdict() == GroupCatalog.Verdict.CHANGED) {
            if (answer.verdict() == GroupCatalog.Verdict.ENDING) {
                long next = now() + PAUSE_NANOS;
                String missing = "the previous group of this name has not stopped on a majority";
                await(name, missing, () -> now() - next >= 0, deadline);
            }
            answer = tryCreate(name, kind, deadline);
        }
        return switch (answer.verdict()) {
            case DONE, ENDING, CHANGED -> awaitStart(name, answer.id(), deadline);
            case OTHER_KIND ->
                throw new GroupException(
                        Reason.OTHER_KIND, name, "it is of kind '" + answer.kind() + "', not '" + kind + "'", null);
            case TOO_MANY ->
                throw new GroupException(
                        Reason.TOO_MANY,
                        name,
                        limit() < parts.config().limits().groups()
                                ? "segments of muster.log.segment-size have room for " + limit()
                                : "muster.limits.groups=" + limit() + " is reached",
                        null);
        };
    }

    private GroupCatalog.Answer tryCreate(String name, String kind, long deadline) {
        GroupCatalog catalog = currentCatalog(name, deadline);
        long ended = catalog.ended();
        return ask(name, new GroupCatalog.Create(name, kind, limit(), ended, directoryIds()), deadline);
    }

    /**
     * Returns the maximum number of groups that may be created: the configured limit, but at most half the number of
     * groups that the log can hold. A node that restarts still stores the groups that were deleted while it was down,
     * so its log needs room for both the old and the new groups.
     */
    private int limit() {
        int held = LogOptions.groupsMax(parts.config().storage().segmentSize());
        return Math.min(parts.config().limits().groups(), held / 2);
    }

    /**
     * Returns the {@link GroupCatalog}, the replicated list of the groups created at run time. First waits until this
     * node's copy includes all committed changes.
     */
    private GroupCatalog currentCatalog(String name, long deadline) {
        table.catalogGroup().handle().catchUp(Duration.ofNanos(remainingNanos(name, deadline)));
        return table.catalog();
    }

    private long remainingNanos(String name, long deadline) {
        long left = deadline - now();
        if (left <= 0) {
            throw unfinished(name, "the timeout expired before the request was sent");
        }
        return left;
    }

    private Group awaitStart(String name, int id, long deadline) {
        await(
                name,
                "it was created but has not started on this node",
                () -> runs(name, id) || table.lacks(name, id),
                deadline);
        return table.require(name).handle();
    }

    private boolean runs(String name, int id) {
        LocalGroup localGroup = table.all().get(name);
        return localGroup != null && localGroup.driver().id() == id;
    }

    void delete(String name, Duration timeout) {
        if (parts.config().client()
                || (table.kinds().isEmpty() && !table.catalog().groups().containsKey(name))) {
            requireFreeName(name);
            return;
        }
        long deadline = now() + timeout.toNanos();
        GroupCatalog catalog = currentCatalog(name, deadline);
        GroupCatalog.Listed known = catalog.groups().get(name);
        if (known == null) {
            // Only unlisted names are checked: a created group can be deleted even if a static group now has its name.
            requireFreeName(name);
        }
        // If the name is unlisted, a create may be in flight. Deleting id 0 finds its group or invalidates it.
        int id = known == null
                ? ask(name, new GroupCatalog.Delete(name, 0), deadline).id()
                : known.id();
        if (id != 0) {
            ask(name, new GroupCatalog.Delete(name, id), deadline);
            awaitEnd(name, id, catalog, deadline);
        }
    }

    private void awaitEnd(String name, int id, GroupCatalog catalog, long deadline) {
        // The local catalog lists the group until this node has applied the deletion.
        await(
                name,
                "it was deleted but has not stopped on a majority",
                () -> {
                    GroupCatalog.Listed listed = catalog.groups().get(name);
                    return (listed == null || listed.id() != id) && !runs(name, id);
                },
                deadline);
    }

    private void requireFreeName(String name) {
        if (table.staticGroups().containsKey(name)) {
            throw new GroupException(Reason.FIXED, name, "it is a static group of the application", null);
        }
    }

    /**
     * Returns a map from each member's numeric node identifier to the id of its data directory. The ids come from the
     * committed Raft configurations of the groups declared at startup.
     */
    private Map<Long, Long> directoryIds() {
        Map<Long, Long> all = new TreeMap<>();
        for (LocalGroup localGroup : table.staticGroups().values()) {
            for (Membership.Member each :
                    localGroup.driver().published().status().committed().members()) {
                long data = MemberInfo.of(each).directoryId();
                if (data != 0) {
                    all.put(each.key(), data);
                }
            }
        }
        return all;
    }

    private GroupCatalog.Answer ask(String name, GroupCatalog.Order order, long deadline) {
        return table.catalogGroup().handle().write(order, Duration.ofNanos(remainingNanos(name, deadline)));
    }

    private long now() {
        return parts.environment().nanoTime();
    }

    private static GroupException unfinished(String name, String why) {
        return new GroupException(Reason.UNFINISHED, name, why + "; repeat the call to wait for it", null);
    }

    private void await(String name, String missing, BooleanSupplier condition, long deadline) {
        while (!condition.getAsBoolean()) {
            if (deadline - now() <= 0) {
                throw unfinished(name, missing);
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new CallInterruptedException("group " + name, null);
            }
            if (parts.health().failure() != null || parts.health().isStopping()) {
                throw parts.health().refusal(null);
            }
            parts.environment().park(this, POLL_NANOS);
        }
    }
}
