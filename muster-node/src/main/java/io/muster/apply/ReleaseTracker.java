package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.release.ApplicationCode;
import io.muster.release.ChunkBuffer;
import io.muster.release.LocalRelease;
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
 * Follows the release entries of one {@link ReplicatedState}, and decides which entries that state applies. It collects
 * and loads the base of a switch to this node's release. Confined to the caller of that state.
 */
public final class ReleaseTracker {

    private final ReplicatedState state;
    private final @Nullable LocalRelease local;

    private ReleaseLedger ledger = ReleaseLedger.EMPTY;
    // The ledger as it was at the pending seal. A snapshot during a switch is one of the state at the seal.
    private ReleaseLedger atSeal = ReleaseLedger.EMPTY;
    private long lastCommand;
    private boolean replica = true;
    // Whether this node's code stands in for every release, because an operator has forced a switch.
    private boolean forced;
    private Runnable onProgress = () -> {};

    private final List<Payload> chunks = new ArrayList<>();
    // The base whose application state the handler holds, until the switch ends.
    private @Nullable Adoption base;
    private @Nullable Trial trial;

    /** Another release's state in this node's handler. The deduplication tables are null if loading failed. */
    record Adoption(@Nullable ReplicatedState tables, Trial trial) {}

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
        return base == null ? null : base.trial;
    }

    /** Returns the outcome of this standby's last trial with a state of the active release, or null. */
    public @Nullable Trial trial() {
        return trial;
    }

    /** Sets what to run while a base is loaded, which can take long. */
    public void reportProgressTo(Runnable listener) {
        onProgress = listener;
    }

    /**
     * Loads a snapshot into the handler of this standby, to learn whether this node's release could take the state.
     * Does nothing while the handler is in use.
     */
    public void tryOut(InputStream snapshot) throws IOException {
        if (isHandlerFree()) {
            trial = adopt(new StateFormat.Reader(snapshot), null).trial;
        }
    }

    /** Returns whether the handler holds neither the state nor a base, so that any copy may be loaded into it. */
    public boolean isHandlerFree() {
        return !replica && base == null;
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

    /** Makes this node's code apply the entries of every release, for a switch that an operator forces. */
    public void standInForAll() {
        forced = true;
    }

    private boolean runs(long release) {
        return forced || release == local().id();
    }

    /**
     * Returns what the active release does not know of a command, or null. All replicas run that release, so they agree
     * on the answer, and none has to halt or to drop a value.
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
        ledger = ledger.after(next, entry.index(), Envelope.millis(entry.payload()), lastCommand);
        Switch after = ledger.pending();
        if (before == null) {
            atSeal = ledger;
        } else if (after == null) {
            end(before);
        } else if (next instanceof ReleaseEntry.Chunk chunk
                && !after.base().equals(before.base())
                && runs(after.target())) {
            collect(chunk, after);
        }
    }

    private void collect(ReleaseEntry.Chunk chunk, Switch pending) throws IOException {
        if (chunk.offset() == 0) {
            chunks.clear();
        }
        chunks.add(chunk.bytes());
        if (pending.base().isComplete() && !forced) {
            base = adopt(baseReader(), pending);
        }
    }

    private StateFormat.Reader baseReader() {
        return new StateFormat.Reader(ChunkBuffer.read(chunks, onProgress));
    }

    private void end(Switch ended) throws IOException {
        boolean opens = ledger.opened() > ended.seal();
        Adoption loaded = forced && opens ? adopt(baseReader(), ended) : base;
        if (opens) {
            replica = loaded != null;
            lastCommand = ledger.opened();
            trial = forced && loaded != null ? loaded.trial : null;
            if (loaded != null) {
                state.continueFrom(tablesOf(loaded), ended, ledger.recovery());
            }
        } else if (replica) {
            if (loaded != null) {
                // Only the first switch has a replica as its target. Its migrations must be undone.
                ReplicatedState original = state.sibling();
                StateFormat.Reader reader = baseReader();
                original.loadHead(reader);
                original.loadRest(reader);
            }
            state.resumeAfter(ended.seal(), ledger.recovery());
        } else if (loaded != null) {
            trial = loaded.trial;
        }
        base = null;
        chunks.clear();
    }

    private static ReplicatedState tablesOf(Adoption loaded) {
        if (loaded.tables == null) {
            throw new IllegalStateException(
                    "other nodes of this release have loaded the state, but this one could not: "
                            + loaded.trial.failure());
        }
        return loaded.tables;
    }

    /** Returns the index of the state that a snapshot holds now. */
    long snapshotIndex(long applied) {
        Switch pending = ledger.pending();
        return pending == null ? applied : pending.seal();
    }

    /** Captures the content of a snapshot's section, or returns null if the snapshot needs none. */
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

    /** Reads a snapshot's section. */
    void read(Unpacker in) {
        ledger = ReleaseLedger.read(in);
        atSeal = ledger;
        lastCommand = in.integer();
    }

    /**
     * Decides what this node is after the snapshot at {@code applied}, and loads the rest of that snapshot. A standby
     * uses it for its trial.
     */
    void loadRest(StateFormat.Reader reader, long applied) throws IOException {
        if (ledger.isEmpty()) {
            lastCommand = applied;
        }
        if (forced) {
            Adoption loaded = adopt(state, () -> state.loadRest(reader), null);
            if (loaded.tables == null) {
                throw new IllegalStateException(loaded.trial.failure());
            }
            trial = loaded.trial;
        } else if (ledger.active() == 0 || runs(ledger.active())) {
            state.loadRest(reader);
        } else {
            replica = false;
            trial = adopt(state, () -> state.loadRest(reader), null).trial;
        }
    }

    private Adoption adopt(StateFormat.Reader reader, @Nullable Switch pending) {
        ReplicatedState target = state.sibling();
        try {
            target.loadHead(reader);
        } catch (IOException | RuntimeException e) {
            return new Adoption(null, new Trial(0, describe(e), List.of(), 0));
        }
        return adopt(target, () -> target.loadRest(reader), pending);
    }

    /** Loads and migrates another release's state. Migrations see the seal, or in a trial the snapshot's last entry. */
    private Adoption adopt(ReplicatedState target, ApplicationCode.Load rest, @Nullable Switch pending) {
        LocalRelease own = local();
        long index = pending == null ? target.applied() : pending.seal();
        long began = own.nanoTime();
        try {
            List<String> losses =
                    own.code().adopt(rest, target.migrationContext(index, pending == null ? 0 : pending.millis()));
            return new Adoption(target, new Trial(index, null, losses, own.nanoTime() - began));
        } catch (IOException | RuntimeException | LinkageError | AssertionError | VirtualMachineError e) {
            return new Adoption(null, new Trial(index, describe(e), List.of(), own.nanoTime() - began));
        }
    }

    private static String describe(Throwable failure) {
        return failure instanceof Error || failure.getMessage() == null
                ? failure.toString()
                : failure.getMessage().replaceFirst("^section handler: ", "");
    }
}
