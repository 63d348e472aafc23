package io.muster.bench;

import io.muster.testing.process.Await;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Measures workflows of ten trivial steps, ordinary and pure ones in interleaved rounds. Then it measures heap
 * and time per step beside some open workflows, and beside ten times as many.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each measurement.
 */
public final class WorkflowBenchmark {
    private static final int CONCURRENT = 64;
    private static final int OPENERS = 256;
    private static final int OPEN_PER_SECOND = 1000;
    private static final int OPEN_MAX = 10_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final AtomicLong keys = new AtomicLong();
    private final int rounds;
    private final Duration length;
    private long open;

    private record Sample(double perSecond, double medianMillis) {}

    private record Cost(long bytes, List<Double> microsPerStep) {}

    private WorkflowBenchmark(int rounds, Duration length) {
        this.rounds = rounds;
        this.length = length;
    }

    /**
     * Runs everything, and prints each round and the medians.
     *
     * @param arguments see the class comment
     * @throws Exception if a workflow fails
     */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length < 1 || !Stream.of(arguments).skip(1).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: bench.sh workflows [ROUNDS [SECONDS]]");
            System.exit(2);
        }
        var benchmark = new WorkflowBenchmark(
                arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5,
                Duration.ofSeconds(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3));
        try (var muster = new MusterWorkflows(Path.of(arguments[0], "workflows-" + System.currentTimeMillis()))) {
            for (WorkflowRunner engine : List.of(muster, muster.pure())) {
                Rounds.warmUp(engine.name(), () -> benchmark
                        .load(engine, CONCURRENT, Duration.ofSeconds(1))
                        .perSecond());
            }
            benchmark.compare(muster.pure(), muster, CONCURRENT);
            benchmark.compare(muster.pure(), muster, 1);
            benchmark.scale(muster);
        }
    }

    private void compare(WorkflowRunner pure, WorkflowRunner ordinary, int callers)
            throws InterruptedException, ExecutionException {
        List<Double> rates = new ArrayList<>();
        List<Double> latencies = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            boolean pureFirst = round % 2 == 1;
            Sample first = load(pureFirst ? pure : ordinary, callers, length);
            Sample second = load(pureFirst ? ordinary : pure, callers, length);
            Sample ofPure = pureFirst ? first : second;
            Sample ofOrdinary = pureFirst ? second : first;
            rates.add(ofPure.perSecond() / ofOrdinary.perSecond());
            latencies.add(ofPure.medianMillis() / ofOrdinary.medianMillis());
            System.out.printf(
                    Locale.ROOT,
                    "%d concurrent, round %d: %s; %s%n",
                    callers,
                    round,
                    describe(pure, ofPure),
                    describe(ordinary, ofOrdinary));
        }
        System.out.printf(
                Locale.ROOT,
                "%d concurrent, median %s / %s: workflows/s %s, latency %s%n",
                callers,
                pure.name(),
                ordinary.name(),
                Rounds.summary(rates),
                Rounds.summary(latencies));
    }

    private static String describe(WorkflowRunner engine, Sample sample) {
        return String.format(
                Locale.ROOT,
                "%s %.1f workflows/s, median %.2f ms",
                engine.name(),
                sample.perSecond(),
                sample.medianMillis());
    }

    private void scale(MusterWorkflows muster) throws InterruptedException, ExecutionException {
        long few = Math.min(OPEN_PER_SECOND * length.toSeconds(), OPEN_MAX);
        long base = settledHeap(muster);
        Cost small = cost(muster, few, base);
        Cost large = cost(muster, 10 * few, base);
        System.out.printf(
                Locale.ROOT,
                "ten times the open workflows: heap %.2f, time per step %s%n",
                (double) large.bytes() / small.bytes(),
                Rounds.summary(large.microsPerStep().stream()
                        .map(micros -> micros / median(small.microsPerStep()))
                        .toList()));
    }

    private Cost cost(MusterWorkflows muster, long count, long base) throws InterruptedException, ExecutionException {
        AtomicLong missing = new AtomicLong(count - open);
        inParallel(OPENERS, () -> {
            while (missing.getAndDecrement() > 0) {
                muster.open("open-" + keys.incrementAndGet());
            }
            return List.of();
        });
        open = count;
        long bytes = settledHeap(muster) - base;
        List<Double> micros = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            micros.add(load(muster, 1, length).medianMillis() * 1000 / WorkflowRunner.STEPS);
        }
        System.out.printf(
                Locale.ROOT,
                "%d open: %.1f MB more heap on three nodes together, %s us per step%n",
                count,
                bytes / 1e6,
                Rounds.summary(micros));
        return new Cost(bytes, micros);
    }

    private long settledHeap(MusterWorkflows muster) throws InterruptedException {
        Await.until("only the open workflows are left", TIMEOUT, () -> muster.holdsOnly(open));
        // A waiting workflow keeps its thread for a second.
        Thread.sleep(Duration.ofMillis(1200));
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private Sample load(WorkflowRunner engine, int callers, Duration time)
            throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        List<Double> millis = inParallel(callers, () -> {
            List<Double> own = new ArrayList<>();
            do {
                long begin = System.nanoTime();
                int result = engine.run("run-" + keys.incrementAndGet());
                own.add((System.nanoTime() - begin) / 1e6);
                if (result != WorkflowRunner.STEPS) {
                    throw new IllegalStateException(
                            engine.name() + " returned " + result + ", not " + WorkflowRunner.STEPS);
                }
            } while (System.nanoTime() - start < time.toNanos());
            return own;
        });
        return new Sample(millis.size() * 1e9 / (System.nanoTime() - start), median(millis));
    }

    private static List<Double> inParallel(int callers, Callable<List<Double>> caller)
            throws InterruptedException, ExecutionException {
        List<Double> all = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<List<Double>> each : threads.invokeAll(Collections.nCopies(callers, caller))) {
                all.addAll(each.get());
            }
        }
        return all;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }
}
