package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Message;
import java.util.ArrayDeque;
import java.util.Deque;

/** Measures how long the applied state has been behind the leader's commit index. */
@ConfinedTo("loop")
public final class ApplyLag {
    /**
     * Limits the memory used to measure how far the state machine lags behind the commit index. Each unapplied commit
     * index is queued with its arrival time. Items that arrive within {@code lag / GRAIN} of each other are merged,
     * which keeps the queue to a few hundred items.
     */
    private static final int GRAIN = 16;

    private static final long IN_CONTACT = Long.MIN_VALUE;

    // The ranges of committed but unapplied entries, oldest first. They remain valid when the leader changes.
    private final Deque<Missing> missing = new ArrayDeque<>();
    private boolean caughtUp;
    // The tick up to which messages from the leader are considered stale, after a process pause or a loss of quorum.
    // The value is IN_CONTACT in normal operation.
    private long awayUntil = IN_CONTACT;
    private long owed;

    /**
     * A range of committed entries that this node has not applied yet. The range ends at log index {@code upTo}. {@code
     * since} is the time at which this node learned that the first entry of the range was committed.
     */
    private record Missing(long upTo, long since) {}

    /**
     * A measurement of how far this node's state machine lags behind the leader's commit index.
     *
     * @param since when this node learned of its oldest unapplied commit, in nanoseconds; 0 if there is none
     * @param upTo the newest unapplied commit index; 0 if there is none
     * @param caughtUp whether this node has caught up at least once since it started or last lost contact
     */
    public record Seen(long since, long upTo, boolean caughtUp) {
        static final Seen NOTHING = new Seen(0, 0, false);
    }

    /**
     * Records that messages received up to {@code untilTick} do not prove that this node has caught up. They may be old
     * messages that were buffered while the process was paused.
     */
    void away(long untilTick) {
        awayUntil = Math.max(awayUntil, untilTick);
    }

    /**
     * Returns the message with its quiesce flag cleared if it is a heartbeat that may have been buffered while this
     * process was paused. Any other message is returned unchanged.
     *
     * <p>The flag tells a follower that the group is idle and that no more heartbeats will come. After a pause, the
     * flag may be out of date. A follower that trusted the flag would assume that it is still in contact with the
     * leader, and would never learn of the commits that it missed.
     */
    Message withoutStaleQuiesce(Message message, long tick) {
        if (tick > awayUntil || !(message instanceof Message.Heartbeat beat)) {
            return message;
        }
        return new Message.Heartbeat(
                beat.group(),
                beat.from(),
                beat.to(),
                beat.term(),
                beat.round(),
                beat.commit(),
                beat.sent(),
                beat.binding(),
                false);
    }

    /**
     * Records that the leader was last heard from at {@code tick}, with the commit index {@code committed}. After a
     * loss of contact, this node must apply that index before it counts as caught up again.
     *
     * <p>The call has no effect unless {@code current} is true, which means that this node has applied an entry of the
     * current term.
     */
    void heard(long tick, long committed, boolean current) {
        if (awayUntil != IN_CONTACT && tick > awayUntil && current) {
            awayUntil = IN_CONTACT;
            owed = Math.max(owed, committed);
        }
    }

    /**
     * Records the current applied and commit indexes, and returns how far the state machine lags behind the leader.
     *
     * @param committed the leader's commit index, or 0 if unknown
     * @param current whether an entry of the current term is applied; until then the leader's commit index may be too
     *     low (Raft thesis, section 6.4)
     */
    Seen update(long applied, long committed, boolean current, long now) {
        while (!missing.isEmpty() && missing.getFirst().upTo <= applied) {
            missing.removeFirst();
            caughtUp |= current;
        }
        if (applied >= committed) {
            caughtUp |= current && committed > 0;
        } else if (missing.isEmpty()) {
            missing.add(new Missing(committed, now));
        } else if (committed > missing.getLast().upTo) {
            boolean near = now - missing.getLast().since <= (now - missing.getFirst().since) / GRAIN;
            missing.add(new Missing(committed, near ? missing.removeLast().since : now));
        }
        boolean back = caughtUp && awayUntil == IN_CONTACT && applied >= owed;
        return missing.isEmpty()
                ? new Seen(0, 0, back)
                : new Seen(missing.getFirst().since, missing.getLast().upTo, back);
    }
}
