package io.muster.testing.combined;

import io.muster.Administration;
import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.spi.CommandHandler;
import io.muster.testing.LivenessProbe;
import io.muster.testing.SimNodes;
import io.muster.testing.sim.IdleTicks;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The machines of a run. No method blocks: stops and commands run beside all other work. */
final class Cluster implements AutoCloseable {
    static final String GROUP = MusterNode.DEFAULT_GROUP;

    /** A temporary member may wait 30 s for its removal, and any member 3 s for a quorum and 10 s for its threads. */
    private static final long STOP_LIMIT = 50_000;

    private final CombinedRun run;
    private final Setup setup;
    private final List<String> ids;
    private final Map<String, Build> installed = new HashMap<>();
    private final Map<String, Ledger> ledgers = new HashMap<>();
    private final Set<String> standbys = new HashSet<>();
    private final Map<String, Long> pausedUntil = new HashMap<>();
    // The incarnation of each process that was told to stop.
    private final Map<String, Integer> stopping = new TreeMap<>();
    private SimNodes sim;
    private LivenessProbe probe;
    private String absent;
    private int partitions;
    private long disturbedAt;
    private long probedAt = -1;

    Cluster(CombinedRun run) {
        this.run = run;
        this.setup = run.setup;
        this.ids = setup.all();
    }

    /** Starts the founders. */
    void open(long seed, Consumer<SimWorld> prepare, Consumer<MusterNode> onStart) {
        sim = SimNodes.builder(seed)
                .nodes(ids.size())
                .founders(setup.founders)
                .prepare(prepare.andThen(SimWorld::compareReplicas).andThen(IdleTicks::skipIn))
                .properties(setup::keysOf)
                .groups(id -> {
                    ledgers.put(id, new Ledger(run, id, installed(id)));
                    Map<String, CommandHandler> groups = new TreeMap<>(Map.of(GROUP, ledgers.get(id)));
                    if (setup.secondGroup) {
                        groups.put(SecondGroup.NAME, TypedStateMachine.of(new SecondGroup.Counter()));
                    }
                    if (sim != null) {
                        // The fault of a disk ends with its process.
                        machine(id).disk().repair();
                        if (machine(id).disk().list("snap").stream().anyMatch(name -> name.endsWith(".delta"))) {
                            run.coverage.count("starts with a delta");
                        }
                    }
                    return groups;
                })
                .onStart(onStart)
                .start();
        probe = new LivenessProbe(sim);
        if (setup.digestMillis > 0) {
            world().blockingWrites().allow();
        }
    }

    SimWorld world() {
        return sim.world();
    }

    private SimNode machine(String id) {
        return sim.world().node(Setup.indexOf(id));
    }

    MusterNode node(String id) {
        return sim.node(id);
    }

    Ledger ledger(String id) {
        return ledgers.get(id);
    }

    boolean isUp(String id) {
        return sim != null && machine(id).node() != null;
    }

    boolean isPaused(String id) {
        return machine(id).still();
    }

    /** Returns whether a node was paused at any time in the last {@code millis}. */
    boolean wasPaused(String id, long millis) {
        return pausedUntil.containsKey(id) && pausedUntil.get(id) >= run.agenda.now() - millis;
    }

    boolean isStopping(String id) {
        return isUp(id) && stopping.getOrDefault(id, -1) == machine(id).incarnation();
    }

    /** Returns a test of whether the present process of a machine still runs. */
    BooleanSupplier process(String id) {
        int incarnation = machine(id).incarnation();
        return () -> isUp(id) && machine(id).incarnation() == incarnation;
    }

    List<String> running() {
        return ids.stream().filter(this::isUp).toList();
    }

    /** Returns the running members that keep the state, with those on standby. */
    List<String> holders() {
        return ids.stream().filter(id -> isUp(id) && setup.isHolder(id)).toList();
    }

    /** Returns the running members that apply writes. */
    List<String> replicas() {
        return holders().stream().filter(id -> !isStandby(id)).toList();
    }

    ClusterStatus status(String id) {
        return node(id).glance(GROUP);
    }

    boolean isReady(String id) {
        return isUp(id) && status(id).ready();
    }

