package io.muster.node.divergence;

import io.muster.codec.StateFindings;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Payload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Serves the encoded state to one diverged peer at a time. Only versions without {@code StandingExchange}, which
 * announce no handshake level, ask for it this way.
 */
final class StateDonor {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long KEEP_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();

    private final DivergenceContext context;
    private final ComparedState state;
    private final CurrentMembers members;
    private byte @Nullable [] encoded;
    private long peer;
    private long transfer;
    private long index;
    private long busyUntil;

    StateDonor(DivergenceContext context, ComparedState state, CurrentMembers members) {
        this.members = members;
        this.context = context;
        this.state = state;
        this.busyUntil = context.now();
    }

    void onAsk(long from, PeerMessage.Ask ask) {
        long now = context.now();
        boolean free = now - busyUntil >= 0 || (encoded != null && from == peer);
        boolean current = from == peer && ask.transfer() == transfer;
        if (!current && free && ask.offset() == 0 && state.lastIndex() >= ask.least()) {
            encoded = encode(from);
            peer = from;
            transfer = ask.transfer();
            index = state.lastIndex();
            busyUntil = now + RETRY_NANOS;
            current = true;
        }
        byte[] bytes = encoded;
        if (current && bytes != null && ask.offset() < bytes.length) {
            int end = ask.offset() + Math.min(context.chunkBytes(), bytes.length - ask.offset());
            Payload chunk = Payload.wrap(Arrays.copyOfRange(bytes, ask.offset(), end));
            context.send(from, new PeerMessage.Chunk(transfer, index, bytes.length, ask.offset(), chunk));
            encoded = end == bytes.length ? null : bytes;
            busyUntil = end == bytes.length ? now : context.now() + KEEP_NANOS;
        }
    }

    /**
     * Frees the serialized state that this replica keeps for repairing a diverged peer, once that peer has stopped
     * requesting chunks.
     */
    void tick(long now) {
        if (now - busyUntil >= 0) {
            encoded = null;
        }
    }

    @SuppressWarnings("try") // the findings act through the current thread
    private byte @Nullable [] encode(long receiver) {
        String older = members.contains(receiver) ? null : "with the key " + receiver;
        try (BoundedBuffer out = new BoundedBuffer();
                StateFindings unused = StateFindings.ofSnapshot(older)) {
            state.save(out);
            return out.toByteArray();
        } catch (IOException | RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    () -> DivergenceDetector.CODE + " cannot send the state of group " + context.group()
                            + " to a diverged peer; restart that peer with an empty data directory",
                    e);
            return null;
        }
    }

    /**
     * An in-memory stream for the serialized state that is sent to a diverged replica. A write beyond the transfer size
     * limit throws {@code IllegalStateException}, so that a large state cannot exhaust the heap.
     */
    private static final class BoundedBuffer extends ByteArrayOutputStream {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            if ((long) count + length > DivergenceContext.transferBytesMax()) {
                throw new IllegalStateException("the state exceeds " + DivergenceContext.transferBytesMax() + " bytes");
            }
            super.write(bytes, offset, length);
        }
    }
}
