package io.muster.bench;

import static io.muster.bench.GroupsBenchmark.say;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;

/**
 * Runs millions of small jobs on three node processes with default limits, and compares the last third of the run with
 * the middle one. The first third fills the shards.
 */
public final class SoakBenchmark {
    /** 70 % of the manifest's 2 GiB, as the Dockerfile sets it. */
    private static final String HEAP = "-Xmx1434m";

    private static final int NODES = 3;
    private static final int WINDOWS_PER_THIRD = 15;
    private static final int WINDOWS_PER_HEAP = 5;
    private static final int BATCH = 600;
    private static final double TOLERANCE = 0.2;
    private static final double MIB = 1 << 20;
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration DISK_EVERY = Duration.ofMillis(500);
    private static final Duration STALL = Duration.ofMinutes(2);

    private final Path directory;
    private final int inFlightMax;
    private final List<Integer> ports = NodeProcesses.ports();
    private final List<BenchmarkProcess> nodes = new ArrayList<>();
    private long issued;
    private long batches;
    private long ran;
    private long refused;
    private long failed;
    private long nextDisk = System.nanoTime();

    private SoakBenchmark(Path directory, int inFlightMax) {
        this.directory = directory;
        this.inFlightMax = inFlightMax;
    }

    /**
     * Runs the benchmark, and exits with 1 if a batch was refused or a figure has changed by more than 20 %.
     *
     * @param args a directory, optionally the number of jobs, and optionally how many may be in flight
     * @throws IOException if a node exits or makes no progress
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        long jobs = args.length > 1 ? Long.parseLong(args[1]) : 3_000_000;
        int inFlight = args.length > 2 ? Integer.parseInt(args[2]) : 6 * BATCH;
        if (jobs < 1000 || inFlight < BATCH) {
            throw new IllegalArgumentException("give at least 1000 jobs, and at least " + BATCH + " in flight");
        }
        SoakBenchmark soak = new SoakBenchmark(Path.of(args[0]), inFlight);
        boolean passed;
        try {
            passed = soak.run(jobs);
        } finally {
            soak.nodes.forEach(BenchmarkProcess::kill);
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean run(long jobs) throws IOException, InterruptedException {
        NodeProcesses.clear(directory);
        for (int number = 0; number < NODES; number++) {
            nodes.add(start(number));
        }
        for (BenchmarkProcess node : nodes) {
            node.hear();
        }
        List<SoakSamples> thirds = List.of(new SoakSamples(), new SoakSamples(), new SoakSamples());
        long began = System.nanoTime();
        for (int window = 1; window <= 3 * WINDOWS_PER_THIRD; window++) {
            SoakSamples third = thirds.get((window - 1) / WINDOWS_PER_THIRD);
            long goal = jobs * window / (3 * WINDOWS_PER_THIRD);
            long nextHeap = Math.ceilDiv(window, WINDOWS_PER_HEAP) * (long) WINDOWS_PER_HEAP;
            load(goal, jobs * nextHeap / (3 * WINDOWS_PER_THIRD), third);
            third.addWindow(latencies());
            third.threads.add(mean("threads"));
            third.disk.add(disk());
            say(
                    "%,d jobs after %.0f s: p99 %.0f ms, disk %.0f MiB, %d refusals",
                    ran, secondsSince(began), third.p99.getLast(), third.disk.getLast(), refused);
            if (window == nextHeap) {
                // No job is in flight now, so the pauses of the collections are in no latency.
                third.heap.add(mean("heap") / MIB);
                mean("current");
                say("heap after collection: %.0f MiB", third.heap.getLast());
            }
        }
        say("%n%,d jobs in %.0f s with %s and up to %,d in flight", ran, secondsSince(began), HEAP, inFlightMax);
        say("batches refused: %d; repeated after another failure: %d", refused, failed);
        boolean passed = compare(thirds.get(1), thirds.get(2)) && refused == 0;
        say("restart of a node after a kill, until it has caught up in all shards: %.1f s", restart());
        say("verdict: %s", passed ? "PASSED" : "FAILED");
        return passed;
    }

    private BenchmarkProcess start(int number) throws IOException {
        return new BenchmarkProcess(NodeProcesses.start(SoakNode.class, number, ports, directory, "", HEAP));
    }

    /** Hands out batches, up to a total, until a number of jobs have run. */
    private void load(long goal, long total, SoakSamples third) throws IOException {
        long progress = System.nanoTime();
        while (ran < goal) {
            long[] sums = new long[3];
            for (int i = 0; i < NODES; i++) {
                boolean turn = batches % NODES == i && issued - ran + BATCH <= inFlightMax;
                long count = turn ? Math.min(BATCH, total - issued) : 0;
                issued += count;
                batches += count > 0 ? 1 : 0;
                long[] counts = ask(nodes.get(i), "enqueue " + count);
                Arrays.setAll(sums, at -> sums[at] + counts[at]);
            }
            long now = System.nanoTime();
            progress = sums[0] > ran ? now : progress;
            ran = sums[0];
            refused = sums[1];
            failed = sums[2];
            if (now - progress > STALL.toNanos()) {
                throw new IOException("no job has run for " + STALL.toSeconds() + " s, after " + ran + " jobs and "
                        + refused + " refusals: read the logs in " + directory);
            }
            if (now - nextDisk >= 0) {
                nextDisk = now + DISK_EVERY.toNanos();
                third.disk.add(disk());
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static long[] ask(BenchmarkProcess node, String question) throws IOException {
        node.say(question);
        return Arrays.stream(node.hear().split(" ", -1))
                .mapToLong(Long::parseLong)
                .toArray();
    }

    private double mean(String question) throws IOException {
        double sum = 0;
        for (BenchmarkProcess node : nodes) {
            sum += (double) ask(node, question)[0];
        }
        return sum / NODES;
    }

    private long[] latencies() throws IOException {
        long[] counts = new long[SoakNode.LATENCY_MAX + 1];
        for (BenchmarkProcess node : nodes) {
            long[] pairs = ask(node, "latencies");
            for (int i = 0; i < pairs.length; i += 2) {
                counts[(int) pairs[i]] += pairs[i + 1];
            }
        }
        return counts;
    }

    /** Returns the mean size of the data directories in MiB. */
    private double disk() throws IOException {
        long[] bytes = {0};
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                bytes[0] += directory.equals(file.getParent()) ? 0 : attributes.size();
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
                return FileVisitResult.CONTINUE;
            }
        });
        return bytes[0] / MIB / NODES;
    }

