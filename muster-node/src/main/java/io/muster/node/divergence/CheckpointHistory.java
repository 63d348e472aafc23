package io.muster.node.divergence;

import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.CopyBudget;
import io.muster.codec.StateFindings;
import io.muster.inspect.Inspectable;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the checkpoints of one replica and keeps the latest ones.
 *
 * <p>The log decides where a checkpoint falls, so all replicas choose the same indexes without communication: at the
 * first entry of each second of log time, and at fixed multiples of the index. A replica whose state digest is
 * expensive computes it only every 2^n seconds of log time. Replicas with a cheaper digest also compute theirs at those
 * points.
 *
 * <p>That only saves messages. If log time stands still or the state is large, {@link ComparisonRounds} adds
 * checkpoints.
 */
final class CheckpointHistory {
    static final int KEPT = 16;

    /**
     * The pause between two hashes of the whole state, as a multiple of the time that one hash takes. The thread that
     * applies entries thus spends at most about 2% of its time on hashing.
     */
    private static final int COST_RATIO = 50;

    /**
     * The time of a digest above which it is taken much less often, unless the replicas are known to differ.
     */
    private static final long EXPENSIVE_NANOS = 100_000_000L;

    private static final int EXPENSIVE_RATIO = 600;

    /** The routine pause as a multiple of the time for which a digest holds calls. It spares their 99th percentile. */
    private static final int HOLD_RATIO = 200;

    /** How much later than usual a checkpoint may be before a round replaces it. */
    private static final long LATE_NANOS = 3_000_000_000L;

    /** The shortest pause between two routine turns of a large state. */
    private static final long TURN_PAUSE_NANOS = 30_000_000_000L;

    /**
     * The time after a load in which a large state is hashed only if urgent. It still equals its source, and the node
     * is busy with its first calls.
     */
    private static final long SETTLING_NANOS = 30_000_000_000L;

    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /**
     * A checkpoint of the local replica, that is, its hashes at one log index. {@code trail} has a result hash for each
     * entry since the previous checkpoint, and is used to find the first entry at which two replicas differ. {@code
     * explainedTo} lists the peers that have already been sent the trail.
     */
    record Own(Checkpoint checkpoint, ResultTrail trail, Set<Long> explainedTo) {}

    private final DivergenceContext context;
    private final ComparedState state;
    private final TreeMap<Long, Own> kept = new TreeMap<>();
    private ResultTrail trail = new ResultTrail(0);
    private long second;
    // Whether a write has run since the last digest and since the last checkpoint, and when the first one ran.
    private boolean undigested;
    private long undigestedSince;
    private boolean unreported;
    private long unreportedSince;

    private final SnapshotWarnings snapshots;
    private long digestedAt;
    private long restartedAt;
    private long inspectedIndex;
    private long nextInspection;
    private final PauseEstimate hold = PauseEstimate.ofDigests(this::bytes);
    // The elapsed time of the last digest on any thread, and that time without a single outlier.
    private long lastNanos;
    private long usualNanos;
    private long sizedIndex = -1;
    private boolean hashedLater;
    private int sharers = 1;
    private boolean suspicious;
    private boolean requested;
    private boolean hurried;

    private @Nullable Pending pending;

    /** A checkpoint whose digest another thread computes. The digest is null if that has failed. */
    private record Pending(Own own, long began, CompletableFuture<@Nullable Long> digest, AtomicLong endedAt) {}

    CheckpointHistory(DivergenceContext context, ComparedState state) {
        this.context = context;
        this.state = state;
        this.digestedAt = context.now();
        this.nextInspection = digestedAt;
        this.restartedAt = digestedAt - SETTLING_NANOS;
        this.snapshots = new SnapshotWarnings(context.group());
    }

    /**
     * Discards the hashes kept for comparison with other replicas. Called after this replica's state has been replaced.
     */
    void restart(long logMillis) {
        kept.clear();
        sizedIndex = -1;
        undigested = false;
        unreported = false;
        pending = null;
        restartedAt = context.now();
        trail = new ResultTrail(state.lastIndex());
        second = logMillis / 1_000;
    }

