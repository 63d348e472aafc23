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
     * The new cluster that this node's data belongs to after a forced recovery, which restarts a cluster that has lost
     * its majority. Only the identity file stores the new cluster id, so that one write switches the node to it.
     *
     * @param complete whether the recovery has finished updating the log; until then the node must not start
     * @param givenUp the ids of the clusters that the data belonged to before, oldest first
     */
    public record Successor(UUID clusterId, long madeAtMillis, boolean complete, List<UUID> givenUp) {
        /**
         * The maximum number of former cluster ids that the identity file keeps. The cluster id changes with each
         * forced recovery from a lost majority.
         */
        static final int GIVEN_UP_MAX = 64;

        /**
         * Makes an unmodifiable copy of {@code givenUp}, the ids of the clusters that this node's data belonged to
         * before.
         */
        public Successor {
            givenUp = List.copyOf(givenUp);
        }

        /**
         * Returns a copy of this record that marks the node's move to the new cluster as complete, which allows the
         * node to start.
         */
        public Successor completed() {
            return new Successor(clusterId, madeAtMillis, true, givenUp);
        }
    }

    /**
     * Returns a record of this node's change to a new cluster id, for a forced recovery after the majority was lost.
     * The record lists the former cluster ids and is not yet marked as complete.
     */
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

    /**
     * Returns the current cluster id. It is the original id unless a completed forced recovery, which restarts a
     * cluster that has lost its majority, has assigned a new one.
     */
    public UUID clusterId() {
        if (successor == null) {
            return owner.clusterId();
        }
        return successor.complete ? successor.clusterId : successor.givenUp.getLast();
    }
}
