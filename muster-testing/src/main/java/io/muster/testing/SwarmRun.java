package io.muster.testing;

import io.muster.raft.ElectionTiming;
import io.muster.raft.InvariantViolation;
import io.muster.raft.ReplicationLimits;
import io.muster.testing.checker.ClientOracle;
import io.muster.testing.load.KeyValue;
import io.muster.testing.load.Workload;
import io.muster.testing.nemesis.Churn;
import io.muster.testing.nemesis.Fault;
import io.muster.testing.nemesis.Schedule;
import io.muster.testing.nemesis.Swarm;
import io.muster.testing.nemesis.Tenants;
import io.muster.testing.sim.Counts;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import io.muster.testing.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One randomized simulation (swarm testing). The seed determines the cluster and the mix of faults. When the faults
 * end, a random majority is healed and must elect a leader, answer calls and converge. Finally, every acknowledged
 * write must be present.
 */
public final class SwarmRun {
    private static final long LATEST_START = 5_000_000;
    private static final int EVENTS_SHOWN = Integer.getInteger("muster.sim.shown", 150);

    /** The probability, in percent, that a simulation of three or more nodes includes membership changes. */
    private static final int CHURN_PERCENT = 65;
    /**
     * One in this many simulations of three or more nodes includes a witness, a node that votes but has no state
     * machine.
     */
    private static final int WITNESS_ONE_IN = 6;
    /**
     * One in this many simulations creates and deletes Raft groups while it runs. Simulations with membership changes
     * never do, and are not counted.
     */
    private static final int TENANTS_ONE_IN = 4;

    private static final long TENANTS_SALT = 0x7e4a_2715_0d1eL;

    /**
     * The statistics of one randomized simulation that passed.
     *
     * @param seed its seed
     * @param hash a hash of all events, which is the same in every run of the seed
     * @param simulatedMicros the simulated duration
     * @param events how many events there were
     * @param checks how many invariant checks ran
     * @param counts the number of events of each kind
     */
    public record Result(long seed, long hash, long simulatedMicros, long events, long checks, Counts counts) {}

    private final Replay replay;
    private final Schedule schedule;
    private final SimWorld world;
    private final List<ClientOracle> oracles = new ArrayList<>();
    private final String parameters;
    private final boolean together;
    private final Swarm swarm;
    private final Workload load;
    private final @Nullable Churn churn;
    private final @Nullable Tenants tenants;
    private @Nullable Result result;
    private @Nullable Throwable broken;

    private SwarmRun(Replay replay) {
        this.replay = replay;
        schedule = replay.schedule();
        SplittableRandom random = new SplittableRandom(~replay.seed());
        SimOptions options = draw(random);
        parameters = options.toString();
        for (int i = 0; i < options.groups(); i++) {
            oracles.add(new ClientOracle());
        }
        world = new SimWorld(replay.seed(), options, KeyValue.reportingTo(oracles));
        together = start(world.random());
        SplittableRandom members = world.random();
        // Membership changes exclude disk damage: a shrunken group could lose its majority with one disk.
        boolean changes = options.nodes() > 2 && members.nextInt(100) < CHURN_PERCENT;
        churn = changes ? new Churn(world, schedule, members) : null;
        // A separate random source keeps the seeds without dynamic groups unchanged.
        SplittableRandom tenantRandom = new SplittableRandom(Long.rotateLeft(replay.seed(), 32) ^ TENANTS_SALT);
        boolean dynamicGroups = churn == null && tenantRandom.nextInt(TENANTS_ONE_IN) == 0;
        tenants = dynamicGroups ? new Tenants(world, schedule, tenantRandom) : null;
        // Create the faults before the callers, so that their randomness does not depend on the number of callers.
        swarm = new Swarm(world, schedule, !changes && options.witness() == 0);
        load = new Workload(world, oracles, replay.clients());
    }

    /** Schedules the start of all nodes, at once or after random delays, and returns whether they start at once. */
    private boolean start(SplittableRandom random) {
        boolean atOnce = random.nextInt(4) > 0;
        for (SimNode node : world.nodes()) {
            long late = atOnce ? 0 : random.nextLong(LATEST_START);
            boolean waits = !atOnce
                    && schedule.fire(world, schedule.next(), "late start", () -> {
                        world.note(node, "starts after " + late / 1_000 + " ms");
                        world.scheduler().after(late, node::start);
                    });
            if (!waits) {
                world.scheduler().after(0, node::start);
            }
        }
        return atOnce;
    }

    /**
     * Runs the randomized simulation that the seed determines, with none of its faults or clients left out.
     *
     * @throws SimFailure if an invariant was broken or the cluster did not recover
     */
    public static Result run(long seed) {
        return run(Replay.whole(seed));
    }

    /**
     * Runs one simulation with the seed, faults and number of simulated clients that {@code replay} specifies.
     *
     * @throws SimFailure if an invariant was broken or the cluster did not recover
     */
    public static Result run(Replay replay) {
        SwarmRun run = attempt(replay);
        Result reached = run.result;
        if (reached == null) {
            throw run.failure();
        }
        return reached;
    }

