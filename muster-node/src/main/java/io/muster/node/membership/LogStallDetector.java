package io.muster.node.membership;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Status;

/** Detects a log that has pending writes and makes no progress, as with a hung disk. */
@ConfinedTo("loop")
final class LogStallDetector {
    private long durable = -1;
    private long since;

    /**
     * Returns the nanoseconds for which the log has had unsynced entries without its durable index advancing, or 0 if
     * all entries are durable.
     */
    long lasts(Status seen, long now) {
        if (seen.durable() != durable || seen.durable() >= seen.last()) {
            durable = seen.durable();
            since = now;
        }
        return now - since;
    }
}
