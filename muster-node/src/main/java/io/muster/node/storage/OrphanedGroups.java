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
 * Groups of which the storage of a node holds something, and which its application has no more. Their data stay, since
 * the version before may come back for them. But the log is one for all groups: what comes after their last entries
 * stays as well, until the disk is full. So an operator says when they are gone for good.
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
        ids.removeAll(running);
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
                        + "'. Take the name away here, or the beans of the group");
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
                            + " bring their beans back, or name the groups in muster.groups.retired of all members");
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
            LOG.log(Level.INFO, "group ''{0}'' is retired, its data are deleted", name);
        } catch (LogFullException e) {
            LOG.log(Level.WARNING, "MUSTER-0201 no room to forget group '" + name + "', the next start tries again", e);
        }
    }
}
