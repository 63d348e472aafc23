package io.muster.node.state;

import io.muster.apply.HeapReserve;
import io.muster.apply.VoidDecision;
import io.muster.apply.WriteFailedException;
import io.muster.node.call.RepeatedWrites;
import io.muster.node.standing.ReplicaStanding;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which entries the applier may apply in a group whose writes can be voided, and tracks which results have
 * become visible.
 *
 * <p>A batch passes the gate twice: before it runs, and before its results become visible. Before a write is voided,
 * replicas <em>promise</em> never to make it visible. The two checks ensure that a promise is either refused or kept,
 * even while that write runs. Thread-safe.
 */
public final class ApplyGate extends ApplyGuard {

    /** The detail of a failure that a {@link Marker} has reported. */
    public static final String ENDED_PROCESSES = "two processes have ended in the write";

    private static final int DECISIONS_KEPT = 4096;

    /** What has stopped a group. */
    public enum Cause {
        /** The write has not run, because this replica has promised never to make it visible. */
        PROMISED,
        /** The write has not run, because this replica cannot decode it. The state is intact. */
        REJECTED,
        /** The write has thrown an error, or has run although it is voided. */
        FAILED,
        /**
         * This replica has ended the write, because it expected a void or another replica's state. It may run again.
         */
        ABANDONED,
        /** This replica has ended the write long after its time limit. Only the next process runs it again. */
        TIMED_OUT
    }

    /**
     * Why the group applies nothing.
     *
     * @param entry the entry that the applier may not pass
     * @param applied the applied index when the group stopped
     * @param members the membership at that index
     * @param failure what the entry did on this replica, or null if it was not run because of a promise
     * @param since when the group stopped, on the monotonic clock
     */
    public record Stop(
            Entry entry,
            long applied,
            Payload members,
            Cause cause,
            @Nullable WriteFailedException failure,
            long since) {}

    /** The component that gets a node's stopped groups running again. Any thread may call its methods. */
    public interface Recovery {

        /**
         * Restores into a new gate what earlier processes have recorded. Returns the callback that the gate runs when
         * the group stops or a write runs too long.
         */
        Runnable open(String group, int id, ApplyGate gate);
    }

    /**
     * Records which replayed write is running, so that the next process knows if this one has died in it. Only the
     * applier calls its methods.
     */
    public interface Marker {

        /** Records that a write begins. Returns false if it must not run, because earlier processes have died in it. */
        boolean begin(EntryId write);

        /** Records that no write runs. */
        void end();
    }

    private final EntryId stored;
    private final LongSupplier nanoTime;
    private final RepeatedWrites repeats;
    private final WriteTimer timer;
    private Runnable attention = () -> {};
    private @Nullable Marker marker;

    // The term of each write that this replica has promised never to make visible, by the write's index.
    private final TreeMap<Long, Long> promises = new TreeMap<>();
    // The term of each logged entry that voids a write not applied yet, by the index of that write.
    private final TreeMap<Long, Long> announced = new TreeMap<>();
    private final TreeMap<Long, VoidDecision> decisions = new TreeMap<>();
    private volatile long lastDecided;
    private long visible;
    private EntryId noted = EntryId.ZERO;
    private Runnable eraseNote = () -> {};
    private volatile EntryId voted = EntryId.ZERO;
    private @Nullable Thread applier;
    private List<Entry> batch = List.of();
    // The entry because of which the running batch must be discarded, or 0, and the reason.
    private volatile long discardedAt;
    private Cause discardCause = Cause.ABANDONED;
    private @Nullable Stop retried;
    private volatile @Nullable Stop stop;
    private volatile @Nullable CompletableFuture<Boolean> cleaned;
    private volatile @Nullable String unready;
    private volatile @Nullable String warning;
    private volatile long warningUntil;

    private volatile boolean overtaken;

    private ApplyGate(EntryId stored, CommandHandler handler, LongSupplier nanoTime, @Nullable Duration limit) {
        this.timer = new WriteTimer(limit);
        this.stored = stored;
        this.nanoTime = nanoTime;
        this.repeats = new RepeatedWrites(handler, nanoTime);
    }

    /**
     * Returns an open gate.
     *
     * @param stored the end of the log when this process started
     * @param limit how long a write may run, or null for no limit
     * @param recovery see {@link Recovery#open}
     */
    public static ApplyGate open(
            EntryId stored,
            CommandHandler handler,
            LongSupplier nanoTime,
            @Nullable Duration limit,
            Function<ApplyGate, Runnable> recovery) {
        ApplyGate gate = new ApplyGate(stored, handler, nanoTime, limit);
        HeapReserve.fill();
        gate.attention = recovery.apply(gate);
        return gate;
    }

