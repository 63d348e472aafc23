package io.muster.testing.process;

import io.muster.testing.TestCommand;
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
 * Callers, faults and checks on one cluster. Begins with the first call and ends with {@link #finish()}, which stops
 * the callers, waits for a healthy cluster and checks everything.
 *
 * <p>Fails if an answer was not one that the contract knows, if no fault happened and none was skipped, if no write was
 * acknowledged or no call of some workload has succeeded, if a node has printed the trace of a programming error, if
 * one says that it is ready and knows no quorum, if a workload finds a contradiction, if the digests of the nodes
 * differ, or if a node does not give back threads and descriptors. Every failure shows the end of what each node has
 * printed, and names the files with the {@linkplain Workload#history() histories}; those are kept also when all is
 * well.
 */
public final class Run implements AutoCloseable {
    private static final int WRITES_BETWEEN_FAULTS = 50;
    private static final Duration JOIN_PATIENCE = Duration.ofSeconds(90);
    /** Traces of programming errors in the output of a node. */
    private static final Pattern ERRORS = Pattern.compile("AssertionError|InvariantViolation|OutOfMemoryError"
            + "|StackOverflowError|NullPointerException|ClassCastException|OutOfBoundsException|MUSTER-9\\d\\d\\d");

    private static final System.Logger LOG = System.getLogger(Run.class.getName());

    private final String name;
    private final ProcessCluster cluster;
    private final List<Workload> workloads;
    private final Progress progress = new Progress();
    private final List<Thread> threads = new ArrayList<>();
    // how many calls of each workload have succeeded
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
     * How hard the callers work.
     *
     * @param callers how many; the last two go to whichever node answers, the others each to one node. With
     *     two more than workloads times nodes, each workload has a caller at each node
     * @param pause of each caller between two steps
     * @param patience for an answer
     * @param seed of the choices of the faults
     */
    public record Load(int callers, Duration pause, Duration patience, long seed) {
        /** Eight callers, 10 ms, 2 s. */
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
     * Waits until all nodes are ready, prepares the workloads and lets the callers go.
     *
     * @param name for the report
     * @param cluster which was started
     * @param load how hard the callers work
     * @param workloads at least one; the callers are spread over them
     * @return the run
     */
    public static Run start(String name, ProcessCluster cluster, Load load, List<Workload> workloads) {
        return start(name, cluster, load, workloads, ReadinessWatch.PACE, Leaks.PATIENCE);
    }

    /** The same for tests that cannot wait: pace of the questions for readiness, patience with what nodes hold. */
    static Run start(
            String name,
            ProcessCluster cluster,
            Load load,
            List<Workload> workloads,
            Duration pace,
            Duration patience) {
        Leaks leaks;
        try {
            cluster.awaitReady();
            leaks = new Leaks(cluster.nodes(), patience);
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

    /** The callers of one workload stand at one node after the other, also if there are as many workloads as nodes. */
    static int homeOf(int caller, int workloads, int nodes) {
        return (caller / workloads + caller % workloads) % nodes;
    }

    private void go(String thread, String what, Runnable work) {
        threads.add(Thread.ofVirtual().name(thread).start(() -> {
            try {
                work.run();
            } catch (Throwable e) {
                // an error that is none of a check tells nothing without its class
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
     * What the callers have been told so far.
     *
     * @return counters that go on
     */
    public Progress progress() {
        return progress;
    }

    /**
     * Strikes once.
     *
     * @param nemesis does it
     * @return what happened
     */
    public Strike strike(Nemesis nemesis) {
        try {
            progress.await(WRITES_BETWEEN_FAULTS);
            Strike strike = nemesis.strike(new Scene(cluster, progress, random));
            switch (strike) {
                case Strike.Happened happened -> faults.merge(nemesis.kind(), 1, Integer::sum);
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
     * Strikes in turns, with some acknowledged writes in between, until the time is over; each at least once.
     *
     * @param time since the run began
     * @param nemeses who strike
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
     * Stops the callers, waits for a healthy cluster and checks everything.
     *
     * @return what the run has shown
     * @throws AssertionError if anything is not as it should be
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
            List<Path> unused = histories.write();
            kept = true;
        } catch (AssertionError | RuntimeException e) {
            throw failure("", e);
        }
        if (!leaks.told()) {
            skip("search for leaks", "this system does not tell what a process holds");
        }
        if (readPath().isEmpty()) {
            skip("truth of readiness", "no workload names a linearizable read");
        }
        return new Report(name, time, progress.outcomes(), faults, skipped, progress.longestGap());
    }

    private void checkAnswers() {
        Scene.demand(progress.unexpected().isEmpty(), "answers that nobody promised: " + progress.unexpected());
        Scene.demand(progress.writes() > 0, "no write was acknowledged");
        workloads.forEach(workload -> Scene.demand(
                served.getOrDefault(workload.name(), 0L) > 0,
                "no call of the workload '" + workload.name() + "' has succeeded, so it shows nothing"));
        Scene.demand(
                !faults.isEmpty() || !skipped.isEmpty(),
                "no fault has happened, and none was skipped: the run shows nothing");
    }

    private void checkOutputs() {
        for (NodeProcess node : cluster.nodes()) {
            List<String> errors = node.printedLines(ERRORS);
            Scene.demand(errors.isEmpty(), "node " + node.id() + " has printed " + errors + ", see " + node.output());
        }
    }

    /** Stops the callers and keeps what they were told, without any check. */
    @Override
    public void close() {
        stop();
        if (!kept) {
            List<Path> unused = histories.write();
        }
    }

    private void stop() {
        progress.stop();
        threads.forEach(LockSupport::unpark);
        long deadline = System.nanoTime() + JOIN_PATIENCE.toNanos();
        for (Thread thread : threads) {
            try {
                boolean ended = thread.join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
                Scene.demand(ended, "a caller hangs: " + thread.getName());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while callers end", e);
            }
        }
    }
}
