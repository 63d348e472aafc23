package io.muster.bench;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import io.muster.testing.process.Await;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;

/**
 * Measures bursts of trivial jobs. Then it measures what a backlog and stored
 * schedules cost an idle cluster, and how fast a short and a long backlog are worked off.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the word {@code throughput}, which
 * leaves out all but the rate.
 */
public final class JobBenchmark {
    private static final int JOBS = 10_000;
    private static final int SINGLE_JOBS = 200;
    private static final int BACKLOG = 100_000;
    private static final int SCHEDULES = 10_000;
    private static final int DEQUEUED = 3000;
    private static final Duration WARM_UP = Duration.ofSeconds(65);
    private static final Duration IDLE = Duration.ofSeconds(15);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Semaphore STARTED = new Semaphore(0);

    private final Path directory;
    private final int rounds;
    private final boolean onlyThroughput;
    private long lastId;

    private record Sample(double perSecond, long bytes, double medianMillis) {}

    private JobBenchmark(Path directory, int rounds, boolean onlyThroughput) {
        this.onlyThroughput = onlyThroughput;
        this.directory = directory;
        this.rounds = rounds;
    }

    static void started() {
        STARTED.release();
    }

    /**
     * Runs everything, and prints each round and the medians.
     *
     * @param arguments see the class comment
     * @throws Exception if a job is lost
     */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length < 1
                || arguments.length > 3
                || (arguments.length > 1 && !arguments[1].matches("[1-9]\\d?"))
                || (arguments.length > 2 && !arguments[2].equals("throughput"))) {
            System.err.println("usage: bench.sh jobs [ROUNDS [throughput]]");
            System.exit(2);
        }
        var benchmark = new JobBenchmark(
                Path.of(arguments[0], "jobs-" + System.currentTimeMillis()),
                arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5,
                arguments.length > 2);
        try (var muster = new MusterJobs(benchmark.directory)) {
            benchmark.bursts(muster);
            if (!benchmark.onlyThroughput) {
                benchmark.scale(muster);
            }
        }
    }

    private void bursts(MusterJobs muster) throws InterruptedException, TimeoutException {
        warmUp(muster);
        // The first round is not counted, because no single job has run yet.
        measure(muster);
        List<Sample> samples = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            samples.add(measure(muster));
            print("round %d: %s", round, describe(samples.getLast()));
        }
        print(
                "jobs/s: %s",
                Rounds.summary(samples.stream().map(Sample::perSecond).toList()));
        print(
                "kB allocated for a job on three nodes: %s",
                Rounds.summary(
                        samples.stream().map(each -> each.bytes() / 1000.0).toList()));
        if (!onlyThroughput) {
            print(
                    "ms from enqueue to start: %s",
                    Rounds.summary(samples.stream().map(Sample::medianMillis).toList()));
        }
    }

    private String describe(Sample sample) {
        return String.format(
                        Locale.ROOT, "%.0f jobs/s, %.1f kB in this JVM", sample.perSecond(), sample.bytes() / 1000.0)
                + (onlyThroughput ? "" : String.format(Locale.ROOT, ", %.2f ms", sample.medianMillis()));
    }

    /** The compiler shares the cores with the load, so the nodes take long to reach their rate. */
    private void warmUp(MusterJobs engine) throws InterruptedException, TimeoutException {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < WARM_UP.toNanos()) {
            runBulk(engine);
        }
    }

    private void runBulk(MusterJobs engine) throws InterruptedException, TimeoutException {
        STARTED.drainPermits();
        engine.enqueueAll(ids(JOBS));
        awaitStarts(JOBS);
        Await.until("all jobs have ended", TIMEOUT, engine::idle);
    }

    /** The rate counts from the enqueue to the last durable end. The allocation includes the expiry of the jobs. */
    private Sample measure(MusterJobs engine) throws InterruptedException, TimeoutException {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long allocated = threads.getTotalThreadAllocatedBytes();
        long begin = System.nanoTime();
        runBulk(engine);
        double perSecond = JOBS * 1e9 / (System.nanoTime() - begin);
        Thread.sleep(Duration.ofMillis(1200));
        long bytes = (threads.getTotalThreadAllocatedBytes() - allocated) / JOBS;
        return new Sample(perSecond, bytes, onlyThroughput ? Double.NaN : medianMillisToStart(engine));
    }

    private double medianMillisToStart(MusterJobs engine) throws InterruptedException, TimeoutException {
        STARTED.drainPermits();
        List<Double> millis = new ArrayList<>();
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (long id : ids(SINGLE_JOBS)) {
                long sent = System.nanoTime();
                // The job may start before its caller has the answer.
                callers.execute(() -> engine.enqueue(id));
                awaitStarts(1);
                millis.add((System.nanoTime() - sent) / 1e6);
                Thread.sleep(Duration.ofMillis(5));
            }
        }
        return median(millis);
    }

    private void scale(MusterJobs muster) throws InterruptedException, TimeoutException, IOException {
        double baseCpu = idleCpu();
        long baseThreads = threads();
        muster.addBacklog(ids(DEQUEUED));
        dequeue(muster);
        double few = dequeueRate(muster, BACKLOG / 10);
        double many = dequeueRate(muster, BACKLOG);
        print(
                "dequeued from %d waiting: %.0f jobs/s; from %d: %.0f jobs/s; ratio %.2f",
                BACKLOG / 10, few, BACKLOG, many, many / few);
        muster.addBacklog(ids((int) (BACKLOG - muster.pauseBacklog())));
        Semaphore callers = new Semaphore(64);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (long id : ids(SCHEDULES)) {
                callers.acquire();
                threads.execute(() -> {
                    try {
                        muster.storeSchedule(id);
                    } finally {
                        callers.release();
                    }
                });
            }
        }
        double cpu = idleCpu();
        print(
                "idle, for each node: %.2f %% of a core when empty, %.2f %% with %d jobs and %d stored schedules",
                baseCpu, cpu, muster.pauseBacklog(), SCHEDULES);
        print("threads of three nodes, virtual ones included: %d when empty, %d with them", baseThreads, threads());
    }

    private double dequeueRate(MusterJobs muster, int backlog) throws InterruptedException, TimeoutException {
        List<Double> rates = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            muster.addBacklog(ids((int) (backlog - muster.pauseBacklog())));
            rates.add(dequeue(muster));
        }
        return median(rates);
    }

    private static double dequeue(MusterJobs muster) throws InterruptedException, TimeoutException {
        Thread.sleep(Duration.ofSeconds(1));
        STARTED.drainPermits();
        long begin = System.nanoTime();
        muster.resumeBacklog();
        awaitStarts(DEQUEUED);
        double perSecond = DEQUEUED * 1e9 / (System.nanoTime() - begin);
        muster.pauseBacklog();
        return perSecond;
    }

    /** Returns the share of a core that one of the three nodes uses, in percent, after time for their snapshots. */
    private static double idleCpu() throws InterruptedException {
        System.gc();
        Thread.sleep(IDLE);
        Duration before = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        Thread.sleep(IDLE);
        Duration used =
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().minus(before);
        return 100.0 * used.toMillis() / IDLE.toMillis() / 3;
    }

    private long threads() throws IOException {
        Path dump = directory.resolve("threads-" + ++lastId).toAbsolutePath();
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
        return Files.readAllLines(dump).stream()
                .filter(line -> line.startsWith("#"))
                .count();
    }

    private List<Long> ids(int count) {
        lastId += count;
        return LongStream.rangeClosed(lastId - count + 1, lastId).boxed().toList();
    }

    private static void awaitStarts(int count) throws InterruptedException, TimeoutException {
        if (!STARTED.tryAcquire(count, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException("only " + STARTED.availablePermits() + " of " + count + " jobs have started");
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }
}
