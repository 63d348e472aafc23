package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Envelope;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.release.LocalRelease;
import io.muster.release.Preparation;
import io.muster.release.ReleaseEntry;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.SwitchStage;
import io.muster.release.Trial;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the release entries of one {@link ReplicatedState}, and decides which entries that state applies. The
 * {@link SwitchStage} of its ledger tells it when to load the {@link IncomingState}. Confined to the thread that uses
 * that state.
 */
public final class ReleaseTracker {

    private final ReplicatedState state;
    private final IncomingState incoming;
    private final @Nullable LocalRelease local;

    private ReleaseLedger ledger = ReleaseLedger.EMPTY;
    // The ledger at the seal, the entry that began the pending switch. A snapshot that is taken during a switch
    // contains the state at the seal.
    private ReleaseLedger atSeal = ReleaseLedger.EMPTY;
    private long lastCommand;
    private boolean runsActiveRelease = true;
    private @Nullable StandIn standIn;
    private @Nullable Trial trial;
    private long prepared;
    private boolean leavesOut;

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
        this.incoming = new IncomingState(state);
        this.local = local;
    }

    /** Returns the ledger as of the last entry. */
    public ReleaseLedger ledger() {
        return ledger;
    }

    /** Returns whether the handler holds the state and applies commands. Otherwise this node is on standby. */
    public boolean runsActiveRelease() {
        return runsActiveRelease;
    }

    /** Returns the index of the last entry that may have changed the application's state, or 0. */
    public long lastCommand() {
        return lastCommand;
    }

    /** Returns the outcome of loading the base of the pending switch, or null if this node has not loaded it. */
    public @Nullable Trial loadedBase() {
        StateTakeover.Outcome base = incoming.loaded();
        return base == null ? null : base.trial();
    }

    /** Returns the outcome of this standby's last trial with a state of the active release, or null. */
    public @Nullable Trial trial() {
        return trial;
    }

    /** Returns the index of the last preparation whose precopy this standby has loaded, or has failed to load. */
    public long prepared() {
        return prepared;
    }

    /** Returns whether this node's code has failed to load a precopy, so that the next switch must not use one. */
    public boolean precopyFails() {
        return incoming.hasPrecopyFailed();
    }

    /** Sets a listener that is called repeatedly while a base is loaded, which can take long. */
    public void reportProgressTo(Runnable listener) {
        incoming.reportProgressTo(listener);
    }

    /**
     * Loads a snapshot into the handler of this standby, to learn whether this node's release could take the state.
     * Does nothing while the handler is in use.
     */
    public void tryOut(InputStream snapshot) throws IOException {
        if (takeHandler()) {
            state.dropKeys();
            StateTakeover.Outcome tried =
                    takeover().load(new StateFormat.Reader(snapshot), null, null, StateTakeover.Purpose.TRIAL);
            trial = tried.trial();
            // The base will omit these keys. Keeping them spares reading them again while writes wait.
            state.keys = Objects.requireNonNullElse(tried.tables(), state).keys;
        }
    }

    /** Returns the least index of a snapshot with the keys that the loaded base lacks, or 0 if it lacks none. */
    public long missingKeys() {
        return incoming.missingKeys();
    }

    /**
     * Completes the loaded base with the old idempotency keys of a snapshot, if they are the omitted ones.
     *
     * @param acceptsLoss whether the base counts as complete even if they are not
     */
    public void loadKeys(@Nullable InputStream snapshot, boolean acceptsLoss) throws IOException {
        incoming.loadKeys(snapshot, acceptsLoss);
    }

    /**
     * Frees the handler so that the caller can load a copy of a state into it. Returns false if the handler holds the
     * replica's state or a base.
     */
    public boolean takeHandler() {
        boolean free = !runsActiveRelease && incoming.loaded() == null;
        if (free) {
            incoming.forgetPrecopy();
        }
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
        runsActiveRelease = order.opened == 0;
    }

    /** Sets whether a replay skips the next commands, as it skips those that its code does not know. */
    public void leaveOut(boolean now) {
        leavesOut = now;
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
        if (leavesOut) {
            return "this call";
        }
        for (byte[] each : command.commands()) {
            String unknown = runner.unknownPart(local().code(), each, state.logMillis());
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
        return runsActiveRelease ? null : Applied.unseen(entry);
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
        if (before != null
                && ledger.stage() == SwitchStage.HAS_BASE
                && next.equals(new ReleaseEntry.Open(before.seal()))
                && runs(before.target())) {
            // If a version without first states opens the release, each node keeps its own.
            loadBase(before);
        }

        ledger = ledger.after(next, entry.index(), Envelope.millis(entry.payload()), lastCommand);
        if (before == null) {
            atSeal = ledger;
        } else if (ledger.pending() == null) {
            end(before);
        }
        boolean progressed =
                !Objects.equals(ledger.pending(), before) || !Objects.equals(ledger.preparation(), preparation);
        if (progressed && next instanceof ReleaseEntry.Chunk chunk) {
            collect(chunk);
        }
        if (ledger.preparation() == null) {
            incoming.dropPrecopy();
        }
    }

    /** Keeps a chunk that is meant for this node's release, and loads what the chunk completes. */
    private void collect(ReleaseEntry.Chunk chunk) {
        Switch pending = ledger.pending();
        if (!runs(pending == null ? Objects.requireNonNull(ledger.preparation()).target() : pending.target())) {
            return;
        }
        incoming.add(chunk, pending);
        SwitchStage stage = ledger.stage();
        if (stage == SwitchStage.PREPARED) {
            incoming.loadPrecopy(Objects.requireNonNull(ledger.preparation()));
            prepared = chunk.seal();
        } else if (stage == SwitchStage.HAS_BOTH || (stage == SwitchStage.HAS_BASE && !needsFirstState())) {
            loadBase(Objects.requireNonNull(pending));
        }
    }

    private boolean needsFirstState() {
        return ledger.active() != 0 && local().code().firstState() != null;
    }

    private void loadBase(Switch pending) {
        if (incoming.loaded() == null) {
            incoming.loadBase(ledger, runsActiveRelease && standIn == null && pending.lastCommand() == 0, purpose());
        }
    }

    private void end(Switch ended) throws IOException {
        boolean opens = ledger.opened() > ended.seal();
        StateTakeover.Outcome loaded = standIn != null && ledger.opened() < standIn.opened ? null : incoming.loaded();
        if (opens) {
            runsActiveRelease = loaded != null;
            lastCommand = ledger.opened();
            trial = standIn != null && loaded != null ? loaded.trial() : null;
            if (loaded != null) {
                state.continueFrom(tablesOf(loaded), ended, ledger.recovery());
            }
        } else if (runsActiveRelease) {
            if (loaded != null) {
                // Only in the first switch does a node that applies commands load a base.
                incoming.undoMigrations();
            }
            state.resumeAfter(ended.seal(), ledger.recovery());
        } else if (loaded != null && (!incoming.hasPrecopy() || loaded.tables() != null)) {
            // A base that failed to load on top of a precopy is not recorded, because it is retried without one.
            Trial last = loaded.trial();
            trial = trial == null
                    ? last
                    : new Trial(
                            last.index(), last.failure(), last.losses(), trial.nanos(), trial.pause(), trial.kept());
        }
        incoming.dropBase();
    }

    private static ReplicatedState tablesOf(StateTakeover.Outcome loaded) {
        ReplicatedState tables = loaded.tables();
        if (tables == null) {
            throw new IllegalStateException(
                    "other nodes of this release have loaded the state, but this one could not: "
                            + loaded.trial().failure());
        }
        if (tables.keys.omitted() != null) {
            throw new IllegalStateException(
                    "this node's snapshot lacks idempotency keys of the last switch. Use another node");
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
        if (!runsActiveRelease || incoming.loaded() != null) {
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

    /** Reads the "release" section of a snapshot. */
    void read(Unpacker in) {
        ledger = ReleaseLedger.read(in);
        atSeal = ledger;
        lastCommand = in.integer();
    }

    /**
     * Decides whether this node runs the active release or is on standby after the snapshot at {@code applied}, and
     * loads the rest of that snapshot. A standby uses the snapshot for its trial.
     */
    void loadRest(StateFormat.Reader reader, long applied) throws IOException {
        if (ledger.isEmpty()) {
            lastCommand = applied;
        }
        if (standIn != null) {
            runsActiveRelease = applied >= standIn.opened;
            trial = runsActiveRelease
                    ? takeover().loadRest(state, reader, null, null, purpose()).trial()
                    : null;
            if (trial != null && trial.failure() != null) {
                throw new IllegalStateException(trial.failure());
            }
            if (!runsActiveRelease) {
                state.loadSessions(reader);
                state.loadKeys(reader, 0);
            }
        } else if (ledger.active() == 0 || runs(ledger.active())) {
            state.loadRest(reader);
        } else {
            // Clear the flag only after the trial: it saves the loaded state, which a standby may not do.
            trial = takeover()
                    .loadRest(state, reader, null, null, StateTakeover.Purpose.TRIAL)
                    .trial();
            runsActiveRelease = false;
        }
    }
}