    /**
     * Runs the simulation that {@code replay} describes. A failure is stored in the returned object instead of being
     * thrown.
     */
    static SwarmRun attempt(Replay replay) {
        SwarmRun run = new SwarmRun(replay);
        run.guarded();
        return run;
    }

    private static SimOptions draw(SplittableRandom random) {
        int[] sizes = {1, 2, 3, 3, 3, 3, 3, 4, 5, 5, 5, 7};
        int jitter = 15 << random.nextInt(4);
        ReplicationLimits limits = new ReplicationLimits(
                512 << random.nextInt(8),
                1 << random.nextInt(9),
                1024L << random.nextInt(14),
                4096L << random.nextInt(12),
                1024L << random.nextInt(12),
                1024L << random.nextInt(12),
                8 << 10,
                4 << random.nextInt(8));
        SimOptions.Pace pace = new SimOptions.Pace(
                50L << random.nextInt(7),
                200L << random.nextInt(8),
                50L << random.nextInt(8),
                random.nextInt(10) == 0 ? 100_000 : 100L << random.nextInt(8));
        SimOptions options = new SimOptions(
                sizes[random.nextInt(sizes.length)],
                random.nextInt(4) == 0 ? 2 : 1,
                10_000,
                new ElectionTiming(10, 100, jitter),
                limits,
                (32 << 10) << random.nextInt(3),
                random.nextInt(5) == 0 ? 500 : 60_000,
                random.nextInt(4) == 0 ? 100_000 : 5L << random.nextInt(8),
                pace,
                0);
        boolean witness = options.nodes() > 2 && random.nextInt(WITNESS_ONE_IN) == 0;
        return witness ? options.withWitness(1 + random.nextInt(options.nodes())) : options;
    }

    private void guarded() {
        try {
            result = run();
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            broken = e;
        }
    }

    /** Returns the violated invariant's id or the exception's class; empty if the run passed. */
    String failed() {
        Throwable what = broken;
        return what == null ? "" : SimFailure.idOf(what);
    }

    Replay replay() {
        return replay;
    }

    /** Returns the simulated duration of the run. */
    long micros() {
        return world.scheduler().now();
    }

    /** Returns the injected faults in chronological order. */
    List<Fault> faults() {
        return schedule.fired();
    }

    /** Returns the number of simulated clients. */
    int clients() {
        return load.clients();
    }

    /** Returns the exception that failed the run. */
    Throwable broken() {
        return Objects.requireNonNull(broken, "the run did not fail");
    }

    /** Returns the failure of this run, with its full report. */
    SimFailure failure() {
        return new SimFailure(String.join("\n", headline(), "repeat with: " + replay.command(), details()), broken());
    }

    private String facts() {
        Throwable what = broken();
        return world.trace()
                .named(what instanceof InvariantViolation ? String.valueOf(what.getMessage()) : what.toString());
    }

    /** Returns one line that gives the time and cause of the failure. */
    String headline() {
        return "seed " + replay.seed() + " failed after " + micros() / 1_000 + " simulated ms: "
                + facts().lines().findFirst().orElse("");
    }

    /** Returns the parameters and events of the run for a failure report. */
    String details() {
        return String.join(
                "\n",
                "commit: " + Commit.describe(),
                "cluster: " + parameters,
                "callers: " + load,
                "nemeses: " + swarm + (together ? "" : ", nodes start late"),
                eventReport());
    }

    /**
     * Returns the part of a failure report that lists the details of the failure, the injected faults, the state of
     * each node and of the network, and the most recent events.
     */
    String eventReport() {
        List<String> lines = new ArrayList<>(facts().lines().skip(1).toList());
        lines.add(schedule.toString());
        world.nodes().forEach(node -> lines.add(world.trace().named(node.toString())));
        lines.add(world.network().toString());
        lines.add(world.trace().columns(EVENTS_SHOWN));
        return String.join("\n", lines);
    }

    private Result run() {
        long end = 1_000 * replay.faultMillis();
        if (churn != null) {
            world.counts().add("churn: seeds");
            churn.runUntil(end);
        } else if (tenants != null) {
            world.counts().add("tenants: seeds");
            tenants.runUntil(end);
        } else {
            world.scheduler().runUntil(end);
        }
        // A witness has no snapshot, so it cannot catch up a node that was down for long.
        boolean witness = world.options().witness() > 0;
        world.counts().add("witness: seeds", witness ? 1 : 0);
        // A deleted group readmits no wiped node, so its majority may need every other node.
        boolean orphans = tenants != null && world.counts().of("disk: directories wiped") > 0;
        List<SimNode> healthyNodes = swarm.heal(churn != null || witness || orphans);
        if (churn != null) {
            churn.settle(healthyNodes, load::suspend);
            healthyNodes = witness ? healthyNodes : swarm.leaveSome();
        }
        if (tenants != null) {
            tenants.settle(healthyNodes);
        }
        new FinalChecks(world, oracles, load, healthyNodes).judge();
        world.trace().mix(world.scheduler().ran());
        return new Result(
                replay.seed(),
                world.trace().hash(),
                world.scheduler().now(),
                world.scheduler().ran(),
                world.checks(),
                world.settle());
    }
}
