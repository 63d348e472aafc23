package io.muster.node.state;

import io.muster.ApplyHaltedException;
import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.NotReadyException;
import io.muster.ReadTimeoutException;
import io.muster.apply.ReplicatedState;
import io.muster.apply.WriteFailedException;
import io.muster.apply.entry.Applied;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.node.call.LockedSection;
import io.muster.node.divergence.ComparedState;
import io.muster.node.divergence.Comparison;
import io.muster.node.divergence.DivergenceContext;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.events.NoticeHub;
import io.muster.node.standing.PeerStandings;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.release.LocalRelease;
import io.muster.release.PreviousBuild;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one group and the lock that separates reads from applies.
 *
 * <p>The applier holds the lock exclusively and readers share it, so a bean may use a plain {@code HashMap}.
 */
public sealed class GroupStateMachine implements ComparedState permits WitnessState, ReleasedState {

    private final StateLock lock = new StateLock();
    private final SnapshotTurn turn = new SnapshotTurn(() -> MutableBytes.of(handler()));
    private final PeerStandings peers = new PeerStandings(this::isOnStandby);
    private final String group;
    private final CommandHandler handler;
    private final StateLoader loader;
    private final NoticeHub notices;
    private final ApplyCost cost;
    private final OverloadReport overload;
    // The messages that the commands of the current batch have published for subscribers. Applier thread only.
    private final List<NoticeHub.Notice> published = new ArrayList<>();
    // The application's state with the client sessions. Restoring a snapshot replaces it.
    private volatile ReplicatedState state;
    // The id of the last applied entry. Applier only.
    private EntryId last = EntryId.ZERO;
    private volatile Payload members = Payload.EMPTY;
    private final RestoredRange restoredRange = new RestoredRange();
    // The lowest applied index at which reads are allowed: the index at which this node last dropped its replica. A
    // pending read may already have been confirmed for that index, and must not see an older state.
    private long readableFrom;
    private final ApplyTracer tracer = new ApplyTracer();
    private Comparison comparison = Comparison.NONE;
    private ApplyGuard guard = ApplyGuard.NONE;
    // Why the state is unusable after a failed apply or restore; null otherwise.
    private @Nullable String unusableReason;
    private volatile long applied;
    private volatile long term;
    private volatile long duplicates;
    private volatile int sessions;
    private volatile boolean awaited;

    // The last computed digest, cached so that repeated status requests at the same index are cheap.
    private volatile Digest digest;

    /** A hash of the state and the applied index at which it was computed. */
    public record Digest(long index, long value) {}

    public GroupStateMachine(String group, CommandHandler handler) {
        this(group, handler, new NoticeHub(group, NodeEnvironment.REAL));
    }

    public GroupStateMachine(String group, CommandHandler handler, NoticeHub notices) {
        this(group, handler, notices, null);
    }

    GroupStateMachine(String group, CommandHandler handler, NoticeHub notices, @Nullable LocalRelease release) {
        this.notices = notices;
        this.group = group;
        this.handler = handler;
        this.cost = new ApplyCost(handler, notices.environment()::nanoTime);
        this.overload = new OverloadReport(group, cost);
        this.loader = new StateLoader(group, handler, release);
        this.state = loader.blank();
        this.digest = new Digest(0, state.digest());
    }

    public SnapshotTurn turn() {
        return turn;
    }

    /** Returns what this node can do for the group now. Thread-safe. */
    public ReplicaStanding standing() {
        return new ReplicaStanding(kind(), comparison.verdict());
    }

    ReplicaStanding.Kind kind() {
        if (isDiverged()) {
            return ReplicaStanding.Kind.DIFFERING;
        }
        ReplicaStanding.Kind stopped = guard.standing();
        if (peers.commitStalled() && comparison.verdict() == ReplicaStanding.Verdict.DISPUTED) {
            return stopped == null ? ReplicaStanding.Kind.STALLED : stopped;
        }
        if (stopped != null || turn.isAway()) {
            return stopped != null ? stopped : ReplicaStanding.Kind.SAVING;
        }
        return defersTo() != 0 ? ReplicaStanding.Kind.DEFERRING : ReplicaStanding.Kind.SERVING;
    }

    /** Returns the key of another replica that answers in place of this one during a dispute, or 0. Thread-safe. */
    public long defersTo() {
        return comparison.defersTo();
    }

