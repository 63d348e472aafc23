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
     * @param bytesPerSecond the average request rate
     * @param patienceNanos the silence after which chunks count as lost; longer than a chunk may take
     */
    public record Pace(int pieceBytes, int window, long bytesPerSecond, long patienceNanos) {
        /** Chunks of 1 MiB, four in flight, 64 MiB a second, and a retry after 5 s of silence. */
        public static final Pace DEFAULT = new Pace(1 << 20, 4, 64 << 20, 5_000_000_000L);

        /** Checks that all values are positive. */
        public Pace {
            if (pieceBytes < 1 || window < 1 || bytesPerSecond < 1 || patienceNanos < 1) {
                throw new IllegalArgumentException(
                        "chunk size, window, rate and timeout of a download must be positive: " + pieceBytes + ", "
                                + window + ", " + bytesPerSecond + ", " + patienceNanos);
            }
        }

        /**
         * Returns the period over which a download measures the speed of the sending node, before it replaces a slow
         * sender. This is the retry timeout or the time for two chunks at the configured rate, whichever is longer.
         */
        public long trialNanos() {
            return Math.max(patienceNanos, (long) (2e9 * pieceBytes / bytesPerSecond));
        }

        /**
         * Returns the number of bytes that the sending node must deliver within {@link #trialNanos}, or else be
         * replaced as too slow. This is the size of {@code window} chunks, or half of what the configured rate allows
         * if that is less.
         */
        public long trialBytes() {
            return (long) Math.min((double) window * pieceBytes, bytesPerSecond * (trialNanos() / 2e9));
        }
    }

    /** A request for the chunk with the given offset and length. */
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

    /** Returns the next request, or null if none is due before {@link #askAt}. Call it until it returns null. */
    public @Nullable Ask ask(long nowNanos) {
        if (nowNanos - triedAt >= pace.patienceNanos) {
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

    /** Continues the requests at an offset, skipping chunks that have already arrived. */
    private void askNextAt(long offset) {
        asked = offset;
        for (Payload next = arrived.get(asked); next != null; next = arrived.get(asked)) {
            asked += next.size();
        }
    }

    /** Returns when to call {@link #ask} again, unless a chunk arrives earlier. */
    public long askAt() {
        return mayAsk() ? mayAskAt : triedAt + pace.patienceNanos;
    }

    /** Treats all chunks in flight as lost, after a new connection or a change of the source. */
    public void again(long nowNanos) {
        triedAt = nowNanos;
        askNextAt(taken);
    }

    /** Returns the nanoseconds since the last chunk. */
    public long silence(long nowNanos) {
        return nowNanos - heardAt;
    }

    /**
     * Accepts a chunk.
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

    /** Returns whether {@link #take} has returned the entire snapshot, counting earlier attempts. */
    public boolean whole() {
        return content != null && taken == content.bytes();
    }
}
