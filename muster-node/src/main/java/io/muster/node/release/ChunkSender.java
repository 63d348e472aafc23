package io.muster.node.release;

import io.muster.raft.Payload;
import io.muster.release.ReleaseEntry;
import io.muster.release.Switch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the chunks of one copy of a state, a few at a time, until the log has them all. Confined to the {@code
 * ReleaseAgent}.
 */
final class ChunkSender {
    private static final long RESEND_NANOS = Duration.ofMillis(500).toNanos();

    /** The limit on chunk bytes in flight. It is small because writes and heartbeats queue behind them. */
    private static final long WINDOW_BYTES_MAX = 2 << 20;

    private final ReleasedGroup group;
    private final long index;
    private final long id;
    private final CompletableFuture<List<Payload>> chunks;
    private final long window;
    private long attempt;
    private long sent;
    private long received;
    private long movedAt;

    /**
     * Prepares to send chunks that may not exist yet.
     *
     * @param index the index of the {@code Seal} or {@code Prepare} entry for which the state is copied
     * @param id identifies the copy among all that any node sends
     */
    ChunkSender(ReleasedGroup group, long index, long id, CompletableFuture<List<Payload>> chunks) {
        this.group = group;
        this.index = index;
        this.id = id;
        this.chunks = chunks;
        this.window = Math.min(WINDOW_BYTES_MAX, group.node().config().limits().inflightBytes() / 2);
        this.movedAt = group.now();
    }

    /**
     * Returns whether this copy is still needed: it was made for the index {@code current}, and no other node has taken
     * over the sending.
     */
    boolean isWanted(long current, Switch.Base progress) {
        return index == current && (attempt == 0 || progress.attempt() < attempt || progress.donor() == id);
    }

    /** Returns why the chunks could not be made, once a few seconds have passed, and otherwise null. */
    @Nullable
    Throwable failure() {
        return chunks.isCompletedExceptionally() && group.now() - movedAt > 10 * RESEND_NANOS
                ? chunks.exceptionNow()
                : null;
    }

    /** Proposes the next chunks that fit in the window, and resends chunks if the log has made no progress. */
    void send(Switch.Base progress) {
        if (chunks.state() != Future.State.SUCCESS) {
            return;
        }
        long now = group.now();
        if (attempt == 0) {
            attempt = progress.attempt() + 1;
            movedAt = now;
        }
        if (progress.attempt() == attempt && progress.received() > received) {
            received = progress.received();
            sent = Math.max(sent, received);
            movedAt = now;
        } else if (now - movedAt > RESEND_NANOS) {
            sent = received;
            movedAt = now;
        }
        List<Payload> all = chunks.resultNow();
        int size = group.tasks().chunkBytes();
        long total = (all.size() - 1L) * size + all.getLast().size();
        while (sent < total && sent - received < window) {
            Payload chunk = all.get((int) (sent / size));
            group.propose(new ReleaseEntry.Chunk(index, attempt, id, sent, total, chunk));
            sent += chunk.size();
        }
    }
}
