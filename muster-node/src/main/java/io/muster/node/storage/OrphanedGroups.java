package io.muster.node.storage;

import io.muster.codes.NodeCodes;
import io.muster.log.LogFullException;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Handles groups that have data on this node but no longer exist in the application.
 *
 * <p>Their data is kept for a rollback to the previous release. It also keeps the shared log from being truncated,
 * until an operator retires the groups.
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
        ids.removeIf(id -> creates && id < 0);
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
        // Deletes only after validation, so that a rollback of a rejected deployment finds all data.
        for (String name : retired) {
            for (int each : List.copyOf(ids)) {
                if (goesWith(name, each)) {
                    delete(name, each);
                }
            }
        }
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
     * Returns whether deleting the group named {@code retired} deletes the data of the group {@code id}. That is true
     * if they are the same group. Deleting the internal group that lists the groups created at run time also deletes
     * all of those groups.
     */
    static boolean goesWith(String retired, int id) {
        return id == GroupIds.idOf(retired) || (id < 0 && retired.equals(GroupIds.CATALOG_NAME));
    }

    private void delete(String name, int id) {
        try {
            storage.log().forget(id);
            storage.log().force();
            storage.snapshots().forget(id);
            ids.remove(id);
            LOG.log(Level.INFO, "group ''{0}'' is retired; its data is deleted", name);
        } catch (LogFullException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.DISK_FULL + " no space to delete group '" + name + "', the next start tries again",
                    e);
        }
    }
}
