package io.muster.bench;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** A node process with default limits that enqueues and runs jobs. It answers {@link SoakBenchmark}, line by line. */
public final class SoakNode {
    /** Longer latencies count as this many milliseconds. */
    static final int LATENCY_MAX = 120_000;

    private static final System.Logger LOG = System.getLogger(SoakNode.class.getName());
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration READY_LIMIT = Duration.ofMinutes(5);

    private final Services services;
    private final LongAdder ran = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final AtomicIntegerArray latencies = new AtomicIntegerArray(LATENCY_MAX + 1);

    private SoakNode(Services services) {
        this.services = services;
    }

    /**
     * Runs one node until its standard input ends.
     *
     * @param args node id, port, peers, data directory
     * @throws IOException if the standard input cannot be read
     */
    public static void main(String[] args) throws IOException {
        try (Services services = Services.start(NodeProcesses.builder(args), Service.WORKFLOWS);
                BufferedReader questions =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            SoakNode here = new SoakNode(services);
            services.jobs().register(here, "run", JobOptions.DEFAULT);
            here.awaitShards();
            System.out.println("ready");
            for (String line = questions.readLine(); line != null; line = questions.readLine()) {
                System.out.println(here.answer(line.split(" ", -1)));
            }
        }
    }

    /**
     * The job, which records how long it has waited.
     *
     * @param enqueuedAt the time of its batch, in milliseconds since the epoch
     */
    public void run(long enqueuedAt) {
        latencies.incrementAndGet(Math.clamp(System.currentTimeMillis() - enqueuedAt, 0, LATENCY_MAX));
        ran.increment();
    }

    /** Waits until each shard has a leader, and this node has applied all that it has committed. */
    private void awaitShards() {
        long deadline = System.nanoTime() + READY_LIMIT.toNanos();
        for (String group : services.node().groups()) {
            while (!isCurrent(group, deadline)) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private boolean isCurrent(String group, long deadline) {
        try {
            return services.node().group(group).read(Consistency.LINEARIZABLE, Duration.ofSeconds(1), () -> true);
        } catch (MusterException e) {
            if (System.nanoTime() - deadline > 0) {
                throw e;
            }
            return false;
        }
    }

    private String answer(String[] words) {
        return switch (words[0]) {
            case "enqueue" -> {
                int count = Integer.parseInt(words[1]);
                if (count > 0) {
                    Thread.startVirtualThread(() -> enqueue(count));
                }
                yield ran.sum() + " " + refused.sum() + " " + failed.sum();
            }
            case "latencies" -> takeLatencies();
            case "threads" ->
                Integer.toString(ManagementFactory.getThreadMXBean().getThreadCount());
            case "heap" -> Long.toString(GroupsNode.heap());
            case "current" -> {
                awaitShards();
                yield "0";
            }
            default -> throw new IllegalArgumentException("unknown query: " + words[0]);
        };
    }

    /** Repeats a batch until it is accepted. A batch that was accepted in part then runs some jobs twice. */
    private void enqueue(int count) {
        JobType<Long> job = services.jobs().of(SoakNode::run);
        long now = System.currentTimeMillis();
        while (!services.draining()) {
            try {
                job.enqueueAll(Collections.nCopies(count, now));
                return;
            } catch (MusterException e) {
                (e instanceof OverloadedException ? refused : failed).increment();
                LOG.log(Level.WARNING, "a batch is repeated after " + e.getMessage());
                LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            }
        }
    }

    /** Returns the latencies since the last call, as pairs of milliseconds and count. */
    private String takeLatencies() {
        StringBuilder pairs = new StringBuilder("0 0");
        for (int millis = 0; millis <= LATENCY_MAX; millis++) {
            if (latencies.get(millis) > 0) {
                pairs.append(' ').append(millis).append(' ').append(latencies.getAndSet(millis, 0));
            }
        }
        return pairs.toString();
    }
}
