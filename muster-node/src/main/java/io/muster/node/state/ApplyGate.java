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
import java.util.concurrent.atomic.AtomicReference;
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
public final class ApplyGate {

    /** The detail of a failure that a {@link Marker} has reported. */
    public static final String ENDED_PROCESSES = "two processes have ended in the write";

    private static final int DECISIONS_KEPT = 4096;
    private static final long BLOCKING_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SLOW_NANOS = Duration.ofSeconds(5).toNanos();

    /** The time reserved for storing a promise before the liveness probe fails, which may end the process at once. */
    private static final long MARGIN_NANOS = Duration.ofMillis(500).toNanos();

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
    private final long limitNanos;
    private final AtomicReference<@Nullable Entry> running = new AtomicReference<>();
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
    private @Nullable Thread applier;
    private volatile @Nullable Stop stop;
    private volatile @Nullable CompletableFuture<Boolean> cleaned;
    private volatile @Nullable String unready;
    private volatile @Nullable String warning;
    private volatile long warningUntil;

    // The number of batches begun, which tells two runs of the same entry apart. Only the applier writes it.
    private volatile int batches;
    private volatile long blocking;
    private volatile long slow;
    private volatile long overdueAt;
    private volatile boolean overtaken;

    // The running entry that {@code observe} last saw. This and the next two fields are confined to the event loop.
    private long observed;
    private int observedBatch;
    private long observedAt;

    private ApplyGate(EntryId stored, CommandHandler handler, LongSupplier nanoTime, Duration limit) {
        this.limitNanos = limit.toNanos();
        this.stored = stored;
        this.nanoTime = nanoTime;
        this.repeats = new RepeatedWrites(handler, nanoTime);
    }

