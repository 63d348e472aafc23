package io.muster.testing.combined;

import io.muster.Administration.ReleaseStatus;
import io.muster.Consistency;
import io.muster.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One simulated cluster with its callers, faults, operator and oracles. A round injects faults, and ends when every
 * node serves again.
 */
final class CombinedRun implements AutoCloseable {
    private static final long CHECK_INTERVAL = 200;

    /** How long a cluster may need after the last action of the plan or the operator. */
    private static final long RECOVERY_LIMIT = 45_000;

    final Setup setup;
    final Agenda agenda = new Agenda();
    final Timeline timeline = new Timeline(agenda::now);
    final Coverage coverage = new Coverage(agenda::now);
    final Moments moments = new Moments();
    final History history = new History(timeline);
    final Drifts drifts = new Drifts(timeline);
    final WriteFaults writeFaults = new WriteFaults(timeline, coverage, moments);
    final Cluster cluster;
    final Availability availability;
    final Monitor monitor;
    final Callers callers;
    final Rollout rollout;
    final Backups backups;
    final FaultPlan plan;
    final Operator operator;
    final SecondGroup second;
    final Rewinds rewinds;
    final LoadPeaks peaks;

    /** The number of precopies that the replicas have frozen. */
    long precopies;

    private final long seed;
    // The nodes that have answered a linearizable read since the cluster last appeared healthy.
    private final Set<String> readers = new HashSet<>();
    private long healthySince = -1;

    CombinedRun(long seed) {
        this(seed, Setup.draw(new Dice(seed)));
    }

    CombinedRun(long seed, Setup setup) {
        Dice dice = new Dice(~seed);
        this.seed = seed;
        this.setup = setup;
        cluster = new Cluster(this);
        availability = new Availability(this);
        monitor = new Monitor(this);
        callers = new Callers(this, dice.split());
        rollout = new Rollout(this, dice.split());
        backups = new Backups(this);
        plan = new FaultPlan(this, dice.split());
        operator = new Operator(this, dice.split());
        second = new SecondGroup(this, dice.split());
        rewinds = new Rewinds(this, dice.split());
        peaks = new LoadPeaks(this, dice.split());
    }

    /** Runs the random rounds of the seed. */
    void runRounds() {
        open();
        for (int round = 0; round < setup.rounds; round++) {
            round(plan::drawRound);
        }
        if (peaks.isDrawn()) {
            round(peaks::drawRound);
        }
    }

    /** Starts all machines, and waits until they serve. */
    void open() {
        timeline.note("plan", setup.toString());
        cluster.open(
                seed,
                world -> {
                    agenda.attach(world.scheduler());
                    world.trace().listen(monitor::onTrace);
                },
                callers::subscribe);
        agenda.every(CHECK_INTERVAL, () -> {
            monitor.check();
            rollout.check();
            operator.check();
        });
        agenda.every(1_000, cluster::checkLiveness);
        runUntil(() -> setup.founderIds().stream().allMatch(cluster::isReady) || agenda.now() > RECOVERY_LIMIT);
        setup.all().forEach(cluster::start);
        callers.begin();
        if (setup.secondGroup) {
            agenda.every(400, second::call);
        }
        if (setup.rewinds) {
            agenda.every(500, rewinds::request);
        }
        recover();
    }

    /**
     * Lets {@code actions} add to the plan, and runs until the cluster has recovered from them.
     *
     * @throws Violation if a guarantee is broken
     */
    void round(Runnable actions) {
        timeline.note("plan", "---- a round begins at " + history.length() + " writes");
        plan.beginRound();
        operator.beginRound();
        actions.run();
        recover();
        moments.disarm();
    }

    private void recover() {
        healthySince = -1;
        do {
            long next = agenda.now() + CHECK_INTERVAL / 2;
            agenda.after(CHECK_INTERVAL / 2, () -> {});
            runUntil(() -> agenda.now() >= next);
        } while (!hasRecovered());
        drifts.onAgreement(
                cluster.ledger(cluster.holders().getFirst()).position().drift());
    }

