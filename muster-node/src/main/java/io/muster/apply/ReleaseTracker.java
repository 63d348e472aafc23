package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.Baseline;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.release.ChunkBuffer;
import io.muster.release.LocalRelease;
import io.muster.release.Preparation;
import io.muster.release.ReleaseEntry;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.Trial;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the release entries of one {@link ReplicatedState}, and decides which entries that state applies. During a
 * switch to this node's release, it collects the base from the log and loads it. Confined to the thread that uses that
 * state.
 */
public final class ReleaseTracker {

    private final ReplicatedState state;
    private final @Nullable LocalRelease local;

    private ReleaseLedger ledger = ReleaseLedger.EMPTY;
    // The ledger at the seal, the entry that began the pending switch. A snapshot that is taken during a switch
    // contains the state at the seal.
    private ReleaseLedger atSeal = ReleaseLedger.EMPTY;
    private long lastCommand;
    private boolean replica = true;
    private @Nullable StandIn standIn;
    private Runnable onProgress = () -> {};

    private final List<Payload> chunks = new ArrayList<>();
    private final List<Payload> firstState = new ArrayList<>();
    // The base that has been loaded into the handler, or null. It is kept until the switch ends.
    private StateTakeover.@Nullable Outcome base;
    private @Nullable Trial trial;
    // The chunks of the baseline: the large parts of the state, copied before a switch to this node's release.
    private final List<Payload> baseline = new ArrayList<>();
    private StateTakeover.@Nullable Copy copy;
    private long prepared;
    private boolean copyFails;

    /**
     * An instruction to apply the commands of another release with this node's code.
     *
     * @param opened the index at which that release became active, or 0 for any release
     * @param migrates whether this node's migrations run before the commands
     */
    public record StandIn(long release, long opened, boolean migrates) {
        /** Makes a state load and migrate the snapshot of any release. */
        public static final StandIn ANY = new StandIn(0, 0, true);
    }

    ReleaseTracker(ReplicatedState state, @Nullable LocalRelease local) {
        this.state = state;
        this.local = local;
    }

    /** Returns the ledger as of the last entry. */
    public ReleaseLedger ledger() {
        return ledger;
    }

    /** Returns whether the handler holds the state and applies commands. Otherwise this node is on standby. */
    public boolean isReplica() {
        return replica;
    }

    /** Returns the index of the last entry that may have changed the application's state, or 0. */
    public long lastCommand() {
        return lastCommand;
    }

    /** Returns the outcome of loading the base of the pending switch, or null if this node has not loaded it. */
    public @Nullable Trial loadedBase() {
        return base == null ? null : base.trial();
    }

    /** Returns the outcome of this standby's last trial with a state of the active release, or null. */
    public @Nullable Trial trial() {
        return trial;
    }

    /** Returns the index of the last preparation whose baseline this standby has loaded, or has failed to load. */
    public long prepared() {
        return prepared;
    }

    /** Returns whether this node's code has failed to load a baseline, so that the next switch must not use one. */
    public boolean copyFails() {
        return copyFails;
    }

    /** Sets a listener that is called repeatedly while a base is loaded, which can take long. */
    public void reportProgressTo(Runnable listener) {
        onProgress = listener;
    }

    /**
     * Loads a snapshot into the handler of this standby, to learn whether this node's release could take the state.
     * Does nothing while the handler is in use.
     */
    public void tryOut(InputStream snapshot) throws IOException {
        if (takeHandler()) {
            trial = takeover()
                    .load(new StateFormat.Reader(snapshot), null, null, StateTakeover.Purpose.TRIAL)
                    .trial();
        }
    }

    /**
     * Frees the handler so that the caller can load a copy of a state into it. Returns false if the handler holds the
     * replica's state or a base.
     */
    public boolean takeHandler() {
        boolean free = !replica && base == null;
        copy = free ? null : copy;
        return free;
    }

    private StateTakeover takeover() {
        return new StateTakeover(state, local(), List.of());
    }

    @Nullable
    LocalRelease localOrNull() {
        return local;
    }

    LocalRelease local() {
        if (local == null) {
            throw new IllegalStateException("the group has been run with muster.release, which its state machine in"
                    + " this build does not support. Deploy a build with its replicated beans, or its codeVersion()");
        }
        return local;
    }

    /** Makes the state treat this node's code as that of another release. Call it before anything is loaded. */
    public void standIn(StandIn order) {
        standIn = order;
        replica = order.opened == 0;
    }

    private boolean runs(long release) {
        return release == (standIn == null ? local().id() : standIn.release);
    }

