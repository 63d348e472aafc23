package io.muster.node.storage;

import io.muster.log.LogFullException;
import io.muster.node.env.NodeLogger;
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
     * Looks for them, before anybody writes.
     *
     * @param running ids of the groups that the application has
     * @param creates whether it may have others, which the {@code GroupCatalog} knows
     */
    public OrphanedGroups(NodeStorage storage, Collection<Integer> running, boolean creates) {
        this.storage = storage;
        this.ids = new TreeSet<>(storage.log().groups());
        ids.addAll(storage.snapshots().groups());
        running.forEach(ids::remove);
        ids.removeIf(id -> creates && id < 0);
    }

    /**
     * Deletes those that are gone for good, and warns of the others.
     *
     * @param retired their names, as in {@code muster.groups.retired}
     * @param running names of the groups that the application has
     * @throws io.muster.DeploymentRejectedException if it has one of them
     */
    public void settle(List<String> retired, Collection<String> running) {
        for (String name : retired) {
            if (running.contains(name)) {
                throw NodeStorage.rejected("muster.groups.retired: this application has the group '" + name
                        + "'. Remove the name from this key, or remove the group's beans");
            }
        }
        // only now: whoever goes back to the release before a rejected one finds all its data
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
                    "MUSTER-0206 the log holds " + ids.size()
                            + " groups that no bean of this application is in. Nothing"
                            + " that was written after their last entries is ever deleted, until the disk is full:"
                            + " restore their beans, or name the groups in muster.groups.retired of all members");
        }
    }

    /** Whether a group goes when a name is retired: those that were created at run time go with their catalogue. */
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
                    "MUSTER-0201 no space to delete group '" + name + "', the next start tries again",
                    e);
        }
    }
}
