package io.muster.testing;

import io.muster.MusterNode;
import io.muster.node.storage.GroupIds;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.spi.RunningNode;
import io.muster.testing.checker.ClientOracle;
import io.muster.testing.checker.DigestEqual;
import io.muster.testing.checker.LogsConverge;
import io.muster.testing.checker.OneOrder;
import io.muster.testing.linear.Models;
import io.muster.testing.linear.Recorder;
import io.muster.testing.load.Caller;
import io.muster.testing.load.KeyValue;
import io.muster.testing.sim.Frames;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import io.muster.testing.sim.SimState;
import io.muster.testing.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster for hand-written scenarios, in which the test chooses the faults, their timing and the expected
 * result. All invariant checkers and the client oracle are enabled. Nodes are numbered from 1 and named {@code n1, n2,
 * ...}.
 *
 * <p>This class belongs to the scenario kit, which is unstable: it may change in any version.
 */
public final class SimCluster {
    private static final long STEP_MILLIS = 5;
    private static final int EVENTS_SHOWN = Integer.getInteger("muster.sim.shown", 120);
    /**
     * The key to which each new simulated client makes an initial write, before the test uses the client. Tests do not
     * use this key for their own data.
     */
    private static final int FIRST_KEY = 1_000_000;

    private final ClientOracle oracle = new ClientOracle();
    private final SimWorld world;
    private final Recorder recorder;
    private int callers;

    private SimCluster(long seed, SimOptions options) {
        world = new SimWorld(seed, options, KeyValue.reportingTo(Collections.nCopies(options.groups(), oracle)));
        recorder = new Recorder(world.scheduler()::now);
    }

    /** Starts a cluster on a fault-free network, without waiting for its nodes. */
    public static SimCluster start(long seed, SimOptions options) {
        SimCluster cluster = new SimCluster(seed, options);
        cluster.world.nodes().forEach(SimNode::start);
        return cluster;
    }

    /** Returns the simulation, for injecting faults. */
    public SimWorld world() {
        return world;
    }

    /** Returns a node by its number, starting at 1. */
    public SimNode node(int number) {
        return world.node(number - 1);
    }

    /**
     * Waits for a leader and returns a new simulated client. The client has already completed one write on the leader.
     */
    public Caller caller() {
        Caller caller = new Caller(oracle, recorder, ++callers);
        Caller.Write first = caller.write(leader(), FIRST_KEY);
        await("the first write of a caller", 5_000, first::acknowledged);
        return caller;
    }

    /**
     * Returns a new simulated client that has completed one write on the given node. Unlike {@link #caller}, this
     * method does not wait until all nodes agree on a leader.
     *
     * @param node the node that receives the first write
     * @return the client
     */
    public Caller callerAt(SimNode node) {
        Caller caller = new Caller(oracle, recorder, ++callers);
        insist(caller.write(node, FIRST_KEY), node);
        return caller;
    }

    /** Advances virtual time. */
    public void run(long millis) {
        long end = world.scheduler().now() + millis * 1_000;
        try {
            world.scheduler().runUntil(end);
        } catch (RuntimeException e) {
            throw new SimFailure(report(String.valueOf(e.getMessage())), e);
        }
    }

    private String report(String what) {
        return "seed " + world.seed() + " after " + world.scheduler().now() / 1_000 + " ms: " + what
                + "; repeat it with\n"
                + TestCommand.ofCaller() + "\n"
                + world.trace().columns(EVENTS_SHOWN);
    }

    /** Advances time until a condition holds, or fails after {@code millis} with {@code what} in the message. */
    public void await(String what, long millis, BooleanSupplier reached) {
        long end = world.scheduler().now() + millis * 1_000;
        while (!reached.getAsBoolean()) {
            if (world.scheduler().now() >= end) {
                throw new SimFailure(
                        report("waited " + millis + " ms for " + what),
                        new IllegalStateException("waited for " + what));
            }
            run(STEP_MILLIS);
        }
    }

    /**
     * Waits until all running nodes follow the same leader.
     *
     * @return the leader
     */
    public SimNode leader() {
        await("a leader", 10_000, () -> agreed() != null);
        SimNode leader = agreed();
        if (leader == null) {
            throw new IllegalStateException("the leader disappeared after it was found");
        }
        return leader;
    }

    private @Nullable SimNode agreed() {
        List<SimNode> up = up();
        for (SimNode node : up) {
            if (node.leads() && up.stream().allMatch(each -> each.status().leader() == node.key())) {
                return node;
            }
        }
        return null;
    }

    /** Returns the first node that is not among the given ones. */
    public SimNode otherThan(SimNode... not) {
        List<SimNode> rest = new ArrayList<>(world.nodes());
        rest.removeAll(List.of(not));
        return rest.getFirst();
    }