    private StateTakeover.Purpose purpose() {
        return standIn == null || standIn.migrates ? StateTakeover.Purpose.SWITCH : StateTakeover.Purpose.REPLAY;
    }

    /**
     * Returns the part of a command that the active release does not know, or null. All replicas run that release, so
     * they agree on the answer, and none has to halt or to drop a value.
     */
    @Nullable
    String unknownPart(Envelope.Command command, CommandRunner runner) {
        if (ledger.active() == 0) {
            return null;
        }
        for (byte[] each : command.commands()) {
            String unknown = runner.unknownPart(local().code(), each);
            if (unknown != null) {
                return ReleaseEntry.text(unknown);
            }
        }
        return null;
    }

    /**
     * Records an entry. Returns its outcome if the state must not apply it, and otherwise null.
     *
     * @throws IllegalStateException if this node's release has opened, and this node cannot load the base
     */
    @Nullable
    Applied intercept(Entry entry) throws IOException {
        if (entry.kind() == EntryKind.SESSION && Envelope.isRelease(entry.payload())) {
            follow(Envelope.decodeRelease(entry.payload()), entry);
            return Applied.unseen(entry);
        }
        boolean call = entry.kind() == EntryKind.COMMAND || entry.kind() == EntryKind.SESSION;
        if (!call && !ledger.isEmpty()) {
            noteInternal(entry);
        }
        if (ledger.pending() != null) {
            return Applied.of(entry.index(), entry.term(), call ? Applied.Kind.PAUSED : Applied.Kind.NOTHING);
        }
        if (entry.kind() == EntryKind.COMMAND) {
            lastCommand = entry.index();
        }
        return replica ? null : Applied.unseen(entry);
    }

    private void noteInternal(Entry entry) {
        if (entry.kind() == EntryKind.CONFIG) {
            ledger = ledger.afterConfiguration(entry.index(), Membership.decode(entry.payload()));
        }
        if (ApplyContext.recoveryOf(entry.term()) > ApplyContext.recoveryOf(entry.term() - 1)) {
            ledger = ledger.afterRecovery(entry.id());
        }
    }

    private void follow(ReleaseEntry next, Entry entry) throws IOException {
        Switch before = ledger.pending();
        Preparation preparation = ledger.preparation();
        if (before != null && base == null && isOpenedBy(next, before) && runs(before.target())) {
            // A version without first states has opened the release, so each node keeps its own.
            base = loadBase(before);
        }
        ledger = ledger.after(next, entry.index(), Envelope.millis(entry.payload()), lastCommand);
        Switch after = ledger.pending();
        if (before == null) {
            atSeal = ledger;
            collectBaseline(next, preparation);
        } else if (after == null) {
            end(before);
        } else if (next instanceof ReleaseEntry.Chunk chunk && !after.equals(before) && runs(after.target())) {
            add(chunk, chunk.seal() == after.seal() ? chunks : firstState);
            boolean complete = after.base().isComplete() && (after.first().isComplete() || !needsFirstState());
            base = base == null && complete ? loadBase(after) : base;
        }
        if (ledger.preparation() == null) {
            baseline.clear();
            copy = null;
        }
    }

    private static boolean isOpenedBy(ReleaseEntry entry, Switch pending) {
        return entry.equals(new ReleaseEntry.Open(pending.seal()))
                && pending.base().isComplete();
    }

    private boolean needsFirstState() {
        return ledger.active() != 0 && local().code().firstState() != null;
    }

    private static void add(ReleaseEntry.Chunk chunk, List<Payload> received) {
        if (chunk.offset() == 0) {
            received.clear();
        }
        received.add(chunk.bytes());
    }

    private void collectBaseline(ReleaseEntry next, @Nullable Preparation before) {
        Preparation after = ledger.preparation();
        if (next instanceof ReleaseEntry.Chunk chunk
                && after != null
                && !after.equals(before)
                && runs(after.target())) {
            add(chunk, baseline);
            if (after.copy().isComplete()) {
                loadCopy();
                prepared = after.index();
            }
        }
    }

    private void loadCopy() {
        // If the sending replica has no baseline, it sends a single byte, and the whole state later.
        boolean empty = baseline.size() == 1 && baseline.getFirst().size() == 1;
        copy = empty
                ? new StateTakeover.Copy(Baseline.Action::run, List.of())
                : takeover().loadCopy(ChunkBuffer.read(baseline, onProgress));
        copyFails |= copy == null;
    }

