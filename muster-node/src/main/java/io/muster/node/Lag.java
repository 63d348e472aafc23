package io.muster.node;

import io.muster.duty.ConfinedTo;
import java.util.ArrayDeque;
import java.util.Deque;

/** How far a state is behind what its leader has committed. */
@ConfinedTo("loop")
final class Lag {
    /** Commits within this part of the lag share one time, the earliest: so there are some hundred at the very most. */
    private static final int GRAIN = 16;

    // oldest first; kept from leader to leader, since what is committed stays so
    private final Deque<Missing> missing = new ArrayDeque<>();
    private boolean caughtUp;

    /** Entries up to an index, the first of which is known to be committed since a time. */
    private record Missing(long upTo, long since) {}

    /**
     * What there is to say now.
     *
     * @param since when it heard of the oldest commit that it lacks, in nanoseconds; 0 if it is level
     * @param caughtUp whether it has held all that a leader had committed at some moment since the start
     */
    record Seen(long since, boolean caughtUp) {
        static final Seen NOTHING = new Seen(0, false);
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
        return new Seen(missing.isEmpty() ? 0 : missing.getFirst().since, caughtUp);
    }
}