    /**
     * Sets the factors that determine how often this replica hashes its whole state for comparison with other replicas.
     *
     * @param groups the number of groups whose entries are applied on the same thread
     * @param differs whether replicas are known to differ or a rollout has just ended, which justifies hashing even if
     *     it is slow
     */
    void pace(int groups, boolean differs) {
        sharers = groups;
        suspicious = differs;
    }

    /**
     * Records the result hash of an entry that was just applied. If replicas compare their hashes at this entry's
     * index, returns a new checkpoint with the local hashes. Otherwise returns null.
     *
     * @param compared whether there is a peer to compare with
     */
    @Nullable
    Own add(long resultHash, long portable, String method, long logMillis, boolean compared) {
        trail.add(resultHash, portable, method);
        if (resultHash != 0 && !(undigested && unreported)) {
            undigestedSince = undigested ? undigestedSince : context.now();
            unreportedSince = unreported ? unreportedSince : context.now();
            undigested = true;
            unreported = true;
        }
        long before = second;
        second = logMillis / 1_000;
        if (second == before && state.lastIndex() % ResultTrail.ENTRIES_MAX != 0) {
            return null;
        }
        int level = Long.SIZE - Long.numberOfLeadingZeros(pauseNanos() / SECOND_NANOS);
        // Check the real time too, because a replay passes through log time much faster than the clock.
        boolean digest = compared
                && second >> level != before >> level
                && context.now() - digestedAt >= pauseNanos() / 2
                && !size().takesTurns()
                && !isSparing();
        return cut(compared, digest);
    }

    /** Ends the trail at the last entry, and returns its checkpoint if there is a peer to compare with. */
    @Nullable
    Own cut(boolean compared, boolean digest) {
        Own own = compared ? take(digest) : null;
        trail = new ResultTrail(state.lastIndex());
        return own;
    }

    /** Hashes the state at the marker of a round. Returns the checkpoint, unless another thread completes it. */
    @Nullable
    Own takeForRound() {
        Own last = at(state.lastIndex());
        if (last == null || last.checkpoint.state() != null) {
            return null;
        }
        requested = true;
        return digestLater(last) ? null : keep(withDigest(last, digest()));
    }

    /** Returns what a digest of the current state would cost. */
    ComparisonRounds.Size size() {
        resize();
        if (hold.isLong()) {
            return ComparisonRounds.Size.LARGE;
        }
        return hashedLater ? ComparisonRounds.Size.BACKGROUND : ComparisonRounds.Size.SMALL;
    }

    private void resize() {
        if (sizedIndex != state.lastIndex()) {
            sizedIndex = state.lastIndex();
            hold.resize();
            hashedLater = isHashedLater();
        }
    }

    private boolean isHashedLater() {
        return Boolean.TRUE.equals(
                attempt(lease(), HandlerTraits.of(state.handler()).state()::isHashedLater));
    }

    private CopyBudget.Lease lease() {
        return context.metrics().copyBudget().lease();
    }

    long costNanos() {
        return Math.max(usualNanos, hold.nanos());
    }

    /** Returns by how many nanoseconds the digest of a changed state is late, or 0. */
    long overdueNanos() {
        long usual = hold.isLong()
                ? Math.max(TURN_PAUSE_NANOS, usualNanos * EXPENSIVE_RATIO * sharers)
                : LATE_NANOS + 2 * pauseNanos();
        boolean settles = hashedLater && context.now() - restartedAt < SETTLING_NANOS;
        return undigested && pending == null && !settles ? Math.max(0, context.now() - undigestedSince - usual) : 0;
    }

    /** Returns whether results have waited too long for a checkpoint. */
    boolean hasUnreportedResults() {
        return unreported && context.now() - unreportedSince > LATE_NANOS;
    }

