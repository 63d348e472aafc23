package io.muster.config;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.util.List;

/**
 * Refuses the settings with which a node without data would form a wrong cluster, or store its data where the next
 * deployment does not find it. A node that has data already runs with them, so it gets at most a warning.
 */
public final class NewNodeRules {
    private final ConfigValues values;

    private final boolean isNew;

    NewNodeRules(ConfigValues values, MusterConfig config) {
        this.values = values;

        Path directory = config.storage().dataDirectory();
        this.isNew = !config.client() && (directory == null || !ConfigPaths.holdsData(directory));
    }

    void check() {
        String peers = values.explicit(ClusterKeys.PEERS);
        if (peers != null && peers.endsWith(",")) {
            report(
                    ConfigCodes.BAD_PEERS,
                    ClusterKeys.PEERS.name(),
                    "ends with a comma, so the rest of the list may be lost. Write it on one line without the last"
                            + " comma, or end each line with a backslash");
        }
        for (ConfigKey<?> key : KeyCatalog.all()) {
            if (values.isOnlyUnderVariable(key)) {
                report(
                        ConfigCodes.UNKNOWN_KEY,
                        ConfigValues.variable(key),
                        "has no effect here, because it is the name of an environment variable. Write " + key.name());
            }
        }
    }

    /**
     * Checks the data directory of a member that starts.
     *
     * @throws DeploymentRejectedException if the next deployment might not find it
     */
    public static void checkDirectory(MusterConfig config) {
        Path directory = config.storage().dataDirectory();
        if (directory == null
                || ConfigPaths.holdsData(directory)
                || config.preset() != Preset.PRODUCTION
                || config.peers().single()
                || PeerList.hasOnlySelf(config)) {
            return;
        }
        boolean remote = config.peers().discovered()
                || config.peers().list().stream().anyMatch(peer -> !ConfigText.loopback(peer.host()));
        String key = StorageKeys.DATA_DIR.name();
        boolean unset = !config.beans().containsKey(key)
                && directory.equals(
                        Path.of(StorageKeys.DATA_DIR.definition().unset().under(config.preset())));
        if (unset || (remote && !directory.isAbsolute())) {
            throw new DeploymentRejectedException(
                    List.of(ConfigCodes.DATA_DIRECTORY + " " + key + ": " + (unset ? "is not set" : "is relative")
                            + ", so a deployment into another folder would start an empty cluster. Name an absolute"
                            + " directory that outlasts deployments, such as /var/lib/muster"));
        }
    }

    private void report(String code, String key, String text) {
        if (isNew) {
            values.error(code, key, text);
        } else {
            values.warning(ConfigCodes.QUESTIONABLE, key, text);
        }
    }
}
