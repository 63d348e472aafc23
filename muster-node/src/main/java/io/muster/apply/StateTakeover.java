package io.muster.apply;

import io.muster.codec.state.Precopy;
import io.muster.codec.type.FieldKeeping;
import io.muster.codec.type.KeptCost;
import io.muster.raft.Payload;
import io.muster.release.ApplicationCode;
import io.muster.release.ChunkBuffer;
import io.muster.release.FirstState;
import io.muster.release.LocalRelease;
import io.muster.release.Switch;
import io.muster.release.Trial;
import io.muster.scope.ProbeScope;
import io.muster.scope.ReplayScope;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Loads the states of other releases into the handler of one {@link ReplicatedState}. Confined to its caller.
 *
 * @param firstState the chunks of the {@link FirstState} from the log, or none to use that of this node
 */
record StateTakeover(ReplicatedState state, LocalRelease release, List<Payload> firstState) {
    /** The assumed time to send one byte through the log to a new node. A trial cannot measure it. */
    private static final long NANOS_PER_BYTE = 15;

    /** Another release's state in this node's handler. The deduplication tables are null if loading failed. */
    record Outcome(@Nullable ReplicatedState tables, Trial trial) {}

    /** A precopy that was loaded into this node's handler, and the stored values that were lost in loading it. */
    record LoadedPrecopy(Precopy.Loaded loaded, List<String> losses) {}

    /** The size of a part of a state, and the time that loading it took. */
    private record Cost(long bytes, long nanos) {
        /**
         * Returns the time to save, send and load the part. Saving immutable values takes about half as long as
         * loading.
         */
        long ofCopy() {
            return bytes * NANOS_PER_BYTE + nanos * 3 / 2;
        }
    }

    /** What a load is for. */
    enum Purpose {
        /** The load only measures what a switch would cost. */
        TRIAL,
        SWITCH,
        /** The writes of the state's own release are applied next, so migrations must wait. */
        REPLAY
    }

    /**
     * Loads a precopy into the handler. Returns null on failure; loading the whole state then reveals the cause. It
     * also fails if a constructor uses {@code Replayable}, because the nodes agree on its values only at the seal.
     */
    @Nullable
    LoadedPrecopy loadPrecopy(InputStream in, FieldKeeping keeping) {
        ProbeScope scope = new ProbeScope();
        ReplayScope outer = ReplayScope.swap(scope);
        try {
            Precopy.Loaded[] loaded = new Precopy.Loaded[1];
            List<String> losses = keeping.load(
                    null,
                    () -> release.code().adopt(() -> loaded[0] = release.code().loadPrecopy(in), null));
            return scope.wasUsed() ? null : new LoadedPrecopy(loaded[0], losses);
        } catch (IOException | RuntimeException | LinkageError | AssertionError | VirtualMachineError e) {
            return null;
        } finally {
            ReplayScope.swap(outer);
        }
    }

