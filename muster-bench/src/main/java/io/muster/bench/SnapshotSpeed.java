package io.muster.bench;

import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.UUID;

/** Measures how fast a snapshot that exceeds the heap is written and read. */
public final class SnapshotSpeed {
    private static final int PORTION = 8 << 10;

    private SnapshotSpeed() {}

    /** Prints the measurements, given a directory and the size in MiB. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0], "snapshot-speed");
        NodeProcesses.clear(directory);
        LogDevice device = new FileDevice(directory);
        long bytes = Long.parseLong(arguments.length > 1 ? arguments[1] : "2048") << 20;
        byte[] portion = new byte[PORTION];
        new SplittableRandom(1).nextBytes(portion);
        SnapshotStore store = SnapshotStore.open(device, new UUID(3, 4), SnapshotStore.CHUNK_BYTES_MAX);
        for (int round = 1; round <= 3; round++) {
            long start = System.nanoTime();
            try (SnapshotWriter writer = store.write(1, mark(round))) {
                for (long written = 0; written < bytes; written += PORTION) {
                    writer.write(portion, 0, PORTION);
                }
                writer.commit();
            }
            report("written", bytes, start);
            start = System.nanoTime();
            try (SnapshotReader reader = store.read(1, mark(round).last()).orElseThrow()) {
                for (int read = 0; read >= 0; ) {
                    read = reader.read(portion, 0, PORTION);
                }
            }
            report("read", bytes, start);
        }
        long heap = Runtime.getRuntime().maxMemory() >> 20;
        System.out.println("heap of " + heap + " MiB");
    }

    private static SnapshotMark mark(long index) {
        return new SnapshotMark(new EntryId(index, 1), Membership.ofVoters(1).encode());
    }

    private static void report(String what, long bytes, long start) {
        long millis = Math.max(1, (System.nanoTime() - start) / 1_000_000);
        System.out.println(what + ": " + (bytes >> 20) + " MiB, " + (bytes >> 20) * 1000 / millis + " MiB/s");
    }
}