    /** Returns the exception for a call that only another replica may answer, or null. Thread-safe. */
    public @Nullable NotReadyException refusalInDispute(@Nullable CommandId id) {
        return defersTo() == 0 ? null : new NotReadyException(Phase.RUNNING, String.valueOf(divergence()), id);
    }

    public PeerStandings peers() {
        return peers;
    }

    RestoredRange restored() {
        return restoredRange;
    }

    /** Returns the handler of this group's commands. Only the applier may call its methods that are not thread-safe. */
    @Override
    public CommandHandler handler() {
        return handler;
    }

    /** Returns whether this replica is a witness, which keeps no state. */
    public boolean isWitness() {
        return false;
    }

    /**
     * Applies committed entries and returns their results in order. Releases the state's write lock between batches, so
     * that a long replay does not block readers. Call only on the thread that is assigned to this group.
     *
     * @param onProgress called for each entry, to record progress
     * @return fewer results than entries if the group has stopped before a write that it cannot decode
     */
    public Applied[] apply(List<Entry> entries, Runnable onProgress) {
        Applied[] results = new Applied[entries.size()];
        for (int from = 0, to; from < results.length; from = to) {
            to = StateReplay.endOfBatch(entries, from);
            EntryId before = last;
            Payload membersBefore = members;
            int end;
            LockedSection section = LockedSection.enter();
            lock.lockWrite();
            try {
                end = applyBatch(entries, from, to, results, onProgress);
            } catch (RuntimeException | Error e) {
                if (guard.stopsGroup() && e instanceof WriteFailedException failure) {
                    last = before;
                    members = membersBefore;
                    discardBatch(entries, failure);
                } else {
                    unusableReason = e.toString();
                }
                throw e;
            } finally {
                lock.unlockWrite();
                section.leave();
            }
            notices.applied(applied, published);
            published.clear();
            if (end < to) {
                return Arrays.copyOf(results, end);
            }
        }
        return results;
    }

    /** Returns how many of the next entries this state can take at once. Applier only. */
    int admitted(List<Entry> entries) {
        return entries.size();
    }

    /** Applies one batch under the exclusive lock, and returns the position after its last applied entry. */
    private int applyBatch(List<Entry> entries, int from, int to, Applied[] results, Runnable onProgress) {
        if (applied == 0 && guard.stopsGroup()) {
            loader.rememberInitialIfPossible();
        }
        guard.beginBatch(entries.subList(from, to));
        WriteFailedException rejected = null;
        int end = from;
        cost.beginBatch();
        for (; end < to; end++) {
            onProgress.run();
            Entry entry = entries.get(end);
            guard.beginEntry(entry);
            rejected = guard.checksFirst(entry) ? state.check(entry) : null;
            if (rejected != null) {
                break;
            }
            results[end] = applyEntry(entry);
        }
        cost.endBatch();
        guard.endBatch(end - from, state.releases().runsActiveRelease());
        if (end > from) {
            endBatch(entries.get(from), entries.get(end - 1));
        }
        comparison.onBatchApplied();
        publish();
        if (rejected != null) {
            guard.onRejected(entries.get(end), members, rejected);
        }
        return end;
    }

    private Applied applyEntry(Entry entry) {
        Applied result = tracer.apply(state, entry);
        guard.endEntry();
        cost.onApplied(entry, state.hasAppliedBulk());
        // Clears the interrupt flag. Batches differ between replicas, so no command may see one left by another.
        Thread.interrupted();
        last = entry.id();
        collectNotices();
        members = entry.kind() == EntryKind.CONFIG ? entry.payload() : members;
        comparison.onApplied(entry, result, state);
        onApplied(entry, result);
        return result;
    }

    /**
     * Discards the pending output of a failed batch, and stops the group. The handler's state stays dirty (partly
     * changed) until it is loaded again.
     */
    private void discardBatch(List<Entry> entries, WriteFailedException failure) {
        state.halt(failure.detail());
        published.clear();
        StateReplay.discardBatch(handler);
        guard.onFailed(entries.get((int) (failure.index() - entries.getFirst().index())), applied, members, failure);
    }

    /** Lets a write that fails stop this group instead of the node. Call before the first entry is applied. */
    public void guardWith(ApplyGate gate) {
        guard = gate;
        loader.decidedBy(gate::decision);
    }

    /** Returns the gate that stops this group at a failed write, or null if such a write halts the node. */
    public @Nullable ApplyGate gate() {
        return guard instanceof ApplyGate gate ? gate : null;
    }

