package io.muster.testing;

import io.muster.platform.ThreadClock;
import io.muster.raft.InvariantViolation;
import io.muster.testing.host.Beans;
import io.muster.testing.host.ClusterMonitor;
import io.muster.testing.host.Machine;
import io.muster.testing.host.Settings;
import io.muster.testing.nemesis.Fault;
import io.muster.testing.nemesis.Schedule;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import io.muster.testing.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Controls the simulated cluster of a {@link MusterTest}: injects faults, heals them and advances virtual time.
 *
 * <pre>{@code
 * String leader = sim.leader();
 * sim.isolate(leader);
 * sim.advance(Duration.ofSeconds(5));
 * sim.heal();
 * sim.converge();
 * sim.checkLinearizable();
 * }</pre>
 *
 * <p>Time advances only in blocking calls to beans and in the methods of this class that say so. From the first entry
 * on, the simulation checks that all replicas compute the same results and state. If they diverge, the current call
 * fails with the name of the bean, the entry and the nodes. All Raft invariants are checked as well.
 *
 * <p>Use this class and all beans of its applications only on the test thread. Tasks of
 * {@link io.muster.MusterNode#host()} may call beans too.
 */
public final class Sim implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration LAST_ENTRIES = Duration.ofSeconds(1);
    private static final Duration STEP = Duration.ofMillis(5);
    private static final int EVENTS_SHOWN = Integer.getInteger("muster.sim.shown", 60);
    private static final int NODES_MAX = 9;

    private final Replay replay;
    private final Schedule schedule;
    private final SimWorld world;
    private final ClusterMonitor monitor = new ClusterMonitor();
    private final Map<String, Machine> machines = new TreeMap<>();
    private final Settings settings;
    private final Runnable removeClock;
    private final Supplier<String> command;
    // Whether close must let replication finish and then compare the replicas. The JUnit extension does that
    // itself, so this flag is set only for a cluster that was opened without JUnit. It is cleared when an invariant is
    // violated.
    private boolean finishesAtClose;

    private Sim(Replay replay, int nodes, Beans beans, Map<String, String> config, Supplier<String> command) {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException(nodes + " nodes: a test cluster must have 1 to " + NODES_MAX);
        }
        this.replay = replay;
        schedule = replay.schedule();
        world = new SimWorld(
                replay.seed(), SimOptions.THREE_NODES.withNodes(nodes).withGroups(0), (_, _) -> {
                    throw new IllegalStateException("in this simulation, nodes are started only by their applications");
                });
        this.command = command;
        this.settings = Settings.ofTest(config);
        for (SimNode node : world.nodes()) {
            machines.put(node.name(), new Machine(world, node.index(), monitor, beans, config));
        }
        removeClock = ThreadClock.use(world.scheduler());
    }

    /**
     * Starts a cluster without JUnit, for example in a loop over seeds. {@link MusterTest} does this for each test.
     *
     * @param seed seed of all randomness; {@code -Dmuster.sim.seed} overrides it to repeat a failure
     * @param nodes number of nodes, 1 to 9
     * @param beans bean classes of the application; none to let the container discover them
     * @return the cluster, with all applications started; closing it lets replication finish and then checks that the
     *     replicas agree
     */
    public static Sim open(long seed, int nodes, Class<?>... beans) {
        Sim sim = open(
                Replay.asked(Long.getLong("muster.sim.seed", seed)),
                nodes,
                Beans.named(List.of(beans)),
                Map.of(),
                TestCommand::ofCaller);
        sim.finishesAtClose = true;
        return sim;
    }

    /**
     * Starts a simulated cluster and the application on each node. {@code command} supplies the command line that
     * failure reports show for rerunning the test.
     */
    static Sim open(Replay replay, int nodes, Beans beans, Map<String, String> config, Supplier<String> command) {
        Sim sim = new Sim(replay, nodes, beans, config, command);
        try {
            sim.machines.values().forEach(Machine::boot);
            return sim;
        } catch (RuntimeException | Error e) {
            sim.close();
            throw e;
        }
    }

    private Machine machine(String node) {
        Machine machine = machines.get(node);
        if (machine == null) {
            throw new IllegalArgumentException("unknown node '" + node + "'; the nodes are " + machines.keySet());
        }
        return machine;
    }

    /**
     * Returns the ids of all nodes.
     *
     * @return {@code n1}, {@code n2} and so on, whether running or not
     */
    public List<String> nodes() {
        return List.copyOf(machines.keySet());
    }

    /**
     * Returns a bean of the application on a node.
     *
     * @param <T> its type
     * @param node such as {@code n1}
     * @param type class or interface of the bean
     * @return a reference that is valid until the node crashes or restarts
     * @throws IllegalStateException if the node is not running
     */
    public <T> T bean(String node, Class<T> type) {
        return machine(node).bean(type);
    }

    /**
     * Waits until the first group has a leader that a majority follows.
     *
     * @return the id of the leader
     */
    public String leader() {
        SimQueries queries = new SimQueries(world);
        await("a leader that a majority follows", () -> queries.firstGroupLeader() != null);
        String leader = queries.firstGroupLeader();
        if (leader == null) {
            throw new IllegalStateException("the leader disappeared after it was found");
        }
        return leader;
    }

    /**
     * Simulates a power failure on a node. Its application ends, references to its beans become invalid, and calls in
     * flight end with an unknown outcome. The seed decides whether writes that were not fsynced are kept, lost or torn.
     *
     * @param node such as {@code n1}
     */
    public void crash(String node) {
        fault("crash " + node, machine(node)::crash);
    }

    /**
     * Starts the application of a node from the data on its disk. A running node is first shut down gracefully.
     *
     * @param node such as {@code n1}
     */
    public void restart(String node) {
        Machine machine = machine(node);
        // Always take a number, so that omitting the preceding crash does not renumber later faults.
        int number = schedule.next();
        if (!machine.node().running() || schedule.admits(world, number, "restart " + node)) {
            boot(machine);
        }
    }

    private void boot(Machine machine) {
        guarded(() -> {
            machine.close();
            machine.boot();
        });
    }

    private void fault(String what, Runnable harm) {
        if (schedule.admits(world, schedule.next(), what)) {
            harm.run();
        }
    }

    /** Starts the applications of all nodes that are not running. */
    public void restartAll() {
        for (Machine machine : machines.values()) {
            if (!machine.node().running()) {
                boot(machine);
            }
        }
    }

    /**
     * Silently drops all traffic between a node and the other nodes until {@link #heal}.
     *
     * @param node such as {@code n1}
     */
    public void isolate(String node) {
        partition(node);
    }

    /**
     * Silently drops all traffic between some nodes and the other nodes until {@link #heal}. Nodes on the same side can
     * still communicate.
     *
     * @param side one side of the partition
     */
    public void partition(String... side) {
        List<Integer> inside = new ArrayList<>();
        for (String node : side) {
            inside.add(machine(node).node().index());
        }
        fault("partition " + String.join(" ", side), () -> cutOff(inside));
    }

    private void cutOff(List<Integer> inside) {
        for (int one : inside) {
            for (int other = 0; other < world.nodes().size(); other++) {
                if (!inside.contains(other)) {
                    world.network().cut(one, other);
                    world.network().cut(other, one);
                }
            }
        }
    }

    /**
     * Silently drops the traffic from one node to another until {@link #heal}. The opposite direction still works.
     *
     * @param from the sender
     * @param to the receiver
     */
    public void cut(String from, String to) {
        int sender = machine(from).node().index();
        int receiver = machine(to).node().index();
        fault("cut " + from + " to " + to, () -> world.network().cut(sender, receiver));
    }

    /**
     * Suspends all threads of a node, like SIGSTOP, a long garbage collection or a frozen virtual machine. The node
     * keeps its connections and later resumes without being notified. This call does not advance time.
     *
     * @param node such as {@code n1}
     * @param time duration of the pause, starting now
     */
    public void pause(String node, Duration time) {
        SimNode paused = machine(node).node();
        fault("pause " + node + " for " + time.toMillis() + " ms", () -> paused.pause(micros(time)));
    }

    /** Removes all network faults. Crashed nodes stay down. */
    public void heal() {
        world.network().heal();
    }

    /**
     * Advances virtual time.
     *
     * @param time the amount of time
     */
    public void advance(Duration time) {
        long end = world.scheduler().now() + micros(time);
        guarded(() -> world.scheduler().runUntil(end));
    }

    /**
     * Skips virtual time, even days, in milliseconds of real time. The nodes experience it as a simultaneous
     * {@linkplain #pause pause}: all clocks advance, but nothing runs. The sleeps and deadlines that have passed fire
     * when time next {@linkplain #advance advances}, and the groups may elect new leaders.
     *
     * @param time the amount of time
     */
    public void jump(Duration time) {
        guarded(() -> world.jump(micros(time)));
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1_000;
    }

    /**
     * Returns the elapsed virtual time.
     *
     * @return virtual time since the start of the cluster
     */
    public Duration now() {
        return Duration.ofNanos(world.scheduler().now() * 1_000);
    }

    /**
     * Advances time until an asynchronous call completes. Writes that return a stage can be in flight concurrently:
     *
     * <pre>{@code
     * CompletionStage<Integer> one = here.addLater(1);
     * CompletionStage<Integer> two = there.addLater(2);
     * sim.await(one);
     * sim.await(two);
     * }</pre>
     *
     * @param <T> type of the result
     * @param call the stage that a bean returned
     * @return its result
     * @throws RuntimeException the failure of the call
     */
    public <T extends @Nullable Object> T await(CompletionStage<T> call) {
        CompletableFuture<T> future = call.toCompletableFuture();
        await("a call to complete", future::isDone);
        try {
            return future.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw e;
        }
    }

    private void await(String what, BooleanSupplier reached) {
        world.scheduler().demandTimeLeft();
        Duration end = now().plus(TIMEOUT);
        while (!reached.getAsBoolean()) {
            if (now().compareTo(end) >= 0) {
                String text = "waited " + TIMEOUT.toSeconds() + " s of virtual time for " + what;
                throw new SimFailure(report(text), new IllegalStateException(text));
            }
            advance(STEP);
        }
    }

    /**
     * Advances simulated time until all running nodes have applied the same log entries. Then checks that the replicas
     * have not diverged.
     */
    public void converge() {
        await(
                "equal logs on all running nodes; heal the network first",
                () -> world.groups().stream()
                        .allMatch(group -> SimQueries.converged(
                                world.nodes(), world.groups().indexOf(group))));
        check();
    }

    /**
     * Checks that all bean calls on all nodes since the start are linearizable:
     *
     * <ul>
     *   <li>Each write was applied once, between its call and its return, and its caller received its result.
     *   <li>Each linearizable read saw every write acknowledged before the read began.
     *   <li>No write that failed definitely was applied.
     * </ul>
     *
     * <p>{@code LOCAL} reads give weaker guarantees and are not checked. The check uses the order of the log, in which
     * all replicas compute the same results, so it needs no model of the bean.
     *
     * @throws SimFailure with the calls that contradict each other
     * @throws IllegalStateException if no call was answered
     */
    public void checkLinearizable() {
        check();
        String wrong = monitor.contradiction();
        if (wrong != null) {
            throw new SimFailure(report(wrong), new InvariantViolation("O1", wrong));
        }
    }

    /**
     * Runs the simulation briefly after a test has passed, so that the nodes can apply the last log entries. Then
     * checks that the replicas have not diverged.
     */
    void finish() {
        advance(LAST_ENTRIES);
        check();
        List<String> observed = machines.values().stream()
                .flatMap(machine -> machine.failures().stream())
                .distinct()
                .toList();
        if (!observed.isEmpty()) {
            throw new AssertionError(String.join("\n", observed));
        }
    }

    /** Sets a limit on the virtual time of the simulation. A test that waits or advances time beyond it fails. */
    void endAt(Duration time) {
        world.scheduler().endAt(micros(time));
    }

    Replay replay() {
        return replay;
    }

    /** Returns the faults injected so far. */
    List<Fault> faults() {
        return schedule.fired();
    }

    /**
     * Throws {@link SimFailure} if the replicas were found to differ at any time in this simulation. The difference is
     * recorded when it is detected, so it is reported even if application code caught the original exception.
     */
    void check() {
        InvariantViolation found = monitor.disagreement();
        if (found != null) {
            throw broken(found);
        }
    }

    /**
     * Returns a hash of all events so far. Equal seeds give equal hashes, provided that the application's calls do not
     * depend on real time, other threads or unseeded randomness.
     *
     * @return a 64-bit hash
     */
    public long traceHash() {
        return world.trace().hash();
    }

    /** {@return the number of frames that all nodes have sent so far} */
    public long framesSent() {
        return world.network().framesSent();
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (InvariantViolation e) {
            throw broken(e);
        }
    }

    private SimFailure broken(InvariantViolation found) {
        finishesAtClose = false;
        return new SimFailure(report(String.valueOf(found.getMessage())), found);
    }

    /** Builds a failure report with the time, the command to reproduce it and the last events. */
    String report(String what) {
        return what + "\nseed " + world.seed() + " after " + now().toMillis() + " ms of virtual time; repeat it with\n"
                + command.get() + " " + replay.properties() + "\n" + schedule + "\n"
                + world.trace().columns(EVENTS_SHOWN);
    }

    /**
     * Stops the applications on all nodes as if by a crash. If the cluster was created by {@link #open} and no
     * invariant has been violated, the simulation first runs for one more second. This lets the replicas apply the last
     * entries, so that their final states are compared, as at the end of a {@link MusterTest}.
     *
     * @throws SimFailure if the replicas differ; the applications are stopped in any case
     */
    @Override
    public void close() {
        try {
            if (finishesAtClose) {
                finishesAtClose = false;
                finish();
            }
        } finally {
            end();
        }
    }

    private void end() {
        removeClock.run();
        for (Machine machine : machines.values()) {
            machine.node().crash(SimDisk.Loss.NONE);
            machine.close();
        }
        settings.close();
    }
}
