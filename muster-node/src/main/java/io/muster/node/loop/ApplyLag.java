package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Message;
import java.util.ArrayDeque;
import java.util.Deque;

/** Measures how long the applied state has been behind the leader's commit index. */
@ConfinedTo("loop")
public final class ApplyLag {
    /**
     * The resolution of the lag. Commits that are less than 1/GRAIN of the current lag apart share one queue element,
     * which bounds the queue to a few hundred.
     */
    private static final int GRAIN = 16;

    private static final long IN_CONTACT = Long.MIN_VALUE;

    // Unapplied commits, oldest first. They remain valid when the leader changes.
    private final Deque<Missing> missing = new ArrayDeque<>();
    private boolean caughtUp;
    // The last tick at which this node counts as out of contact with the leader, or {@link #IN_CONTACT}.
    private long awayUntil = IN_CONTACT;
    private long owed;

    /** Unapplied entries up to an index, and the time at which the first was known to be committed. */
    private record Missing(long upTo, long since) {}

    /**
     * The current lag.
     *
     * @param since when this node learned of its oldest unapplied commit, in nanoseconds; 0 if there is none
     * @param upTo the newest unapplied commit index; 0 if there is none
     * @param caughtUp whether this node has caught up at least once since it started or last lost contact
     */
    public record Seen(long since, long upTo, boolean caughtUp) {
        static final Seen NOTHING = new Seen(0, 0, false);
    }

    /** Treats messages received up to a tick as stale, because they may have been buffered during a pause. */
    void away(long untilTick) {
        awayUntil = Math.max(awayUntil, untilTick);
    }

    /**
     * Clears a heartbeat's request to quiesce (to expect no further heartbeats) if the heartbeat may have been buffered
     * during a process pause. A follower that obeyed the stale request would consider itself in contact with the
     * leader, and would never learn which commits it has missed.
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

    /** Records the last contact with a leader and its commit index. See {@link #update} for {@code current}. */
    void heard(long tick, long committed, boolean current) {
        if (awayUntil != IN_CONTACT && tick > awayUntil && current) {
            awayUntil = IN_CONTACT;
            owed = Math.max(owed, committed);
        }
    }

    /**
     * Updates and returns the lag.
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
