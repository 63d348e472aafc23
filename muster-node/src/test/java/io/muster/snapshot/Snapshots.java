package io.muster.snapshot;

import io.muster.log.LogDevice;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.SnapshotMark;
import java.util.SplittableRandom;
import java.util.UUID;

/** Fixtures for the tests of snapshots. */
public final class Snapshots {
    public static final UUID CLUSTER = new UUID(3, 4);
    /** A small chunk size, so that short content spans many chunks. */
    public static final int CHUNK = 100;

    private Snapshots() {}

    public static SnapshotStore open(LogDevice device) {
        return SnapshotStore.open(device, CLUSTER, CHUNK);
    }

    /** Returns the description of a snapshot at an index, with members derived from that index. */
    public static SnapshotMark mark(long index) {
        return new SnapshotMark(
                new EntryId(index, 1 + index / 100), Membership.ofVoters(index).encode());
    }

    public static byte[] content(long seed, int bytes) {
        byte[] content = new byte[bytes];
        new SplittableRandom(seed).nextBytes(content);
        return content;
    }

    /** Takes a snapshot of this node's own state. */
    public static void take(SnapshotStore store, int group, long index, int bytes) {
        try (SnapshotWriter writer = store.write(group, mark(index))) {
            writer.write(content(index, bytes), 0, bytes);
            writer.commit();
        }
    }

    /** Returns the whole content of a snapshot. */
    public static byte[] read(SnapshotStore store, int group, SnapshotMark mark) {
        try (SnapshotReader reader = store.read(group, mark.last()).orElseThrow()) {
            return reader.piece(0, (int) reader.content().bytes());
        }
    }
}