    /** Returns whether loading a base would leave the state of this replica as it is. */
    boolean holdsAlready(InputStream base) {
        try {
            ByteArrayOutputStream own = new ByteArrayOutputStream();
            state.save(own);
            return release.code().migration() == null && Arrays.equals(own.toByteArray(), base.readAllBytes());
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    /**
     * Loads a whole snapshot or a base.
     *
     * @param pending the switch that the base belongs to, or null for a trial
     * @param precopy the precopy that the base may refer to, or null
     */
    Outcome load(
            StateFormat.Reader reader, @Nullable Switch pending, @Nullable LoadedPrecopy precopy, Purpose purpose) {
        ReplicatedState target = state.sibling();
        try {
            target.loadHead(reader);
        } catch (IOException | RuntimeException e) {
            return failed(0, e, 0);
        }
        return loadRest(target, reader, pending, precopy, purpose);
    }

    /**
     * Loads the sections that follow a snapshot's head. Migrations run with the index at which the switch began or,
     * without a switch, with the snapshot's last index.
     */
    Outcome loadRest(
            ReplicatedState target,
            StateFormat.Reader reader,
            @Nullable Switch pending,
            @Nullable LoadedPrecopy precopy,
            Purpose purpose) {
        long index = pending == null ? target.applied() : pending.seal();
        EntryContext context = purpose == Purpose.REPLAY
                ? null
                : target.migrationContext(
                        index,
                        pending == null ? 0 : pending.millis(),
                        pending == null ? 0 : pending.base().donor());
        long began = release.nanoTime();
        long[] loadNanos = {0};
        Precopy.Loaded loaded = precopy == null ? Precopy.Action::run : precopy.loaded;
        // The scope covers the load too, because the initializer of a new field may draw a value.
        ReplayScope outer = ReplayScope.swap(context);
        FieldKeeping keeping = pending == null ? FieldKeeping.NONE : pending.keeping();
        KeptCost kept = new KeptCost();
        try {
            target.loadSessions(reader);
            Cost keys = loadKeys(target, reader);
            SortedSet<String> losses = new TreeSet<>(precopy == null ? List.of() : precopy.losses);
            ApplicationCode.Load load = () -> {
                onFirstState(() -> loaded.loadChanges(() -> target.loadHandler(reader)));
                loadNanos[0] = release.nanoTime() - began;
            };
            losses.addAll(keeping.load(
                    purpose == Purpose.TRIAL ? kept : null, () -> release.code().adopt(load, context)));
            // Without an active release, the state is that of the same constructors on another node.
            if ((purpose == Purpose.TRIAL || (pending != null && context != null))
                    && target.releases().ledger().active() != 0) {
                losses.addAll(release.code().lostSizes());
            }
            long nanos = release.nanoTime() - began;
            Trial.Pause pause = purpose == Purpose.TRIAL
                    ? predict(
                            target,
                            reader.position() - keys.bytes,
                            loadNanos[0] - keys.nanos,
                            nanos - loadNanos[0],
                            keys)
                    : Trial.Pause.UNKNOWN;
            return new Outcome(target, new Trial(index, null, List.copyOf(losses), nanos, pause, kept));
        } catch (IOException | RuntimeException | LinkageError | AssertionError | VirtualMachineError e) {
            return failed(index, e, release.nanoTime() - began);
        } finally {
            ReplayScope.swap(outer);
        }
    }

    private Cost loadKeys(ReplicatedState target, StateFormat.Reader reader) throws IOException {
        long began = release.nanoTime();
        long position = reader.position();
        target.loadKeys(reader, 0);
        return new Cost(reader.position() - position, release.nanoTime() - began);
    }

    private void onFirstState(ApplicationCode.Load load) throws IOException {
        FirstState first = release.code().firstState();
        if (first == null || firstState.isEmpty()) {
            load.run();
        } else {
            first.supply(ChunkBuffer.read(firstState, () -> {}), load);
        }
    }

    /**
     * Predicts the pause of a switch. It times what the sending replica would do: save the loaded state, except for the
     * idempotency keys and the parts in a precopy.
     */
    private Trial.Pause predict(ReplicatedState loaded, long bytes, long loadNanos, long migrationNanos, Cost keys)
            throws IOException {
        ByteCounter rest = new ByteCounter();
        long saveNanos;
        try (Precopy precopy = release.code().precopy()) {
            long began = release.nanoTime();
            if (precopy == null) {
                loaded.saveBase(rest, Long.MAX_VALUE);
            } else {
                precopy.saveChanges(() -> loaded.saveBase(rest, Long.MAX_VALUE));
            }
            saveNanos = release.nanoTime() - began;
            long precopyBytes = precopy == null ? 0 : Math.max(0, bytes - rest.count);
            long precopyLoadNanos = (long) ((double) loadNanos * precopyBytes / bytes);
            long nanos = saveNanos + rest.count * NANOS_PER_BYTE + loadNanos - precopyLoadNanos + migrationNanos;
            return new Trial.Pause(
                    nanos,
                    nanos + new Cost(precopyBytes, precopyLoadNanos).ofCopy(),
                    bytes,
                    precopyBytes,
                    keys.ofCopy());
        }
    }

    private static Outcome failed(long index, Throwable failure, long nanos) {
        String text = failure instanceof Error || failure.getMessage() == null
                ? failure.toString()
                : failure.getMessage().replaceFirst("^section handler: ", "");
        return new Outcome(null, Trial.unmeasured(index, text, nanos));
    }

    private static final class ByteCounter extends OutputStream {
        private long count;

        @Override
        public void write(int single) {
            count++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            count += length;
        }
    }
}
