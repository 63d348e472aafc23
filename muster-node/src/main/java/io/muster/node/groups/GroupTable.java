package io.muster.node.groups;

import io.muster.ClusterStatus.Phase;
import io.muster.GroupException;
import io.muster.NotReadyException;
import io.muster.node.peer.CatalogView;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a node by name.
 *
 * <p>The event loop replaces the map on each change; any thread may read it.
 */
public final class GroupTable {
    /** The id of a group that cannot run on this node, and the error message that explains why. */
    private record Absence(int id, String why) {}

    private final Map<String, LocalGroup> staticGroups;
    private final @Nullable GroupCatalog catalog;
    private final Set<String> kinds;
    private final PeerAdmission admission;
    private volatile Map<String, LocalGroup> all;
    private volatile Map<String, Absence> absences = Map.of();
    private volatile boolean known;

    /**
     * Creates a table that initially holds the static groups, in the order in which the API lists them. {@code catalog}
     * is null on a client.
     */
    public GroupTable(
            Map<String, LocalGroup> staticGroups,
            @Nullable GroupCatalog catalog,
            Set<String> kinds,
            PeerAdmission admission) {
        this.staticGroups = Collections.unmodifiableMap(new LinkedHashMap<>(staticGroups));
        this.catalog = catalog;
        this.kinds = kinds;
        this.admission = admission;
        this.all = this.staticGroups;
    }

    /**
     * Returns all Raft groups that run on this node, by name. The groups declared at startup come before those created
     * at run time.
     */
    public Map<String, LocalGroup> all() {
        return all;
    }

    /** Returns, by name, the groups that were declared at startup as opposed to created at run time. */
    public Map<String, LocalGroup> staticGroups() {
        return staticGroups;
    }

    /** Returns the static groups that have begun and have a replica on every member. The catalog comes first. */
    public List<LocalGroup> commonGroups() {
        return staticGroups.values().stream()
                .filter(group -> !group.driver().placement().placed() && hasMembers(group))
                .sorted(Comparator.comparing(group -> !group.isCatalog()))
                .toList();
    }

    /** Returns whether a group has members, although they may not have reached this node yet. */
    public boolean hasMembers(LocalGroup group) {
        boolean known = !group.status().membership().members().isEmpty();
        if (group.isCatalog()) {
            return known;
        }
        CatalogView view = admission.catalog();
        String name = group.handle().name();
        // Without a catalog, a node that joins cannot tell an empty replica from a group that is new.
        return view.hasBegun(name)
                || (!view.isAdopted() && view.obstacle(name) == null && (known || admission.isJoining()));
    }

    /** Like {@link #hasMembers}, but also true after a start, until this node has found out. */
    public boolean mayHaveBegun(LocalGroup group) {
        CatalogView view = admission.catalog();
        return hasMembers(group)
                || (view.isAdopted()
                        ? !view.mayElect()
                        : view.obstacle(group.handle().name()) == null);
    }

    /**
     * Returns the group whose members are those of the cluster: the catalog, or until it has adopted the cluster, the
     * first other group that has had a leader.
     */
    public LocalGroup primary() {
        if (admission.catalog().isAdopted()) {
            return catalogGroup();
        }
        List<LocalGroup> common = commonGroups();
        return common.stream()
                .filter(group -> !group.isCatalog()
                        && Generation.isEstablished(group.status().last()))
                .findFirst()
                .orElse(common.isEmpty() ? catalogGroup() : common.getFirst());
    }

    /** Returns the replica of the catalog, which a client does not have. */
    public LocalGroup catalogGroup() {
        return Objects.requireNonNull(staticGroups.get(GroupIds.CATALOG_NAME));
    }

    /** Returns the groups that metrics and backups cover. They include the catalog only if it can create groups. */
    public Map<String, LocalGroup> shown() {
        Map<String, LocalGroup> shown = new LinkedHashMap<>(all);
        if (kinds.isEmpty()) {
            shown.remove(GroupIds.CATALOG_NAME);
        }
        return shown;
    }

    /** Returns the state of the catalog, which a client does not have. */
    public GroupCatalog catalog() {
        return Objects.requireNonNull(catalog);
    }

    public Set<String> kinds() {
        return kinds;
    }

    /** Returns the names of this node's groups, except the catalog. */
    public List<String> names() {
        return all.keySet().stream()
                .filter(name -> !name.equals(GroupIds.CATALOG_NAME))
                .toList();
    }

    /** Returns whether the group with this name and id is known to be unable to run on this node. */
    public boolean lacks(String name, int id) {
        Absence absence = absences.get(name);
        return absence != null && absence.id == id;
    }

    /**
     * Returns a group that runs on this node.
     *
     * @throws IllegalArgumentException if the name is unknown and groups cannot be created
     * @throws GroupException if the group does not exist or cannot run on this node
     * @throws NotReadyException if the group has not started yet, or this node's list of groups is not up to date yet
     */
    public LocalGroup require(String name) {
        LocalGroup localGroup = all.get(name);
        if (localGroup != null) {
            return localGroup;
        }
        if (catalog == null || kinds.isEmpty()) {
            throw new IllegalArgumentException("this node has no group '" + name + "', only " + names());
        }
        Absence absence = absences.get(name);
        if (absence != null) {
            throw new GroupException(GroupException.Reason.NOT_HERE, name, absence.why, null);
        }
        // Reads the flag first: a missing group proves nothing unless the catalog was up to date before the lookup.
        boolean complete = known;
        GroupCatalog.Listed listed = catalog.groups().get(name);
        if (!complete || (listed != null && !listed.deleted())) {
            throw new NotReadyException(Phase.RECOVERING, "group '" + name + "' has not started on this node", null);
        }
        throw new GroupException(GroupException.Reason.GONE, name, "this node knows no such group", null);
    }

    /**
     * Records that this node's copy of the group catalog, the replicated list of groups created at run time, is up to
     * date. Only the event loop calls this.
     */
    void known() {
        known = true;
    }

    void add(String name, LocalGroup localGroup) {
        Map<String, LocalGroup> next = new LinkedHashMap<>(all);
        next.put(name, localGroup);
        all = Collections.unmodifiableMap(next);
    }

    void remove(String name) {
        Map<String, LocalGroup> next = new LinkedHashMap<>(all);
        next.remove(name);
        all = Collections.unmodifiableMap(next);
    }

    /**
     * Stores the reason why a group cannot run on this node, as the error message for callers that look the group up.
     */
    void absent(String name, int id, String why) {
        Map<String, Absence> next = new TreeMap<>(absences);
        next.put(name, new Absence(id, why));
        absences = Collections.unmodifiableMap(next);
    }

    /**
     * Forgets the stored reason why a group could not run on this node, after the group has been deleted. Does nothing
     * if the stored id differs, because the reason then belongs to a newer group of the same name.
     */
    void ended(String name, int id) {
        if (lacks(name, id)) {
            Map<String, Absence> next = new TreeMap<>(absences);
            next.remove(name);
            absences = Collections.unmodifiableMap(next);
        }
    }
}
