package io.muster.testing.process;

import io.muster.testing.TestCommand;
import io.muster.testing.scale.Timeouts;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A black-box test run: applies load and faults to one cluster and checks the results. {@link #finish()} stops the
 * callers, waits for a healthy cluster and runs the checks.
 *
 * <p>A run fails if:
 *
 * <ul>
 *   <li>a response is outside the HTTP contract
 *   <li>no fault was injected or skipped
 *   <li>no write was acknowledged, or a workload had no successful call
 *   <li>a node printed the stack trace of a programming error
 *   <li>a node reports that it is ready without a quorum
 *   <li>a workload finds an inconsistency
 *   <li>the state digests of the nodes differ
 *   <li>a node leaks threads or file descriptors
 * </ul>
 *
 * <p>Every failure includes the last output of each node and names the files with the {@linkplain Workload#history()
 * histories}. These files are also kept when the run passes.
 */
public final class Run implements AutoCloseable {
    private static final int WRITES_BETWEEN_FAULTS = 50;
    private static final Duration JOIN_TIMEOUT = Timeouts.seconds(90);
    /** Matches signs of programming errors in the output of a node. */
    private static final Pattern ERRORS = Pattern.compile("AssertionError|InvariantViolation|OutOfMemoryError"
            + "|StackOverflowError|NullPointerException|ClassCastException|OutOfBoundsException|MUSTER-9\\d\\d\\d");

    private static final System.Logger LOG = System.getLogger(Run.class.getName());

    private final String name;
    private final ProcessCluster cluster;
    private final List<Workload> workloads;
    private final Progress progress = new Progress();
    private final List<Thread> threads = new ArrayList<>();
    // The number of successful calls, by workload name.
    private final Map<String, Long> served = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Throwable> broken = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Map<String, Integer> skipped = new TreeMap<>();
    private final SplittableRandom random;
    private final Leaks leaks;
    private final Histories histories;
    private final long begun = System.nanoTime();
    private boolean kept;

    /**
     * The settings for the client load that a test puts on the cluster.
     *
     * @param callers the number of clients. Two of them send to any node that responds. Each other client runs one
     *     workload against one fixed node, so covering all combinations takes {@code workloads * nodes + 2} clients
     * @param pause the time that each client waits between two operations
     * @param patience the response timeout
     * @param seed the seed for the random choices made when faults are injected
     */
    public record Load(int callers, Duration pause, Duration patience, long seed) {
        /**
         * The default load: eight clients, each of which pauses 10 ms between operations and waits up to 2 s for a
         * response.
         */
        public static final Load USUAL = new Load(8, Duration.ofMillis(10), Duration.ofSeconds(2), 1);
    }

    private Run(String name, ProcessCluster cluster, List<Workload> workloads, long seed, Leaks leaks) {
        this.name = name;
        this.cluster = cluster;
        this.workloads = List.copyOf(workloads);
        this.random = new SplittableRandom(seed);
        this.leaks = leaks;
        this.histories = new Histories(name, cluster.nodes().getFirst().output(), this.workloads);
    }

    /**
     * Starts a test run: waits until all nodes are ready, lets each workload create its initial data, and starts the
     * clients that send requests.
     *
     * @param name the name of the run in the report
     * @param cluster a started cluster
     * @param load the number of clients and their timing
     * @param workloads one or more workloads, among which the clients are divided
     * @return the run
     */
    public static Run start(String name, ProcessCluster cluster, Load load, List<Workload> workloads) {
        return start(name, cluster, load, workloads, ReadinessWatch.PACE, Leaks.TIMEOUT);
    }

    /**
     * Starts a test run with custom timing, so that a test can finish sooner. {@code pace} is the minimum time between
     * two checks that a ready node serves reads. {@code leakTimeout} is how long the leak check waits for nodes to
     * release threads and file descriptors.
     */
    static Run start(
            String name,
            ProcessCluster cluster,
            Load load,
            List<Workload> workloads,
            Duration pace,
            Duration leakTimeout) {
        Leaks leaks;
        try {
            cluster.awaitReady();
            leaks = new Leaks(cluster.nodes(), leakTimeout);
            workloads.forEach(workload -> workload.prepare(cluster));
        } catch (AssertionError | RuntimeException e) {
            throw cluster.failure(e);
        }
        Run run = new Run(name, cluster, workloads, load.seed(), leaks);
        for (int i = 0; i < load.callers(); i++) {
            boolean follows = i >= load.callers() - 2;
            int home = homeOf(i, workloads.size(), cluster.nodes().size());
            Caller caller = new Caller(i, cluster.nodes(), home, follows, load.patience(), run.progress);
            Workload workload = workloads.get(i % workloads.size());
            run.go("caller-" + i, "workload " + workload.name(), () -> run.call(workload, caller, load.pause()));
        }
        if (!run.readPath().isEmpty()) {
            ReadinessWatch watch = new ReadinessWatch(run.readPath(), pace, run.progress);
            cluster.nodes().forEach(node -> run.go("watch-" + node.id(), "readiness", () -> watch.watch(node)));
        }
        return run;
    }

    /**
     * Returns the index of the node to which the client number {@code caller} sends its requests. Clients are assigned
     * to workloads round-robin. If nodes were assigned in the same way, all clients of a workload could end up on one
     * node.
     */
    static int homeOf(int caller, int workloads, int nodes) {
        return (caller / workloads + caller % workloads) % nodes;
    }

    private void go(String thread, String what, Runnable work) {
        threads.add(Thread.ofVirtual().name(thread).start(() -> {
            try {
                work.run();
            } catch (Throwable e) {
                // Include the exception class unless it is an assertion failure.
                broken.add(new AssertionError(what + ": " + (e instanceof AssertionError ? e.getMessage() : e), e));
            }
        }));
    }

    private void call(Workload workload, Caller caller, Duration pause) {
        while (progress.running()) {
            workload.step(caller);
            LockSupport.parkNanos(pause.toNanos());
        }
        served.merge(workload.name(), caller.served(), Long::sum);
    }

    private String readPath() {
        return workloads.stream()
                .map(Workload::readPath)
                .filter(path -> !path.isEmpty())
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the counts of the responses that the test's clients have received.
     *
     * @return counters that keep changing while the test runs
     */
    public Progress progress() {
        return progress;
    }

    /**
     * Waits for some client writes to succeed, and then tries to inject one fault into the cluster.
     *
     * @param nemesis the fault to inject
     * @return a description of the fault if it occurred, or the reason why it was skipped
     */
    public Strike strike(Nemesis nemesis) {
        try {
            progress.await(WRITES_BETWEEN_FAULTS);
            Strike strike = nemesis.strike(new Scene(cluster, progress, random));
            switch (strike) {
                case Strike.Happened _ -> faults.merge(nemesis.kind(), 1, Integer::sum);
                case Strike.Skipped skip -> skip(nemesis.kind(), skip.why());
            }
            failIfBroken();
            return strike;
        } catch (AssertionError | RuntimeException e) {
            throw failure(", " + nemesis.kind(), e);
        }
    }

    private void skip(String what, String why) {
        LOG.log(Level.WARNING, "run ''{0}'': skipped {1}, {2}", name, what, why);
        skipped.merge(what + " (" + why + ")", 1, Integer::sum);
    }

    private AssertionError failure(String during, Throwable cause) {
        String text =
                "run '" + name + "'" + during + ": " + cause.getMessage() + "\nrepeat with: " + TestCommand.ofCaller();
        try {
            kept = true;
            text += histories.write().stream().map(file -> "\nhistory: " + file).collect(Collectors.joining());
        } catch (UncheckedIOException e) {
            cause.addSuppressed(e);
        }
        return cluster.failure(new AssertionError(text, cause));
    }

    /**
     * Injects the faults in turn until the time has elapsed, each at least once. Waits for some acknowledged writes
     * between faults.
     *
     * @param time the duration, measured from the start of the run
     * @param nemeses the faults
     */
    public void strikeFor(Duration time, List<? extends Nemesis> nemeses) {
        int struck = 0;
        while (struck < nemeses.size() || System.nanoTime() - begun < time.toNanos()) {
            strike(nemeses.get(struck % nemeses.size()));
            struck++;
        }
    }

    private void failIfBroken() {
        Throwable first = broken.peek();
        if (first != null) {
            throw new AssertionError(first.getMessage(), first);
        }
    }

    /**
     * Stops the clients, waits until all nodes are ready, and runs the final checks. They cover the responses, the
     * nodes' output, each workload's data, the equality of the replicas, and thread or file descriptor leaks.
     *
     * @return the summary of the run
     * @throws AssertionError if a check fails
     */
    public Report finish() {
        Duration time = Duration.ofNanos(System.nanoTime() - begun);
        try {
            stop();
            cluster.awaitReady();
            failIfBroken();
            checkAnswers();
            checkOutputs();
            workloads.forEach(workload -> workload.check(cluster));
            cluster.awaitEqualDigests();
            leaks.demandNone();
            List<Path> _ = histories.write();
            kept = true;
        } catch (AssertionError | RuntimeException e) {
            throw failure("", e);
        }
        if (!leaks.isSupported()) {
            skip("leak check", "this system does not report the resources of a process");
        }
        if (readPath().isEmpty()) {
            skip("readiness check", "no workload names a linearizable read");
        }
        return new Report(name, time, progress.outcomes(), faults, skipped, progress.longestGap());
    }

    private void checkAnswers() {
        Scene.demand(progress.unexpected().isEmpty(), "responses outside the contract: " + progress.unexpected());
        Scene.demand(progress.writes() > 0, "no write was acknowledged");
        workloads.forEach(workload -> Scene.demand(
                served.getOrDefault(workload.name(), 0L) > 0,
                "no call of the workload '" + workload.name() + "' succeeded, so it verified nothing"));
        Scene.demand(
                !faults.isEmpty() || !skipped.isEmpty(),
                "no fault was injected and none was skipped, so the run verified nothing");
    }

    private void checkOutputs() {
        for (NodeProcess node : cluster.nodes()) {
            List<String> errors = node.printedLines(ERRORS);
            Scene.demand(errors.isEmpty(), "node " + node.id() + " printed " + errors + ", see " + node.output());
        }
    }

    /** Stops the test's clients and saves their recorded operations to files, without checking the results. */
    @Override
    public void close() {
        stop();
        if (!kept) {
            List<Path> _ = histories.write();
        }
    }

    private void stop() {
        progress.stop();
        threads.forEach(LockSupport::unpark);
        long deadline = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        for (Thread thread : threads) {
            try {
                boolean ended = thread.join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
                Scene.demand(ended, "a caller did not stop: " + thread.getName());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for the callers to stop", e);
            }
        }
    }
}
