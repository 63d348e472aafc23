package io.muster.log;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The content of a data directory's identity file.
 *
 * @param owner cluster and node
 * @param incarnation a random nonzero id of the directory, which reveals a node that has lost its disk
 * @param logId a random id that distinguishes the segments of different directories
 * @param createdAtMillis when the directory was made; information only
 * @param blockBytes alignment of batches, fixed with the directory
 * @param cleanStop whether the last run stopped cleanly and nothing was written since; also true if nothing ever was
 * @param cleanBatchSeq number of the last batch of the last clean stop, 0 if there was none: everything up to it is
 *     durable
 * @param successor the cluster created from this directory by forced recovery, or null if there was none
 */
public record LogIdentity(
        LogOwner owner,
        long incarnation,
        long logId,
        long createdAtMillis,
        int blockBytes,
        boolean cleanStop,
        long cleanBatchSeq,
        @Nullable Successor successor) {
    /**
     * The new cluster that forced recovery created from this node's data after the old cluster lost its majority. The
     * other files keep the original cluster id, so a single write switches clusters.
     *
     * @param complete whether the log has been updated too; until then the node must not start
     * @param givenUp the ids of the clusters that the data belonged to before, oldest first
     */
    public record Successor(UUID clusterId, long madeAtMillis, boolean complete, List<UUID> givenUp) {
        /** The maximum number of former cluster ids that are stored. */
        static final int GIVEN_UP_MAX = 64;

        /** Creates a record with an unmodifiable copy of the former cluster ids. */
        public Successor {
            givenUp = List.copyOf(givenUp);
        }

        /** Returns a copy that marks the forced recovery as complete. */
        public Successor completed() {
            return new Successor(clusterId, madeAtMillis, true, givenUp);
        }
    }

    /** Returns the record of a forced recovery into a new cluster, marked as incomplete. */
    public Successor succeededBy(UUID cluster, long nowMillis) {
        List<UUID> givenUp = new ArrayList<>(successor == null ? List.of() : successor.givenUp);
        if (successor == null || successor.complete) {
            givenUp.add(clusterId());
        }
        if (givenUp.size() > Successor.GIVEN_UP_MAX) {
            givenUp.remove(1);
        }
        return new Successor(cluster, nowMillis, false, givenUp);
    }

    /** Returns the current cluster id: that of the last completed forced recovery, or else the original one. */
    public UUID clusterId() {
        if (successor == null) {
            return owner.clusterId();
        }
        return successor.complete ? successor.clusterId : successor.givenUp.getLast();
    }
}