    /** Returns a running member that believes that it leads, or null. */
    String leader() {
        return running().stream()
                .filter(id -> !setup.isClient(id) && node(id).isLeader(GROUP))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether some running member counts a machine among the members. */
    boolean isListed(String id) {
        return running().stream()
                .filter(each -> !setup.isClient(each))
                .flatMap(each -> status(each).members().stream())
                .map(Member::id)
                .anyMatch(id::equals);
    }

    /** Returns the release status of a running holder, or null if it has none. */
    ReleaseStatus release(String id) {
        try {
            return node(id).administration().release(GROUP).orElse(null);
        } catch (MusterException starting) {
            return null;
        }
    }

    boolean isStandby(String id) {
        return recordStandby(id, release(id));
    }

    boolean recordStandby(String id, ReleaseStatus release) {
        boolean standby = release != null
                && release.nodes().stream().anyMatch(each -> each.id().equals(id) && each.standby());
        if (standby) {
            standbys.add(id);
        } else {
            standbys.remove(id);
        }
        return standby;
    }

    /** Returns whether a node was on standby when it was last asked. Safe inside the node's own code. */
    boolean wasStandby(String id) {
        return standbys.contains(id);
    }

    /** Returns the build with which a machine starts next. */
    Build installed(String id) {
        return installed.getOrDefault(id, Build.A);
    }

    void install(String id, Build build) {
        installed.put(id, build);
    }

    /** Records an action that may interrupt the service or cost the leader its term. */
    void disturb(String action) {
        run.timeline.note(">", action);
        disturbedAt = run.agenda.now();
    }

    long disturbedAt() {
        return disturbedAt;
    }

    /** Returns when the liveness probe last restarted a node, or -1. */
    long probedAt() {
        return probedAt;
    }

    /** Returns whether the network is whole, and no process is paused. */
    boolean isUnimpaired() {
        return partitions == 0 && ids.stream().noneMatch(this::isPaused);
    }

    boolean isAnyStopping() {
        return stopping.keySet().stream().anyMatch(this::isStopping);
    }

    /** Starts a machine, unless it runs or is {@linkplain #lose absent}. */
    void start(String id) {
        if (!isUp(id) && !id.equals(absent)) {
            disturb("start " + id + " with build " + installed(id));
            sim.restart(id);
        }
    }

    /** Stops a node in order, and runs an action once its process has ended in any way. */
    void stop(String id, Runnable then) {
        BooleanSupplier runs = process(id);
        if (isUp(id) && !isStopping(id)) {
            disturb("stop " + id);
            stopping.put(id, machine(id).incarnation());
            node(id).host().start("stop", node(id)::close);
        }
        awaitEnd(id, runs, run.agenda.now() + STOP_LIMIT, then);
    }

    private void awaitEnd(String id, BooleanSupplier runs, long deadline, Runnable then) {
        run.agenda.after(20, () -> {
            if (!runs.getAsBoolean()) {
                disturbedAt = run.agenda.now();
                then.run();
            } else if (run.agenda.now() > deadline) {
                run.timeline.fail("a stop does not end", id);
            } else {
                awaitEnd(id, runs, deadline, then);
            }
        });
    }

    void kill(String id, boolean powerLoss) {
        if (isUp(id)) {
            disturb((powerLoss ? "power loss of " : "kill ") + id);
            run.coverage.observe(Mechanism.CRASH);
            machine(id).crash(powerLoss ? SimDisk.Loss.RANDOM : SimDisk.Loss.NONE);
        }
    }

    /** Kills a member, which nothing starts until {@link #endAbsence}. */
    void lose(String id, boolean powerLoss) {
        kill(id, powerLoss);
        absent = id;
        run.timeline.note(">", id + " stays down");
    }

    /** Returns the member that must stay down, or null. */
    String absent() {
        return absent;
    }

    void endAbsence() {
        String id = absent;
        absent = null;
        if (id != null && !setup.isTemporary(id)) {
            start(id);
        }
    }

    void wipe(String id) {
        kill(id, true);
        disturb("wipe " + id);
        run.coverage.observe(Mechanism.WIPE);
        sim.wipe(id);
    }

    /** Kills and wipes all machines. Each restores the backup when it starts. */
    void restore(Path backup, Position state) {
        disturb("restore the backup of " + state);
        absent = null;
        sim.restore(backup);
    }

    /** Kills all machines, makes a new cluster of one's data, and wipes the others. */
    void forceNewCluster(String survivor) {
        disturb("force a new cluster from " + survivor);
        sim.forceNewCluster(survivor);
    }

    void setClocks(List<String> machines, Duration error) {
        run.timeline.note(">", "the clocks of " + machines + " are off by " + error);
        run.coverage.observe(Mechanism.CLOCK_ERROR);
        machines.forEach(id -> sim.clockOffset(id, error));
    }

    void impairDisk(String id, String name, Consumer<SimDisk> fault) {
        disturb("the disk of " + id + " " + name);
        run.coverage.observe(Mechanism.DISK_FAULT);
        fault.accept(machine(id).disk());
    }

    /** Ends the fault of a disk, and restarts its node if that has halted. */
    void repairDisk(String id) {
        disturb("the disk of " + id + " works again");
        machine(id).disk().repair();
        String failure = isUp(id) ? status(id).failure() : null;
        if (failure != null) {
            if (failure.contains("has died")) {
                run.timeline.fail("a disk error is reported as a bug", failure);
            }
            kill(id, false);
            start(id);
        }
    }

    void pause(String id, long millis) {
        if (isUp(id)) {
            disturb("pause " + id + " for " + millis + " ms");
            machine(id).pause(millis * 1_000);
            pausedUntil.merge(id, run.agenda.now() + millis, Math::max);
        }
    }

    void partition(List<String> side) {
        disturb("partition " + side);
        partitions++;
        sim.partition(side.toArray(String[]::new));
    }

    void cut(String from, String to) {
        disturb("cut from " + from + " to " + to);
        partitions++;
        sim.cut(from, to);
    }

    boolean isPartitioned() {
        return partitions > 0;
    }

    /** Ends one partition or cut. The network heals with the last. */
    void heal() {
        if (--partitions == 0) {
            disturb("heal");
            sim.heal();
        }
    }

    /** Delays a node's applier for a while, because saving a large state takes no virtual time by itself. */
    void slowApplier(String id) {
        machine(id).slowness().apply(400_000);
        run.agenda.after(300, () -> machine(id).slowness().apply(0));
    }

    void checkLiveness() {
        for (String id : probe.check()) {
            run.timeline.note(">", "the liveness probe has restarted " + id);
            run.coverage.count("restarts by the probe");
            probedAt = run.agenda.now();
        }
    }

    /**
     * Starts a command on a node, and returns a test of whether it still runs.
     *
     * @param then receives the failure, or null; it is not called if the process ends first
     */
    BooleanSupplier command(String id, String name, Consumer<Administration> command, Consumer<MusterException> then) {
        run.timeline.note(">", name + " on " + id);
        MusterNode node = node(id);
        boolean[] ended = {false};
        node.host().start("command", () -> {
            MusterException failure = null;
            try {
                command.accept(node.administration());
            } catch (MusterException e) {
                failure = e;
            } catch (RuntimeException e) {
                run.timeline.fail("a command throws a foreign exception", name + ": " + e, e);
                return;
            } finally {
                ended[0] = true;
            }
            run.timeline.note("<", name + ": " + (failure == null ? "done" : failure.getMessage()));
            then.accept(failure);
        });
        BooleanSupplier runs = process(id);
        return () -> !ended[0] && runs.getAsBoolean();
    }

    /** Returns one line for each machine. */
    String describe() {
        StringBuilder text = new StringBuilder();
        for (String id : ids) {
            text.append(id).append(isUp(id) ? describe(id) : " is down").append('\n');
        }
        return text.toString();
    }

    private String describe(String id) {
        ClusterStatus status = status(id);
        return " build %s, %s%s in term %d, %s, applied %d, commit %d, last %d, snapshot %d, members %s: %s%s"
                .formatted(
                        ledger(id).build(),
                        status.role(),
                        setup.isHolder(id) && isStandby(id) ? " on standby" : "",
                        status.term(),
                        ledger(id).position(),
                        status.appliedIndex(),
                        status.commitIndex(),
                        status.lastIndex(),
                        status.snapshotIndex(),
                        status.members().stream()
                                .map(member -> member.id() + (member.voter() ? "" : " as learner"))
                                .toList(),
                        status.ready() ? "ready" : status.reason(),
                        status.warning() == null ? "" : " | " + status.warning());
    }

    @Override
    public void close() {
        if (sim != null) {
            sim.world().trace().listen(null);
            sim.close();
        }
    }
}
