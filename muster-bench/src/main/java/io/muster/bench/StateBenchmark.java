package io.muster.bench;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Measures snapshots of a state that exceeds both the heap and the range of an {@code int}. Two of three nodes write it
 * to disk; the third starts late, then fetches and restores it.
 */
public final class StateBenchmark {
    private static final int BLOCK_BYTES = 64 << 10;
    private static final int ENTRIES = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final Duration CALL = Duration.ofSeconds(30);
    private static final long LOOK_NANOS = 10_000_000;

    private final Path directory;
    private final List<Integer> ports = NodeProcesses.ports();
    private final List<MusterNode> nodes = new ArrayList<>();

    private StateBenchmark(Path directory) {
        this.directory = directory;
    }

    /** Its content is made when it is written, and only looked at when it is read. */
    private static final class Vast implements StateMachine<Long, Long> {
        private long blocks;

        @Override
        public Long apply(Long more, ApplyContext context) {
            blocks += more;
            return blocks;
        }

        @Override
        public long digest() {
            return blocks;
        }

        @Override
        public Consumer<SnapshotOut> freeze() {
            long now = blocks;
            Iterable<byte[]> content =
                    () -> LongStream.range(0, now).mapToObj(Vast::block).iterator();
            return out -> out.values("blocks", byte[].class, content);
        }

        private static byte[] block(long number) {
            byte[] block = new byte[BLOCK_BYTES];
            for (ByteBuffer rest = ByteBuffer.wrap(block); rest.hasRemaining(); ) {
                rest.putLong(number * 0x9E3779B97F4A7C15L + rest.position());
            }
            return block;
        }

        @Override
        public void load(SnapshotIn in) {
            long[] read = {0};
            in.values("blocks", byte[].class, block -> {
                if (!Arrays.equals(block, block(read[0]))) {
                    throw new IllegalStateException("block " + read[0] + " is not what was written");
                }
                read[0]++;
            });
            blocks = read[0];
        }
    }

    /**
     * Runs the benchmark, prints its figures and deletes what it wrote.
     *
     * @param args directory for the data, then GiB of state (3 if left out)
     * @throws IOException if the directory cannot be cleared
     */
    public static void main(String[] args) throws IOException {
        if (args.length < 1) {
            throw new IllegalArgumentException("usage: StateBenchmark DIRECTORY [GIB]");
        }
        Path directory = Path.of(args[0]).toAbsolutePath();
        long gib = Long.parseLong(args.length > 1 ? args[1] : "3");
        NodeProcesses.clear(directory);
        StateBenchmark benchmark = new StateBenchmark(directory);
        try {
            benchmark.run(gib);
        } finally {
            benchmark.nodes.forEach(MusterNode::close);
            NodeProcesses.clear(directory);
        }
    }

    private void run(long gib) {
        System.out.printf(
                Locale.ROOT,
                "%d GiB of state, %d MiB of heap for three nodes%n",
                gib,
                Runtime.getRuntime().maxMemory() >> 20);
        MusterNode first = start(0);
        MusterNode second = start(1);
        first.awaitLeader(TIMEOUT);
        long expected = (gib << 30) / BLOCK_BYTES;
        for (int i = 0; i < ENTRIES; i++) {
            call(first, i == 0 ? expected : 0);
        }
        measure("written by two nodes", () -> saved(first) && saved(second));
        MusterNode third = start(2);
        measure("fetched and read by the third", () -> third.glance(MusterNode.DEFAULT_GROUP)
                .ready());
        if (call(third, 0) != expected || third.status().snapshotIndex() == 0) {
            throw new IllegalStateException("the third node has a different state: " + third.status());
        }
    }

    private static boolean saved(MusterNode node) {
        return node.glance(MusterNode.DEFAULT_GROUP).snapshotIndex() > 0;
    }

    private static long call(MusterNode node, long more) {
        Long blocks = node.group(MusterNode.DEFAULT_GROUP).write(more, CALL);
        return blocks;
    }

    private void measure(String what, BooleanSupplier done) {
        long start = System.nanoTime();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IllegalStateException("not " + what + " after " + TIMEOUT + ": "
                        + nodes.getLast().status());
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        System.out.printf(Locale.ROOT, "%-30s %6.1f s%n", what, (System.nanoTime() - start) / 1e9);
    }

    private MusterNode start(int number) {
        MusterNode node = MusterNode.builder()
                .nodeId("n" + (number + 1))
                .host("127.0.0.1")
                .port(ports.get(number))
                .peers("n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                        .formatted(ports.get(0), ports.get(1), ports.get(2)))
                .dataDirectory(directory.resolve("n" + (number + 1)))
                .clusterName("benchmark")
                .property("muster.snapshot.entries", Integer.toString(ENTRIES / 2))
                .property("muster.compaction.retain-entries", "0")
                .property("muster.snapshot.throttle", "1TiB")
                .group(MusterNode.DEFAULT_GROUP, new Vast())
                .start();
        nodes.add(node);
        return node;
    }
}
