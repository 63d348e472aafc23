package io.muster.node.release;

import io.muster.node.env.NodeLogger;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleaseView;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.release.ReleaseEntry;
import io.muster.release.Switch;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Copies the base of a switch into the log, from this replica's state or from a stored snapshot. It lets a better
 * donor go first, and takes over if that one makes no progress. Confined to the agent, except for {@link #offer}.
 */
final class Donor {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long RESEND_NANOS = Duration.ofMillis(500).toNanos();
    private static final long WINDOW_BYTES_MAX = 8 << 20;

    private record Source(long seal, CompletableFuture<List<Payload>> chunks) {}

    private final ReleasedGroup group;
    private final long process;
    private final long window;

    private volatile @Nullable Source forced;
    private @Nullable Source source;
    private long copies;
    private long attempt;
    private long sent;
    private long received;
    private long movedAt;

    Donor(ReleasedGroup group, long process) {
        this.group = group;
        this.process = process;
        this.window = Math.min(WINDOW_BYTES_MAX, group.node().config().limits().inflightBytes() / 2);
    }

    /** Makes this node the donor of a base that an operator has forced. Thread-safe. */
    void offer(long seal, List<Payload> chunks) {
        forced = new Source(seal, CompletableFuture.completedFuture(chunks));
    }

    /** Frees the copy of the base. */
    void clear() {
        source = null;
        forced = null;
    }

    /**
     * Does what is due for a pending switch.
     *
     * @param stalledNanos the time since the switch last made progress
     */
    void step(ReleaseView view, Switch pending, long stalledNanos, Runnable wake) {
        Switch.Base base = pending.base();
        Source current = source;
        boolean lost = attempt != 0 && base.attempt() >= attempt && base.donor() != process + copies;
        if (base.isComplete() || (current != null && (current.seal != pending.seal() || lost))) {
            source = null;
        } else if (current == null) {
            begin(choose(view, pending, stalledNanos), wake);
        } else if (current.chunks.isCompletedExceptionally()) {
            reportFailure(current);
        } else if (current.chunks.isDone()) {
            send(pending, current.chunks.resultNow());
        }
    }

    private void begin(@Nullable Source chosen, Runnable wake) {
        if (chosen != null) {
            source = chosen;
            copies++;
            attempt = 0;
            movedAt = group.now();
            var unused = chosen.chunks.whenComplete((chunks, failure) -> wake.run());
        }
    }

    private void reportFailure(Source failed) {
        if (group.now() - movedAt > 10 * RESEND_NANOS) {
            LOG.log(
                    Level.WARNING,
                    "MUSTER-0612 this node cannot supply the state of group " + group.name() + " to the next release",
                    failed.chunks.exceptionNow());
            source = null;
        }
    }

    private @Nullable Source choose(ReleaseView view, Switch pending, long stalledNanos) {
        Source given = forced;
        if (given != null && given.seal == pending.seal()) {
            forced = null;
            return given;
        }
        long leader = group.local().status().leader();
        long self = group.node().self();
        boolean preceded = group.peers(ReplicaStanding::givesState).stream()
                .anyMatch(key -> !view.replica() || (self != leader && (key == leader || key < self)));
        boolean waits = preceded || pending.base().attempt() > 0;
        if (waits && stalledNanos < Duration.ofMillis(pending.patienceMillis()).toNanos() / 2) {
            return null;
        }
        if (view.replica()) {
            return group.state().standing().givesState()
                    ? new Source(pending.seal(), group.tasks().baseOfState(pending.seal()))
                    : null;
        }
        SnapshotMark mark = group.state().standing().givesSnapshot() ? group.newestSnapshot() : null;
        return mark != null && view.ledger().acceptsBase(mark.last().index(), group.holders(view))
                ? new Source(pending.seal(), group.tasks().baseOfSnapshot(mark))
                : null;
    }

    private void send(Switch pending, List<Payload> chunks) {
        Switch.Base base = pending.base();
        long now = group.now();
        if (attempt == 0) {
            attempt = base.attempt() + 1;
            sent = 0;
            received = 0;
            movedAt = now;
        }
        if (base.attempt() == attempt && base.received() > received) {
            received = base.received();
            sent = Math.max(sent, received);
            movedAt = now;
        } else if (now - movedAt > RESEND_NANOS) {
            sent = received;
            movedAt = now;
        }
        int size = group.tasks().chunkBytes();
        long total = (chunks.size() - 1L) * size + chunks.getLast().size();
        while (sent < total && sent - received < window) {
            Payload chunk = chunks.get((int) (sent / size));
            group.propose(new ReleaseEntry.Chunk(pending.seal(), attempt, process + copies, sent, total, chunk));
            sent += chunk.size();
        }
    }
}