    ApplyGuard guard() {
        return guard;
    }

    /** Returns whether the state holds the partial effects of a failed write, so that it must not be read or saved. */
    boolean isDirty() {
        return guard.isDirty();
    }

    @Override
    public boolean isComparable() {
        return !isDirty();
    }

    StateLoader loader() {
        return loader;
    }

    /** Publishes a state that was loaded or rebuilt up to the last entry. Call under the exclusive lock. */
    void replace(ReplicatedState loaded) {
        state = loaded;
        comparison.onRestored(state.logMillis());
        guard.onClean(state.applied(), state.releases().runsActiveRelease());
        publish();
    }

    void onReplaced(long index) {
        comparison.onReplaced(index);
    }

    /** Called under the exclusive lock after each entry. */
    void onApplied(Entry entry, Applied result) {}

    public ApplyTracer tracer() {
        return tracer;
    }

    public ApplyCost cost() {
        return cost;
    }

    public OverloadReport overload() {
        return overload;
    }

    public ReplicatedState state() {
        return state;
    }

    StateLock lock() {
        return lock;
    }

    void endBatch(Entry first, Entry end) {
        StateReplay.callBatchHook(handler, first, end);
    }

    private void collectNotices() {
        List<Object> ofEntry = state.notices();
        for (int i = 0; i < ofEntry.size(); i++) {
            published.add(new NoticeHub.Notice(last.index(), ofEntry.get(i)));
        }
    }

    /** Returns the component that delivers the messages published by this group's commands to local subscribers. */
    public NoticeHub notices() {
        return notices;
    }

    void publish() {
        term = last.term();
        applied = state.applied();
        duplicates = state.duplicates();
        sessions = state.openSessions();
    }

    /** Returns the encoded membership as of the last applied entry. Applier only. */
    @Override
    public Payload members() {
        return members;
    }

    /** Returns the id and the membership of the last applied entry, which must exist, for a snapshot. Applier only. */
    SnapshotMark mark() {
        return new SnapshotMark(last, members);
    }

    /** Returns why the state cannot be saved in a snapshot, or null if it can. */
    @Nullable
    String unsavable() {
        return state.unsavable();
    }

    /**
     * Returns a point-in-time view of the state that another thread can write to a snapshot, or null if the state
     * machine does not support that. Call only on the thread that applies entries.
     */
    @Nullable
    StateWriter freeze() {
        return GuardedWriter.capture(state::freeze, notices.environment());
    }

    /** Writes the state to a snapshot on the thread that runs commands. Commands wait, but reads can run. */
    public void save(OutputStream out) throws IOException {
        saveBase(out, 0);
    }

    /** Like {@link #save}, but omits the idempotency keys up to the index {@code cut}. */
    void saveBase(OutputStream out, long cut) throws IOException {
        LockedSection section = LockedSection.enter();
        try {
            new GuardedWriter(to -> state.saveBase(to, cut), notices.environment()).write(out);
        } finally {
            Thread.interrupted();
            section.leave();
        }
    }

    /**
     * Replaces the group's state with the content of a snapshot. Call only on the thread that applies entries.
     *
     * @throws ApplyHaltedException if this release cannot read the snapshot
     * @throws SnapshotDamagedException if the snapshot is corrupt
     * @throws IllegalStateException if the snapshot's applied index differs from the index in {@code mark}
     */
    void restore(SnapshotMark mark, InputStream in) throws IOException {
        LockedSection section = LockedSection.enter();
        lock.lockWrite();
        try {
            state.dropKeys();
            ReplicatedState restored = loader.load(mark, in);
            if (restored.applied() != mark.last().index()) {
                throw new IllegalStateException("the snapshot of " + mark.last() + " of group " + group
                        + " holds the state after entry " + restored.applied());
            }
            Thread.interrupted();
            last = mark.last();
            members = mark.members();
            replace(restored);
            onReplaced(applied);
        } catch (IOException | RuntimeException | Error e) {
            unusableReason = e.toString();
            throw e;
        } finally {
            lock.unlockWrite();
            section.leave();
        }
        notices.reset(applied);
    }

    /**
     * Saves the application's initial state, so that {@link #empty} can reset to it. Must be called before the first
     * entry is applied.
     */
    public void rememberInitial() {
        loader.rememberInitial();
    }