    /** Sets the marker that records each replayed write. Only {@link Recovery#open} calls this method. */
    public void markWith(Marker replayed) {
        marker = replayed;
    }

    public RepeatedWrites repeats() {
        return repeats;
    }

    /**
     * Records that a note on disk certifies that no process has made {@code write} visible.
     *
     * @param erase removes the note; the gate runs it before the write becomes visible
     */
    public synchronized void onNoted(EntryId write, Runnable erase) {
        noted = write;
        eraseNote = erase;
    }

    /**
     * Runs {@code store} to note on disk that {@code write} was never visible, if that is certain. Later processes can
     * then be certain too.
     */
    public synchronized void note(EntryId write, Runnable store, Runnable erase) {
        if (wasNeverVisible(write)) {
            if (noted.index() == 0 || write.index() < noted.index()) {
                // A note whose storing fails may still reach the disk.
                onNoted(write, erase);
            }
            store.run();
            onNoted(write, erase);
        }
    }

    /** Returns whether an entry was in the log when this process started. */
    public boolean isReplayed(EntryId entry) {
        return entry.index() <= stored.index() && entry.term() <= stored.term();
    }

    /** Returns whether it is certain that no process with this data directory has made a write visible. */
    public synchronized boolean wasNeverVisible(EntryId write) {
        return write.index() > visible && (!isReplayed(write) || write.equals(noted));
    }

    /** Returns whether this process has made the state at an index visible. */
    public synchronized boolean isVisible(long index) {
        return index <= visible;
    }

    /**
     * Promises that this process will never make a write visible by running it. Returns false if it is already visible.
     */
    public synchronized boolean promise(EntryId write) {
        if (write.index() <= visible) {
            return false;
        }
        promises.put(write.index(), write.term());
        return true;
    }

    /**
     * Marks the writes up to {@code last}, which a standby has replayed, as visible. Returns false, and marks
     * none, if one of them may still be voided.
     *
     * @param voided accepts the indexes that the replay has skipped, or that its snapshot covers
     */
    public synchronized boolean claim(long last, LongPredicate voided) {
        if (noted.index() != 0 && noted.index() <= last && !withdrawNote()) {
            return false;
        }
        boolean free = Stream.of(promises, announced)
                .flatMap(writes -> writes.headMap(last, true).keySet().stream())
                .allMatch(voided::test);
        onVisible(free ? last : 0);
        return free;
    }

    public synchronized boolean isPromised(EntryId write) {
        return promises.getOrDefault(write.index(), -1L) == write.term()
                || announced.getOrDefault(write.index(), -1L) >= write.term();
    }

    /**
     * Treats a write as promised, because an entry that voids it has reached the log. That entry need not be committed.
     */
    public synchronized void announce(VoidDecision proposed) {
        if (proposed.content().first() > visible) {
            announced.merge(proposed.content().first(), proposed.at().term(), Math::max);
        }
    }

    /**
     * Records a committed decision to void writes. The applier skips those writes once it is told to resume. A batch
     * that began without the decision is discarded.
     */
    public synchronized void decide(VoidDecision decision) {
        long first = decision.content().first();
        if (decisions.put(first, decision) == null) {
            discard(first, Cause.ABANDONED);
        }
        lastDecided = decisions.lastKey();
        if (decisions.size() > DECISIONS_KEPT) {
            decisions.pollFirstEntry();
        }
    }

    private void discard(long index, Cause cause) {
        if (discardedAt == 0 && batch.stream().anyMatch(entry -> entry.index() == index)) {
            discardCause = cause;
            discardedAt = index;
        }
    }

    /** Records that a write has reached its time limit on this replica. That vote for a void binds no one. */
    public void vote(EntryId write) {
        voted = write;
    }

    public boolean hasVoted(EntryId write) {
        return voted.equals(write);
    }

    /** Returns the void decision whose first write is at {@code index}, or null if this process knows none. */
    public @Nullable VoidDecision decision(long index) {
        if (index > lastDecided) {
            return null;
        }
        synchronized (this) {
            return decisions.get(index);
        }
    }

    /** Returns why the group applies nothing, or null if it is not stopped. */
    public @Nullable Stop stop() {
        return stop;
    }

