package io.muster.node.peer;

import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.config.ClusterKeys;
import io.muster.duty.ConfinedTo;
import io.muster.node.clock.TrustedClock;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import io.muster.wire.Call;
import io.muster.wire.DirectCall;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * The source of the time that a leader stamps into entries: its trusted clock, but at most the reference time plus
 * {@code muster.clock.max-skew}. Log time never goes back, so one clock that is far ahead would otherwise fire all
 * timers and expire all sessions.
 *
 * <p>The reference time is the median of the voters' clocks. Each is known from the handshake and from periodic
 * queries, and is stored as an offset from this node's monotonic clock. Voters of a release that reports no clock do
 * not count. Where an even number of clocks has two medians, the previous reference decides between them, so the clock
 * that jumped is the one that loses. Without a previous reference the earlier one wins, because slow log time can be
 * corrected.
 */
@ConfinedTo("loop")
public final class ClockGuard implements InstantSource {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long NONE = Long.MIN_VALUE;
    private static final long UPDATE_MILLIS = 250;
    /**
     * How long this node's clock must differ from the voters' clocks before a warning is logged. When all clocks are
     * adjusted together, this node holds outdated times for its peers until it queries them again. The delay avoids a
     * false warning in that period.
     */
    private static final long WARN_AFTER_MILLIS = 2_000;

    private static final long WARN_AGAIN_MILLIS = 60_000;
    private static final int PEERS_MAX = 4_096;

    private final String id;
    private final long self;
    private final long maxSkew;
    private final NodeEnvironment environment;
    private final long origin;
    private final TrustedClock clock;
    private final Map<Long, Long> offsets = new TreeMap<>();
    private Supplier<? extends Collection<Long>> voters = List::of;
    private BiPredicate<Long, Call> sender = (_, _) -> false;
    // This node's wall-clock time minus its monotonic time, in milliseconds, or NONE if the difference must be
    // measured again. reference and agreed are also offsets from the monotonic time.
    private long own = NONE;
    private long reference = NONE;
    private long agreed = NONE;
    private long updatedAt;
    private long queriedAt;
    private long warnAt = NONE;
    private volatile long skew;
    private final AtomicLong limited = new AtomicLong();

    ClockGuard(MusterConfig config, NodeEnvironment environment) {
        this.id = config.node().id();
        this.self = NodeKey.of(id);
        this.maxSkew = config.get(ClusterKeys.CLOCK_MAX_SKEW).toMillis();
        this.environment = environment;
        this.origin = environment.nanoTime();
        this.clock = new TrustedClock(environment, Duration.ofMillis(maxSkew), config.get(ClusterKeys.CLOCK_STEP_WAIT));
    }

    /** Returns the node's time of day. Thread-safe. */
    public TrustedClock clock() {
        return clock;
    }

    /**
     * Sets the source of the current voters' keys and the function that sends clock queries. Must be called before the
     * event loop starts.
     */
    public void begin(Supplier<? extends Collection<Long>> currentVoters, BiPredicate<Long, Call> bulkLane) {
        voters = currentVoters;
        sender = bulkLane;
    }

    private long monotonic() {
        return Math.floorDiv(environment.nanoTime() - origin, 1_000_000);
    }

    /**
     * Returns the wall-clock time to report to peers. It is at least 1, because 0 means that a node reports no time.
     */
    long reported() {
        return Math.max(1, clock.millis());
    }

    /**
     * Stores the wall-clock time that a peer has reported, for comparison with this node's clock. If {@code millis} is
     * 0, forgets the peer's time.
     */
    void note(long peer, long millis) {
        if (offsets.size() >= PEERS_MAX) {
            offsets.keySet().retainAll(voters.get());
        }
        if (millis == 0) {
            offsets.remove(peer);
        } else {
            offsets.put(peer, millis - monotonic());
        }
        own = NONE;
    }

    /** Replies to a peer's query for this node's wall-clock time, or records the time in a peer's response. */
    public void received(long peer, DirectCall.Clock call) {
        if (!offsets.containsKey(peer)) {
            return;
        }
        long roundTrip = monotonic() - (call.token() - origin);
        if (!call.response()) {
            var _ = sender.test(peer, new DirectCall.Clock(call.token(), true, reported()));
        } else if (roundTrip >= 0 && roundTrip <= Math.max(UPDATE_MILLIS, maxSkew / 3)) {
            // Ignores a late response, such as one delayed by a pause, which would make the peer's clock look slow.
            note(peer, call.millis());
        }
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public long millis() {
        long wall = clock.millis();
        long now = monotonic();
        if (own == NONE || Math.abs(wall - now - own) > maxSkew / 2) {
            update(wall, now);
        }
        long bound = now + reference + maxSkew;
        if (wall <= bound) {
            return wall;
        }
        limited.incrementAndGet();
        return bound;
    }

    private void update(long wall, long now) {
        own = wall - now;
        updatedAt = now;
        List<Long> known = new ArrayList<>();
        for (long voter : voters.get()) {
            Long offset = voter == self ? Long.valueOf(own) : offsets.get(voter);
            if (offset != null) {
                known.add(offset);
            }
        }
        if (known.size() < 2) {
            reference = known.isEmpty() ? own : known.getFirst();
        } else {
            known.sort(null);
            reference = Math.clamp(agreed, known.get((known.size() - 1) / 2), known.get(known.size() / 2));
            agreed = reference;
        }
        clock.noteVoters(now + reference);
        skew = own + clock.ignoredStep() - reference;
    }

    /**
     * Periodically asks the voters for their wall-clock times, and logs a warning if this node's clock keeps differing
     * from their median by more than the allowed skew.
     */
    void tick() {
        long now = monotonic();
        if (now - updatedAt < UPDATE_MILLIS) {
            return;
        }
        update(clock.millis(), now);
        boolean wrong = Math.abs(skew) > maxSkew;
        // The other clocks may have jumped too, so a node that disagrees asks at every update.
        if (wrong || now - queriedAt >= maxSkew / 3) {
            queriedAt = now;
            for (long voter : voters.get()) {
                if (offsets.containsKey(voter)) {
                    var _ = sender.test(voter, new DirectCall.Clock(origin + now, false, reported()));
                }
            }
        }
        if (!wrong) {
            warnAt = NONE;
        } else if (warnAt == NONE) {
            warnAt = now + WARN_AFTER_MILLIS;
        } else if (now >= warnAt) {
            warnAt = now + WARN_AGAIN_MILLIS;
            LOG.log(Level.WARNING, warning());
        }
    }

    private String warning() {
        if (clock.ignoredStep() > 0) {
            return NodeCodes.CLOCK_DIFFERS + " the clock of node " + id + " has jumped " + clock.ignoredStep()
                    + " ms ahead. Log time ignores that for muster.clock.step-wait. Correct the clock, or run"
                    + " 'muster clock accept' if it is right";
        }
        return NodeCodes.CLOCK_DIFFERS + " the clock of node " + id + " is " + Math.abs(skew) + " ms "
                + (skew > 0 ? "ahead of" : "behind")
                + " the median of the voters, and muster.clock.max-skew is " + maxSkew
                + " ms. While this node leads, log time "
                + (skew > 0 ? "follows the median" : "stands still") + ". Synchronize the clocks of all nodes";
    }

    /**
     * Returns the milliseconds by which this node's wall clock is ahead of the median of the voters' clocks.
     * Thread-safe.
     */
    public long skewMillis() {
        return skew;
    }

    /**
     * Returns the number of entries whose timestamp was capped because this node's clock was too far ahead.
     * Thread-safe.
     */
    public long limitedEntries() {
        return limited.get();
    }
}
