package io.muster.bench;

import io.muster.DataDirectory;
import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.SegmentedLog;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Measures how long a node takes to open a log of several GiB before it can replay it, after a clean stop and after a
 * crash. The log is read from the page cache; a cold disk adds the time to read the newest segments and a few blocks of
 * each older one.
 */
public final class RecoveryBenchmark {
    private static final int ENTRY_BYTES = 1 << 10;
    private static final int UNIT_ENTRIES = 256;
    // a node notes three times per election timeout what is committed: here once in 64 MiB
    private static final int UNITS_BETWEEN_HINTS = 256;
    private static final int ROUNDS = 3;
    private static final LogOptions OPTIONS = new LogOptions(64 << 20, 512, false);

    private final Path directory;
    private final long bytes;
    private final LogDevice device;
    private final RandomGenerator random = new SecureRandom();

    private RecoveryBenchmark(Path directory, long bytes) {
        this.directory = directory;
        this.bytes = bytes;
        this.device = new FileDevice(directory);
    }

    /**
     * Runs the benchmark, prints its figures and deletes what it wrote.
     *
     * @param args directory for the data, then GiB of log (1 if left out)
     * @throws IOException if the directory cannot be cleared
     */
    public static void main(String[] args) throws IOException {
        if (args.length < 1) {
            throw new IllegalArgumentException("usage: RecoveryBenchmark DIRECTORY [GIB]");
        }
        Path directory = Path.of(args[0]).toAbsolutePath();
        long bytes = Long.parseLong(args.length > 1 ? args[1] : "1") << 30;
        NodeProcesses.clear(directory);
        try {
            new RecoveryBenchmark(directory, bytes).run();
        } finally {
            NodeProcesses.clear(directory);
        }
    }

    private void run() {
        try (SegmentedLog fresh = open()) {
            long entries = measure("written", () -> fill(fresh));
            System.out.println(entries + " entries of " + ENTRY_BYTES + " B");
        }
        for (int i = 0; i < ROUNDS; i++) {
            measure("opened after a clean stop", this::open).close();
        }
        SegmentedLog log = open();
        for (int i = 0; i < ROUNDS; i++) {
            // the one before was never closed, as if its process had died
            log = measure("opened after a crash", this::open);
        }
        log.close();
        int findings = measure("verified", DataDirectory.at(directory)::verify).size();
        System.out.println(findings + " findings");
    }

    private SegmentedLog open() {
        LogOwner owner = new LogOwner(new UUID(1, 1), "bench", 1);
        InstantSource clock = InstantSource.system();
        IdentityFile identity = IdentityFile.openOrCreate(device, owner, OPTIONS.blockBytes(), random, clock);
        return SegmentedLog.open(device, identity, OPTIONS, random, clock);
    }

    private long fill(SegmentedLog log) {
        byte[] content = new byte[ENTRY_BYTES];
        new SplittableRandom(1).nextBytes(content);
        Payload payload = Payload.wrap(content);
        long index = 0;
        long segments = 0;
        while (log.stats().bytes() < bytes) {
            List<Entry> unit = new ArrayList<>(UNIT_ENTRIES);
            for (int i = 0; i < UNIT_ENTRIES; i++) {
                unit.add(new Entry(++index, 1, EntryKind.COMMAND, payload));
            }
            log.write(List.of(new Write.Append(1, index, unit)));
            if (log.stats().units() % UNITS_BETWEEN_HINTS == 0) {
                log.write(List.of(new Write.SaveHardState(1, index, new HardState(1, 0, index))));
            }
            if (log.stats().segments() != segments) {
                segments = log.stats().segments();
                log.prepare(); // as the background thread of a node does it
            }
        }
        return index;
    }

    private <T> T measure(String what, Supplier<T> action) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = System.nanoTime();
        long busy = threads.getCurrentThreadCpuTime();
        T result = action.get();
        double seconds = (System.nanoTime() - start) / 1e9;
        double processor = (threads.getCurrentThreadCpuTime() - busy) / 1e9;
        double mib = bytes / (double) (1 << 20);
        System.out.printf(
                Locale.ROOT,
                "%-26s %6.2f s, %5.0f MiB/s; %5.2f s of a processor%n",
                what,
                seconds,
                mib / seconds,
                processor);
        return result;
    }
}