    boolean isRequested() {
        return requested;
    }

    boolean isPending() {
        return pending != null;
    }

    /** Returns whether {@link #takeIdle} would hash the state. */
    boolean isIdleDigestDue() {
        return pending == null && context.now() - digestedAt >= Math.max(SECOND_NANOS, hurried ? 0 : pauseNanos());
    }

    /**
     * Hashes the state of a group that receives no writes, and returns the hashes to compare with other replicas.
     * Returns null if the state was hashed too recently or the hashes have not changed.
     *
     * @param repeats whether to return unchanged hashes too, while this replica or a peer knows of a difference
     */
    @Nullable
    Own takeIdle(boolean repeats) {
        if (!isIdleDigestDue()) {
            return null;
        }
        hurried = false;
        Own last = latest();
        if (last == null || last.checkpoint.index() != state.lastIndex()) {
            return take(true);
        }
        // Resend unchanged hashes, because a peer that has restarted or lost a message would otherwise not answer.
        boolean wanted = repeats && (suspicious || requested);
        if (digestLater(last)) {
            return null;
        }
        Own fresh = withDigest(last, digest());
        return fresh.checkpoint.equals(last.checkpoint) && !wanted ? null : keep(fresh);
    }

    private static Own withDigest(Own own, @Nullable Long digest) {
        Checkpoint old = own.checkpoint;
        return new Own(
                new Checkpoint(old.index(), old.from(), old.results(), digest, null, old.portable()),
                own.trail,
                new HashSet<>());
    }

    /** Returns the checkpoint whose digest another thread has finished since the last call, or null. */
    @Nullable
    Own takeFinished() {
        Pending ended = pending;
        if (ended == null || !ended.digest.isDone()) {
            return null;
        }
        pending = null;
        onDigested(ended.began, ended.endedAt.get());
        return keep(withDigest(ended.own, ended.digest.resultNow()));
    }

    /**
     * Begins a digest on another thread, unless one is under way. Returns false if the state is small.
     */
    private boolean digestLater(Own own) {
        if (pending != null) {
            return true;
        }
        long began = context.now();
        Inspectable handler = HandlerTraits.of(state.handler()).state();
        boolean urgent = suspicious || requested;
        if (!isHashedLater()) {
            return false;
        }
        LongSupplier held = context.stopwatch().get();
        CopyBudget.Lease copy = lease();
        LongSupplier frozen =
                urgent || began - restartedAt >= SETTLING_NANOS ? attempt(copy, handler::freezeDigest) : null;
        if (frozen != null) {
            onHeld(held.getAsLong());
            Pending begun = new Pending(own, began, new CompletableFuture<>(), new AtomicLong());
            pending = begun;
            undigested = false;
            context.background().execute(() -> {
                Long digest = attempt(frozen::getAsLong);
                copy.release();
                begun.endedAt.set(context.now());
                begun.digest.complete(digest);
            });
        } else {
            copy.release();
        }
        return true;
    }

    /** Lifts the restrictions on an expensive state for one digest, because a peer has seen a difference. */
    void requestDigest() {
        requested = true;
    }

    /** Lets {@code takeIdle} compute its next digest without the usual cost-based pause, however expensive it is. */
    void hurry() {
        hurried = true;
    }

    /** Returns how long the last digest took. */
    long lastCostNanos() {
        return Math.max(lastNanos, hold.nanos());
    }

    @Nullable
    Own at(long index) {
        return kept.get(index);
    }

    @Nullable
    Own latest() {
        return kept.isEmpty() ? null : kept.lastEntry().getValue();
    }

    private long pauseNanos() {
        long forCallers = suspicious || requested ? 0 : Math.min(usualNanos, hold.nanos()) * HOLD_RATIO;
        return Math.max(forCallers, usualNanos * (isSparing() ? EXPENSIVE_RATIO : COST_RATIO) * sharers);
    }

