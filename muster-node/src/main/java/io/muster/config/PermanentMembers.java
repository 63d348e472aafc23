package io.muster.config;

import io.muster.MusterConfig;
import io.muster.codes.ConfigCodes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code muster.members.permanent}. Every other member is temporary: it belongs to the cluster only while
 * it runs.
 *
 * @param ids the ids of the permanent members; empty if the key is not set, so that all members are permanent
 */
public record PermanentMembers(List<String> ids) {

    /** Copies the list. */
    public PermanentMembers {
        ids = List.copyOf(ids);
    }

    /** Returns the permanent members of a configuration. */
    public static PermanentMembers of(MusterConfig config) {
        return parse(config.get(ClusterKeys.MEMBERS_PERMANENT).orElse(null));
    }

    static PermanentMembers parse(@Nullable String text) {
        return new PermanentMembers(text == null ? List.of() : ConfigLists.split(text));
    }

    /** Returns whether the configured node is a temporary member. */
    public static boolean isTemporary(MusterConfig config) {

        return !config.client()
                && config.membership().join()
                && of(config).excludes(config.node().id());
    }

    /** Returns whether the member with this id is temporary. */
    public boolean excludes(String id) {
        return !ids.isEmpty() && !ids.contains(id);
    }

    /** Reports ids that are malformed, and a list with which no cluster could form. */
    void check(MusterConfig config, ConfigValues values) {
        MusterConfig.Peers peers = config.peers();
        ids.stream()
                .filter(id -> !ConfigText.validId(id))
                .forEach(id -> values.error(
                        ConfigCodes.BAD_VALUE,
                        ClusterKeys.MEMBERS_PERMANENT,
                        "'" + ConfigText.shown(id) + "' is not a node id: list ids only, such as n1,n2,n3"));
        List<String> missing = peers.list().stream()
                .map(MusterConfig.Peer::id)
                .filter(id -> id != null && excludes(id))
                .toList();
        // A joining node takes only addresses from its list.
        if (!missing.isEmpty() && !config.membership().join()) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    ClusterKeys.MEMBERS_PERMANENT,
                    "lacks " + missing + ", which muster.peers names as initial voters: add them");
        } else if (config.peers().single() && isTemporary(config)) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    ClusterKeys.MEMBERS_PERMANENT,
                    "lacks this node, '" + config.node().id()
                            + "', which has no peer to join: add it, or set muster.peers");
        } else if (!ids.isEmpty() && peers.discovered() && ids.size() < peers.bootstrapExpect()) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    ClusterKeys.MEMBERS_PERMANENT,
                    "lists " + ids.size() + " nodes, but muster.bootstrap.expect is " + peers.bootstrapExpect()
                            + ", and only permanent members form a cluster: list all initial voters");
        }
    }
}
