package io.muster.node.snapshots;

import io.muster.duty.ConfinedTo;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.wire.Call;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves chunks of this node's snapshots to peers.
 *
 * <p>A snapshot stays open until its download ends, even if newer ones are taken.
 */
@ConfinedTo("snapshot")
final class SnapshotSender {
    /**
     * The maximum number of snapshots that are kept open for peers to download. Each open snapshot holds one chunk in
     * memory.
     */
    private static final int OPEN_MAX = 8;
    /** How long this node keeps a snapshot file open for sending after a peer last requested a chunk of it. */
    private static final long KEEP_NANOS = 60_000_000_000L;

    private record Key(int group, EntryId last) {}

    private static final class OpenSnapshot {
        final SnapshotReader reader;
        long usedAt;

        OpenSnapshot(SnapshotReader reader) {
            this.reader = reader;
        }
    }

    private final SnapshotStore store;
    /** The snapshot files that are kept open for peers to download, least recently used first. */
    private final LinkedHashMap<Key, OpenSnapshot> openSnapshots = new LinkedHashMap<>(16, 0.75f, true);

    /** The key of the peer that most recently downloaded a snapshot from this node, or 0 if there is none. */
    private long servedPeer;

    private long servedAt;

    SnapshotSender(SnapshotStore store) {
        this.store = store;
    }

    /**
     * Answers a peer that is looking for a snapshot to download, by naming this node's newest snapshot of the group.
     * Replies that no snapshot is available if the snapshot is too old or if another peer is being served. The refused
     * peer then asks a different node.
     *
     * @param quietNanos the idle time after which the previous peer counts as finished
     */
    Call newest(long peer, Call.SnapshotAsk ask, long nowNanos, long quietNanos) {
        SnapshotMark newest = store.marks(ask.group()).stream().findFirst().orElse(null);
        boolean free = servedPeer == 0 || servedPeer == peer || nowNanos - servedAt >= quietNanos;
        if (newest == null || newest.last().index() < ask.last().index() || !free) {
            return Call.SnapshotPiece.gone(ask);
        }
        markServed(peer, nowNanos);
        return new Call.SnapshotHeld(ask.group(), ask.token(), newest);
    }

    private void markServed(long peer, long nowNanos) {
        servedPeer = peer;
        servedAt = nowNanos;
    }

    /**
     * Reads the snapshot chunk that a peer has requested, and returns the reply. If this node does not have the
     * snapshot, the reply says so.
     *
     * @throws io.muster.snapshot.SnapshotDamagedException if the snapshot is damaged
     * @throws java.io.UncheckedIOException if an I/O operation fails
     */
    Call.SnapshotPiece answer(long peer, Call.SnapshotAsk ask, long nowNanos) {
        Key key = new Key(ask.group(), ask.last());
        OpenSnapshot found = openSnapshots.get(key);
        if (found == null) {
            found = open(key);
        }
        if (found == null) {
            return Call.SnapshotPiece.gone(ask);
        }
        found.usedAt = nowNanos;
        markServed(peer, nowNanos);
        SnapshotReader reader = found.reader;
        Payload chunk;
        try {
            chunk = Payload.wrap(reader.piece(ask.offset(), ask.bytes()));
        } catch (RuntimeException e) {
            openSnapshots.remove(key);
            reader.close();
            throw e;
        }
        return new Call.SnapshotPiece(
                ask.group(),
                ask.token(),
                true,
                reader.content().bytes(),
                reader.content().checksum(),
                ask.offset(),
                chunk);
    }

    private @Nullable OpenSnapshot open(Key key) {
        SnapshotReader reader = store.read(key.group, key.last).orElse(null);
        if (reader == null) {
            return null;
        }
        if (openSnapshots.size() == OPEN_MAX) {
            openSnapshots.pollFirstEntry().getValue().reader.close();
        }
        OpenSnapshot fresh = new OpenSnapshot(reader);
        openSnapshots.put(key, fresh);
        return fresh;
    }

    /** Closes each snapshot file of which no peer has requested a chunk for a minute. */
    void closeIdle(long nowNanos) {
        while (!openSnapshots.isEmpty() && nowNanos - openSnapshots.firstEntry().getValue().usedAt >= KEEP_NANOS) {
            openSnapshots.pollFirstEntry().getValue().reader.close();
        }
    }

    /** Closes the group's snapshots that are open for peers to download, so that their files can be deleted. */
    void forget(int group) {
        closeBelow(group, Long.MAX_VALUE);
    }

    /** Closes the snapshots of a group below an index. A peer that still needs one turns to a newer one. */
    void closeBelow(int group, long index) {
        for (Key key : List.copyOf(openSnapshots.keySet())) {
            if (key.group == group && key.last.index() < index) {
                Objects.requireNonNull(openSnapshots.remove(key)).reader.close();
            }
        }
    }

    void close() {
        openSnapshots.values().forEach(each -> each.reader.close());
        openSnapshots.clear();
    }
}