    private StateTakeover.Outcome loadBase(Switch pending) {
        // Skip the load in a new cluster: it has no state to take over, and its application should see no restore.
        boolean unused = replica && base == null && standIn == null && pending.lastCommand() == 0;
        if (unused && takeover().holdsAlready(ChunkBuffer.read(chunks, onProgress))) {
            return new StateTakeover.Outcome(state, new Trial(pending.seal(), null, List.of(), 0, Trial.Pause.UNKNOWN));
        }
        if (ledger.preparation() != null && copy == null) {
            loadCopy();
        }
        StateTakeover.Outcome loaded = new StateTakeover(
                        state, local(), pending.first().isComplete() ? firstState : List.of())
                .load(baseReader(), pending, copy, purpose());
        copyFails |= copy != null && loaded.tables() == null;
        return loaded;
    }

    private StateFormat.Reader baseReader() {
        return new StateFormat.Reader(ChunkBuffer.read(chunks, onProgress));
    }

    private void end(Switch ended) throws IOException {
        boolean opens = ledger.opened() > ended.seal();
        StateTakeover.Outcome loaded = standIn != null && ledger.opened() < standIn.opened ? null : base;
        if (opens) {
            replica = loaded != null;
            lastCommand = ledger.opened();
            trial = standIn != null && loaded != null ? loaded.trial() : null;
            if (loaded != null) {
                state.continueFrom(tablesOf(loaded), ended, ledger.recovery());
            }
        } else if (replica) {
            if (loaded != null) {
                // The switch was aborted, so reload the base to undo its migrations. Only in the first switch does a
                // replica load a base.
                ReplicatedState original = state.sibling();
                StateFormat.Reader reader = baseReader();
                original.loadHead(reader);
                original.loadRest(reader);
            }
            state.resumeAfter(ended.seal(), ledger.recovery());
        } else if (loaded != null && (copy == null || loaded.tables() != null)) {
            // A base that failed to load on top of a baseline is not recorded, because it is retried without one.
            Trial last = loaded.trial();
            trial = trial == null
                    ? last
                    : new Trial(last.index(), last.failure(), last.losses(), trial.nanos(), trial.pause());
        }
        base = null;
        chunks.clear();
        firstState.clear();
    }

    private static ReplicatedState tablesOf(StateTakeover.Outcome loaded) {
        ReplicatedState tables = loaded.tables();
        if (tables == null) {
            throw new IllegalStateException(
                    "other nodes of this release have loaded the state, but this one could not: "
                            + loaded.trial().failure());
        }
        return tables;
    }

    /** Returns the index of the state that a snapshot holds now. */
    long snapshotIndex(long applied) {
        Switch pending = ledger.pending();
        return pending == null ? applied : pending.seal();
    }

    /** Captures the writer of the snapshot's "release" section, or returns null if no switch has ever begun. */
    @Nullable
    Consumer<Packer> freeze() {
        if (!replica || base != null) {
            throw new IllegalStateException("the handler does not hold the state of the active release");
        }
        ReleaseLedger frozen = ledger.pending() == null ? ledger : atSeal;
        long command = lastCommand;
        return frozen.isEmpty()
                ? null
                : out -> {
                    frozen.write(out);
                    out.integer(command);
                };
    }

    /** Returns the active release that a snapshot records, or 0. Reads only the beginning of the snapshot. */
    public static long activeIn(InputStream snapshot) throws IOException {
        long[] active = {0};
        new StateFormat.Reader(snapshot)
                .optionalSection(
                        "release", in -> active[0] = ReleaseLedger.read(in).active());
        return active[0];
    }

    /** Reads the "release" section of a snapshot. */
    void read(Unpacker in) {
        ledger = ReleaseLedger.read(in);
        atSeal = ledger;
        lastCommand = in.integer();
    }

    /**
     * Decides whether this node is a replica or a standby after the snapshot at {@code applied}, and loads the rest of
     * that snapshot. A standby uses the snapshot for its trial.
     */
    void loadRest(StateFormat.Reader reader, long applied) throws IOException {
        if (ledger.isEmpty()) {
            lastCommand = applied;
        }
        if (standIn != null) {
            replica = applied >= standIn.opened;
            trial = replica
                    ? takeover().loadRest(state, reader, null, null, purpose()).trial()
                    : null;
            if (trial != null && trial.failure() != null) {
                throw new IllegalStateException(trial.failure());
            }
        } else if (ledger.active() == 0 || runs(ledger.active())) {
            state.loadRest(reader);
        } else {
            // Clear the replica flag only after the trial: it saves the loaded state, which only a replica may do.
            trial = takeover()
                    .loadRest(state, reader, null, null, StateTakeover.Purpose.TRIAL)
                    .trial();
            replica = false;
        }
    }
}
