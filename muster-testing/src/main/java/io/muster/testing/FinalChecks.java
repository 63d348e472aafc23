package io.muster.testing;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.spi.RunningNode;
import io.muster.testing.checker.CallsEnd;
import io.muster.testing.checker.ClientOracle;
import io.muster.testing.checker.DigestEqual;
import io.muster.testing.checker.FewLeaders;
import io.muster.testing.checker.Goal;
import io.muster.testing.checker.JointLeft;
import io.muster.testing.checker.LeaderFollowed;
import io.muster.testing.checker.LogsConverge;
import io.muster.testing.checker.NodeView;
import io.muster.testing.checker.NothingRetained;
import io.muster.testing.checker.OneOrder;
import io.muster.testing.checker.SteadyProgress;
import io.muster.testing.checker.VotesRestored;
import io.muster.testing.linear.Verdict;
import io.muster.testing.load.Workload;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimState;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Checks a cluster after its faults have ended. It must elect a leader, answer calls, settle and converge (L1 to L9),
 * and its final state must be complete (O7, O10, S20, S22).
 */
final class FinalChecks {
    /** The minimum simulated time, in microseconds, for which clients keep sending requests after the faults end. */
    private static final long LOAD_MICROS = 7_000_000;
    /** The simulated time, in microseconds, that the nodes get to finish pending work after the clients stop. */
    private static final long IDLE_MICROS = 3_000_000;
    /**
     * The simulated time, in microseconds, that the cluster gets for each step of its recovery from the faults, such as
     * leaving joint consensus or completing all open calls.
     */
    private static final long TIMEOUT = 60_000_000;
    /**
     * The simulated time, in microseconds, that lagging nodes get to catch up after the faults. It is long because a
     * node may need the whole log, and some simulations replicate only one entry at a time.
     */
    private static final long CATCH_UP = 10 * TIMEOUT;

    private static final long STEP = 50_000;
    /**
     * The maximum number of unanswered requests that a node may hold for one simulated client. A client sends one
     * request at a time but retries after a timeout, so several attempts can accumulate on a paused node.
     */
    private static final long CALLS_MAX = 4;

    /** An upper bound on the size of a command that a simulated client sends, in bytes. */
    private static final long CALL_BYTES = 4 << 10;

    private final SimWorld world;
    private final List<ClientOracle> oracles;
    private final Workload load;
    private final List<SimNode> healthyNodes;
    private final List<List<NodeView>> groups;

    private final SteadyProgress progress;
    private final long healed;
    private List<Goal> probeGoals = List.of();

    /**
     * Prepares the checks that the cluster recovers, at the moment when fault injection ends. {@code healthyNodes}
     * lists the nodes that must work from now on.
     */
    FinalChecks(SimWorld world, List<ClientOracle> oracles, Workload load, List<SimNode> healthyNodes) {
        this.world = world;
        this.oracles = oracles;
        this.load = load;
        this.healthyNodes = healthyNodes;
        this.groups = IntStream.range(0, world.groups().size())
                .mapToObj(group ->
                        healthyNodes.stream().map(node -> node.view(group)).toList())
                .toList();

        this.healed = now();
        this.progress = new SteadyProgress(healed, achieved());
    }

    /**
     * Continues the simulation after the faults, and checks that the cluster elects a leader, answers clients and
     * converges without having lost data.
     *
     * @throws InvariantViolation if the cluster does not recover in time or its final state is wrong
     */
    void judge() {
        await(new LeaderFollowed(groups), Math.max(10 * world.options().electionMicros(), LOAD_MICROS));
        load.steady();
        FewLeaders leaders = new FewLeaders(elected(), groups.size());
        probeGoals = load.probe();
        List<Long> backlog = groups.stream()
                .map(nodes -> nodes.stream()
                        .mapToLong(node -> node.status().commit())
                        .max()
                        .orElse(0))
                .toList();
        runUntil(Math.max(healed + LOAD_MICROS, now() + LOAD_MICROS / 2));
        checkBounds();
        await(new JointLeft(groups), TIMEOUT);
        Goal votes = new VotesRestored(groups);
        boolean all = reachedWithin(votes::reached, TIMEOUT);
        for (int group = 0; group < groups.size(); group++) {
            awaitBehind(probeGoals.get(group), groups.get(group), backlog.get(group));
        }
        load.stop();
        await(new CallsEnd(load::idle), TIMEOUT);
        if (!all) {
            // A learner that replicates no faster than the write rate catches up only once the load stops.
            world.counts().add("votes that came back only without load", 1);
            await(votes, CATCH_UP);
        }
        Goal equal = new LogsConverge(groups);
        await(equal, CATCH_UP);
        runUntil(Math.max(healed + LOAD_MICROS + IDLE_MICROS, now() + IDLE_MICROS));
        // The logs must still be equal, because the load has stopped.
        await(equal, 0);
        leaders.check(elected());
        awaitIdle();
        checkStates();
        checkLinearizable();
    }

    private long now() {
        return world.scheduler().now();
    }

