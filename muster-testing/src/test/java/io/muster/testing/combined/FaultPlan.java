package io.muster.testing.combined;

import io.muster.Member;
import io.muster.testing.combined.Moments.Moment;
import io.muster.testing.combined.WriteFaults.Effect;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Draws the actions of each round and carries them out. Each fault ends by itself, apart from an absent member. */
final class FaultPlan {
    /** After this time a group has noticed a dead member, and has a leader that knows it. */
    static final long SETTLING = 3_500;

    enum Action {
        ROLLOUT(3),
        ROLLBACK(2),
        CANARY(2),
        REPLACE_ALL(1),
        RESTART_WITH_ANY_BUILD(1),
        ERROR(6),
        ENDLESS(2),
        UNREADABLE(2),
        NEAR_LIMIT(2),
        CLOCK(2),
        DISK(2),
        DRIFT(4),
        BACKUP(2),
        RESTORE(2),
        WIPE(2),
        KILL(3),
        KILL_ALL(1),
        STOP(1),
        DELAYED_STOP(2),
        PAUSE(1),
        PARTITION(3),
        TEMPORARY(2),
        TRANSFER(1);

        private final int weight;

        Action(int weight) {
            this.weight = weight;
        }
    }

    private static final List<Action> WEIGHTED = Arrays.stream(Action.values())
            .flatMap(action -> Collections.nCopies(action.weight, action).stream())
            .toList();
    private static final List<Action> STRIKES = List.of(
            Action.KILL, Action.KILL, Action.KILL_ALL, Action.PARTITION, Action.STOP, Action.RESTART_WITH_ANY_BUILD);
    private static final Set<String> OMITTED =
            Set.of(System.getProperty("muster.combined.without", "").split(",", -1));

    private final CombinedRun run;
    private final Cluster cluster;
    private final Setup setup;
    private final Dice dice;
    private final MachineFaults machines;
    private int pending;
    private long actedAt;
    private boolean lostData;
    private boolean lostForGood;
    private boolean drifted;
    private boolean orderly;
    private int riskyCalls;
    private long riskyAt;

    FaultPlan(CombinedRun run, Dice dice) {
        this.run = run;
        this.cluster = run.cluster;
        this.setup = run.setup;
        this.dice = dice;
        this.machines = new MachineFaults(run, dice);
    }

    /** Returns whether all planned actions have run, and their faults have ended. */
    boolean isIdle() {
        return pending == 0;
    }

    long actedAt() {
        return actedAt;
    }

    /** Returns whether this round is one deployment without any fault. */
    boolean isOrderly() {
        return orderly;
    }

    boolean hasDrifted() {
        return drifted;
    }

    /** Returns whether the operator cannot start the absent member. */
    boolean isLostForGood() {
        return lostForGood;
    }

    /** Returns whether this round has wiped a disk or restored a backup. */
    boolean hasLostData() {
        return lostData;
    }

    /** Returns whether this round has made one risky call, and nothing has hidden its fate from the leader. */
    boolean isOnlyRiskyWriteUndisturbed() {
        return riskyCalls == 1 && !drifted && cluster.disturbedAt() + SETTLING <= riskyAt;
    }

    void beginRound() {
        lostData = false;
        lostForGood = false;
        drifted = false;
        orderly = false;
        riskyCalls = 0;
        actedAt = run.agenda.now();
    }

    void drawRound() {
        long start = 200;
        if (setup.releases && dice.oneIn(16)) {
            orderly = true;
            later(start, () -> act(dice.any(List.of(Action.ROLLOUT, Action.CANARY, Action.REPLACE_ALL)), null));
            return;
        }
        if (dice.oneIn(12)) {
            later(
                    start,
                    dice.any(List.<Runnable>of(
                            machines::driftAfterClockError,
                            () -> nearLimit(cluster.leader(), true),
                            this::forceRecovery)));
            return;
        }
        boolean isolated = dice.oneIn(8);
        if (setup.founders > 1 && (isolated || dice.oneIn(5))) {
            later(start, this::loseMember);
            start += isolated ? SETTLING : 0;
        }
        if (isolated) {
            later(start, () -> act(dice.any(List.of(Action.ERROR, Action.ENDLESS, Action.UNREADABLE)), null));
            return;
        }
        for (int left = dice.between(2, 6); left > 0; left--) {
            Action action = prepared(dice.any(WEIGHTED));
            later(start + dice.between(0, 2_000), () -> act(action, null));
        }
        for (Moment moment : Moment.values()) {
            if (dice.oneIn(moment == Moment.ADOPT ? 2 : 4)) {
                aim(moment, prepared(dice.any(dice.oneIn(2) && moment != Moment.ADOPT ? STRIKES : WEIGHTED)));
            }
        }
    }