    private void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            try {
                agenda.step();
            } catch (RuntimeException e) {
                timeline.fail("the simulation fails with " + e.getClass().getSimpleName(), e.getMessage(), e);
            }
            timeline.throwIfFailed();
        }
    }

    private boolean hasRecovered() {
        if (!plan.isIdle()) {
            healthySince = -1;
            return false;
        }
        startMissingNodes();
        String obstacle = obstacle();
        if (obstacle != null) {
            healthySince = -1;
        } else if (healthySince < 0) {
            healthySince = agenda.now();
            readers.clear();
        }
        if (obstacle == null && allServe()) {
            return true;
        }
        if (agenda.now() - Math.max(plan.actedAt(), operator.actedAt()) > RECOVERY_LIMIT) {
            boolean writes = agenda.now() - callers.newestServed() < 10_000;
            timeline.fail(
                    writes ? "no full recovery" : "no progress",
                    obstacle == null ? "a ready node fails a write or a read" : obstacle);
            timeline.throwIfFailed();
        }
        return false;
    }

    /** Starts what a supervisor would start. The absent member returns once the others have served without it. */
    private void startMissingNodes() {
        if (cluster.absent() != null && callers.newestServed() > plan.actedAt() && !cluster.isAnyStopping()) {
            coverage.count("progress without a member");
            cluster.endAbsence();
        }
        if (!rollout.isRestarting()) {
            setup.all().stream()
                    .filter(id -> !cluster.isUp(id) && (!setup.isTemporary(id) || cluster.isListed(id)))
                    .forEach(cluster::start);
        }
    }

    /** Returns why the cluster does not appear healthy, or null. */
    private String obstacle() {
        if (cluster.absent() != null) {
            return "the majority does not serve without " + cluster.absent();
        }
        if (cluster.isAnyStopping() || operator.isBusy()) {
            return "a stop or a command is under way";
        }
        if (monitor.advice().values().stream().anyMatch(text -> text.contains(Monitor.DIFFERENCE))) {
            return "a node reports a difference";
        }
        for (String id : cluster.running()) {
            if (!cluster.isReady(id)) {
                return id + " is not ready";
            }
        }
        if (!rollout.isDone()) {
            return "the rollout of " + rollout.target() + " has not ended";
        }
        List<String> holders = cluster.holders();
        for (String id : holders) {
            if (!cluster.status(id).members().stream().allMatch(this::isRunningVoter)) {
                return id + " lists a member that does not vote";
            }
            if (setup.releases && !hasSwitched(cluster.release(id))) {
                return id + " has not switched to " + rollout.target();
            }
        }
        long states = holders.stream()
                .map(id -> cluster.ledger(id).position().drift())
                .distinct()
                .count();
        return states > 1 ? "the replicas differ" : null;
    }

    private boolean isRunningVoter(Member member) {
        return member.voter() && cluster.isUp(member.id());
    }

    private boolean hasSwitched(ReleaseStatus release) {
        return release != null && release.next() == null && monitor.buildOf(release.active()) == rollout.target();
    }

    /** Returns whether each node has served a write and a read since the cluster appeared healthy, or else calls it. */
    private boolean allServe() {
        boolean all = true;
        for (String id : cluster.running()) {
            if (!availability.hasServedSince(id, healthySince)) {
                all = false;
                callers.write(id);
            }
            if (!setup.isWitness(id) && !readers.contains(id)) {
                all = false;
                callers.read(id, Consistency.LINEARIZABLE, true, () -> readers.add(id));
            }
        }
        return all;
    }

    /** Returns the timeline and the state of each machine. */
    String report() {
        return timeline + cluster.describe();
    }

    @Override
    public void close() {
        try (backups) {
            cluster.close();
        }
    }
}