    /**
     * Returns an open gate.
     *
     * @param stored the end of the log when this process started
     * @param limit how long a write may run
     * @param recovery see {@link Recovery#open}
     */
    public static ApplyGate open(
            EntryId stored,
            CommandHandler handler,
            LongSupplier nanoTime,
            Duration limit,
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
        if (noted.index() != 0 && noted.index() <= last) {
            withdrawNote();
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

    /** Records a committed decision to void writes. The applier skips those writes once it is told to resume. */
    public synchronized void decide(VoidDecision decision) {
        decisions.put(decision.content().first(), decision);
        lastDecided = decisions.lastKey();
        if (decisions.size() > DECISIONS_KEPT) {
            decisions.pollFirstEntry();
        }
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
    ReplicaStanding.@Nullable Kind standing() {
        Entry entry = running.get();
        if (stop == null && (entry == null || entry.index() != blocking)) {
            return null;
        }
        return overtaken ? ReplicaStanding.Kind.OVERTAKEN : ReplicaStanding.Kind.STOPPED;
    }

    /** Records whether another replica has applied the write at which the group has stopped. */
    public void overtaken(boolean now) {
        overtaken = now;
    }

    /** Returns the nanoseconds after which the write that {@link #stuck} returns must be given up. */
    public long nanosLeft() {
        Entry entry = running.get();
        return entry != null && entry.index() == slow ? overdueAt - nanoTime.getAsLong() : Long.MAX_VALUE;
    }

    /** Returns the entry that the applier is running, or null. */
    public @Nullable Entry running() {
        return running.get();
    }

    /** Returns the running entry if it has run for long or has been promised, and otherwise null. */
    public @Nullable Entry stuck() {
        Entry entry = running.get();
        return entry != null && entry.kind() == EntryKind.COMMAND && (entry.index() == slow || isPromised(entry.id()))
                ? entry
                : null;
    }

    /** Returns whether the state holds the partial effects of a write, so that it must not be read or saved. */
    public boolean isDirty() {
        return cleaned != null;
    }

    /** Returns a future that completes when the state is no longer dirty, or null if it is not. */
    @Nullable
    CompletableFuture<Boolean> cleaned() {
        return cleaned;
    }

    /** Interrupts the applier if it runs a promised write. Its batch is discarded, whatever the write does then. */
    public synchronized void interrupt(EntryId write) {
        Entry entry = running.get();
        if (applier != null && entry != null && entry.id().equals(write) && isPromised(write)) {
            applier.interrupt();
        }
    }

    /** Notifies the {@code Recovery} while one entry has run for too long. The event loop calls this periodically. */
    public void observe(long now) {
        Entry entry = running.get();
        long index = entry == null || entry.kind() != EntryKind.COMMAND ? 0 : entry.index();
        if (index != observed || batches != observedBatch) {
            observed = index;
            observedBatch = batches;
            slow = 0;
            observedAt = now;
        }
        blocking = now - observedAt >= BLOCKING_NANOS ? index : 0;
        if (index != 0 && now - observedAt >= Math.min(SLOW_NANOS, limitNanos / 2)) {
            overdueAt = observedAt + limitNanos - Math.min(MARGIN_NANOS, limitNanos / 10);
            slow = index;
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

    /** Returns how many of the entries may run before the group must stop. */
    synchronized int admitted(List<Entry> entries) {
        long first = entries.getFirst().index();
        Stop known = stop;
        long limit = known == null ? Long.MAX_VALUE : known.entry.index();
        if (!promises.isEmpty() || !announced.isEmpty()) {
            for (Entry entry : entries) {
                if (isPromised(entry.id()) && !isVoided(entry.index())) {
                    limit = Math.min(limit, entry.index());
                }
            }
        }
        return isDirty() ? 0 : Math.clamp(limit - first, 0, entries.size());
    }

    private boolean isVoided(long index) {
        return decisions.containsKey(index);
    }

    /** Stops the group before a promised entry, unless it is stopped there already. */
    void onHeld(Entry entry, Payload members) {
        Stop known = stop;
        if (known == null || (!isDirty() && entry.index() < known.entry.index())) {
            stop = new Stop(entry, entry.index() - 1, members, null, nanoTime.getAsLong());
            attention.run();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // It has one writer.
    synchronized void beginBatch() {
        batches++;
        slow = 0;
        blocking = 0;
        applier = Thread.currentThread();
    }

    void beginEntry(Entry entry) {
        running.lazySet(entry);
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

    /**
     * Ends a batch that has run.
     *
     * @param replica whether the handler holds the state, so that the batch makes it visible
     * @throws WriteFailedException if a write of the batch has been promised meanwhile
     */
    synchronized void endBatch(List<Entry> batch, boolean replica) {
        if (replica && noted.index() != 0 && noted.index() <= batch.getLast().index()) {
            withdrawNote();
        }
        int admitted = admitted(batch);
        if (admitted < batch.size()) {
            throw new WriteFailedException(batch.get(admitted).index(), "the write was given up", null, null);
        }
        leave();
        onVisible(replica ? batch.getLast().index() : 0);
        if (!announced.isEmpty()) {
            announced.headMap(batch.getLast().index(), true).clear();
        }
    }

    private void withdrawNote() {
        try {
            eraseNote.run();
            noted = EntryId.ZERO;
        } catch (UncheckedIOException e) {
            // The note could not be erased, so a promise must keep it true: the write may never become visible.
            promise(noted);
        }
    }

    private void leave() {
        applier = null;
        running.lazySet(null);
        if (marker != null) {
            marker.end();
        }
    }

    /** Stops the group, because an entry has left the state dirty. */
    void onFailed(Entry entry, long applied, Payload members, WriteFailedException failure) {
        synchronized (this) {
            leave();
            cleaned = new CompletableFuture<>();
            stop = new Stop(entry, applied, members, failure, nanoTime.getAsLong());
        }
        Thread.interrupted();
        attention.run();
    }

    /** Records that the handler holds the state at an index, which was rebuilt or restored. */
    void onClean(long index, boolean replica) {
        CompletableFuture<Boolean> waiting;
        synchronized (this) {
            onVisible(replica ? index : 0);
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

    /** Ends the stop if its write has been voided and the state is clean. */
    synchronized void resume() {
        Stop known = stop;
        boolean ends =
                known != null && !isDirty() && (isVoided(known.entry.index()) || VoidDecision.of(known.entry) != null);
        stop = ends ? null : known;
    }

    /** Ends the stop of a group that is deleted. */
    void onDeleted() {
        stop = null;
    }
}
