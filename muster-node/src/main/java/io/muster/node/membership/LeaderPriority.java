package io.muster.node.membership;

import io.muster.MusterConfig;
import io.muster.duty.ConfinedTo;
import io.muster.raft.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.LongToIntFunction;

/**
 * Finds a voter that should lead instead of this node because it has a higher priority.
 *
 * <p>The same voter must be connected and caught up at several checks in a row, one per election timeout. It must also
 * store new entries between checks, which excludes a voter with a full disk. Each transfer doubles the wait for the
 * next, so an unstable node does not take the leadership repeatedly. The wait is reset after an hour.
 */
@ConfinedTo("loop")
final class LeaderPriority {
    static final int CHECKS = 5;
    static final int CHECKS_MAX = CHECKS << 7;
    private static final long FORGET_NANOS = Duration.ofHours(1).toNanos();

    private final int own;
    private final LongToIntFunction eagerness;
    private final long pause;
    private boolean checked;
    private long checkAt;
    private long term;
    private long candidate;
    // The last log index at the previous check.
    private long ended;
    // The number of consecutive checks that have chosen the current candidate.
    private int found;
    private int needed = CHECKS;
    private long handedOverAt;

    /**
     * Creates the check that looks for a voter with a higher leadership priority than this node. {@code eagerness}
     * returns a peer's priority ({@link MusterConfig.Leadership#eagerness()}), or 0 if the peer is disconnected.
     */
    LeaderPriority(MusterConfig config, LongToIntFunction eagerness) {
        this.own = config.leadership().eagerness();
        this.eagerness = eagerness;
        this.pause = config.timing().electionTimeout().toNanos();
    }

    /**
     * Returns the key of a voter with a higher leadership priority to which this leader should now transfer leadership,
     * or 0 if there is none.
     */
    long due(Status seen, long now) {
        if (checked && checkAt - now > 0) {
            return 0;
        }
        checked = true;
        checkAt = now + pause;
        long preferred = preferred(seen);
        boolean same = preferred == candidate && seen.term() == term;
        candidate = preferred;
        term = seen.term();
        ended = seen.last();
        found = preferred == 0 ? 0 : same ? found + 1 : 1;
        if (needed > CHECKS && now - handedOverAt > FORGET_NANOS) {
            needed = CHECKS;
        }
        if (found < needed) {
            return 0;
        }
        found = 0;
        needed = Math.min(2 * needed, CHECKS_MAX);
        handedOverAt = now;
        return preferred;
    }

    /**
     * Resets the wait before a transfer if {@code theirs}, the priority of a voter that has given up leadership on
     * purpose, is higher than this node's.
     */
    void excuse(int theirs) {
        if (theirs > own) {
            needed = CHECKS;
        }
    }

    private long preferred(Status seen) {
        return seen.peers().stream()
                .filter(peer -> eagerness.applyAsInt(peer.peer()) > own)
                .filter(peer -> seen.membership().electorate().voters().contains(peer.peer()))
                .filter(peer -> peer.match() >= ended && Autopilot.holdsLog(seen, peer))
                // The key breaks ties, so that the choice is stable.
                .max(Comparator.comparingInt((Status.PeerStatus peer) -> eagerness.applyAsInt(peer.peer()))
                        .thenComparingLong(Status.PeerStatus::peer))
                .map(Status.PeerStatus::peer)
                .orElse(0L);
    }
}
