package io.muster.node.clock;

import io.muster.MusterConfig;
import io.muster.raft.ElectionTiming;
import java.time.Duration;

/**
 * Converts time to the ticks of the Raft core.
 *
 * <p>Ticks are absolute, so a delayed loop catches up with a single tick. Immutable.
 */
public final class TickClock {
    /**
     * The estimated processing time of one election. A node with very many groups staggers their elections over a
     * period, which grows by this time for each group beyond {@link #ELECTIONS_AT_ONCE}.
     */
    private static final long ELECTION_NANOS = 800_000;
    /** The number of simultaneous elections that a node can finish before they time out. */
    private static final int ELECTIONS_AT_ONCE = 2_000;

    private static final long TICK_NANOS = Duration.ofMillis(10).toNanos();
    private static final int TICKS_A_HEARTBEAT_MIN = 5;

    /** The most ticks from one iteration of an idle event loop to the next. */
    private static final int IDLE_TICKS_MAX = 5;

    /**
     * How long a voter refuses to grant votes after the leader has requested a read lease in a heartbeat. The leader
     * computes the length of its lease from this value. All members must therefore use the same value, and it is not
     * configurable.
     */
    public static final Duration LEASE_PROMISE = Duration.ofMillis(250);

    private final long startNanos;
    private final long tickNanos;
    private final long electionTicks;
    private final int idleTicks;

    public TickClock(long startNanos, MusterConfig.Timing timing, boolean skipsIdleTicks) {
        this.startNanos = startNanos;
        this.tickNanos =
                Math.max(1, Math.min(TICK_NANOS, timing.heartbeatInterval().toNanos() / TICKS_A_HEARTBEAT_MIN));
        this.electionTicks = ticks(timing.electionTimeout().toNanos());
        this.idleTicks = Math.clamp(
                ticks(timing.heartbeatInterval().toNanos()) / TICKS_A_HEARTBEAT_MIN,
                1,
                skipsIdleTicks ? IDLE_TICKS_MAX : 1);
    }

    /**
     * Returns the number of the Raft timer tick in progress at the monotonic time {@code nanos}. The first tick is 1.
     */
    public long tickAt(long nanos) {
        return Math.max(0, nanos - startNanos) / tickNanos + 1;
    }

    /**
     * Returns whether at least an election timeout has passed between two consecutive ticks of the event loop, which
     * means that the loop was paused. Returns false if {@code before} is 0, which stands for no previous tick.
     */
    public boolean wasPaused(long before, long next) {
        return before != 0 && next - before >= electionTicks;
    }

    /**
     * Returns how long the event loop may sleep from the monotonic time {@code nanos}, if no work is due before the
     * tick {@code due}. The sleep ends with the start of a tick. It lasts at most a fifth of a heartbeat interval,
     * because the node has periodic work.
     */
    public long sleepNanos(long nanos, long due) {
        long tick = tickAt(nanos);
        long periodic = (tick / idleTicks + 1) * idleTicks;
        return (Math.clamp(due, tick + 1, periodic) - tick) * tickNanos - age(tick, nanos);
    }

    /** Returns the ticks between two iterations of the event loop, but no more than an idle loop sleeps. */
    public int elapsed(long before, long next) {
        return Math.clamp(next - before, 1, idleTicks);
    }

    /** Returns the monotonic time, in nanoseconds, at which the Raft timer tick with the given number begins. */
    public long startOf(long tick) {
        return startNanos + (tick - 1) * tickNanos;
    }

    /** Returns the nanoseconds from the start of the given Raft timer tick to the monotonic time {@code nanos}. */
    public long age(long tick, long nanos) {
        return Math.max(0, nanos - startNanos - (tick - 1) * tickNanos);
    }

    public ElectionTiming timing(MusterConfig.Timing timing, int patience) {
        int election = ticks(timing.electionTimeout().toNanos());
        int jitter = (int) Math.ceil(election * timing.electionJitter());
        // Rounds safely: down for the leader's lease, and one tick up for voters, who may hear of it late in a tick.
        long lease = Math.max(0, LEASE_PROMISE.minus(timing.clockDrift()).toNanos()) / tickNanos;
        return new ElectionTiming(
                ticks(timing.heartbeatInterval().toNanos()),
                election,
                jitter,
                patience,
                ticks(LEASE_PROMISE.toNanos()) + 1,
                (int) lease);
    }

    /** Returns the nanoseconds without a message after which a peer counts as unreachable. */
    public long silence(MusterConfig.Timing timing) {
        return timing(timing, 1).silentTicks() * tickNanos;
    }

    private int ticks(long nanos) {
        return Math.toIntExact(Math.max(1, (nanos + tickNanos - 1) / tickNanos));
    }

    /**
     * Returns the number of ticks over which to spread the elections of the given number of groups, so that they do not
     * queue up and time out.
     */
    public int spreadTicks(int groups) {
        return (int) (spreadNanos(groups) / tickNanos);
    }

    /**
     * Returns the period, in nanoseconds, over which a node staggers the elections of the given number of Raft groups.
     * The period is 0 if the groups are few enough to hold their elections all at once.
     */
    public static long spreadNanos(int groups) {
        return Math.max(0, groups - ELECTIONS_AT_ONCE) * ELECTION_NANOS;
    }
}