    /** Takes the backup that a restore needs, before the faults begin. */
    private Action prepared(Action action) {
        if (action == Action.RESTORE) {
            backup();
        }
        return action;
    }

    private void aim(Moment moment, Action action) {
        int micros = dice.between(0, dice.oneIn(3) ? 60_000 : 3_000);
        run.moments.arm(moment, node -> {
            pending++;
            run.agenda.afterMicros(micros, () -> {
                pending--;
                run.timeline.note("plan", action + " after the " + moment + " on " + node);
                run.coverage.count("faults after " + moment);
                act(action, dice.oneIn(2) ? node : null);
            });
        });
    }

    /** Runs an action of this round later. */
    void later(long millis, Runnable action) {
        pending++;
        run.agenda.after(millis, () -> {
            pending--;
            actedAt = run.agenda.now();
            action.run();
        });
    }

    void changeLeaderOrRelease() {
        act(
                dice.any(List.of(Action.KILL, Action.PARTITION, Action.TRANSFER, Action.ROLLOUT, Action.REPLACE_ALL)),
                cluster.leader());
    }

    /** Carries out an action, preferably on the given node. */
    private void act(Action action, String preferred) {
        actedAt = run.agenda.now();
        List<String> running = cluster.running();
        if (running.isEmpty() || OMITTED.contains(action.name())) {
            return;
        }
        String leader = cluster.leader();
        String node = preferred != null ? preferred : leader != null && dice.oneIn(3) ? leader : dice.any(running);
        // The action meets a call in flight.
        run.callers.call(dice.any(running));
        later(dice.between(0, 2), () -> carryOut(action, node));
    }

    private void carryOut(Action action, String node) {
        switch (action) {
            case ROLLOUT -> run.rollout.begin(otherBuild(), orderly || !dice.oneIn(6));
            case ROLLBACK -> rollOutAndBack();
            case CANARY -> canary();
            case REPLACE_ALL -> replaceAll();
            case RESTART_WITH_ANY_BUILD -> run.rollout.restart(node, otherBuild());
            case ERROR -> error();
            case ENDLESS ->
                onAllOrSome(
                        dice.any(List.of(
                                Effect.SLOW, Effect.ENDLESS, Effect.ENDLESS, Effect.ENDLESS_IGNORING_INTERRUPTS)),
                        !dice.oneIn(3));
            case UNREADABLE -> onAllOrSome(Effect.UNREADABLE, dice.oneIn(3));
            case NEAR_LIMIT -> nearLimit(node, false);
            case CLOCK -> machines.clockError();
            case DISK -> machines.diskFault(node);
            case DRIFT -> drift();
            case BACKUP -> backup();
            case RESTORE -> restore();
            case WIPE -> wipe(node);
            case KILL -> kill(node);
            case KILL_ALL -> cluster.running().forEach(this::kill);
            case STOP -> stop(node);
            case DELAYED_STOP -> stopWithoutQuorum();
            case PAUSE -> pause(node);
            case PARTITION -> partition(node);
            case TEMPORARY -> startOrStopTemporary();
            case TRANSFER -> transfer();
        }
    }

    private Build otherBuild() {
        List<Build> others = Build.WORKING.stream()
                .filter(build -> build != run.rollout.target())
                .toList();
        return setup.releases ? dice.any(others) : Build.A;
    }

    private long outage() {
        return dice.between(20, dice.oneIn(3) ? 3_000 : 800);
    }

    private void replaceAll() {
        Build build = otherBuild();
        if (!orderly && dice.oneIn(2)) {
            // The next build finds writes that no snapshot covers.
            run.rollout.reset(build);
            cluster.running().forEach(this::kill);
        } else {
            run.rollout.replaceAll(build);
        }
    }

    private void rollOutAndBack() {
        Build before = run.rollout.target();
        run.rollout.begin(otherBuild(), true);
        int delay = dice.between(500, 1_200);
        later(delay, () -> {
            run.rollout.begin(before, true);
            // A rollback comes late in its round, so a wipe hardly ever meets one by chance.
            if (delay % 8 == 0) {
                aim(Moment.SEAL, Action.WIPE);
            }
        });
    }

    private void canary() {
        if (setup.releases) {
            Build build = dice.oneIn(3) ? dice.any(List.of(Build.BROKEN, Build.LOSSY)) : otherBuild();
            run.coverage.count(Build.WORKING.contains(build) ? "canaries" : "canaries that fail their trial");
            run.rollout.canary(build, dice.between(1, setup.founders + setup.temporaries));
            later(dice.between(300, 2_500), () -> run.rollout.begin(run.rollout.target(), true));
        }
    }

