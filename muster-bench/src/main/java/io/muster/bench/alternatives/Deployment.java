package io.muster.bench.alternatives;

import io.muster.bench.BenchmarkProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A running system, which is measured through the {@linkplain Worker workers} that call it. */
final class Deployment {
    static final int CALLERS = 32;
    static final List<String> JVM_OPTIONS = List.of("-XX:+UseParallelGC", "-Xms1g", "-Xmx1400m", "-Xmn192m");

    private static final Duration DRAIN_LIMIT = Duration.ofMinutes(5);
    private static final Duration FILL_LIMIT = Duration.ofMinutes(30);
    private static final int REST_POLLS_MAX = 50;
    private static final Duration REST_POLL = Duration.ofMillis(200);

    /** The CPU time that the workers may take between two polls when they are at rest. */
    private static final Duration REST_CPU_MAX = Duration.ofMillis(40);

    final Product product;
    private final List<BenchmarkProcess> workers = new ArrayList<>();

    /** The calls that succeeded in a second, and all that failed. */
    record Sample(double rate, long failed) {}

    Deployment(Product product, Processes processes, Path directory) throws IOException, InterruptedException {
        this.product = product;
        int port = switch (product) {
            case MUSTER -> processes.ports(3);
            case REDIS -> Servers.redis(processes, directory);
            case ZOOKEEPER -> Servers.zooKeeper(processes, directory);
            case DB_SCHEDULER, DBOS -> Postgres.start(processes, directory, 0);
            case DB_SCHEDULER_STANDBYS, DBOS_STANDBYS -> Postgres.start(processes, directory, 2);
            case HAZELCAST, PLAIN, POSTGRESQL -> throw new IllegalArgumentException(product + " has no worker");
        };
        Class<?> program = switch (product) {
            case MUSTER -> MusterWorker.class;
            case REDIS -> RedisWorker.class;
            case ZOOKEEPER -> ZooKeeperWorker.class;
            case DB_SCHEDULER, DB_SCHEDULER_STANDBYS -> DbSchedulerWorker.class;
            default -> DbosWorker.class;
        };
        for (int n = 0; n < (product == Product.MUSTER ? 3 : 1); n++) {
            workers.add(new BenchmarkProcess(
                    processes.worker(directory, "worker" + n, processes.java(JVM_OPTIONS, program, port, n))));
        }
        for (BenchmarkProcess worker : workers) {
            worker.hear();
        }
    }

    /** Runs the loads in turn, for a second each. */
    void warmUp(List<Load> loads, Duration length) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < length.toNanos()) {
            for (Load load : loads) {
                rehearse(load, Duration.ofSeconds(1));
            }
        }
    }

    /** Runs jobs on Muster until a tenth of them has been evicted. They are spread evenly, so each shard is full. */
    void fillShards(Duration step) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (ask(workers.getFirst(), "stored") >= 0.9 * startedJobs()) {
            if (System.nanoTime() - begin > FILL_LIMIT.toNanos()) {
                throw new IllegalStateException("the shards are not full after " + FILL_LIMIT.toMinutes() + " minutes");
            }
            rehearse(Load.JOB, step);
        }
    }

    private void rehearse(Load load, Duration length) throws IOException, InterruptedException {
        long failed = sample(load, length).failed();
        if (failed > 0) {
            System.err.println(load.title + ", " + product.title + ": " + failed + " failed before the rounds");
        }
    }

    /** Runs a load. The time of jobs lasts until the last has started, and one that never starts counts as failed. */
    Sample sample(Load load, Duration length) throws IOException, InterruptedException {
        long startedBefore = startedJobs();
        long begin = System.nanoTime();
        for (int n = 0; n < workers.size(); n++) {
            int callers = (CALLERS + n) / workers.size();
            workers.get(n).say(load + " " + callers + " " + length.toNanos());
        }
        long done = 0;
        long failed = 0;
        for (BenchmarkProcess worker : workers) {
            String[] counts = worker.hear().split(" ", -1);
            done += Long.parseLong(counts[0]);
            failed += Long.parseLong(counts[1]);
        }
        long lost = load == Load.JOB ? awaitJobs(startedBefore + done) : 0;
        return new Sample((done - lost) * 1e9 / (System.nanoTime() - begin), failed + lost);
    }

    /** Waits until the workers are nearly idle, so that a late snapshot does not slow the next system's sample. */
    void awaitRest() throws InterruptedException {
        for (int poll = 0; poll < REST_POLLS_MAX; poll++) {
            Duration before = cpuTime();
            Thread.sleep(REST_POLL);
            if (cpuTime().minus(before).compareTo(REST_CPU_MAX) <= 0) {
                return;
            }
        }
    }

    private Duration cpuTime() {
        return workers.stream()
                .map(worker -> worker.process().info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns the number of jobs that have not started in time. */
    private long awaitJobs(long total) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (startedJobs() < total && System.nanoTime() - begin < DRAIN_LIMIT.toNanos()) {
            Thread.sleep(20);
        }
        return Math.max(0, total - startedJobs());
    }

    private long startedJobs() throws IOException {
        long sum = 0;
        for (BenchmarkProcess worker : workers) {
            sum += ask(worker, "started");
        }
        return sum;
    }

    private static long ask(BenchmarkProcess worker, String question) throws IOException {
        worker.say(question);
        return Long.parseLong(worker.hear());
    }
}