    /** Returns this replica's standing if the group has stopped or a write is blocking it, and otherwise null. */
    @Override
    ReplicaStanding.@Nullable Kind standing() {
        if (stop == null && !timer.isBlocking()) {
            return null;
        }
        if (overtaken) {
            return ReplicaStanding.Kind.OVERTAKEN;
        }
        return stop == null ? ReplicaStanding.Kind.BLOCKED : ReplicaStanding.Kind.STOPPED;
    }

    /** Records whether another replica has applied the write at which the group has stopped. */
    public void overtaken(boolean now) {
        overtaken = now;
    }

    public WriteTimer timer() {
        return timer;
    }

    /** Returns the entry that the applier is running, or null. */
    public @Nullable Entry running() {
        return timer.running();
    }

    /** Returns the running write if it has run for long or cannot become visible, and otherwise null. */
    public @Nullable Entry stuck() {
        Entry entry = running();
        return entry != null
                        && entry.kind() == EntryKind.COMMAND
                        && (timer.isSlow() || isAbandoned() || isPromised(entry.id()))
                ? entry
                : null;
    }

    /** Returns whether the state holds the partial effects of a write, so that it must not be read or saved. */
    @Override
    public boolean isDirty() {
        return cleaned != null;
    }

    /** Returns a future that completes when the state is no longer dirty, or null if it is not. */
    @Nullable
    CompletableFuture<Boolean> cleaned() {
        return cleaned;
    }

    /** Interrupts a write if it is running. Its batch is discarded, whatever the write does then. */
    public synchronized void abandon(EntryId write, Cause cause) {
        Entry entry = running();
        if (applier != null && entry != null && entry.id().equals(write)) {
            discard(write.index(), cause);
            applier.interrupt();
        }
    }

    /**
     * Abandons a write that blocks the applier, and runs a task in the applier's place. The applier cannot end its
     * batch meanwhile. Returns false, and does neither, if no write blocks it.
     */
    public synchronized boolean preempt(Runnable task) {
        Entry entry = running();
        if (entry == null || !timer.isBlocking()) {
            return false;
        }
        abandon(entry.id(), Cause.ABANDONED);
        task.run();
        return true;
    }

    /** Returns whether the running batch will be discarded. */
    public boolean isAbandoned() {
        return discardedAt != 0;
    }

    /** Lets the write of a stop run again once the applier is told to resume. A promise still prevents that. */
    public synchronized void retry(Stop ended) {
        retried = ended;
    }

    /** Notifies the {@code Recovery} while one entry has run for too long. The event loop calls this periodically. */
    public void observe(long now) {
        timer.observe(now);
        if (timer.isSlow()) {
            attention.run();
        }
    }

    /** Returns why the node is not ready, starting with an error code, or null. */
    public @Nullable String unready() {
        return unready;
    }

    public void unready(@Nullable String reason) {
        unready = reason;
    }

    /** Returns what the status says about a recent stop, or null. */
    public @Nullable String warning() {
        return warningUntil - nanoTime.getAsLong() > 0 ? warning : null;
    }

    public void warn(String text, Duration duration) {
        warningUntil = nanoTime.getAsLong() + duration.toNanos();
        warning = text;
    }

    @Override
    boolean stopsGroup() {
        return true;
    }

    @Override
    boolean checksFirst(Entry entry) {
        // A replayed write may be one that its key has answered. Only an operator could void it now.
        return !isReplayed(entry.id());
    }

    /** Returns how many of the entries may run before the group must stop. */
    @Override
    synchronized int admitted(List<Entry> entries) {
        long first = entries.getFirst().index();
        Stop known = stop;
        long limit = known == null ? Long.MAX_VALUE : known.entry.index();

        // A write that has failed or hung before begins a batch, so that it does not hold up the entries before it.
        limit = noted.index() > first ? Math.min(limit, noted.index()) : limit;
        return isDirty() ? 0 : Math.clamp(limit - first, 0, unpromised(entries));
    }

    /** Returns the number of entries before the first write that is promised and not voided yet. */
    private int unpromised(List<Entry> entries) {
        for (int i = 0; i < entries.size() && !(promises.isEmpty() && announced.isEmpty()); i++) {
            if (isPromised(entries.get(i).id()) && !isVoided(entries.get(i).index())) {
                return i;
            }
        }
        return entries.size();
    }

    private boolean isVoided(long index) {
        return decisions.containsKey(index);
    }

