package io.muster.bench;

import io.muster.AlreadyAppliedException;
import io.muster.ApplyContext;
import io.muster.CommandResult;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.node.RuntimeFactory;
import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.CommandHandler;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.StateWriter;
import io.muster.spi.Storage;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The node of {@link KeyDayBenchmark}. Its wall clock advances with its writes, so that time passes sooner. */
final class KeyDayNode implements NodeEnvironment {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();
    /** The end of the day, whose writes are real. It exceeds the ten minutes after which results shrink. */
    private static final long WRITTEN_SECONDS = Duration.ofMinutes(20).toSeconds();

    private static final int BATCH_MAX = 2000;
    private static final int CHECKED_KEYS = 1000;
    private static final String LABEL = "{group=\"default\"}";

    private final long rate;
    private final long origin;
    private final RunningNode node;
    private volatile long writes;
    private long index;
    // The snapshots so far: the index of the last, the entries between the last two, and the size of the last.
    private long savedAt;
    private long spacing;
    private long snapshotBytes;
    private long snapshots;
    private long allSnapshotBytes;

    /** Counts payments, and returns random characters for each. */
    private static final class Payments implements CommandHandler {
        private final int characters;
        private long count;

        Payments(int characters) {
            this.characters = characters;
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            SplittableRandom random = new SplittableRandom(++count);
            byte[] result = new byte[characters];
            for (int i = 0; i < characters; i++) {
                result[i] = (byte) random.nextInt('0', 'z');
            }
            return result;
        }

        @Override
        public @Nullable String unsavable() {
            return null;
        }

        @Override
        public StateWriter freeze() {
            long frozen = count;
            return out -> new DataOutputStream(out).writeLong(frozen);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            freeze().write(out);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private KeyDayNode(String[] args, long writes) {
        this.rate = Long.parseLong(args[1]);
        this.origin = Long.parseLong(args[3]);
        this.writes = writes;
        Map<String, String> keys = Map.of(
                "muster.node.id", "n1",
                "muster.node.host", "127.0.0.1",
                "muster.node.port", "0",
                "muster.data.dir", args[0],
                "muster.clock.step-wait", "1ms");
        this.node = new RuntimeFactory(this)
                .start(
                        MusterConfig.read(keys::get, keys.keySet()).orThrow(),
                        Map.of(MusterNode.DEFAULT_GROUP, new Payments(Integer.parseInt(args[2]))),
                        Map.of(),
                        0,
                        Storage.STANDARD,
                        PeerExtensions.NONE);
    }

    /** Reads {@code fill} or the number of writes before the crash, answers with a number, and waits. */
    public static void main(String[] args) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String question = in.readLine();
        try {
            System.out.println(
                    "fill".equals(question)
                            ? new KeyDayNode(args, Long.parseLong(args[1]) * (DAY_SECONDS - WRITTEN_SECONDS)).fill()
                            : new KeyDayNode(args, Long.parseLong(question)).check());
            var _ = in.readLine();
        } catch (RuntimeException e) {
            System.out.println("failed: " + e);
        }
        Runtime.getRuntime().halt(1);
    }

    @Override
    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(millisOf(writes));
    }

    private long millisOf(long write) {
        return origin + write * 1000 / rate;
    }

    @Override
    public void answer(Runnable task) {
        REAL.answer(task);
    }

    @Override
    public boolean hasSystemThreads() {
        return true;
    }

    @Override
    public LongSupplier stopwatch() {
        return REAL.stopwatch();
    }

    private CompletableFuture<CommandResult> write(long number) {
        byte[] command = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        return node.group(MusterNode.DEFAULT_GROUP)
                .submit(command, WriteOptions.of(TIMEOUT).withIdempotencyKey(DayReceipts.key(number)));
    }

    /** Writes for at most ten seconds of the day, and notes a new snapshot. */
    private void writeBatch() {
        long end = writes + Math.min(BATCH_MAX, 10 * rate);
        for (var result : LongStream.range(writes, end).mapToObj(this::write).toList()) {
            index = Math.max(index, result.join().index());
        }
        writes = end;
        Map<String, Long> metrics = node.metrics();
        long saved = metrics.getOrDefault("muster_snapshot_index" + LABEL, 0L);
        if (saved != savedAt) {
            long bytes = metrics.getOrDefault("muster_snapshot_bytes_total", 0L);
            snapshotBytes = bytes - allSnapshotBytes;
            allSnapshotBytes = bytes;
            spacing = saved - savedAt;
            savedAt = saved;
            snapshots++;
        }
    }

    /** Completes the day, writes until shortly before a snapshot, and returns the number of writes. */
    private long fill() {
        long loaded = writes;
        write(loaded).join();
        writes = loaded + 1;
        long empty = usedHeap();
        DayReceipts.load(
                node.group(MusterNode.DEFAULT_GROUP),
                loaded,
                rate * DAY_SECONDS / 24,
                number -> millisOf(number) + DAY_SECONDS * 1000);
        while (writes < rate * DAY_SECONDS || snapshots < 2) {
            writeBatch();
        }
        long heap = usedHeap();
        Map<String, Long> metrics = node.metrics();
        System.out.printf(
                Locale.ROOT,
                "%,d keys, of which %,d were written: %,d results, the oldest of %,d s, and %,d receipts%n"
                        + "%,d MiB of live heap, %.1f bytes for each key; the budget counts %,d MiB%n"
                        + "%d snapshots: the last has %,d MiB and follows %,d writes%n",
                writes,
                writes - loaded,
                metrics.getOrDefault("muster_idempotency_keys" + LABEL, 0L),
                metrics.getOrDefault("muster_idempotency_oldest_result_seconds" + LABEL, 0L),
                metrics.getOrDefault("muster_idempotency_receipts" + LABEL, 0L),
                heap >> 20,
                (double) (heap - empty) / writes,
                metrics.getOrDefault("muster_idempotency_used_bytes", 0L) >> 20,
                snapshots,
                snapshotBytes >> 20,
                spacing);
        // The longest replay follows a crash just before a snapshot is complete.
        for (long last = writes + 2 * spacing; sinceSnapshot() < spacing && writes < last; ) {
            writeBatch();
        }
        System.out.printf(Locale.ROOT, "the crash comes %,d writes after a snapshot%n", sinceSnapshot());
        return writes;
    }

    private long sinceSnapshot() {
        return index - savedAt;
    }

    /** Requires keys from the whole window to be known, and returns the milliseconds until the first answer. */
    private long check() {
        long first = write(writes).join().index();
        long took = ManagementFactory.getRuntimeMXBean().getUptime();
        long oldest = Math.max(0, writes - rate * (DAY_SECONDS - 60));
        for (long number = oldest; number < writes; number += (writes - oldest) / CHECKED_KEYS + 1) {
            try {
                if (write(number).join().index() > first) {
                    throw new IllegalStateException("the key of write " + number + " was forgotten");
                }
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof AlreadyAppliedException)) {
                    throw e;
                }
            }
        }
        return took;
    }

    private static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
