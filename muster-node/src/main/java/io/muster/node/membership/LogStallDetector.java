package io.muster.node.membership;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Status;

/** Detects a log that has pending writes and makes no progress, as with a hung disk. */
@ConfinedTo("loop")
final class LogStallDetector {
    private long durable = -1;
    private long since;

    /** Returns for how many nanoseconds pending writes have made no progress. */
    long lasts(Status seen, long now) {
        if (seen.durable() != durable || seen.durable() >= seen.last()) {
            durable = seen.durable();
            since = now;
        }
        return now - since;
    }
}
