package io.muster.testing.sim;

import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.config.RuntimeKeys;
import io.muster.duty.Duty;
import io.muster.duty.WakeSignal;
import io.muster.duty.Worker;
import io.muster.heap.HeapMeter;
import io.muster.internal.NodeInternals;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogStore;
import io.muster.node.RuntimeFactory;
import io.muster.node.telemetry.StepObserver;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Effect;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.ReplicationLimits;
import io.muster.raft.Status;
import io.muster.spi.CommandHandler;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.transport.Transport;
import io.muster.transport.TransportConfig;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One incarnation of a simulated node. It provides the environment that the production node runs in. */
final class SimRun implements NodeEnvironment, StepObserver {
    private static final int ANSWER_TURNS = 2;
    private static final long POLL_NANOS = 1_000_000;

    private final SimNode node;
    private final List<SimState> states;
    private final List<SimWorker> workers = new ArrayList<>();
    private final SimTasks tasks;
    private @Nullable SimTransport transport;
    private @Nullable SimWorker loop;
    private @Nullable RunningNode running;

    SimRun(SimNode node, List<SimState> states) {
        this.node = node;
        this.states = states;
        this.tasks = new SimTasks(this, node);
    }

    SimNode node() {
        return node;
    }

    SimState state(int group) {
        return states.get(group);
    }

    @Nullable
    RunningNode running() {
        return running;
    }

    /**
     * Starts a real Muster node in this simulated process, with the simulation's configuration and state machines.
     *
     * @throws io.muster.MusterException if it refuses to start
     */
    void boot() {
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        for (int group = 0; group < states.size(); group++) {
            handlers.put(node.world().groups().get(group).name(), new SimHandler(node, group, states.get(group)));
        }
        boot(node.world().config(node), handlers, 0);
    }

    /** Starts a real Muster node in this simulated process, with the given configuration and state machines. */
    void boot(MusterConfig config, Map<String, CommandHandler> handlers, long schema) {
        running = new RuntimeFactory(this)
                .start(config, handlers, node.world().kinds(), schema, Storage.STANDARD, PeerExtensions.NONE);
    }

    @Override
    public HeapMeter heap(MusterConfig config) {
        return new SimHeap(config.get(RuntimeKeys.HEAP).orElseGet(Runtime.getRuntime()::maxMemory), () -> {
            RunningNode known = running;
            long counted =
                    known == null ? 0 : NodeInternals.of(known.host()).heap().counted();
            return counted + node.otherHeap();
        });
    }

    /** Adds the node's count of deduplicated commands to the counters of the simulation. */
    void settle() {
        if (running != null) {
            running.metrics().forEach((metric, value) -> {
                if (metric.startsWith("muster_commands_deduplicated_total")) {
                    node.world().counts().add("applied: DUPLICATE", value);
                }
            });
        }
    }

    @Nullable
    SimTransport connections() {
        return transport;
    }

    @Override
    public Transport transport(TransportConfig config) {
        SimTransport opened = new SimTransport(this, config);
        transport = opened;
        return opened;
    }

    @Override
    public LogDevice device(Path directory) {
        return node.disk();
    }

    @Override
    public Runnable lock(Path directory) {
        if (!node.disk().lock()) {
            throw new LogFailedException(directory.toString(), 0, "in use by another node", null);
        }
        return node.disk()::unlock;
    }

    @Override
    public LogStore log(LogStore log) {
        return new SimLog(node, log);
    }

    @Override
    public boolean isSimulated() {
        return true;
    }

    @Override
    public boolean startsNodesTogether() {
        return !node.world().asksPeers();
    }

    @Override
    public long nanoTime() {
        return node.clock().nanoTime();
    }

    @Override
    public InstantSource clock() {
        return node.clock();
    }

    @Override
    public RandomGenerator random() {
        return node.random().split();
    }

    @Override
    public void run(String name, Runnable task) {
        if (name.equals("muster-answer")) {
            node.pass(Failpoint.ANSWER_CALLER);
        }
        later(node.hop() * ANSWER_TURNS, task);
    }

    /**
     * Schedules a task to run on this node after {@code micros} of simulated time. If the node is paused then, the task
     * waits until the pause ends. If the node's process ends first, the task never runs.
     */
    private void later(long micros, Runnable task) {
        node.scheduler().after(micros, () -> {
            long still = node.slowness().pausedUntil() - node.scheduler().now();
            if (still > 0) {
                later(still, task);
            } else {
                node.enter(this, task);
            }
        });
    }

    @Override
    public Worker worker(Duty duty, WakeSignal signal, Consumer<Throwable> onFailure) {
        SimWorker worker = new SimWorker(this, duty, signal, onFailure);
        workers.add(worker);
        if (worker.isLoop()) {
            loop = worker;
        }
        return worker;
    }

    SimTasks tasks() {
        return tasks;
    }

    @Override
    public Thread start(String name, Runnable task, Consumer<Throwable> onFailure) {
        return tasks.start(name, task, onFailure);
    }

    @Override
    public void runBlocking(String name, Runnable task) {
        tasks.run(name, task);
    }

    @Override
    public void rethrowIfFatal(Throwable failure) {
        tasks.rethrowIfFatal(failure);
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        tasks.sleep(nanos);
    }

    @Override
    public <T extends @Nullable Object> T get(CompletableFuture<T> future, long nanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        return tasks.get(future, nanos);
    }

    @Override
    public void park(Object blocker, long nanos) {
        tasks.park(nanos);
    }