    /** Waits at most {@code millis} until a node other than {@code old} considers itself leader, and returns it. */
    public SimNode leaderOtherThan(SimNode old, long millis) {
        await(
                "a leader other than " + old.name(),
                millis,
                () -> world.nodes().stream().anyMatch(node -> node != old && node.leads()));
        return world.nodes().stream()
                .filter(node -> node != old && node.leads())
                .findFirst()
                .orElseThrow();
    }

    /**
     * Resends a write until it is acknowledged. Retries are needed because a follower may forward the write to a leader
     * that has failed, in which case no answer arrives.
     *
     * @param write a write that has already been sent
     * @param node the node that receives the retries
     */
    public void insist(Caller.Write write, SimNode node) {
        for (int i = 0; i < 40 && !write.acknowledged(); i++) {
            run(250);
            if (!write.acknowledged()) {
                write.send(node);
            }
        }
        await("an acknowledgement at " + node.name(), 1_000, write::acknowledged);
    }

    /** Waits until the node considers itself leader. */
    public void awaitLeading(SimNode node) {
        await(node.name() + " to lead", 20_000, node::leads);
    }

    /**
     * Waits until all running nodes have applied the same log. Then checks that their states are equal, that no
     * acknowledged write is lost, and that the operations of the simulated clients are linearizable.
     */
    public void converge() {
        await(
                "equal logs",
                20_000,
                () -> new LogsConverge(
                                List.of(up().stream().map(node -> node.view(0)).toList()))
                        .reached());
        DigestEqual digests = new DigestEqual();
        for (SimNode node : up()) {
            if (world.options().isWitness(node)) {
                continue;
            }
            try {
                digests.executed(node.view(0), node.status().applied(), digest(node));
                oracle.survives(node.view(0), key -> valueAt(node, key));
            } catch (InvariantViolation broken) {
                throw new SimFailure(report(String.valueOf(broken.getMessage())), broken);
            }
        }
        checkLinearizable();
    }

    private List<SimNode> up() {
        return world.nodes().stream().filter(SimNode::running).toList();
    }

    private static long digest(SimNode node) {
        RunningNode running = node.node();
        return running == null ? 0 : running.status(MusterNode.DEFAULT_GROUP).digest();
    }

    /** Returns the local, possibly stale value of a key on a node, or 0 if it is absent. */
    public long valueAt(SimNode node, int key) {
        SimState state = node.state(0);
        return state == null ? 0 : state.value(key);
    }

    /** Cuts the power of the nodes, losing all writes that were not fsynced. */
    public void powerLoss(List<SimNode> nodes) {
        nodes.forEach(node -> node.crash(SimDisk.Loss.ALL));
    }

    /** Silently drops all traffic to and from a node. */
    public void isolate(SimNode node) {
        for (SimNode other : world.nodes()) {
            world.network().cut(node.index(), other.index());
            world.network().cut(other.index(), node.index());
        }
    }

    /**
     * Makes the simulated network drop every Raft message that matches the predicate, until the test calls {@code
     * clearFilters()} on the network. The messages of the catalog pass.
     */
    public void drop(Predicate<Message> dropped) {
        Predicate<Message> ofOthers = message -> message.group() != GroupIds.CATALOG && dropped.test(message);
        world.network()
                .filter((from, to, frame) -> !Frames.isMessage(frame)
                        || !ofOthers.test(Frames.message(
                                frame, world.node(from).key(), world.node(to).key(), Long.MAX_VALUE / 4)));
    }

    /**
     * Drops the vote requests of all nodes but one, until the network filters are cleared.
     *
     * @param candidate the only node that can be elected
     */
    public void onlyCandidate(SimNode candidate) {
        drop(message -> message instanceof Message.Vote && message.from() != candidate.key());
    }

    /**
     * Returns the number of the node with the given key.
     *
     * @param key the node key, as used in Raft messages
     * @return the node number, starting at 1
     */
    public int number(long key) {
        return world.nodes().stream()
                        .filter(node -> node.key() == key)
                        .findFirst()
                        .orElseThrow()
                        .index()
                + 1;
    }

    /** Returns the highest term among the running nodes. */
    public long term() {
        return world.nodes().stream()
                .filter(SimNode::running)
                .mapToLong(node -> node.status().term())
                .max()
                .orElse(0);
    }

    /** Checks that the reads and writes of the simulated clients are linearizable for each key (invariant O10). */
    public void checkLinearizable() {
        try {
            new OneOrder().judge(recorder.history());
        } catch (InvariantViolation broken) {
            throw new SimFailure(report(String.valueOf(broken.getMessage())), broken);
        }
    }

    /**
     * Returns the recorder that collects the operations of the simulated clients for the linearizability check. A test
     * may record further operations of the {@link Models#keyValue} model.
     *
     * @return the recorder that all clients share
     */
    public Recorder recorder() {
        return recorder;
    }

    /** Returns the checker that verifies the results which the simulated clients receive. */
    public ClientOracle oracle() {
        return oracle;
    }
}
