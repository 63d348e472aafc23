package io.muster.testing;

import io.muster.MusterNode;
import io.muster.config.ClientIds;
import io.muster.config.StorageKeys;
import io.muster.internal.NodeInternals;
import io.muster.node.backup.format.BackupManifest;
import io.muster.platform.ThreadClock;
import io.muster.spi.CommandHandler;
import io.muster.testing.host.PlainMachine;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import io.muster.testing.sim.SimRecovery;
import io.muster.testing.sim.SimWorld;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster of {@link MusterNode}s, for tests without CDI. The nodes are named {@code n1}, {@code n2} and so
 * on.
 *
 * <pre>{@code
 * try (SimNodes sim = SimNodes.builder(seed).groups(id -> Map.of("default", new Ledger())).start()) {
 *     sim.crash(sim.leader("default"));
 *     sim.node(sim.leader("default")).group("default").call(command, options);
 *     sim.converge();
 * }
 * }</pre>
 *
 * <p>Time advances only in blocking calls of the test's thread, and in the methods that say so. All Raft invariants are
 * checked. Use this class on the test's thread, and its nodes there or in tasks of {@link MusterNode#host()}.
 */
public final class SimNodes implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STEP = Duration.ofMillis(5);
    private static final int EVENTS_SHOWN = Integer.getInteger("muster.sim.shown", 60);
    private static final int NODES_MAX = 9;

    private final SimWorld world;
    private final SimRecovery recovery;
    private final Map<String, String> properties;
    private final Function<String, Map<String, CommandHandler>> groups;
    private final Function<String, Map<String, String>> ofNode;
    private final int initialVoters;
    private final Runnable removeClock;
    private final Consumer<MusterNode> onStart;
    private final Consumer<MusterNode> beforeStop;
    private final Map<String, MusterNode> started = new TreeMap<>();
    private String restoredName = "";

    private SimNodes(Builder builder) {
        SimOptions options = SimOptions.THREE_NODES.withNodes(builder.nodes).withGroups(0);
        world = new SimWorld(Long.getLong("muster.sim.seed", builder.seed), options, (_, _) -> {
            throw new IllegalStateException("in this simulation, nodes are started only by SimNodes");
        });
        builder.prepare.accept(world);
        recovery = new SimRecovery(world);
        properties = Map.copyOf(builder.properties);
        groups = builder.groups;
        ofNode = builder.ofNode;
        initialVoters = Math.min(builder.initialVoters, builder.nodes);
        onStart = builder.onStart;
        beforeStop = builder.beforeStop;
        removeClock = ThreadClock.use(world.scheduler());
    }

    /**
     * {@return a builder for a cluster of three nodes}
     *
     * @param seed the seed of all randomness; {@code -Dmuster.sim.seed} overrides it to repeat a failure
     */
    public static Builder builder(long seed) {
        return new Builder(seed);
    }

    /** {@return the machines, scheduler and trace of this simulation, whose API is unstable} */
    public SimWorld world() {
        return world;
    }

    private SimNode machine(String id) {
        return world.nodes().stream()
                .filter(node -> node.name().equals(ClientIds.nameOf(id)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown node '" + id + "'; the nodes are " + ids()));
    }

    /** {@return the ids of all nodes, whether running or not} */
    public List<String> ids() {
        return world.nodes().stream().map(SimNode::name).toList();
    }

    /**
     * {@return whether the process of a node is running}
     *
     * @param id such as {@code n1}
     */
    public boolean isRunning(String id) {
        return machine(id).node() != null;
    }

    /**
     * {@return the node, which is valid until it crashes, stops or restarts}
     *
     * @param id such as {@code n1}
     * @throws IllegalStateException if it is not running
     */
    public MusterNode node(String id) {
        MusterNode node = started.get(ClientIds.nameOf(id));
        if (!isRunning(id) || node == null) {
            throw new IllegalStateException(id + " is not running: restart it first");
        }
        return node;
    }

    /**
     * Advances time until a group has a leader that a majority of the nodes follows and can reach.
     *
     * @param group the group name
     * @return the id of the leader
     */
    public String leader(String group) {
        SimQueries queries = new SimQueries(world);
        runUntil(
                "a leader of group " + group,
                TIMEOUT,
                () -> !queries.leaders(group, this::node).isEmpty());
        return queries.leaders(group, this::node).getFirst();
    }

    /**
     * Simulates a power failure. The node's tasks end with an {@code Error}, and its futures never complete. The seed
     * decides whether writes that were not fsynced are kept, lost or torn.
     *
     * @param id such as {@code n1}
     */
    public void crash(String id) {
        machine(id).crash(SimDisk.Loss.RANDOM);
    }

    /**
     * Runs the {@linkplain Builder#beforeStop stop hook}, closes the node and ends its process, if it is running.
     * Advances time.
     *
     * @param id such as {@code n1}
     */
    public void stop(String id) {
        if (isRunning(id)) {
            MusterNode node = node(id);
            beforeStop.accept(node);
            node.close();
        }
    }

    /**
     * Starts a node from the data on its disk, with newly created state machines. A running node is {@linkplain #stop
     * stopped} first.
     *
     * @param id such as {@code n1}
     */
    public void restart(String id) {
        stop(id);
        Map<String, String> keys = new TreeMap<>(properties);
        keys.putAll(ofNode.apply(id));
        keys.putAll(recovery.keys());
        if (initialVoters == 1 && machine(id).index() == 0) {
            // A restore waits for all listed nodes, and a client would never answer.
            keys.put(
                    "muster.peers",
                    ids().stream()
                            .filter(each -> each.equals(id)
                                    || !"client".equals(ofNode.apply(each).get("muster.role")))
                            .map(each -> each + "=" + each + ":9993")
                            .collect(Collectors.joining(",")));
        }
        MusterNode node =
                PlainMachine.start(world, machine(id), recovery.isForced() ? 0 : initialVoters, keys, groups.apply(id));
        started.put(ClientIds.nameOf(id), node);
        if (node.config().node().clusterName().equals(restoredName)
                && node.config().get(StorageKeys.RESTORE_RESUME).isEmpty()) {
            var _ = NodeInternals.of(node).pause().resume();
        }
        onStart.accept(node);
    }

    /**
     * Empties the data directory of a node that is down.
     *
     * @param id such as {@code n1}
     * @throws IllegalStateException if it is running
     */
    public void wipe(String id) {
        if (isRunning(id)) {
            throw new IllegalStateException(id + " is running: stop or crash it first");
        }
        machine(id).data().wipe();
    }

    /**
     * Simulates restoring the cluster from a backup. Crashes all nodes, erases their data and sets {@code
     * muster.restore.from} to the backup. The test must then {@link #restart} the nodes, in any order. If they have
     * the cluster name of the backup and no {@code muster.restore.resume}, their work is resumed at once, as by an
     * operator.
     *
     * @param backup a backup taken since the last disaster recovery; it must exist for as long as wiped nodes are
     *     restarted
     */
    public void restore(Path backup) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(backup))) {
            restoredName = BackupManifest.read(in).cluster();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        recovery.restore(backup);
    }

    /**
     * Simulates disaster recovery from one surviving node. Crashes all nodes, turns the survivor's data into a new
     * cluster, and wipes the other nodes. Each wiped node joins the new cluster when it is {@linkplain #restart
     * restarted}.
     *
     * @param survivor such as {@code n1}
     * @throws io.muster.MusterException if that node lacks a part of the state
     */
    public void forceNewCluster(String survivor) {
        recovery.forceNewCluster(machine(survivor));
    }

    /**
     * Suspends all threads and tasks of a node, like SIGSTOP. Does not advance time.
     *
     * @param id such as {@code n1}
     * @param time the duration of the pause, starting now
     */
    public void pause(String id, Duration time) {
        machine(id).pause(micros(time));
    }

    /**
     * Silently drops all traffic between some nodes and the others until {@link #heal}.
     *
     * @param side one side of the partition
     */
    public void partition(String... side) {
        List<String> inside = List.of(side);
        for (String one : inside) {
            ids().stream().filter(other -> !inside.contains(other)).forEach(other -> {
                cut(one, other);
                cut(other, one);
            });
        }
    }

    /**
     * Silently drops the traffic in one direction until {@link #heal}.
     *
     * @param from the sender
     * @param to the receiver
     */
    public void cut(String from, String to) {
        world.network().cut(machine(from).index(), machine(to).index());
    }

    /** Removes all network faults. Crashed nodes stay down. */
    public void heal() {
        world.network().heal();
    }

    /**
     * Makes a node's time of day wrong, also across restarts. Its monotonic clock is not affected.
     *
     * @param id such as {@code n1}
     * @param offset the difference from the true time, which may be negative
     */
    public void clockOffset(String id, Duration offset) {
        machine(id).clock().wall(offset.toMillis());
    }

    /**
     * Sets what beans and the application hold on a node's heap, also across restarts. A simulated heap has the size
     * {@code muster.limits.heap}. It also holds the services' data, and the runtime takes 30 % of it.
     *
     * @param id such as {@code n1}
     * @param bytes returns the present size
     */
    public void holdHeap(String id, LongSupplier bytes) {
        machine(id).holdHeap(bytes);
    }

    /**
     * Advances time and simulates every event, including each heartbeat.
     *
     * @param time the amount of time
     */
    public void runFor(Duration time) {
        long end = world.scheduler().now() + micros(time);
        reporting(() -> world.scheduler().runUntil(end));
    }

    /**
     * Advances simulated time with all nodes paused, so that even days pass in almost no real time; see {@link
     * Sim#jump}.
     *
     * @param time the amount of time, such as days
     */
    public void jump(Duration time) {
        reporting(() -> world.jump(micros(time)));
    }

    /**
     * Advances time in steps of 5 ms until a condition holds.
     *
     * @param what describes the condition in the failure
     * @param limit the maximum virtual time to wait
     * @param condition evaluated on the calling thread
     * @throws SimFailure at the limit
     */
    public void runUntil(String what, Duration limit, BooleanSupplier condition) {
        Duration end = now().plus(limit);
        while (!condition.getAsBoolean()) {
            if (now().compareTo(end) >= 0) {
                throw failure(new IllegalStateException("waited " + limit + " of virtual time for " + what));
            }
            runFor(STEP);
        }
    }

    /**
     * Advances time until a call completes, for at most a minute.
     *
     * @param <T> the result type
     * @param call any stage
     * @return its result
     * @throws RuntimeException the failure of the call
     */
    public <T extends @Nullable Object> T await(CompletionStage<T> call) {
        CompletableFuture<T> future = call.toCompletableFuture();
        runUntil("a call to complete", TIMEOUT, future::isDone);
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : e;
        }
    }

    /**
     * Advances time until the running nodes have applied the same entries of each group, and compares their results and
     * {@linkplain CommandHandler#digest digests}. A node is left out of a group of which it holds no replica.
     *
     * @throws SimFailure if the replicas differ
     */
    public void converge() {
        new Convergence(this).await(TIMEOUT);
    }

    /** {@return the virtual time since the start of the cluster} */
    public Duration now() {
        return Duration.ofNanos(world.scheduler().now() * 1_000);
    }

    /** {@return a hash of all events so far, which is equal for equal seeds and scenarios} */
    public long traceHash() {
        return world.trace().hash();
    }

    private static long micros(Duration time) {
        return TimeUnit.MICROSECONDS.convert(time);
    }

    private void reporting(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    SimFailure failure(RuntimeException cause) {
        return new SimFailure(
                cause.getMessage() + "\nseed " + world.seed() + " after " + now().toMillis()
                        + " ms of virtual time; repeat it with\n" + TestCommand.ofCaller() + " -Dmuster.sim.seed="
                        + world.seed() + "\n" + world.trace().columns(EVENTS_SHOWN),
                cause);
    }

    /**
     * Stops all simulated nodes and their threads as if by a crash. The hook set with {@code Builder.beforeStop} does
     * not run.
     */
    @Override
    public void close() {
        removeClock.run();
        world.nodes().forEach(node -> node.crash(SimDisk.Loss.NONE));
        world.blockingWrites().endThreads();
    }

    /** A builder for a simulated cluster. */
    public static final class Builder {
        private final long seed;
        private final Map<String, String> properties = new TreeMap<>();
        private int nodes = 3;
        private int initialVoters = NODES_MAX;
        private Function<String, Map<String, String>> ofNode = _ -> Map.of();
        private Function<String, Map<String, CommandHandler>> groups = _ -> Map.of();
        private Consumer<MusterNode> onStart = _ -> {};
        private Consumer<MusterNode> beforeStop = _ -> {};
        private Consumer<SimWorld> prepare = _ -> {};

        private Builder(long seed) {
            this.seed = seed;
        }

        /**
         * Sets the number of nodes.
         *
         * @param count 1 to 9
         * @return this builder
         */
        public Builder nodes(int count) {
            if (count < 1 || count > NODES_MAX) {
                throw new IllegalArgumentException(count + " nodes: a test cluster must have 1 to " + NODES_MAX);
            }
            nodes = count;
            return this;
        }

        /**
         * Sets the function that creates a node's state machines, one per Raft group. The function should return a map
         * with a fixed iteration order. The order of {@code Map.of} differs between JVM runs, which would make the
         * simulation irreproducible.
         *
         * @param handlers called with the node id at each start; returns a new handler for each group, by name
         * @return this builder
         */
        public Builder groups(Function<String, Map<String, CommandHandler>> handlers) {
            groups = handlers;
            return this;
        }

        /**
         * Sets a configuration key on all nodes.
         *
         * @param key such as {@code muster.snapshot.entries}
         * @param value its value as text
         * @return this builder
         */
        public Builder property(String key, String value) {
            properties.put(key, value);
            return this;
        }

        /**
         * Sets configuration properties that differ from node to node. They override the properties set for all nodes.
         *
         * @param keys returns the properties for a node id; called each time the node starts
         * @return this builder
         */
        public Builder properties(Function<String, Map<String, String>> keys) {
            ofNode = keys;
            return this;
        }

        /**
         * Sets how many nodes, counted from {@code n1}, start at once and form the initial cluster. Each remaining node
         * stays down until the test calls {@link #restart} for it, and then joins the cluster.
         *
         * @param count at least 1; all nodes by default
         * @return this builder
         */
        public Builder founders(int count) {
            if (count < 1) {
                throw new IllegalArgumentException(count + " founders: a test cluster needs at least 1");
            }
            initialVoters = count;
            return this;
        }

        /**
         * Sets a hook that runs on the test's thread after each start of a node, before time advances.
         *
         * @param hook receives the new node
         * @return this builder
         */
        public Builder onStart(Consumer<MusterNode> hook) {
            onStart = hook;
            return this;
        }

        /**
         * Sets a hook that runs on the test's thread before each orderly stop of a node. It may block in virtual time.
         *
         * @param hook receives the node, which is still running
         * @return this builder
         */
        public Builder beforeStop(Consumer<MusterNode> hook) {
            beforeStop = hook;
            return this;
        }

        /**
         * Sets a hook that runs before any node starts, such as {@link SimWorld#compareReplicas}.
         *
         * @param hook receives the {@linkplain SimNodes#world world}
         * @return this builder
         */
        public Builder prepare(Consumer<SimWorld> hook) {
            prepare = hook;
            return this;
        }

        /** {@return the cluster, with all nodes started and no leader elected yet} */
        public SimNodes start() {
            SimNodes sim = new SimNodes(this);
            try {
                sim.ids().subList(0, sim.initialVoters).forEach(sim::restart);
                return sim;
            } catch (RuntimeException | Error e) {
                sim.close();
                throw e;
            }
        }
    }
}
