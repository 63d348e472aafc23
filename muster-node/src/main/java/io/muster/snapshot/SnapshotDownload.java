package io.muster.snapshot;

import io.muster.raft.Payload;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sliding-window protocol for downloading a snapshot: decides which chunks to request and reorders the responses.
 * It has no clock, file or connection; the caller supplies the time and the chunks, so tests can try every order of
 * events.
 *
 * <p>At most one window of chunks is in flight or buffered, and requests are rate limited. If nothing arrives for a
 * while, all missing chunks are requested again. All chunks use one connection, so while any arrive, later ones are not
 * lost. Duplicate and unrequested chunks are ignored.
 *
 * <pre>
 *   0            taken                              asked                     bytes
 *   |-- handed --|-- arrived, or still on its way --|-- not yet asked for ----|
 *                |.............. at most a window .............|
 * </pre>
 */
public final class SnapshotDownload {
    /**
     * The flow-control settings of a download.
     *
     * @param pieceBytes the length of every chunk except the last
     * @param window the maximum number of chunks in flight
     * @param bytesPerSecond the limit on the average download rate
     * @param timeoutNanos the time without a response after which outstanding chunks are requested again; it must
     *     exceed the transfer time of a chunk
     */
    public record Pace(int pieceBytes, int window, long bytesPerSecond, long timeoutNanos) {
        /**
         * The default download settings: 1 MiB chunks, four outstanding requests, at most 64 MiB per second, and a
         * retry after 5 seconds without a response.
         */
        public static final Pace DEFAULT = new Pace(1 << 20, 4, 64 << 20, 5_000_000_000L);

        /** Checks that all values are positive. */
        public Pace {
            if (pieceBytes < 1 || window < 1 || bytesPerSecond < 1 || timeoutNanos < 1) {
                throw new IllegalArgumentException(
                        "chunk size, window, rate and timeout of a download must be positive: " + pieceBytes + ", "
                                + window + ", " + bytesPerSecond + ", " + timeoutNanos);
            }
        }

        /**
         * Returns the period over which a download measures the sending node's speed, to decide whether to switch to
         * another node. It is the longer of the retry timeout and the time that two chunks take at the rate limit.
         */
        public long trialNanos() {
            return Math.max(timeoutNanos, (long) (2e9 * pieceBytes / bytesPerSecond));
        }

        /**
         * Returns the minimum number of bytes that the sending node must deliver within {@link #trialNanos}. A slower
         * sender is replaced. The minimum is the smaller of two values: the size of {@code window} chunks, and half of
         * what the rate limit allows in that time.
         */
        public long trialBytes() {
            return (long) Math.min((double) window * pieceBytes, bytesPerSecond * (trialNanos() / 2e9));
        }
    }

    /** A request for one chunk of the snapshot, given by its offset and length in bytes. */
    public record Ask(long offset, int bytes) {}

    private final Pace pace;
    /** The received chunks that {@link #take} has not returned yet, by offset. */
    private final TreeMap<Long, Payload> arrived = new TreeMap<>();

    private @Nullable SnapshotContent content;
    private long taken;
    private long asked;
    private long heardAt;
    private long triedAt;
    private long mayAskAt;

    /**
     * Starts or resumes a download.
     *
     * @param from the number of bytes that are already stored
     * @param content the length and checksum of the snapshot being resumed, or null to take them from the first
     *     response
     */
    public SnapshotDownload(Pace pace, long from, @Nullable SnapshotContent content, long nowNanos) {
        this.pace = pace;
        this.taken = from;
        this.asked = from;
        this.content = content;
        this.heardAt = nowNanos;
        this.triedAt = nowNanos;
        this.mayAskAt = nowNanos;
    }

    /** Returns the length and checksum of the snapshot, or null before the first response. */
    public @Nullable SnapshotContent content() {
        return content;
    }

    /**
     * Returns the next chunk request to send, or null if none may be sent now. Call this method repeatedly until it
     * returns null; {@link #askAt} then tells when to call it again.
     */
    public @Nullable Ask ask(long nowNanos) {
        if (nowNanos - triedAt >= pace.timeoutNanos) {
            again(nowNanos);
        }
        if (!mayAsk() || nowNanos - mayAskAt < 0) {
            return null;
        }
        Ask ask = new Ask(asked, chunkLengthAt(asked));
        askNextAt(asked + ask.bytes);
        long cost = ask.bytes * 1_000_000_000L / pace.bytesPerSecond;
        // A late caller gets credit for at most one chunk, so that a pause causes no burst.
        mayAskAt = nowNanos - mayAskAt > cost ? nowNanos : mayAskAt + cost;
        return ask;
    }

    private boolean mayAsk() {
        if (content == null) {
            return asked == taken; // The first response gives the length.
        }
        return asked < content.bytes() && asked < taken + windowBytes();
    }

    private long windowBytes() {
        return (long) pace.window * pace.pieceBytes;
    }

    private int chunkLengthAt(long offset) {
        return content == null ? pace.pieceBytes : (int) Math.min(pace.pieceBytes, content.bytes() - offset);
    }

    /**
     * Sets the snapshot offset of the next chunk to request: the first chunk at or after {@code offset} that has not
     * arrived yet.
     */
    private void askNextAt(long offset) {
        asked = offset;
        for (Payload next = arrived.get(asked); next != null; next = arrived.get(asked)) {
            asked += next.size();
        }
    }

    /**
     * Returns the nanosecond time at which to call {@link #ask} for the next chunk request. Call it sooner if a chunk
     * arrives.
     */
    public long askAt() {
        return mayAsk() ? mayAskAt : triedAt + pace.timeoutNanos;
    }

    /**
     * Treats all outstanding chunk requests as lost, so that they are sent again. Called after a timeout, a reconnect
     * or a switch to another sending node.
     */
    public void again(long nowNanos) {
        triedAt = nowNanos;
        askNextAt(taken);
    }

    /** Returns how many nanoseconds the download has gone without receiving an expected chunk. */
    public long silence(long nowNanos) {
        return nowNanos - heardAt;
    }

    /**
     * Buffers a received snapshot chunk until {@code take} can return it in order. Duplicate and unexpected chunks are
     * ignored.
     *
     * @return false if the chunk belongs to a different snapshot than the earlier ones, so that the download cannot
     *     continue
     */
    public boolean received(SnapshotContent whole, long offset, Payload chunk, long nowNanos) {
        if (content == null && whole.bytes() >= taken) {
            content = whole;
        }
        if (!whole.equals(content)) {
            return false;
        }
        boolean wanted = offset >= taken
                && offset < Math.min(whole.bytes(), taken + windowBytes())
                && (offset - taken) % pace.pieceBytes == 0
                && chunk.size() == chunkLengthAt(offset);
        if (wanted) {
            arrived.putIfAbsent(offset, chunk);
            askNextAt(asked);
        }
        if (wanted || whole.bytes() == taken) {
            heardAt = nowNanos;
            triedAt = nowNanos;
        }
        return true;
    }

    /** Removes and returns the next chunk in order, or returns null if it has not arrived. */
    public @Nullable Payload take() {
        Payload next = arrived.remove(taken);
        if (next != null) {
            taken += next.size();
            askNextAt(Math.max(asked, taken));
        }
        return next;
    }

    /**
     * Returns the offset in the snapshot up to which the caller has received all bytes, whether from {@link #take} or
     * before the download was resumed.
     */
    public long taken() {
        return taken;
    }

    /**
     * Returns whether the download is complete: every byte was either returned by {@link #take} or already stored
     * before the download was resumed.
     */
    public boolean whole() {
        return content != null && taken == content.bytes();
    }
}
