package io.muster.testing.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Copies one direction of one connection. A reader timestamps incoming bytes and puts them in a bounded queue, and a
 * writer forwards them when the link allows. All fields are guarded by the link's lock.
 */
final class Pump {
    private static final int CHUNK_BYTES = 16 << 10;
    /**
     * The number of bytes that the proxy buffers for one direction of a connection before it stops reading. Further
     * bytes stay in the sender's socket buffers, as on a real network.
     */
    private static final int QUEUE_BYTES = 256 << 10;

    /** Bytes that were read from the sender and wait to be forwarded, with the time at which they arrived. */
    private static final class Chunk {
        final byte[] bytes;
        final long arrived = System.nanoTime();
        final double jitterFraction = ThreadLocalRandom.current().nextDouble();
        int from;

        Chunk(byte[] bytes) {
            this.bytes = bytes;
        }

        int left() {
            return bytes.length - from;
        }
    }

    private final Link link;
    private final Connection connection;
    private final Socket source;
    private final Socket target;
    private final Deque<Chunk> queue = new ArrayDeque<>();
    private int queued;
    private long lineFreeAt = System.nanoTime();
    /** Whether the sender has closed its output. */
    private boolean ended;
    /**
     * Whether an injected fault has ended the stream for the receiver while the sender's side of the connection stays
     * open.
     */
    private boolean halfClosed;
    /** Whether an injected fault has discarded bytes, leaving a gap in the TCP stream to the receiver. */
    private boolean torn;

    private boolean closed;

    Pump(Link link, Connection connection, Socket source, Socket target) {
        this.link = link;
        this.connection = connection;
        this.source = source;
        this.target = target;
    }

    void start() {
        link.add(this);
        Thread.ofVirtual().name("proxy-read " + link.name()).start(this::read);
        Thread.ofVirtual().name("proxy-write " + link.name()).start(this::write);
    }

    /**
     * Returns whether an injected fault has discarded bytes, leaving a gap in the TCP stream to the receiver. The
     * caller must hold the lock of the {@link Link}.
     */
    boolean hasGap() {
        return torn;
    }

    /** Returns the number of bytes received but not yet forwarded. The caller must hold the link's lock. */
    int waiting() {
        return queued;
    }

    /** Ends the stream to the receiver and discards the queued bytes. Requires the link's lock. */
    void halfClose() {
        halfClosed = true;
        drop();
    }

    void reset() {
        connection.reset();
    }

    /** Ends the reader and writer threads. The caller closes the sockets. */
    void close() {
        link.lock.lock();
        try {
            closed = true;
        } finally {
            link.lock.unlock();
        }
        link.remove(this);
    }

    private void read() {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            InputStream in = source.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                if (!take(Arrays.copyOf(buffer, count))) {
                    return;
                }
            }
            end();
        } catch (IOException reset) {
            connection.reset();
        }
    }

    private boolean take(byte[] bytes) {
        link.entered(bytes);
        link.lock.lock();
        try {
            while (queued >= QUEUE_BYTES && !closed) {
                link.changed.awaitUninterruptibly();
            }
            if (halfClosed) {
                link.vanished(bytes.length);
            } else if (!closed) {
                if (link.shape().flow() == Shape.Flow.HOLD) {
                    link.held(bytes.length);
                }
                queue.add(new Chunk(bytes));
                queued += bytes.length;
                link.changed.signalAll();
            }
            return !closed;
        } finally {
            link.lock.unlock();
        }
    }

    private void end() {
        link.lock.lock();
        try {
            ended = true;
            link.changed.signalAll();
        } finally {
            link.lock.unlock();
        }
    }

    private void write() {
        try {
            OutputStream out = target.getOutputStream();
            for (byte[] chunk = next(); chunk != null; chunk = next()) {
                if (chunk.length == 0) {
                    connection.reset();
                    return;
                }
                out.write(chunk);
            }
            finish();
        } catch (IOException | InterruptedException gone) {
            connection.reset();
        }
    }

    /** Forwards the end of stream. The connection closes once both directions have ended. */
    private void finish() throws IOException {
        link.lock.lock();
        try {
            if (closed) {
                return;
            }
        } finally {
            link.lock.unlock();
        }
        target.shutdownOutput();
        connection.finished();
    }

    /**
     * Waits for the next bytes to forward. Returns an empty array if {@link Link#cutAfter} requires a reset now, and
     * null at the end of the stream.
     */
    private byte @Nullable [] next() throws InterruptedException {
        link.lock.lock();
        try {
            while (!closed && !halfClosed) {
                Shape shape = link.shape();
                if (shape.flow() == Shape.Flow.VANISH) {
                    drop();
                }
                Chunk head = queue.peek();
                boolean flows = shape.flow() == Shape.Flow.PASS;
                if (flows && head == null && ended) {
                    return null;
                }
                long wait = flows && head != null ? waitNanos(shape, head) : Long.MAX_VALUE;
                if (wait <= 0 && head != null) {
                    return chunk(shape, head);
                }
                long _ = link.changed.awaitNanos(wait);
            }
            return null;
        } finally {
            link.lock.unlock();
        }
    }

    private long waitNanos(Shape shape, Chunk head) {
        long now = System.nanoTime();
        return Math.max(shape.due(head.arrived, head.jitterFraction) - now, lineFreeAt - now);
    }

    private void drop() {
        torn |= queued > 0 || ended;
        if (queued > 0) {
            link.vanished(queued);
            queue.clear();
            queued = 0;
            link.changed.signalAll();
        }
    }

    private byte[] chunk(Shape shape, Chunk head) {
        int count = link.beforeCut(shape.chunk(head.left()));
        if (count == 0) {
            link.cut();
            return new byte[0];
        }
        byte[] chunk = Arrays.copyOfRange(head.bytes, head.from, head.from + count);
        head.from += count;
        queued -= count;
        if (head.left() == 0) {
            queue.remove();
        }
        lineFreeAt = System.nanoTime() + shape.busyNanos(count);
        link.passed(count);
        link.changed.signalAll();
        return chunk;
    }
}