    /** The disk rises and falls with each compaction, and only its peaks do not depend on where a third begins. */
    private static boolean compare(SoakSamples middle, SoakSamples last) {
        List<SoakSamples> both = List.of(middle, last);
        say("%n| Mean of the nodes | Middle third | Last third | Change | Within 20 %% |%n|---|---:|---:|---:|---|");
        List<Boolean> steady = List.of(
                row("heap after collection, MiB (median)", both, third -> SoakSamples.quantile(third.heap, 0.5)),
                row("disk, MiB (95th percentile)", both, third -> SoakSamples.quantile(third.disk, 0.95)),
                row("platform threads (median)", both, third -> SoakSamples.quantile(third.threads, 0.5)),
                row(
                        "p99 from enqueue to run, ms (median of windows)",
                        both,
                        third -> SoakSamples.quantile(third.p99, 0.5)));
        say("%np99 of all jobs of a third: %.0f ms and %.0f ms", middle.overallP99(), last.overallP99());
        return !steady.contains(false);
    }

    private static boolean row(String name, List<SoakSamples> thirds, ToDoubleFunction<SoakSamples> figure) {
        double middle = figure.applyAsDouble(thirds.getFirst());
        double last = figure.applyAsDouble(thirds.getLast());
        double change = last / middle - 1;
        boolean within = Math.abs(change) <= TOLERANCE;
        say("| %s | %.0f | %.0f | %+.1f %% | %s |", name, middle, last, 100 * change, within ? "yes" : "NO");
        return within;
    }

    private double restart() throws IOException, InterruptedException {
        nodes.getFirst().kill();
        if (!nodes.getFirst().process().waitFor(1, TimeUnit.MINUTES)) {
            throw new IOException("the node n1 has not exited");
        }
        long began = System.nanoTime();
        nodes.set(0, start(0));
        nodes.getFirst().hear();
        return secondsSince(began);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
