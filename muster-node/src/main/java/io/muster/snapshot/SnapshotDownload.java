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
        /** Pieces of 1 MiB, 4 on their way, 64 MiB a second, asked for again after 5 s of silence. */
        public static final Pace DEFAULT = new Pace(1 << 20, 4, 64 << 20, 5_000_000_000L);

        /** Checks that it goes at all. */
        public Pace {
            if (pieceBytes < 1 || window < 1 || bytesPerSecond < 1 || patienceNanos < 1) {
                throw new IllegalArgumentException(
                        "chunk size, window, rate and timeout of a download must be positive: " + pieceBytes + ", "
                                + window + ", " + bytesPerSecond + ", " + patienceNanos);
            }
        }

        /**
         * After what time somebody is judged who can be replaced: the time of patience, or that for two pieces if they
         * are asked for more rarely.
         *
         * @return nanoseconds
         */
        public long trialNanos() {
            return Math.max(patienceNanos, (long) (2e9 * pieceBytes / bytesPerSecond));
        }

        /**
         * What has to come in that time: a window, or half of what is asked for if that is less.
         *
         * @return bytes
         */
        public long trialBytes() {
            return (long) Math.min((double) window * pieceBytes, bytesPerSecond * (trialNanos() / 2e9));
        }
    }

    /**
     * A chunk request to send.
     *
     * @param offset the offset of the chunk
     * @param bytes the length of the chunk
     */
    public record Ask(long offset, int bytes) {}

    private final Pace pace;
    /** Pieces that wait for one before them. */
    private final TreeMap<Long, Payload> arrived = new TreeMap<>();

    private @Nullable SnapshotContent content;
    private long taken;
    private long asked;
    private long heardAt;
    private long triedAt;
    private long mayAskAt;

    /**
     * Begins, or goes on.
     *
     * @param pace how fast
     * @param from how much is there already
     * @param content what that is the beginning of; null if the first answer is to tell
     * @param nowNanos the time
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

    /**
     * What is fetched.
     *
     * @return null before the first answer
     */
    public @Nullable SnapshotContent content() {
        return content;
    }

    /**
     * What to ask for now. To be called until there is nothing.
     *
     * @param nowNanos the time
     * @return null if nothing is to be asked before {@link #askAt}
     */
    public @Nullable Ask ask(long nowNanos) {
        if (nowNanos - triedAt >= pace.patienceNanos) {
            again(nowNanos);
        }
        if (!mayAsk() || nowNanos - mayAskAt < 0) {
            return null;
        }
        Ask ask = new Ask(asked, pieceAt(asked));
        askNextAt(asked + ask.bytes);
        long cost = ask.bytes * 1_000_000_000L / pace.bytesPerSecond;
        // who comes late catches up with one piece, and not with all that was not asked for while nobody could
        mayAskAt = nowNanos - mayAskAt > cost ? nowNanos : mayAskAt + cost;
        return ask;
    }

    private boolean mayAsk() {
        if (content == null) {
            return asked == taken; // the first answer tells how much there is
        }
        return asked < content.bytes() && asked < taken + windowBytes();
    }

    private long windowBytes() {
        return (long) pace.window * pace.pieceBytes;
    }

    private int pieceAt(long offset) {
        return content == null ? pace.pieceBytes : (int) Math.min(pace.pieceBytes, content.bytes() - offset);
    }

    /** Goes on asking there, or behind what has arrived already. */
    private void askNextAt(long offset) {
        asked = offset;
        for (Payload next = arrived.get(asked); next != null; next = arrived.get(asked)) {
            asked += next.size();
        }
    }

    /**
     * When {@link #ask} is worth another call, if no piece comes before.
     *
     * @return the time
     */
    public long askAt() {
        return mayAsk() ? mayAskAt : triedAt + pace.patienceNanos;
    }

    /**
     * Whatever was on its way is lost: the connection is a new one, or another node is asked from now on.
     *
     * @param nowNanos the time
     */
    public void again(long nowNanos) {
        triedAt = nowNanos;
        askNextAt(taken);
    }

    /**
     * How long nothing has come.
     *
     * @param nowNanos the time
     * @return nanoseconds
     */
    public long silence(long nowNanos) {
        return nowNanos - heardAt;
    }

    /**
     * A piece has come.
     *
     * @param whole what it is a piece of
     * @param offset where it begins
     * @param piece its bytes
     * @param nowNanos the time
     * @return false if it belongs to other content than the pieces so far: this download cannot go on
     */
    public boolean received(SnapshotContent whole, long offset, Payload piece, long nowNanos) {
        if (content == null && whole.bytes() >= taken) {
            content = whole;
        }
        if (!whole.equals(content)) {
            return false;
        }
        boolean wanted = offset >= taken
                && offset < Math.min(whole.bytes(), taken + windowBytes())
                && (offset - taken) % pace.pieceBytes == 0
                && piece.size() == pieceAt(offset);
        if (wanted) {
            arrived.putIfAbsent(offset, piece);
            askNextAt(asked);
        }
        if (wanted || whole.bytes() == taken) {
            heardAt = nowNanos;
            triedAt = nowNanos;
        }
        return true;
    }

    /**
     * The next bytes in order. They are no longer kept here.
     *
     * @return null if they have not come yet
     */
    public @Nullable Payload take() {
        Payload next = arrived.remove(taken);
        if (next != null) {
            taken += next.size();
            askNextAt(Math.max(asked, taken));
        }
        return next;
    }

    /**
     * How much was taken.
     *
     * @return bytes from the beginning, also those of earlier tries
     */
    public long taken() {
        return taken;
    }

    /**
     * Whether everything was taken.
     *
     * @return true at the end
     */
    public boolean whole() {
        return content != null && taken == content.bytes();
    }
}
