package io.muster.bench;

import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.SegmentedLog;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

/** Measures appends to the log on a real disk, with and without fsync. */
public final class LogSpeed {
    private static final LogOwner OWNER = new LogOwner(new UUID(1, 2), "n1", 42);

    private LogSpeed() {}

    /** Prints the measurements, given a directory on that disk. */
    public static void main(String[] args) throws IOException {
        Path root = Path.of(args[0], "log-speed");
        NodeProcesses.clear(root);
        System.out.printf("%-34s %12s %12s %10s %10s%n", "", "batches/s", "entries/s", "p50 us", "p99 us");
        for (boolean force : new boolean[] {true, false}) {
            for (int entries : new int[] {1, 16, 64, 256}) {
                run(Files.createTempDirectory(root, "speed"), force, entries, 100);
            }
            run(Files.createTempDirectory(root, "speed"), force, 1, 64 << 10);
        }
    }

    private static void run(Path directory, boolean force, int entries, int bytes) throws IOException {
        LogOptions options = new LogOptions(64 << 20, 512, force);
        SplittableRandom random = new SplittableRandom(1);
        FileDevice device = new FileDevice(directory);
        IdentityFile identity = IdentityFile.openOrCreate(device, OWNER, 512, random, InstantSource.system());
        long[] nanos = new long[200_000];
        int batches = 0;
        long opened;
        try (SegmentedLog log = SegmentedLog.open(device, identity, options, random, InstantSource.system())) {
            byte[] content = new byte[bytes];
            random.nextBytes(content);
            Payload payload = Payload.wrap(content);
            long next = 1;
            long start = System.nanoTime();
            long deadline = start + 3_000_000_000L;
            long now = start;
            while (now < deadline
                    && batches < nanos.length
                    && next < 1_500_000
                    && log.stats().bytes() < 600L << 20) {
                List<Write> batch = batch(next, entries, payload);
                long before = System.nanoTime();
                log.write(batch);
                log.force();
                now = System.nanoTime();
                nanos[batches++] = now - before;
                next += entries;
            }
            long sum = Arrays.stream(nanos, 0, batches).sum();
            Arrays.sort(nanos, 0, batches);
            System.out.printf(
                    "%-34s %12.0f %12.0f %10.1f %10.1f%n",
                    (force ? "forced, " : "os, ") + entries + " entries of " + bytes + " B",
                    batches * 1e9 / sum,
                    (double) batches * entries * 1e9 / sum,
                    nanos[batches / 2] / 1e3,
                    nanos[(int) (batches * 0.99)] / 1e3);
            opened = log.stats().bytes();
        }
        long before = System.nanoTime();
        IdentityFile again = IdentityFile.openOrCreate(device, OWNER, 512, random, InstantSource.system());
        SegmentedLog.open(device, again, options, random, InstantSource.system())
                .close();
        System.out.printf("    reopened %d MiB in %d ms%n", opened >> 20, (System.nanoTime() - before) / 1_000_000);
        for (String name : device.list("log")) {
            device.delete("log/" + name);
        }
    }

    private static List<Write> batch(long next, int entries, Payload payload) {
        List<Entry> list = new ArrayList<>(entries);
        for (int i = 0; i < entries; i++) {
            list.add(new Entry(next + i, 1, EntryKind.COMMAND, payload));
        }
        return List.of(new Write.Append(1, next, list));
    }
}