    private boolean isSparing() {
        return usualNanos > EXPENSIVE_NANOS && !suspicious && !requested;
    }

    /** Estimates the bytes that a digest must hash on the applier, while calls wait. */
    private long bytes() {
        Long bytes = attempt(
                lease(),
                () -> HandlerTraits.of(state.handler()).state().stateObjects().stream()
                        .mapToLong(each -> each.state().bytesHashedAtOnce(each.instance()))
                        .sum());
        return bytes == null ? 0 : bytes;
    }

    private Own take(boolean digest) {
        unreported = false;
        Own own = new Own(trail.checkpoint(null), trail, new HashSet<>());
        return keep(digest && !digestLater(own) ? withDigest(own, digest()) : own);
    }

    private Own keep(Own own) {
        kept.put(own.checkpoint.index(), own);
        evict(kept, Own::checkpoint);
        return own;
    }

    /**
     * Drops the oldest checkpoint if there are too many. The latest one with a state digest is always kept, because a
     * peer's checkpoint for that index may arrive late.
     */
    static <T> void evict(NavigableMap<Long, T> byIndex, Function<T, Checkpoint> checkpoint) {
        if (byIndex.size() > KEPT) {
            long oldest = byIndex.firstKey();
            boolean stays = byIndex.entrySet().stream()
                    .allMatch(each -> (checkpoint.apply(each.getValue()).state() != null) == (each.getKey() == oldest));
            byIndex.remove(stays ? byIndex.higherKey(oldest) : Long.valueOf(oldest));
        }
    }

    /**
     * Checks a changed state for values that a snapshot could not preserve, if a check is due. This covers states that
     * are rarely or never hashed, because they are large or have no peer.
     */
    void inspectIfDue() {
        long began = context.now();
        if (inspectedIndex == state.lastIndex() || began - nextInspection < 0) {
            return;
        }
        inspectedIndex = state.lastIndex();
        try (StateFindings findings = StateFindings.ofInspection()) {
            if (HandlerTraits.of(state.handler()).state().boundedDigest().isPresent()) {
                snapshots.onInspection(findings);
            }
        } catch (Throwable e) {
            LOG.log(Level.DEBUG, () -> "the inspection of group " + context.group() + " failed", e);
        }
        nextInspection = began + Math.max(SECOND_NANOS, (context.now() - began) * COST_RATIO * sharers);
    }

    SnapshotWarnings snapshots() {
        return snapshots;
    }

    /**
     * Returns the digest of the state, or null if it fails. The state is also inspected, so that a value that a
     * snapshot cannot keep is reported long before the next one.
     */
    @Nullable
    Long digest() {
        LongSupplier held = context.stopwatch().get();
        long began = context.now();
        Long digest = attempt(() -> {
            try (StateFindings findings = StateFindings.ofInspection()) {
                long hash = state.handler().comparedDigest();
                snapshots.onInspection(findings);
                inspectedIndex = state.lastIndex();
                nextInspection = began + SECOND_NANOS;
                return hash;
            }
        });
        undigested = false;
        onHeld(held.getAsLong());
        onDigested(began, context.now());
        return digest;
    }

    private <T> @Nullable T attempt(CopyBudget.Lease copy, Supplier<T> capture) {
        return attempt(() -> copy.capture(capture));
    }

    private <T> @Nullable T attempt(Supplier<@Nullable T> digest) {
        try {
            return digest.get();
        } catch (Throwable e) {
            LOG.log(
                    Level.WARNING,
                    () -> "the digest of group " + context.group() + " failed; only results are compared",
                    e);
            return null;
        }
    }

    private void onHeld(long nanos) {
        resize();
        hold.record(nanos);
    }

    private void onDigested(long began, long ended) {
        requested = false;
        digestedAt = ended;
        long nanos = ended - began;
        usualNanos = nanos > SECOND_NANOS ? nanos : Math.min(nanos, lastNanos);
        lastNanos = nanos;
    }
}
