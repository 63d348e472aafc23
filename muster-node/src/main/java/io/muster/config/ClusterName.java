package io.muster.config;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.codes.ConfigCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rule that a new cluster needs a name if others can meet it in a database, in Temporal or through discovery. All
 * unnamed clusters have the same default name. Existing clusters keep it, and so do tests.
 *
 * <p>Rows and executions are found by that name, so a data directory also remembers under which one they were stored.
 */
public final class ClusterName {
    /** The empty file in the data directory of a node that has created a cluster without a name. */
    public static final String UNNAMED = "cluster.unnamed";

    /** The file in the data directory that holds the name under which a database or Temporal knows the cluster. */
    public static final String STORED = "cluster.name";

    private static final String EXTERNAL_NAME = "muster.cluster.external-name";

    /** An entry of {@link MusterConfig#beans} that is no key. */
    private static final String HAS_DATABASE = "muster.cluster.has-database";

    private ClusterName() {}

    /** Returns whether the node has the default name without having asked for it. */
    public static boolean isMissing(MusterConfig config) {
        return config.preset() != Preset.TESTING
                && config.node()
                        .clusterName()
                        .equals(ClusterKeys.CLUSTER_NAME.definition().unset().under(config.preset()))
                && !config.beans().containsKey(ClusterKeys.CLUSTER_NAME.name());
    }

    /** Returns a configuration that tells the starting node that its application needs a database. */
    public static MusterConfig withDatabase(MusterConfig config) {
        if (!isMissing(config)) {
            return config;
        }
        Map<String, String> beans = new TreeMap<>(config.beans());
        beans.put(HAS_DATABASE, "true");
        return new MusterConfig(
                config.preset(),
                config.node(),
                config.peers(),
                config.membership(),
                config.leadership(),
                config.timing(),
                config.replication(),
                config.storage(),
                config.snapshots(),
                config.limits(),
                config.calls(),
                config.sessions(),
                config.health(),
                config.shutdownTimeout(),
                beans);
    }

    /**
     * Checks a node that is about to create an empty cluster. Marks its data directory for {@link #checkDatabase} if
     * the cluster has no name, because a database may be set after the start.
     *
     * @throws DeploymentRejectedException if it needs a name
     */
    public static void onNewCluster(MusterConfig config) {
        if (!isMissing(config)) {
            return;
        }
        Map<String, String> keys = config.beans();
        String key = ClusterKeys.CLUSTER_NAME.name();
        if (config.peers().discovered()) {
            throw refusal(key, "discovery", "find each other's nodes");
        }
        if (keys.containsKey(EXTERNAL_NAME)) {
            return;
        }
        if (keys.containsKey(HAS_DATABASE) || keys.containsKey("muster.sql.data-source")) {
            throw databaseRefusal(key);
        }
        if (keys.containsKey("muster.temporal.target") && !keys.containsKey("muster.temporal.task-queue")) {
            throw refusal(key, "Temporal", "run each other's tasks");
        }
        Path directory = config.storage().dataDirectory();
        try {
            if (directory != null) {
                Files.write(directory.resolve(UNNAMED), new byte[0]);
            }
        } catch (IOException e) {
            // Opening the storage reports an unusable directory.
            System.getLogger("io.muster").log(System.Logger.Level.DEBUG, "cannot mark " + directory, e);
        }
    }

    /**
     * Checks a running node that gets a database. Its cluster exists by now, so the refusal names the key that needs no
     * agreement in the handshake.
     *
     * @throws DeploymentRejectedException if this node has created the cluster, which still has no name, or if the
     *     cluster was renamed
     */
    public static void checkDatabase(MusterConfig config) {
        Path directory = config.storage().dataDirectory();
        if (isMissing(config)
                && !config.beans().containsKey(EXTERNAL_NAME)
                && directory != null
                && Files.exists(directory.resolve(UNNAMED))) {
            throw databaseRefusal(EXTERNAL_NAME);
        }
        checkRename(config);
    }

    /**
     * Checks a starting node whose configuration names a database or Temporal.
     *
     * @throws DeploymentRejectedException if the cluster was renamed
     */
    public static void onStart(MusterConfig config) {
        if (Stream.of(HAS_DATABASE, "muster.sql.data-source", "muster.temporal.target")
                .anyMatch(config.beans()::containsKey)) {
            checkRename(config);
        }
    }

    private static void checkRename(MusterConfig config) {
        Path directory = config.storage().dataDirectory();
        if (directory == null || !Files.isDirectory(directory)) {
            return;
        }
        Path file = directory.resolve(STORED);
        String name = config.beans().getOrDefault(EXTERNAL_NAME, config.node().clusterName());
        try {
            // An empty file is what a crash leaves of the first write.
            String stored = Files.exists(file) && ConfigPaths.holdsData(directory) ? Files.readString(file) : "";
            if (!stored.isEmpty() && !stored.equals(name) && !config.beans().containsKey(EXTERNAL_NAME)) {
                throw new DeploymentRejectedException(List.of(ConfigCodes.NAME_NEEDED + " "
                        + ClusterKeys.CLUSTER_NAME.name() + ": the database or Temporal knows this cluster as '"
                        + stored + "', so its rows and executions would be left behind under '" + name + "'. Set "
                        + EXTERNAL_NAME + "=" + stored + " on all nodes"));
            }
            if (!stored.equals(name)) {
                Files.writeString(file, name);
            }
        } catch (IOException e) {
            System.getLogger("io.muster")
                    .log(System.Logger.Level.WARNING, "cannot compare or store the cluster's name in " + file, e);
        }
    }

    private static DeploymentRejectedException databaseRefusal(String key) {
        return refusal(key, "a database", "take each other's rows");
    }

    private static DeploymentRejectedException refusal(String key, String shared, String harm) {
        return new DeploymentRejectedException(List.of(ConfigCodes.NAME_NEEDED + " " + key + ": a new cluster with "
                + shared + " needs a name, because clusters without one would " + harm
                + ". Set the key on all nodes, with another value in each environment, such as shop-production. If"
                + " this node belongs to an existing cluster without a name, set it to muster"));
    }
}
