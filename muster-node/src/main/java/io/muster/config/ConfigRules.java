package io.muster.config;

import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Checks the rules between the keys of a parsed configuration. */
final class ConfigRules {
    /**
     * The allowance, in bytes, for the headers that are added to a command when it is written to the log or sent over
     * the network.
     */
    static final long ENVELOPE_BYTES = 1 << 10;

    private final ConfigValues values;

    ConfigRules(ConfigValues values) {
        this.values = values;
    }

    private void checkSizes(MusterConfig config) {
        MusterConfig.Limits limits = config.limits();
        MusterConfig.Storage storage = config.storage();
        if (limits.frameSize() < limits.commandSize() + (64 << 10)) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    RuntimeKeys.FRAME_SIZE,
                    "must be at least 64 KiB more than muster.limits.command-size");
        }
        if (limits.inflightBytes() < limits.commandSize() + ENVELOPE_BYTES) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    RuntimeKeys.INFLIGHT_BYTES,
                    "must be at least 1 KiB more than muster.limits.command-size");
        }
        if (storage.segmentSize() % 4096 != 0) {
            values.error(
                    ConfigCodes.BAD_VALUE,
                    StorageKeys.LOG_SEGMENT_SIZE,
                    storage.segmentSize() + " is not a multiple of 4 KiB");
        }
        if (storage.segmentSize() / 4 < limits.commandSize() + ENVELOPE_BYTES) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    StorageKeys.LOG_SEGMENT_SIZE,
                    storage.segmentSize() + " bytes is too small for muster.limits.command-size of "
                            + limits.commandSize() + ": use at least four times the command size plus 4 KiB");
        }
    }

    void check(MusterConfig config) {
        checkSizes(config);
        checkTimeouts(config);
        if (config.preset() == Preset.PRODUCTION && config.storage().fsync() != MusterConfig.Fsync.GROUP) {
            values.error(
                    ConfigCodes.NOT_FOR_PRODUCTION,
                    StorageKeys.LOG_FSYNC,
                    "the production preset requires fsync before acknowledging: use group");
        }

        SecurityRules.check(values);
        KeyCatalog.checkModules(values);
        checkJsonTypes();
        new NewNodeRules(values, config).check();
        if (config.client()) {
            checkClient(config);
            return;
        }
        checkLeadership(config);
        checkPeersTogether(config);
        checkEmpty(config);
        if (!config.membership().votes()
                && config.peers().list().stream()
                        .anyMatch(peer -> config.node().id().equals(peer.id()))) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    ClusterKeys.ROLE.name(),
                    "muster.peers lists this node: if the initial voters list it too, it will vote."
                            + " Remove it from their list");
        }
        if (config.membership().join() && config.peers().single() && !PermanentMembers.isTemporary(config)) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    ClusterKeys.BOOTSTRAP_JOIN,
                    "there is no node to join: list members in muster.peers, or set muster.discovery.dns"
                            + " or .file");
        }
    }

    /**
     * Reports a data directory, peer list or discovery key that is set to an empty value. The cause is often a variable
     * that a deployment script failed to fill.
     */
    private void checkTimeouts(MusterConfig config) {
        if (config.calls().writeTimeout().compareTo(config.sessions().timeout()) >= 0) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    RuntimeKeys.SESSION_TIMEOUT,
                    "must be longer than muster.write.timeout, or a retry may outlive its session");
        }
        Duration apply = config.get(RuntimeKeys.APPLY_TIMEOUT).orElse(Duration.ZERO);
        if (apply.compareTo(config.health().stuckAfter()) > 0) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    RuntimeKeys.APPLY_TIMEOUT,
                    "must not exceed muster.health.stuck-after, or the node is restarted first: raise that too");
        }
    }

    private void checkEmpty(MusterConfig config) {
        Path directory = config.storage().dataDirectory();
        if (directory != null && values.empty(StorageKeys.DATA_DIR)) {
            values.warning(
                    ConfigCodes.QUESTIONABLE, StorageKeys.DATA_DIR.name(), "is empty, so the node uses " + directory);
        }
        if (!config.peers().single() || values.explicit(ClusterKeys.BOOTSTRAP_EXPECT) != null) {
            return;
        }
        for (ConfigKey<?> key : List.of(
                ClusterKeys.PEERS,
                ClusterKeys.DISCOVERY_DNS,
                ClusterKeys.DISCOVERY_FILE,
                ClusterKeys.DISCOVERY_SRV,
                ClusterKeys.DISCOVERY_MULTICAST)) {
            if (values.hasError(key) || (!values.empty(key) && values.explicit(key) == null)) {
                continue;
            }
            String text =
                    "is empty (as a key or as " + ConfigValues.variable(key) + "), which makes this node a cluster"
                            + " of one. Give it a value, or set muster.bootstrap.expect=1 to run a single node";
            if (config.preset() == Preset.PRODUCTION && (directory == null || !ConfigPaths.holdsData(directory))) {
                values.error(ConfigCodes.BAD_PEERS, key, text);
            } else {
                values.warning(ConfigCodes.QUESTIONABLE, key.name(), text);
            }
        }
    }

    private void checkClient(MusterConfig config) {
        checkNameCache();
        if (config.peers().list().isEmpty() && !config.peers().discovered()) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    ClusterKeys.ROLE,
                    "a client needs members to call: list them in muster.peers, or set muster.discovery.dns or .file");
        }
    }

    private void checkJsonTypes() {
        String types = values.explicit(StorageKeys.CODEC_JSON_TYPES);
        if (types != null
                && !Stream.of(types.split(",", -1))
                        .allMatch(name -> name.strip().matches("[\\p{L}\\d_$.]+"))) {
            values.error(
                    ConfigCodes.BAD_VALUE,
                    StorageKeys.CODEC_JSON_TYPES,
                    "is not a list of classes. Give full class names, separated by commas");
        }
    }

    private void checkLeadership(MusterConfig config) {
        MusterConfig.Leadership leadership = config.leadership();
        if (config.peers().single() && leadership.eagerness() == 0) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    ClusterKeys.LEADERSHIP_PREFERENCE.name(),
                    "no node can lead: this is a single node and an observer, so it will never be ready");
        }
        if (leadership.priority() > 0 && leadership.preference() != MusterConfig.Preference.NORMAL) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    ClusterKeys.LEADERSHIP_PRIORITY.name(),
                    "has no effect: only nodes with muster.leadership.preference=normal have a priority");
        }
    }

    /** Warns if the JVM caches DNS lookups forever, as some container images configure it. */
    private void checkNameCache() {
        for (String property : List.of("networkaddress.cache.ttl", "networkaddress.cache.negative.ttl")) {
            if ("-1".equals(Security.getProperty(property))) {
                values.warning(
                        ConfigCodes.QUESTIONABLE,
                        property,
                        "this JVM caches host name lookups forever (-1 in its java.security), so it cannot"
                                + " find a peer whose address changes. Use 30 seconds or less");
            }
        }
    }

    private void checkPeersTogether(MusterConfig config) {
        MusterConfig.Peers peers = config.peers();
        PermanentMembers.of(config).check(config, values);
        if (!peers.single()) {
            checkNameCache();
        }
        if (peers.discovered()
                && peers.bootstrapExpect() == 0
                && config.storage().dataDirectory() == null) {
            values.error(
                    ConfigCodes.VOTERS_UNKNOWN,
                    ClusterKeys.BOOTSTRAP_EXPECT,
                    "required with discovery, which supplies only addresses: set the number of initial" + " voters");
        }
        if (!peers.list().isEmpty() && peers.bootstrapExpect() > peers.list().size() && !peers.discovered()) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    ClusterKeys.BOOTSTRAP_EXPECT,
                    "expects " + peers.bootstrapExpect() + " nodes, but muster.peers lists "
                            + peers.list().size() + ": no cluster would ever form");
        }
        if (peers.bootstrapExpect() > 0
                && peers.bootstrapExpect() < peers.list().size()
                && !peers.discovered()) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    ClusterKeys.BOOTSTRAP_EXPECT.name(),
                    "has no effect: muster.peers lists " + peers.list().size()
                            + " nodes, and all of them are initial voters. List only the initial voters, and let"
                            + " the others join with muster.bootstrap.join=true");
        }
        boolean counted = peers.bootstrapExpect() > 0 && !values.hasError(ClusterKeys.PEERS);
        if (counted && peers.bootstrapExpect() % 2 == 0) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    ClusterKeys.PEERS.name(),
                    peers.bootstrapExpect() + " voters tolerate no more failures than " + (peers.bootstrapExpect() - 1)
                            + " do: use an odd number");
        }
    }
}