    private void runUntil(long time) {
        world.scheduler().runUntil(time);
    }

    private void await(Goal goal, long timeout) {
        if (!reachedWithin(goal::reached, timeout)) {
            throw new InvariantViolation(
                    goal.id(),
                    "waited " + timeout / 1_000 + " simulated ms for " + goal.what() + "; "
                            + healthyNodes.stream().map(SimNode::toString).toList());
        }
    }

    /**
     * Runs the simulation until the goal {@code answered} is reached, meaning that client requests succeed again. The
     * leader may first have to apply old entries, up to the log index {@code backlog}. The leader must make steady
     * progress on those entries, and the goal's normal timeout starts only afterwards.
     */
    private void awaitBehind(Goal answered, List<NodeView> nodes, long backlog) {
        long end = now() + CATCH_UP;
        while (!answered.reached() && appliedByLeader(nodes) < backlog) {
            long before = appliedByLeader(nodes);
            if (now() > end || !reachedWithin(() -> answered.reached() || appliedByLeader(nodes) > before, TIMEOUT)) {
                throw new InvariantViolation(
                        answered.id(),
                        "the leader has applied only " + before + " of " + backlog + ", before " + answered.what());
            }
        }
        await(answered, TIMEOUT);
    }

    private static long appliedByLeader(List<NodeView> nodes) {
        return nodes.stream()
                .map(NodeView::status)
                .filter(status -> status.role() == Role.LEADER)
                .mapToLong(Status::applied)
                .max()
                .orElse(0);
    }

    private boolean reachedWithin(BooleanSupplier reached, long timeout) {
        long end = now() + timeout;
        while (!reached.getAsBoolean()) {
            if (now() + STEP > end) {
                return false;
            }
            runUntil(now() + STEP);
            progress.look(now(), achieved());
            checkBounds();
        }
        return true;
    }

    private void checkBounds() {
        NothingRetained retained = retained();
        for (SimNode node : healthyNodes) {
            RunningNode running = node.node();
            if (running != null) {
                retained.bounded(node.name(), running.metrics());
            }
        }
    }

    private NothingRetained retained() {
        long probes = probeGoals.stream().filter(probe -> !probe.reached()).count();
        // The node counts as one more caller, because it opens sessions and maintains the group catalogue.
        long calls = CALLS_MAX * (load.clients() + probes + 1);
        return new NothingRetained(calls, calls * CALL_BYTES);
    }

    /**
     * Returns a measure of the cluster's progress: the sum of the acknowledged writes, the answered reads, and the
     * commit and applied indexes of the healthy nodes.
     */
    private long achieved() {
        long sum = acknowledged() + reads();
        for (List<NodeView> nodes : groups) {
            for (NodeView node : nodes) {
                sum += node.status().commit() + node.status().applied();
            }
        }
        return sum;
    }

    private long acknowledged() {
        return oracles.stream().mapToLong(ClientOracle::acknowledged).sum();
    }

    private long reads() {
        return oracles.stream().mapToLong(ClientOracle::reads).sum();
    }

    private long elected() {
        return world.counts().of("leaders elected");
    }

    /**
     * Checks that the nodes have no pending work left. Keeps trying for {@code IDLE_MICROS} before it fails, because a
     * background snapshot may be in progress.
     */
    private void awaitIdle() {
        long end = now() + IDLE_MICROS;
        while (true) {
            try {
                checkIdle();
                return;
            } catch (InvariantViolation busy) {
                if (now() >= end) {
                    throw busy;
                }
                runUntil(now() + STEP);
            }
        }
    }

    private void checkIdle() {
        Set<Long> working = new TreeSet<>();
        healthyNodes.forEach(node -> working.add(node.key()));
        for (SimNode node : healthyNodes) {
            retained().idle(node.name(), running(node).metrics());
            for (int group = 0; group < groups.size(); group++) {
                world.groups().get(group).checkers().resting(node.view(group), working);
            }
        }
    }

    private void checkStates() {
        for (int group = 0; group < groups.size(); group++) {
            DigestEqual digests = new DigestEqual();
            String name = world.groups().get(group).name();
            for (SimNode node : healthyNodes) {
                if (world.options().isWitness(node)) {
                    continue;
                }
                NodeView view = node.view(group);
                digests.executed(
                        view,
                        view.status().applied(),
                        running(node).status(name).digest());
                SimState state = node.state(group);
                oracles.get(group).survives(view, key -> state == null ? 0 : state.value(key));
            }
        }
    }

    private static RunningNode running(SimNode node) {
        RunningNode running = node.node();
        if (running == null) {
            throw new InvariantViolation("L3", node.name() + " should be running, but is not");
        }
        return running;
    }

    private void checkLinearizable() {
        Verdict.Linearizable fine = new OneOrder().judge(load.history());
        world.counts().add("history: operations judged", fine.operations());
        world.counts().add("history: steps of the search", fine.steps());
        world.counts().add("history: operations of unknown outcome", fine.unknown());
    }
}
