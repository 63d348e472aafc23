package io.muster.node.snapshots;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotContent;
import io.muster.snapshot.SnapshotDownload;
import io.muster.snapshot.SnapshotDownload.Pace;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.wire.Call;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The download of one snapshot from a peer.
 *
 * <p>It resumes an earlier attempt. Each step handles at most one chunk, so other work does not wait long.
 */
@ConfinedTo("snapshot")
final class SnapshotFetch {
    private final SnapshotStore store;
    private final Pace pace;
    private final int group;
    private final SnapshotMark mark;
    private final long token;
    private long peer;
    /** The writer of the local file; null until the snapshot's size is known. */
    private @Nullable SnapshotWriter writer;
    /**
     * Tracks which chunks have been requested and received. Null before the first {@link #step}, and while the partial
     * file of an earlier download is being scanned for the position at which to resume.
     */
    private @Nullable SnapshotDownload download;

    private boolean gone;
    /** The number of bytes that had been received when the current measurement of the sender's speed began. */
    private long measuredBytes;

    private long measuredAt;

    /**
     * Creates a download, which starts with the first {@link #step}.
     *
     * @param token identifies the download, uniquely across restarts
     */
    SnapshotFetch(SnapshotStore store, Pace pace, int group, SnapshotMark mark, long token, long peer) {
        this.store = store;
        this.pace = pace;
        this.group = group;
        this.mark = mark;
        this.token = token;
        this.peer = peer;
    }

    int group() {
        return group;
    }

    SnapshotMark mark() {
        return mark;
    }

    long peer() {
        return peer;
    }

    /** Returns whether the source node has replied that it does not have this snapshot. */
    boolean isMissingAtSource() {
        return gone;
    }

    /**
     * Returns the nanoseconds since the peer that sends the snapshot last answered, or 0 if the download has not begun.
     */
    long silence(long nowNanos) {
        return download == null ? 0 : download.silence(nowNanos);
    }

    /** Returns whether the sender is so slow that another one should be tried. */
    boolean isTooSlow(long nowNanos) {
        if (download == null) {
            return false;
        }
        if (download.silence(nowNanos) >= pace.trialNanos()) {
            return true;
        }
        if (nowNanos - measuredAt < pace.trialNanos()) {
            return false;
        }
        boolean little = download.taken() - measuredBytes < pace.trialBytes();
        measuredBytes = download.taken();
        measuredAt = nowNanos;
        return little;
    }

    /**
     * Returns the monotonic time at which {@link #step} must be called again if no snapshot chunk arrives before then.
     */
    long wakeAt(long nowNanos) {
        return download == null ? nowNanos : download.askAt();
    }

    /** Continues the download from another node, or from the same node over a new connection. */
    void askFrom(long other, long nowNanos) {
        peer = other;
        gone = false;
        if (download != null) {
            download.again(nowNanos);
        }
    }

    /**
     * Adds a snapshot chunk received from a peer to this download. A chunk that belongs to another download is ignored.
     */
    void received(long from, Call.SnapshotPiece chunk, long nowNanos) {
        if (download == null || from != peer || chunk.token() != token) {
            return;
        }
        if (!chunk.found()) {
            gone = true;
            return;
        }
        SnapshotContent whole = new SnapshotContent(chunk.total(), chunk.checksum());
        if (!download.received(whole, chunk.offset(), chunk.payload(), nowNanos)) {
            // This sender encodes the same state differently, so the download must start over.
            abort();
            download = new SnapshotDownload(pace, 0, null, nowNanos);
            measuredBytes = 0;
        }
    }

    /**
     * Advances the snapshot download by one step, such as writing a received chunk or requesting the next one. Returns
     * false if there is nothing to do at the moment.
     *
     * @throws java.io.UncheckedIOException if a local I/O operation fails
     */
    boolean step(long nowNanos, SnapshotWorker.Outlets out) {
        SnapshotDownload active = download;
        if (active == null) {
            recover(nowNanos);
            return true;
        }
        Payload next = active.take();
        if (next != null) {
            writer(active).write(next.toArray(), 0, next.size());
            return true;
        }
        SnapshotDownload.Ask ask = active.ask(nowNanos);
        if (ask != null) {
            out.send(peer, new Call.SnapshotAsk(group, token, mark.last(), ask.offset(), ask.bytes()));
        }
        return ask != null;
    }

    private void recover(long nowNanos) {
        if (writer == null) {
            writer = store.resume(group, mark).orElse(null);
        }
        if (writer == null) {
            download = new SnapshotDownload(pace, 0, null, nowNanos);
        } else if (!writer.recover()) {
            download = new SnapshotDownload(pace, writer.length(), writer.expected(), nowNanos);
            measuredBytes = writer.length();
        }
        measuredAt = nowNanos;
    }

    private SnapshotWriter writer(SnapshotDownload active) {
        if (writer == null) {
            writer = store.receive(group, mark, Objects.requireNonNull(active.content()));
        }
        return writer;
    }

    /**
     * Commits the snapshot to the local snapshot store if all its bytes have arrived. Returns false if bytes are still
     * missing.
     *
     * @throws io.muster.snapshot.SnapshotDamagedException if the received bytes do not match the size and checksum that
     *     the sender announced
     */
    boolean commit() {
        if (download == null || !download.whole()) {
            return false;
        }
        writer(download).commit();
        return true;
    }

    /** Stops the download and keeps the partial file, so that a later download can resume. */
    void close() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    /** Stops the download and deletes the partial file. */
    void abort() {
        if (writer != null) {
            writer.abort();
            writer = null;
        }
    }
}
