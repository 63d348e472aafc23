package io.muster.node.storage;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.NodeCodes;
import io.muster.config.ClusterKeys;
import io.muster.wire.NodeKey;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * Derives the numeric ids of groups, as used in records and frames, from their names.
 *
 * <p>Nodes therefore agree on the ids without communication. The default group is 1, the catalog is 2, and other static
 * groups are above {@value #RESERVED}. The catalog assigns negative ids to groups created at run time.
 */
public final class GroupIds {
    /** The name of the catalog, the group that records the members and the groups of the cluster. */
    public static final String CATALOG_NAME = "muster-groups";

    /** The id of the catalog. */
    public static final int CATALOG = 2;

    private static final int DEFAULT = 1;

    private static final int RESERVED = 1024;

    private GroupIds() {}

    /** Returns the group id for each name, in the order of the names. */
    public static Map<String, Integer> of(Collection<String> names) {
        Map<String, Integer> ids = new LinkedHashMap<>();
        Map<Integer, String> taken = new HashMap<>();
        for (String name : names) {
            int id = idOf(name);
            String other = taken.put(id, name);
            if (other != null) {
                throw new DeploymentRejectedException(List.of(DeploymentErrors.GROUP_NAME + " groups '" + name
                        + "' and '" + other + "' have the same number; rename one of them"));
            }
            ids.put(name, id);
        }
        return ids;
    }

    /** Derives the numeric id of a group declared at startup from its name, so that all nodes compute the same id. */
    public static int idOf(String name) {
        if (name.equals(MusterNode.DEFAULT_GROUP)) {
            return DEFAULT;
        }
        if (name.equals(CATALOG_NAME)) {
            return CATALOG;
        }
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return RESERVED + (int) (crc.getValue() % (Integer.MAX_VALUE - RESERVED)) + 1;
    }

    /** Returns a hash of some names that is never 0, and does not depend on their order. */
    public static long hash(Collection<String> names) {
        return names.stream().mapToLong(NodeKey::of).sum() | 1;
    }

    /**
     * Returns whether a group name denotes a shard, one of the built-in groups across which the entity and workflow
     * services spread their data.
     */
    public static boolean isShard(String name) {
        return name.startsWith("muster-shard-");
    }

    /** Returns whether a group is a shard that is replicated on selected nodes only. */
    public static boolean isPlaced(String name, MusterConfig config) {
        return isShard(name) && config.get(ClusterKeys.PLACEMENT_ENABLED);
    }

    /**
     * Returns the ids of the shards that are replicated on selected nodes only.
     *
     * @throws DeploymentRejectedException if all groups but the catalog are such shards; the planner of the
     *     placement runs on the leader of another group
     */
    public static Set<Integer> placed(Map<String, Integer> ids, MusterConfig config) {
        Set<Integer> placed = new TreeSet<>(ids.values());
        ids.forEach((name, id) -> {
            if (!isPlaced(name, config)) {
                placed.remove(id);
            }
        });
        if (placed.size() == ids.size() - 1 && !placed.isEmpty()) {
            throw new DeploymentRejectedException(List.of(NodeCodes.PLACEMENT_MISMATCH
                    + " muster.placement.enabled: this node has only shards, and placement needs a group"
                    + " that is on every node: add one, with CommandHandler.NONE if it has no state"));
        }
        return placed;
    }
}
