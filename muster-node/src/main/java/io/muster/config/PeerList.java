package io.muster.config;

import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import java.util.List;
import java.util.Objects;

/** The questions about {@code muster.peers} on which the formation and the size of a cluster depend. */
public final class PeerList {
    private PeerList() {}

    /** Returns whether a node is a voter that would form a cluster without asking any other node. */
    public static boolean hasOnlySelf(MusterConfig config) {
        MusterConfig.Peers peers = config.peers();
        return !peers.discovered()
                && !config.membership().join()
                && config.membership().votes()
                && peers.list().size() <= 1
                && peers.list().stream()
                        .allMatch(peer -> peer.id() == null
                                ? peer.address().equals(config.node().advertise())
                                : config.node().id().equals(peer.id()));
    }

    /** Returns the id of each listed peer, or its address if it is listed without an id. */
    public static List<String> names(MusterConfig config) {
        return config.peers().list().stream()
                .map(peer -> Objects.requireNonNullElse(peer.id(), peer.address()))
                .toList();
    }

    /** Returns the advice for a node that lists only itself, and is to admit another. */
    public static String adviceToGrow(String self, String other) {
        return NodeCodes.PEER_LIST_DIFFERS + " node " + self + " admits no other, because its muster.peers lists none."
                + " List '" + other + "' and all members there, and restart " + self;
    }
}
