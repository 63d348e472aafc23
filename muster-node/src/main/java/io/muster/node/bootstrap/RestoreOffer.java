package io.muster.node.bootstrap;

import io.muster.wire.Hello;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The announcement by a node without a cluster that it holds a backup to restore. It is sent in the labels of the
 * handshake, which such a node does not use otherwise.
 *
 * @param sha256 the checksum of the backup
 */
record RestoreOffer(String sha256, Stage stage) {
    private static final String MARK = "muster.restore";

    enum Stage {
        /**
         * The node holds a backup but may not restore it, because it is a learner or a witness. It joins the cluster
         * that another node restores.
         */
        JOINS,
        /**
         * The node holds a backup that it could restore, but waits to learn whether another node will restore one
         * instead.
         */
        WAITS,
        /** The node that holds the backup has begun to restore it. */
        RESTORES
    }

    /**
     * Reads from a peer's handshake the announcement that the peer holds a backup to restore. Returns null if there is
     * none or the peer already belongs to a cluster.
     */
    static @Nullable RestoreOffer of(Hello peer) {
        List<String> labels = peer.info().labels();
        if (peer.cluster().known() || labels.size() < 3 || !labels.getFirst().equals(MARK)) {
            return null;
        }
        for (Stage stage : Stage.values()) {
            if (stage.name().equals(labels.get(2))) {
                return new RestoreOffer(labels.get(1), stage);
            }
        }
        return new RestoreOffer(labels.get(1), Stage.RESTORES);
    }

    List<String> labels() {
        return List.of(MARK, sha256, stage.name());
    }
}