    private void error() {
        if (dice.oneIn(5)) {
            // The team deploys the fix while the group may still wait at the write.
            Build faulty = run.rollout.target();
            submit(Effect.ERROR, true, "on build " + faulty, replica -> replica.build() == faulty);
            later(dice.between(0, 3_000), () -> act(dice.oneIn(2) ? Action.REPLACE_ALL : Action.ROLLOUT, null));
        } else if (dice.oneIn(6)) {
            Set<String> tried = new HashSet<>();
            boolean first = dice.oneIn(2);
            String when = first ? "in the first attempt of each node" : "after the first attempt of each node";
            submit(Effect.ERROR, false, when, replica -> tried.add(replica.node()) == first);
        } else {
            onAllOrSome(Effect.ERROR, dice.oneIn(2));
        }
    }

    /**
     * Starts a write that ends shortly before or after its time limit, at another time on each replica.
     *
     * @param loses whether only the caller's node is in time, and is lost as soon as it has answered
     */
    private void nearLimit(String caller, boolean loses) {
        if (caller == null || !run.callers.canCall(caller)) {
            return;
        }
        Effect effect = dice.oneIn(2) ? Effect.NEAR_LIMIT : Effect.NEAR_LIMIT_IGNORING_INTERRUPTS;
        long write = riskyWrite(effect, true, replica -> true);
        int earliest = loses || dice.oneIn(2) ? -300 : -1_200;
        int latest = dice.any(List.of(100, 1_000, 2_500));
        Map<String, Long> millis = new TreeMap<>();
        setup.all()
                .forEach(id -> millis.put(
                        id,
                        setup.limit()
                                + (loses && id.equals(caller)
                                        ? dice.between(-1_500, -300)
                                        : dice.between(earliest, latest))));
        run.writeFaults.takes(write, millis);
        run.timeline.note("plan", "write " + write + " through " + caller + " is " + effect + " " + millis);
        riskyCalls += 2;
        run.callers.writePatiently(caller, write, () -> {
            if (loses && setup.founders > 1 && !setup.witness) {
                lostForGood = true;
                run.coverage.count("losses of the node that answered");
                later(0, () -> cluster.lose(caller, true));
            }
        });
    }

    private void onAllOrSome(Effect effect, boolean onAll) {
        List<String> holders =
                setup.memberIds().stream().filter(setup::isHolder).toList();
        List<String> victims = dice.some(dice.between(1, Math.max(1, holders.size() - 1)), holders);
        submit(effect, onAll, onAll ? "on all" : "on " + victims, replica -> onAll || victims.contains(replica.node()));
    }

    private void submit(Effect effect, boolean onAll, String where, Predicate<Ledger> replicas) {
        List<String> callers =
                cluster.running().stream().filter(run.callers::canCall).toList();
        if (!callers.isEmpty()) {
            submit(dice.any(callers), riskyWrite(effect, onAll, replicas), effect + " " + where);
        }
    }

    /** Returns a new write that has an effect on some replicas. */
    long riskyWrite(Effect effect, boolean onAll, Predicate<Ledger> replicas) {
        if (effect.blocks()) {
            cluster.world().blockingWrites().allow();
        }
        return run.writeFaults.add(effect, onAll, replicas);
    }

    private void submit(String caller, long write, String fault) {
        if (dice.oneIn(5)) {
            run.timeline.note("plan", "write " + write + " through " + caller + ", with repetitions, is " + fault);
            riskyCalls += 2;
            run.callers.writeAndRepeat(caller, write);
        } else {
            submitOnce(caller, write, fault);
        }
    }

    /** Starts one call of a risky write. */
    void submitOnce(String caller, long write, String fault) {
        run.timeline.note("plan", "write " + write + " through " + caller + " is " + fault);
        riskyCalls++;
        riskyAt = run.agenda.now();
        run.callers.write(caller, write);
    }

    /** Changes one replica, or so many that no majority agrees. At least one keeps the right state. */
    private void drift() {
        List<String> replicas = cluster.replicas();
        if (drifted || replicas.size() < 2) {
            return;
        }
        boolean dispute = dice.oneIn(2);
        drift(dice.some(dispute ? replicas.size() - 1 : 1, replicas));
        if (dispute && dice.oneIn(2)) {
            later(dice.between(1_000, 3_500), () -> act(Action.ROLLOUT, null));
        }
    }

    /** Gives each of some replicas a state of its own. */
    void drift(List<String> replicas) {
        drifted = true;
        replicas.forEach(id -> run.drifts.inject(cluster.ledger(id), cluster.status(id)));
        run.coverage.observe(Mechanism.DRIFT);
    }

    private void backup() {
        List<String> holders = cluster.holders();
        if (!holders.isEmpty()) {
            run.backups.take(dice.any(holders));
        }
    }

