package io.muster.node.divergence;

import io.muster.duty.ExponentialBackoff;
import io.muster.raft.Entry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the state of the majority for a diverged replica and installs it.
 *
 * <p>The replica keeps applying entries meanwhile and retains them. Once it has both the state and the entries up to
 * that state's index, it installs the state and applies the later entries again. Its applied index never moves back.
 */
final class StateRepair {
    private static final int ATTEMPTS_MAX = 6;
    private static final ExponentialBackoff TIMEOUT =
            ExponentialBackoff.doubling(Duration.ofSeconds(3), Duration.ofMinutes(1));

    private final DivergenceContext context;
    private final ComparedState state;
    private final List<Long> donors;
    private final List<Entry> retained = new ArrayList<>();
    private long retainedBytes;
    private Duration timeout = TIMEOUT.first().dividedBy(2);
    private int attempts;
    private boolean oversized;
    private long transfer;
    private long least;
    private long askedAt;
    private long index;
    private @Nullable ByteBuffer received;

    StateRepair(DivergenceContext context, ComparedState state, List<Long> donors) {
        this.context = context;
        this.state = state;
        this.donors = donors;
    }

    /** Starts to download the state from the next of the healthy replicas, and discards any partial download. */
    void start() {
        attempts++;
        // A donor encodes its state before it answers, which takes long for a large one.
        timeout = TIMEOUT.next(timeout);
        transfer = context.now();
        least = state.lastIndex();
        retained.clear();
        retainedBytes = 0;
        received = null;
        ask(0);
    }

    private long donor() {
        return donors.get(attempts % donors.size());
    }

    private void ask(int offset) {
        askedAt = context.now();
        context.send(donor(), new PeerMessage.Ask(state.handler().release(), transfer, least, offset));
    }

    void onApplied(Entry entry) {
        retained.add(entry);
        retainedBytes += entry.payload().size();
        if (retainedBytes > DivergenceContext.transferBytesMax()) {
            start();
        }
    }

    void onChunk(long from, PeerMessage.Chunk chunk) {
        if (from != donor() || chunk.transfer() != transfer || chunk.index() < least) {
            return;
        }
        oversized = chunk.total() > DivergenceContext.transferBytesMax();
        if (received == null && !oversized) {
            received = ByteBuffer.allocate(chunk.total());
            index = chunk.index();
        }
        ByteBuffer bytes = received;
        if (bytes != null && chunk.offset() == bytes.position() && chunk.bytes().size() <= bytes.remaining()) {
            bytes.put(chunk.bytes().asBuffer());
            if (bytes.hasRemaining()) {
                ask(bytes.position());
            }
        }
    }

    /**
     * Returns whether all attempts to download a healthy replica's state have failed. The caller then abandons this
     * repair and goes back to comparing hashes.
     */
    boolean hasFailed() {
        return attempts > ATTEMPTS_MAX;
    }

    /**
     * Restarts the download of a healthy replica's state if the last request has timed out. Before the timeout, repeats
     * the request if no chunk has arrived yet.
     */
    void tick() {
        ByteBuffer bytes = received;
        if (bytes != null && !bytes.hasRemaining()) {
            return;
        }
        if (context.now() - askedAt > timeout.toNanos()) {
            start();
        } else if (bytes == null && !oversized) {
            // The donor may not have reached the index when it was asked first.
            context.send(donor(), new PeerMessage.Ask(state.handler().release(), transfer, least, 0));
        }
    }

    /**
     * Installs the state downloaded from a healthy replica, once the download is complete and this replica has applied
     * the log up to that state's index. Returns whether the state was installed.
     */
    boolean advance() {
        ByteBuffer bytes = received;
        if (bytes == null || bytes.hasRemaining()) {
            return false;
        }
        if (state.lastIndex() < index) {
            return false;
        }
        try {
            state.reinstall(
                    new ByteArrayInputStream(bytes.array(), bytes.arrayOffset(), bytes.limit()),
                    retained.subList((int) (index - least), retained.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return true;
    }
}