    @Override
    public void unpark(Thread waiter) {
        if (waiter instanceof SimTask task) {
            task.wake();
        }
    }

    @Override
    public long await(Lock lock, Condition condition, long nanos) throws InterruptedException {
        if (SimHost.onTask() && Thread.interrupted()) {
            throw new InterruptedException();
        }
        lock.unlock();
        try {
            // Condition signals do not wake a simulated task, so the task polls.
            park(condition, SimHost.onTask() ? Math.min(nanos, POLL_NANOS) : nanos);
        } finally {
            lock.lock();
        }
        // The caller reads the clock again.
        return nanos;
    }

    @Override
    public ReplicationLimits limits(ReplicationLimits configured) {
        return node.world().options().limits();
    }

    @Override
    public StepObserver observer() {
        return this;
    }

    @Override
    public void created(ReplicaConfig config, Status status) {
        node.replica(config.group()).created(config, status);
    }

    @Override
    public void stepping(int group, Input input) {
        SimReplica replica = node.replica(group);
        if (input instanceof Input.Received(Message message)
                && replica.status().last() == 0
                && message.term() > replica.status().term()
                && node.enterGeneration(group, message.term())) {
            node.replica(group).beginEmpty(replica.journal().issuedState());
            node.replica(group).created(replica.config(), replica.status());
        }
        node.replica(group).stepping(input);
    }

    @Override
    public void stepped(int group, Input input, List<Effect> effects, Status status) {
        node.replica(group).stepped(input, effects, status);
    }

    @Override
    public void reading(int group, long index, long applied) {
        node.replica(group).reading(index, applied);
    }

    @Override
    public void known(int group, Consistency level) {
        node.count("reads that asked nobody: " + level);
        node.replica(group).known(level);
    }

    void sending(Message message) {
        node.replica(message.group()).sending(message);
    }

    void wakeLoop() {
        if (loop != null) {
            loop.wake();
        }
    }

    /** Runs the event loop now, because network input has arrived. */
    void loopTurn() {
        if (loop != null) {
            loop.turnNow();
        }
    }

    void loopWakes() {
        if (transport != null) {
            transport.wake();
        }
    }

    void loopSleeps(long nanos) {
        if (loop != null) {
            loop.sleep(nanos);
        }
    }

    /** Lets all simulated threads of the node continue after a node pause or a disk stall. */
    void wakeAll() {
        for (SimWorker worker : workers) {
            worker.again();
        }
        tasks.unpause();
    }

    /** Returns the simulated thread that writes the log if it is about to process pending writes, or else null. */
    @Nullable
    SimWorker busyLog() {
        SimOptions.Pace pace = node.world().options().pace();
        long soon = node.scheduler().now() + pace.forceMin() + pace.forceSpread() + pace.handover();
        for (SimWorker worker : workers) {
            if (worker.isLog() && worker.dueBy(soon)) {
                return worker;
            }
        }
        return null;
    }

    /**
     * Records a disk error of this node. Fails the simulation if the exception's message does not state the file offset
     * of the error.
     */
    void fails(String what, RuntimeException failure) {
        String text = String.valueOf(failure.getMessage());
        node.trouble(what, text);
        if (!text.contains(" at offset ")) {
            InvariantViolation vague =
                    new InvariantViolation("F9", node.name() + ": the failure names no file and offset: " + failure);
            vague.initCause(failure);
            node.scheduler().fail(vague);
        }
        if (node.world().atlas().isDestroyed(node)) {
            node.count("damage noticed by a " + what);
        }
    }

    /** Returns whether the node's event loop was started in this simulated process and has since terminated. */
    boolean hasTerminated() {
        return loop != null && !loop.alive();
    }

    /**
     * Returns a random delay, in microseconds, between waking a simulated thread and its next loop iteration. {@code
     * turn} identifies the thread. The delay includes the fsync time for the log thread, and the apply time for the
     * state machine's thread.
     */
    long delayOf(Failpoint turn) {
        SimOptions.Pace pace = node.world().options().pace();
        return switch (turn) {
            case TURN_OF_LOG ->
                node.hop()
                        + pace.forceMin()
                        + node.random().nextLong(pace.forceSpread() + 1)
                        + node.slowness().drawDisk();
            case TURN_OF_APPLIER ->
                node.hop()
                        + node.random().nextLong(pace.apply() + 1)
                        + node.slowness().drawApply();
            case TURN_OF_HOUSEKEEPER -> 10 * node.hop();
            default -> node.hop();
        };
    }

    /**
     * Returns the simulated time until which a worker thread is blocked. A pause of the node blocks all workers. A disk
     * stall blocks only the workers that use the disk. {@code turn} identifies the worker by the failpoint at the start
     * of its loop.
     */
    long heldUntil(Failpoint turn) {
        boolean usesDisk = turn == Failpoint.TURN_OF_LOG
                || turn == Failpoint.TURN_OF_HOUSEKEEPER
                || turn == Failpoint.TURN_OF_COURIER;
        return usesDisk
                ? Math.max(node.slowness().pausedUntil(), node.slowness().stalledUntil())
                : node.slowness().pausedUntil();
    }

    /**
     * Returns whether nodes check each other for divergence. By default they do not, because the simulator compares all
     * replicas itself.
     */
    @Override
    public boolean skipsIdleTicks() {
        return node.world().skipsIdleTicks;
    }

    @Override
    public boolean comparesReplicas() {
        return node.world().comparesReplicas();
    }
}