    /** Resets the state to its value before the first entry. Call only on the thread that applies entries. */
    void empty() {
        lock.lockWrite();
        try {
            // The first entry is a configuration, which leaves the application's state as it was.
            ReplicatedState initial = applied > 1 ? loader.loadInitial() : loader.blank();
            readableFrom = Math.max(readableFrom, applied);
            last = EntryId.ZERO;
            restoredRange.endAt(0);
            replace(initial);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            lock.unlockWrite();
        }
        notices.reset(0);
    }

    /**
     * Runs a query on the caller's thread under the read lock, so that no entry is applied meanwhile.
     *
     * @param nanos the maximum time to wait for the read lock
     * @throws ReadTimeoutException if the lock was held for changing the state during the whole wait
     * @throws ApplyHaltedException if a failure has left the state unusable
     */
    public <T extends @Nullable Object> T read(Supplier<T> query, long nanos) {
        return read(query, nanos, false);
    }

    /** Like {@link #read(Supplier, long)}. {@code local} tells that the caller accepts any state of this node. */
    public <T extends @Nullable Object> T read(Supplier<T> query, long nanos, boolean local) {
        ReadAccess.acquire(this, notices.environment(), nanos);
        LockedSection section = LockedSection.enter();
        try {
            if (unusableReason != null) {
                throw new ApplyHaltedException(applied + 1, unusableReason, null);
            }
            checkReadable(local);
            if (applied < readableFrom) {
                throw ReadAccess.notHere(group);
            }
            if (isDiverged()) {
                throw new NotReadyException(Phase.RECOVERING, String.valueOf(divergence()), null);
            }
            return query.get();
        } finally {
            lock.unlockRead();
            section.leave();
        }
    }

    /** Called under the shared lock before each query. */
    void checkReadable(boolean local) {}

    public long applied() {
        return applied;
    }

    /** Returns the term of the last applied entry. */
    public long term() {
        return term;
    }

    /**
     * Returns whether the event loop is waiting for entries to be applied. If so, the thread that applies them must
     * wake the loop after each batch.
     *
     * <p>The loop first sets this flag and then checks its queue. The applying thread first posts to that queue and
     * then reads the flag. At least one thread therefore sees the other's write, and no wake-up is lost.
     */
    boolean awaited() {
        return awaited;
    }

    public void awaited(boolean now) {
        if (awaited != now) {
            awaited = now;
        }
    }

    public long duplicates() {
        return duplicates;
    }

    public IdempotencyKeys keys() {
        return state.keys();
    }

    public int sessions() {
        return sessions;
    }

    /** Returns a hash of the state. While entries are being applied, returns the previous hash instead of waiting. */
    public Digest digest() {
        Digest known = digest;
        if (known.index == applied || !lock.tryLockRead()) {
            return known;
        }
        try {
            Digest fresh = isDirty() ? known : new Digest(state.applied(), state.digest());
            digest = fresh;
            return fresh;
        } finally {
            lock.unlockRead();
        }
    }

    /** Makes this replica compare state hashes with its peers. Call before the first entry is applied. */
    public void compareWithPeers(DivergenceContext context) {
        comparison = new DivergenceDetector(context, this);
    }

    /** Returns the detector, or null if this replica is not compared. */
    public @Nullable DivergenceDetector detector() {
        return comparison instanceof DivergenceDetector detector ? detector : null;
    }

    Comparison comparison() {
        return comparison;
    }

    /**
     * Returns whether the state at an index has been compared, or cannot be, so that a member may copy it. If not, asks
     * for the comparison. Thread-safe.
     */
    public boolean isCompared(long index, long receiver) {
        return !standing().isAvailable() || comparison.clears(Math.min(index, applied), receiver);
    }

    @Override
    public void hashing(boolean now) {
        turn.hashing(now);
    }

    boolean isDiverged() {
        return comparison.isQuarantined();
    }

    /** Describes how this replica differs from its peers, or returns null if it does not. */
    public @Nullable String divergence() {
        return comparison.difference();
    }

    @Override
    public long lastIndex() {
        return last.index();
    }

    public String group() {
        return group;
    }

    /** Returns whether this group must store no command and no snapshot now. Any thread may call this method. */
    public boolean isKeptFor(PreviousBuild previous) {
        boolean atFloor = group().startsWith("muster-")
                ? HandlerTraits.of(handler()).service().isAtFloor()
                : state().isAtFloor();
        return !atFloor && previous.mayReturn();
    }
}
