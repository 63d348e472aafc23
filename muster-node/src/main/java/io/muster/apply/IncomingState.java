package io.muster.apply;

import io.muster.apply.keys.IdempotencyKeys;
import io.muster.codec.state.Precopy;
import io.muster.raft.Payload;
import io.muster.release.ChunkBuffer;
import io.muster.release.Preparation;
import io.muster.release.ReleaseEntry;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.SwitchStage;
import io.muster.release.Trial;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state that a switch brings to this node's release: its chunks from the log, and what has been loaded from them
 * into the handler. Confined to the {@link ReleaseTracker}, which clears it when the switch ends.
 */
final class IncomingState {
    private final List<Payload> precopyChunks = new ArrayList<>();
    private final List<Payload> base = new ArrayList<>();
    private final List<Payload> firstState = new ArrayList<>();
    private final ReplicatedState state;
    private Runnable onProgress = () -> {};
    private StateTakeover.@Nullable LoadedPrecopy precopy;
    private StateTakeover.@Nullable Outcome loaded;
    private boolean precopyFailed;

    IncomingState(ReplicatedState state) {
        this.state = state;
    }

    void reportProgressTo(Runnable listener) {
        onProgress = listener;
    }

    /** Adds a chunk that the ledger has accepted. {@code pending} is null during a preparation. */
    void add(ReleaseEntry.Chunk chunk, @Nullable Switch pending) {
        List<Payload> received = pending == null ? precopyChunks : chunk.seal() == pending.seal() ? base : firstState;
        if (chunk.offset() == 0) {
            received.clear();
        }
        received.add(chunk.bytes());
    }

    /** Returns the base that the handler holds, or null. */
    StateTakeover.@Nullable Outcome loaded() {
        return loaded;
    }

    /** Returns whether the handler has got the precopy. */
    boolean hasPrecopy() {
        return precopy != null;
    }

    /** Returns whether a precopy, or a base on top of one, has ever failed to load. */
    boolean hasPrecopyFailed() {
        return precopyFailed;
    }

    /** Records that something else has overwritten the precopy in the handler. */
    void forgetPrecopy() {
        precopy = null;
    }

    void dropBase() {
        base.clear();
        firstState.clear();
        loaded = null;
    }

    void dropPrecopy() {
        precopyChunks.clear();
        precopy = null;
    }

    void loadPrecopy(Preparation preparation) {
        // If the sending replica has no precopy, it sends a single byte, and the whole state later.
        boolean empty = precopyChunks.size() == 1 && precopyChunks.getFirst().size() == 1;
        precopy = empty
                ? new StateTakeover.LoadedPrecopy(Precopy.Action::run, List.of())
                : takeover(List.of()).loadPrecopy(ChunkBuffer.read(precopyChunks, onProgress), preparation.keeping());
        precopyFailed |= precopy == null;
    }

    /** Loads the base. {@code unused} tells whether this node is a replica of a group that has had no command. */
    void loadBase(ReleaseLedger ledger, boolean unused, StateTakeover.Purpose purpose) {
        Switch pending = Objects.requireNonNull(ledger.pending());
        // Skip the load in a new cluster: it has no state to take over, and its application should see no restore.
        if (unused && takeover(List.of()).holdsAlready(ChunkBuffer.read(base, onProgress))) {
            loaded = new StateTakeover.Outcome(state, Trial.unmeasured(pending.seal(), null, 0));
            return;
        }
        Preparation preparation = ledger.preparation();
        if (preparation != null && precopy == null) {
            loadPrecopy(preparation);
        }
        loaded = takeover(ledger.stage() == SwitchStage.HAS_BOTH ? firstState : List.of())
                .load(baseReader(), pending, precopy, purpose);
        precopyFailed |= precopy != null && loaded.tables() == null;
        ReplicatedState tables = loaded.tables();
        if (tables != null && missingKeys() != 0) {

            // A replica needs its table unchanged if the switch is aborted.
            if (!state.releases().runsActiveRelease()) {
                state.keys.continueWith(tables.keys);
            }
            tables.keys = state.keys.isOriginOf(tables.keys) ? state.keys : tables.keys;
        }
    }

    /** Returns the least index of a snapshot with the keys that the loaded base lacks, or 0 if it lacks none. */
    long missingKeys() {
        ReplicatedState tables = loaded == null ? null : loaded.tables();
        return tables == null ? 0 : tables.keys.omittedUpTo();
    }

    /** See {@link ReleaseTracker#loadKeys}. */
    void loadKeys(@Nullable InputStream snapshot, boolean acceptsLoss) throws IOException {
        ReplicatedState tables = loaded == null ? null : loaded.tables();
        if (tables == null || missingKeys() == 0) {
            return;
        }

        boolean standby = !state.releases().runsActiveRelease();
        if (standby) {
            state.dropKeys();
        }
        IdempotencyKeys stored =
                (snapshot == null ? state.sibling() : state.tablesOf(new StateFormat.Reader(snapshot), 0)).keys;
        stored.continueWith(tables.keys);
        tables.keys = acceptsLoss || stored.isOriginOf(tables.keys) ? stored : tables.keys;
        state.keys = standby ? stored : state.keys;
    }

    /** Loads the base again as it is, which undoes its migrations. */
    void undoMigrations() throws IOException {
        ReplicatedState original = state.sibling();
        StateFormat.Reader reader = baseReader();
        original.loadHead(reader);
        original.loadRest(reader);
    }

    private StateTakeover takeover(List<Payload> first) {
        return new StateTakeover(state, state.releases().local(), first);
    }

    private StateFormat.Reader baseReader() {
        return new StateFormat.Reader(ChunkBuffer.read(base, onProgress));
    }
}
