package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Message;
import java.util.ArrayDeque;
import java.util.Deque;

/** Measures how long the applied state has been behind the leader's commit index. */
@ConfinedTo("loop")
public final class ApplyLag {
    /** Commits within this part of the lag share one time, the earliest: so there are some hundred at the very most. */
    private static final int GRAIN = 16;

    private static final long IN_TOUCH = Long.MIN_VALUE;

    // oldest first; kept from leader to leader, since what is committed stays so
    private final Deque<Missing> missing = new ArrayDeque<>();
    private boolean caughtUp;
    // tick up to which this node was out of touch, and what had been committed when it came back
    private long awayUntil = IN_TOUCH;
    private long owed;

    /** Entries up to an index, the first of which is known to be committed since a time. */
    private record Missing(long upTo, long since) {}

    /**
     * What there is to say now.
     *
     * @param since when it heard of the oldest commit that it lacks, in nanoseconds; 0 if it is level
     * @param upTo newest commit that it lacks, whichever leader has told of it; 0 if it is level
     * @param caughtUp whether it has held all that a leader had committed at some moment since the start, and since it
     *     was out of touch last
     */
    public record Seen(long since, long upTo, boolean caughtUp) {
        static final Seen NOTHING = new Seen(0, 0, false);
    }

    /** Nothing that is heard up to a tick tells how much was committed meanwhile, or how long ago. */
    void away(long untilTick) {
        awayUntil = Math.max(awayUntil, untilTick);
    }

    /**
     * A message as far as it may be believed at a tick. A call to rest that has lain in a socket is not followed:
     * resting counts as being in touch, and the heartbeat that tells what was missed would not be asked for.
     */
    Message doubted(Message message, long tick) {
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

    /** A leader was heard last in a tick, and had committed up to an index; {@code current} as for {@link #look}. */
    void heard(long tick, long committed, boolean current) {
        if (awayUntil != IN_TOUCH && tick > awayUntil && current) {
            awayUntil = IN_TOUCH;
            owed = Math.max(owed, committed);
        }
    }

    /**
     * Looks again.
     *
     * @param applied index up to which the state is
     * @param committed index that the leader has told, 0 if none has yet
     * @param current whether an entry of the present term is applied: before that a leader may not know itself how much
     *     is committed (thesis, section 6.4)
     * @param now in nanoseconds
     */
    Seen look(long applied, long committed, boolean current, long now) {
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
        boolean back = caughtUp && awayUntil == IN_TOUCH && applied >= owed;
        return missing.isEmpty()
                ? new Seen(0, 0, back)
                : new Seen(missing.getFirst().since, missing.getLast().upTo, back);
    }
}
