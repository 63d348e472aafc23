package io.muster.node.release;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.state.Precopy;
import io.muster.codes.NodeCodes;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleaseView;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.release.ChunkBuffer;
import io.muster.release.Preparation;
import io.muster.release.Switch;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Copies state into the log for the next release: the precopy (the large maps, copied while writes continue) during a
 * preparation, and the base during a switch. The node that sends a copy is its donor. This node lets a better donor go
 * first, and takes over if that one makes no progress. Confined to the {@code ReleaseAgent}, except for {@link #offer}.
 */
final class Donor {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** The placeholder that a replica without a precopy sends, so that the switch copies the whole state instead. */
    private static final List<Payload> NO_PRECOPY = List.of(Payload.wrap(new byte[1]));

    private static final long HEAD_START_NANOS = Duration.ofSeconds(1).toNanos();

    private record Forced(long seal, List<Payload> chunks) {}

    /** A precopy of this replica, and the id under which it is sent. */
    private record Frozen(long id, CompletableFuture<Optional<Precopy>> precopy) {}

    private final ReleasedGroup group;
    private final TailReplay replay;
    private final KeyCut keys;
    private volatile @Nullable Forced forced;
    private @Nullable ChunkSender sender;
    private @Nullable Frozen frozen;
    private long lastId;

    /** The index of the latest copy that has failed because a value cannot be stored, or 0. */
    private long unstorableAt;

    Donor(ReleasedGroup group, TailReplay replay, KeyCut keys, long process) {
        this.keys = keys;
        this.group = group;
        this.replay = replay;
        this.lastId = process;
    }

    /** Makes this node the donor of a base that an operator has forced. Thread-safe. */
    void offer(long seal, List<Payload> chunks) {
        forced = new Forced(seal, chunks);
    }

    /** Returns whether the state has had a value that cannot be stored, and no snapshot has succeeded since. */
    boolean hasUnstorableState() {
        return group.snapshotIndex() < unstorableAt;
    }

    /** Frees the copies of the state. */
    void clear() {
        sender = null;
        forced = null;
        replay.clear();
        thaw();
    }

    private void thaw() {
        if (frozen != null) {
            var _ = frozen.precopy.thenAccept(precopy -> precopy.ifPresent(group.tasks()::close));
            frozen = null;
        }
    }

    /**
     * Starts or continues to send the precopy for a preparation, unless another donor goes first.
     *
     * @param stalledNanos the time since the preparation last made progress
     */
    void step(ReleaseView view, Preparation preparation, long stalledNanos, Runnable wake) {
        Switch.Base copy = preparation.precopy();
        if (!continues(preparation.index(), copy)
                && view.runsActiveRelease()
                && group.state().standing().givesState()
                && !waits(view, copy, preparation.patienceMillis(), stalledNanos)) {
            thaw();
            CompletableFuture<Optional<Precopy>> precopy = group.tasks().precopy();
            begin(
                    preparation.index(),
                    precopy.thenCompose(found ->
                            found.map(this::encode).orElseGet(() -> CompletableFuture.completedFuture(NO_PRECOPY))),
                    wake);
            frozen = new Frozen(lastId, precopy);
        }
    }

    /** Starts or continues to send the base for a pending switch, unless another donor goes first. */
    void step(ReleaseView view, Switch pending, long stalledNanos, Runnable wake) {
        if (!continues(pending.seal(), pending.base()) && keys.choose(view, pending, wake)) {
            CompletableFuture<List<Payload>> base = choose(view, pending, stalledNanos, wake);
            if (base != null) {
                begin(pending.seal(), base, wake);
            }
        }
    }

    /**
     * Continues to send this node's copy, if any. Returns false if the log needs a copy and this node is sending none.
     */
    private boolean continues(long index, Switch.Base progress) {
        if (progress.isComplete() || (sender != null && !sender.isWanted(index, progress))) {
            sender = null;
        }
        Throwable failure = sender == null ? null : sender.failure();
        if (failure != null) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.SWITCH_WAITS + " this node cannot supply the state of group " + group.name()
                            + " to the next release",
                    failure);
            unstorableAt = failure instanceof NotEncodableException ? index : unstorableAt;
            sender = null;
        } else if (sender != null) {
            sender.send(progress);
        }
        return sender != null || progress.isComplete();
    }

    private void begin(long index, CompletableFuture<List<Payload>> chunks, Runnable wake) {
        sender = new ChunkSender(group, index, ++lastId, chunks);
        var _ = chunks.whenComplete((_, _) -> wake.run());
    }

    private CompletableFuture<List<Payload>> encode(Precopy precopy) {
        CompletableFuture<List<Payload>> chunks = new CompletableFuture<>();
        group.host().system().start("muster-precopy", () -> {
            try {
                ChunkBuffer out = new ChunkBuffer(group.tasks().chunkBytes());
                precopy.write(out);
                chunks.complete(out.finish());
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                chunks.completeExceptionally(e);
            }
        });
        return chunks;
    }

    private boolean waits(ReleaseView view, Switch.Base progress, long patienceMillis, long stalledNanos) {
        long leader = group.local().status().leader();
        long self = group.node().self();
        boolean preceded = group.peers(ReplicaStanding::givesState).stream()
                .anyMatch(key -> !view.runsActiveRelease() || (self != leader && (key == leader || key < self)));
        return (preceded || progress.attempt() > 0)
                && stalledNanos < Duration.ofMillis(patienceMillis).toNanos() / 2;
    }

    private @Nullable CompletableFuture<List<Payload>> choose(
            ReleaseView view, Switch pending, long stalledNanos, Runnable wake) {
        Forced given = forced;
        if (given != null && given.seal == pending.seal()) {
            forced = null;
            return CompletableFuture.completedFuture(given.chunks);
        }
        Preparation preparation = view.ledger().preparation();
        Precopy precopy =
                preparation != null && frozen != null && preparation.precopy().donor() == frozen.id
                        ? frozen.precopy.resultNow().orElse(null)
                        : null;
        // The donor of the precopy has the least to send, so it goes first.
        boolean first = precopy != null && pending.base().attempt() == 0;
        boolean yields = preparation != null && stalledNanos < HEAD_START_NANOS && view.runsActiveRelease();
        if (!first && (yields || waits(view, pending.base(), pending.patienceMillis(), stalledNanos))) {
            return null;
        }
        if (view.runsActiveRelease()) {
            return group.state().standing().givesState()
                    ? group.tasks().baseOfState(pending.seal(), precopy, keys.cut())
                    : null;
        }
        // A later snapshot may have lost keys by expiry that a base from this one would expect to find there.
        if (keys.newestSnapshot() > group.snapshotIndex()
                && stalledNanos < Duration.ofMillis(pending.patienceMillis()).toNanos() / 2) {
            return null;
        }
        return group.state().standing().givesSnapshot() ? ofStandby(view, pending, wake) : null;
    }

    private @Nullable CompletableFuture<List<Payload>> ofStandby(ReleaseView view, Switch pending, Runnable wake) {
        SnapshotMark mark = group.newestSnapshot();
        if (mark != null && view.ledger().acceptsBase(mark.last().index(), group.holders(view))) {
            return group.tasks().baseOfSnapshot(mark, keys.cut());
        }
        boolean replays = pending.target() == group.own() && group.activePeers().isEmpty() && !group.isDisputed();
        List<Payload> base = replays ? replay.step(view, pending, keys.cut(), wake) : null;
        return base == null ? null : CompletableFuture.completedFuture(base);
    }
}
