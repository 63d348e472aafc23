package io.muster.node.state;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import java.util.List;

/**
 * Keeps the replicas of a busy group from saving at the same moment, so that a majority is always undisturbed. They all
 * count the same entries. Each therefore shortens one interval by its own fraction, and keeps that distance afterwards.
 */
@ConfinedTo("apply")
final class SnapshotPhase {
    /** The size below which a snapshot disturbs nobody. */
    private static final long BYTES_MIN = 1 << 20;

    private double share = 1;
    private boolean shifting;

    /** Returns the fraction of the members whose keys precede a node's, or 0 if the node is no member. */
    static double position(long node, Payload members) {
        List<Long> keys = members.size() == 0
                ? List.of()
                : Membership.decode(members).members().stream()
                        .map(Membership.Member::key)
                        .sorted()
                        .toList();
        return keys.contains(node) ? (double) keys.indexOf(node) / keys.size() : 0;
    }

    /** Returns the part of the configured entries and bytes after which a state of this size is saved next. */
    double share(long size) {
        return size < BYTES_MIN ? 1 : share;
    }

    /**
     * Begins an interval after a snapshot.
     *
     * @param counted whether the entries or bytes have caused it; any other cause may have reached all replicas at once
     * @param size the size of the snapshot before it
     * @param position this replica's place among the members, from 0 to below 1
     */
    void begin(boolean counted, long size, double position) {
        share = shifting && counted && size >= BYTES_MIN ? 1 : 1 - position;
        shifting = true;
    }
}