    /** Stops the group before a promised entry, unless it is stopped there already. */
    @Override
    void onHeld(Entry entry, Payload members) {
        Stop known = stop;
        if (known == null || (!isDirty() && entry.index() < known.entry.index())) {
            stop = new Stop(entry, entry.index() - 1, members, Cause.PROMISED, null, nanoTime.getAsLong());
            attention.run();
        }
    }

    /** Stops the group before a write that this replica cannot decode. */
    @Override
    void onRejected(Entry entry, Payload members, WriteFailedException failure) {
        stop = new Stop(entry, entry.index() - 1, members, Cause.REJECTED, failure, nanoTime.getAsLong());
        attention.run();
    }

    @Override
    synchronized void beginBatch(List<Entry> entries) {
        timer.beginBatch();
        batch = entries;
        applier = Thread.currentThread();
    }

    @Override
    void beginEntry(Entry entry) {
        timer.begin(entry);
        if (marker != null
                && entry.kind() == EntryKind.COMMAND
                && isReplayed(entry.id())
                && decision(entry.index()) == null) {
            if (!marker.begin(entry.id())) {
                throw new WriteFailedException(entry.index(), ENDED_PROCESSES, null, null);
            }
        } else if (marker != null) {
            marker.end();
        }
    }

    /** Stops the timer, because the application's code has returned. */
    @Override
    void endEntry() {
        timer.end();
        requireWanted();
    }

    private void requireWanted() {
        if (discardedAt != 0) {
            throw new WriteFailedException(discardedAt, "the write was given up", null, null);
        }
    }

    /**
     * Ends a batch whose first {@code count} entries have run.
     *
     * @param runsActiveRelease whether the handler holds the state, so that the batch makes it visible
     * @throws WriteFailedException if a write of the batch has been promised, voided or abandoned meanwhile
     */
    @Override
    synchronized void endBatch(int count, boolean runsActiveRelease) {
        long last = batch.getFirst().index() + count - 1;
        if (runsActiveRelease && noted.index() != 0 && noted.index() <= last && discardedAt == 0 && !withdrawNote()) {
            // The note says that its write was never visible, and must stay true.
            discard(noted.index(), Cause.ABANDONED);
        }
        int admitted = unpromised(batch);
        if (admitted < count) {
            discard(batch.get(admitted).index(), Cause.ABANDONED);
        }
        requireWanted();
        leave();
        onVisible(runsActiveRelease ? last : 0);
        if (!announced.isEmpty()) {
            announced.headMap(last, true).clear();
        }
    }

    /** Erases the note. Returns false if it remains, and its write is about to become visible for the first time. */
    private boolean withdrawNote() {
        try {
            eraseNote.run();
            noted = EntryId.ZERO;
            return true;
        } catch (UncheckedIOException e) {
            return noted.index() <= visible || isVoided(noted.index());
        }
    }

    private void leave() {
        applier = null;
        batch = List.of();
        discardedAt = 0;
        timer.end();
        if (marker != null) {
            marker.end();
        }
    }

    /** Stops the group, because an entry has left the state dirty. */
    @Override
    void onFailed(Entry entry, long applied, Payload members, WriteFailedException failure) {
        synchronized (this) {
            Cause cause = discardedAt == entry.index() ? discardCause : Cause.FAILED;
            leave();
            cleaned = new CompletableFuture<>();
            stop = new Stop(entry, applied, members, cause, failure, nanoTime.getAsLong());
        }
        Thread.interrupted();
        attention.run();
    }

    /** Records that the handler holds the state at an index, which was rebuilt or restored. */
    @Override
    void onClean(long index, boolean runsActiveRelease) {
        CompletableFuture<Boolean> waiting;
        synchronized (this) {
            onVisible(runsActiveRelease ? index : 0);
            waiting = cleaned;
            cleaned = null;
            Stop known = stop;
            stop = known != null && known.entry.index() <= index ? null : known;
        }
        if (waiting != null) {
            HeapReserve.fill();
            waiting.complete(true);
        }
    }

    private void onVisible(long index) {
        visible = Math.max(visible, index);
        if (!promises.isEmpty()) {
            promises.headMap(visible, true).clear();
        }
    }

    /** Ends the stop if the state is clean, and its write has been voided or may run again. */
    @Override
    synchronized void resume() {
        Stop known = stop;
        boolean ends = known != null
                && !isDirty()
                && (isVoided(known.entry.index()) || VoidDecision.of(known.entry) != null || known.equals(retried));
        stop = ends ? null : known;
    }

    /** Ends the stop of a group that is deleted. */
    @Override
    void onDeleted() {
        stop = null;
    }
}
