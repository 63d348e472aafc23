package io.muster.node.storage;

import io.muster.codes.NodeCodes;
import io.muster.log.LogFullException;
import io.muster.log.LogStore;
import io.muster.log.NoSpaceException;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotStore;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Handles groups that have data on this node but no longer exist in the application.
 *
 * <p>Their data is kept for a rollback to the previous release. It also keeps the shared log from being truncated,
 * until an operator retires the groups. Of a retired group, only the first term of the next {@link Generation} stays.
 */
public final class OrphanedGroups {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final NodeStorage storage;
    private final Set<Integer> ids;

    /**
     * Finds the groups that have data on this node but are no longer declared by the application. Must run before the
     * log thread starts.
     *
     * @param running ids of the groups that the application has
     * @param creates whether groups can be created at run time; if true, groups created that way are not included
     */
    public OrphanedGroups(NodeStorage storage, Collection<Integer> running, boolean creates) {
        this.storage = storage;
        this.ids = new TreeSet<>(storage.log().groups());
        ids.addAll(storage.snapshots().groups());
        running.forEach(ids::remove);
        ids.removeIf(
                id -> (creates && id < 0) || Generation.isRetired(storage.log().restored(id)));
    }

    /**
     * Deletes the data of the groups that the operator has listed for deletion in {@code muster.groups.retired}. Logs a
     * warning if other groups that the application no longer declares still have data.
     *
     * @throws io.muster.DeploymentRejectedException if the application still declares a group that is listed for
     *     deletion
     */
    public void settle(List<String> retired, Collection<String> running) {
        for (String name : retired) {
            if (running.contains(name)) {
                throw NodeStorage.rejected("muster.groups.retired: this application has the group '" + name
                        + "'. Remove the name from this key, or remove the group's beans");
            }
        }
        running.stream()
                .filter(name -> Generation.isHeldElsewhere(storage.log().restored(GroupIds.idOf(name))))
                .forEach(name -> LOG.log(
                        Level.WARNING,
                        NodeCodes.GROUP_SUPERSEDED + " group '" + name + "' has existed before this node had it, and"
                                + " waits for a majority of its members. If those are gone, remove it from the build,"
                                + " and list it in muster.groups.retired of all members"));
        // Deletes only after validation, so that a rollback of a rejected deployment finds all data.
        retired.forEach(this::retire);
        if (!ids.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.GROUP_WITHOUT_BEANS + " the log holds " + ids.size()
                            + " groups that no bean of this application is in. Nothing"
                            + " that was written after their last entries is ever deleted, until the disk is full:"
                            + " restore their beans, or name the groups in muster.groups.retired of all members");
        }
    }

    /**
     * Returns whether the data of the group {@code id} ends with the group {@code retired}. That is true if they are
     * the same group. The internal group that lists the groups created at run time also takes all of those with it.
     */
    static boolean goesWith(int retired, int id) {
        return id == retired || (id < 0 && retired == GroupIds.idOf(GroupIds.CATALOG_NAME));
    }

    /** Returns the ids of the stored groups that end with a group. */
    static List<Integer> endingWith(int group, LogStore log, SnapshotStore snapshots) {
        return Stream.concat(log.groups().stream(), snapshots.groups().stream())
                .distinct()
                .filter(id -> goesWith(group, id))
                .sorted()
                .toList();
    }

    /** Deletes the data of a group, and stores the first term of its successor instead. */
    static void replace(int group, long term, LogStore log, SnapshotStore snapshots) {
        List<Integer> ended = endingWith(group, log, snapshots);
        ended.forEach(log::forget);
        log.write(List.of(new Write.SaveHardState(group, 0, new HardState(term, 0, 0))));
        log.force();
        // The snapshots go last, because a compacted log depends on them.
        ended.forEach(snapshots::forget);
    }

    /** Also a node without the group's data records the retirement, so that it can help to establish the successor. */
    private void retire(String name) {
        int id = GroupIds.idOf(name);
        Restored found = storage.log().restored(id);
        boolean hasData = ids.stream().anyMatch(each -> goesWith(id, each));
        if (Generation.isRetired(found) && !hasData) {
            return;
        }
        long term = found.hardState().term();
        // A group without a leader in its generation needs no further one, unless it was only added. Without the
        // group's data, only the other groups show that the cluster was recovered.
        long next = Math.max(
                Generation.hasEnded(found) ? term : Generation.successorTerm(term),
                Math.max(Generation.successorTerm(0), Generation.addedTerm(storage.log())));
        try {
            ReplicaFloors.read(storage.files()).forget(id);
            replace(id, next, storage.log(), storage.snapshots());
            ids.removeIf(each -> goesWith(id, each));
            LOG.log(Level.INFO, "group ''{0}'' is retired; its data is deleted", name);
        } catch (LogFullException | NoSpaceException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.DISK_FULL + " no space to delete group '" + name + "', the next start tries again",
                    e);
        }
    }
}