    private void restore() {
        if (run.backups.canRestore()) {
            lostData = true;
            run.backups.restore();
            setup.founderIds().forEach(id -> later(dice.between(0, 300), () -> cluster.start(id)));
        }
    }

    /** Recovers from the leader alone, and then adds faults. The leader has every acknowledged write of its group. */
    private void forceRecovery() {
        String survivor = cluster.leader();
        if (survivor != null && !setup.isTemporary(survivor) && !setup.witness && setup.founders > 1) {
            lostData = true;
            run.backups.forget();
            cluster.forceNewCluster(survivor);
            run.callers.onRestore();
            run.coverage.count("forced recoveries");
            cluster.start(survivor);
            setup.founderIds().forEach(id -> later(dice.between(0, 1_000), () -> cluster.start(id)));
            later(
                    dice.between(0, 3_000),
                    () -> act(dice.any(List.of(Action.ERROR, Action.ROLLOUT, Action.KILL, Action.NEAR_LIMIT)), null));
        }
    }

    /** Wipes one founder in a round, if two others keep the state. */
    private void wipe(String node) {
        List<String> holders =
                setup.founderIds().stream().filter(setup::isHolder).toList();
        if (!lostData && holders.size() >= 3) {
            lostData = true;
            String victim = holders.contains(node) ? node : dice.any(holders);
            cluster.wipe(victim);
            later(outage(), () -> {
                // The others may need the absent member to readmit this one.
                cluster.endAbsence();
                cluster.start(victim);
            });
        }
    }

    /** Kills a member that the others must do without. */
    private void loseMember() {
        // The one replica that a witness leaves may lack entries which the witness has compacted.
        boolean onlyWitness = setup.witness && setup.founders == 3;
        List<String> members = cluster.running().stream()
                .filter(id -> !setup.isClient(id) && (!onlyWitness || setup.isWitness(id) || setup.isTemporary(id)))
                .toList();
        cluster.lose(dice.any(members), dice.oneIn(2));
    }

    private void kill(String node) {
        cluster.kill(node, dice.oneIn(2));
        later(outage(), () -> cluster.start(node));
    }

    private void stop(String node) {
        pending++;
        cluster.stop(node, () -> {
            pending--;
            later(outage(), () -> cluster.start(node));
        });
    }

    /** Stops a founder when so many others are down that the rest needs its vote. */
    private void stopWithoutQuorum() {
        List<String> victims = dice.some(setup.founders / 2 + 1, setup.founderIds());
        victims.stream().skip(1).forEach(id -> {
            cluster.kill(id, false);
            later(dice.between(500, 2_500), () -> cluster.start(id));
        });
        later(dice.between(20, 300), () -> stop(victims.getFirst()));
    }

    private void pause(String node) {
        long millis = outage();
        cluster.pause(node, millis);
        later(millis, () -> cluster.disturb("the pause of " + node + " ends"));
    }

    private void partition(String node) {
        String other = dice.any(setup.all());
        long millis = dice.between(100, 3_000);
        if (other.equals(node) || dice.oneIn(2)) {
            cluster.partition(List.of(node));
            expectUnready(node, millis);
        } else if (dice.oneIn(2)) {
            cluster.partition(List.of(node, other));
        } else {
            cluster.cut(node, other);
        }
        run.coverage.observe(Mechanism.PARTITION);
        later(millis, cluster::heal);
    }

    /** Checks that an isolated member is not ready after two election timeouts. */
    private void expectUnready(String node, long isolation) {
        long limit = 2_050;
        BooleanSupplier runs = cluster.process(node);
        if (isolation > limit && setup.founders > 1 && !setup.isClient(node)) {
            run.agenda.after(limit, () -> {
                if (runs.getAsBoolean()
                        && !cluster.wasPaused(node, limit)
                        && cluster.isReady(node)
                        && cluster.status(node).members().stream()
                                .anyMatch(other -> !other.id().equals(node) && other.role() != Member.Role.LEARNER)) {
                    run.timeline.fail("a member without a quorum is ready", node);
                }
            });
        }
    }

    private void startOrStopTemporary() {
        if (setup.temporaries > 0) {
            String id = dice.any(setup.temporaryIds());
            if (cluster.isUp(id)) {
                cluster.stop(id, () -> {});
            } else {
                cluster.start(id);
            }
        }
    }

    private void transfer() {
        List<String> holders = cluster.holders();
        if (!holders.isEmpty()) {
            String target = dice.any(holders);
            cluster.disturb("transfer the leadership to " + target);
            var _ = cluster.command(
                    dice.any(holders),
                    "transfer",
                    admin -> admin.transfer(Cluster.GROUP, target, Duration.ofSeconds(2)),
                    failure -> cluster.disturb("the transfer has ended"));
        }
    }
}
