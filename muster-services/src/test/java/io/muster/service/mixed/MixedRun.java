package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.RequestException;
import io.muster.service.Services;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** One seed of the mixed run: load under faults, the oracles, a recovery, both again, and all retentions. */
final class MixedRun {
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int REQUESTS_AFTER_RECOVERY = 24;
    /** The longest retention is that of a schedule which no node runs: 30 days. */
    private static final Duration RETENTIONS = Duration.ofDays(31);

    private final MixedCluster cluster;
    private final SimNodes sim;
    private final List<Workload> workloads;
    private final SplittableRandom random;
    private final Tally tally;
    private final Faults faults;
    private final Clients clients;
    private final Backups backups;

    private MixedRun(MixedCluster cluster, List<Workload> workloads, long seed, Tally tally) {
        this.cluster = cluster;
        this.sim = cluster.sim();
        this.workloads = workloads;
        this.random = new SplittableRandom(~seed);
        this.tally = tally;
        this.faults = new Faults(cluster, random.split(), tally);
        this.clients = new Clients(cluster, random.split(), tally);
        this.backups = new Backups(cluster, random.split(), tally);
    }

    /** Returns a new instance of each workload. */
    static List<Workload> workloads(Keys keys, Tally tally) {
        return List.of(
                new TransferWorkload(keys, tally),
                new WorkflowWorkload(keys, tally),
                new RepairWorkload(keys, tally),
                new PurchaseWorkload(keys, tally),
                new BatchWorkload(keys, tally),
                new PureStepWorkload(tally),
                new QueueWorkload(tally),
                new StoredScheduleWorkload(tally),
                new TopicWorkload(tally),
                new StreamWorkload(tally),
                new ChangeStreamWorkload(keys, tally),
                new LockWorkload(tally),
                new RateLimiterWorkload(tally),
                new ScheduleWorkload(tally),
                new CollectionWorkload(keys, tally),
                new CoordinationWorkload(keys, tally));
    }

    /**
     * Runs one seed, and returns the hash of its trace.
     *
     * @throws AssertionError with the command that repeats the seed, and the finding as its cause
     */
    static long run(long seed, List<Workload> workloads, Tally tally) {
        MixedCluster.Shape shape = MixedCluster.Shape.of(seed);
        tally.expect(Faults.OUTCOMES);
        tally.expect(Clients.OUTCOMES);
        tally.expect(List.of("backup: written", "recovery: RESTORE", "recovery: FORCED"));
        tally.expect(List.of("placement: on", "placement: off", "placement: shard moved"));
        workloads.forEach(workload -> tally.expect(workload.outcomes()));
        tally.count(shape.placed() ? "placement: on" : "placement: off");
        try (MixedCluster cluster = new MixedCluster(seed, shape, workloads)) {
            MixedRun run = new MixedRun(cluster, workloads, seed, tally);
            try {
                run.load();
                run.verify();
                if (Recovery.of(seed) != Recovery.NONE) {
                    run.recover(Recovery.of(seed), seed % 8 == 2);
                    run.verify();
                }
                run.expire();
                return cluster.sim().traceHash();
            } catch (Exception | AssertionError e) {
                throw new AssertionError(
                        "seed " + seed + " failed at " + cluster.sim().now().toMillis() + " ms; repeat it with\n"
                                + command(seed, workloads) + "\n" + shape + "\n" + run.faults + "\n" + e.getMessage(),
                        e);
            }
        }
    }

    static String command(long seed, List<Workload> workloads) {
        String test = switch (workloads.getFirst()) {
            case ClockWorkload first -> "workKeepsItsTimes";
            case EvictionWorkload first -> "fullShardsEvict";
            case BlockedWorkload first -> "blockedWorkIsListed";
            case ChainWorkload first -> "chainsOfWorkFinish";
            case MovedJobWorkload first -> "theLastMoveOfAJobCounts";
            case OverloadWorkload first -> "overloadFailsNoJob";
            case ReceiptWorkload first -> "oldResultsShrink";
            case RequestKeyWorkload first -> "keyedRequestsTakeEffectOnce";
            case SwingingHeapWorkload first -> "swingingHeapsLoseNothing";
            case HeapWorkload first -> "differentHeapsStayEqual";
            default -> "allServicesKeepTheirPromises";
        };
        return command(seed).replace("allServicesKeepTheirPromises", test);
    }

    static String command(long seed) {
        return SeedRange.command("MixedRunTest", seed);
    }

    private void load() {
        sim.runUntil("the cluster to form", TIMEOUT, cluster::ready);
        sim.runFor(Duration.ofSeconds(1));
        workloads.forEach(workload -> workload.prepare(cluster));
        await("the end of the faults, and a backup", () -> {
            submit();
            faults.tick();
            backups.tick();
            return faults.over() && !backups.isEmpty() ? List.of() : List.of("not all nodes are ready");
        });
        awaitReplies();
    }

    private void submit() {
        workloads.forEach(workload -> workload.observe(cluster));
        clients.submit(workloads.get(random.nextInt(workloads.size())));
        clients.tick();
    }

    /** Replaces the cluster, starts its nodes in random order, and runs more load with one fault. */
    private void recover(Recovery recovery, boolean asCopy) throws IOException {
        if (asCopy) {
            cluster.rename();
        }
        tally.count("recovery: " + recovery);
        List<String> nodes = new ArrayList<>(cluster.members());
        Collections.shuffle(nodes, random);
        if (recovery == Recovery.RESTORE) {
            sim.restore(Files.write(cluster.backupFile(), backups.any()));
        } else {
            forceNewCluster(nodes.get(random.nextInt(nodes.size())));
        }
        faults.note(recovery + ", the nodes start in the order " + nodes);
        clients.abandon();
        int effects = effects();
        Instant time = cluster.on(nodes.getFirst()).node().host().clock().instant();
        workloads.forEach(workload -> workload.recovered(recovery, time));
        for (String node : nodes) {
            sim.restart(node);
            sim.runFor(Duration.ofMillis(random.nextLong(400)));
        }
        cluster.clients().forEach(sim::restart);
        if (asCopy) {
            resumeCopy(nodes, effects);
        }
        faults.planOneMore();
        for (int requests = 0; requests < REQUESTS_AFTER_RECOVERY || !faults.over(); requests++) {
            if (requests < REQUESTS_AFTER_RECOVERY) {
                submit();
            }
            clients.tick();
            faults.tick();
            sim.runFor(TICK);
        }
        awaitReplies();
    }

    private int effects() {
        return workloads.stream().mapToInt(Workload::effects).sum();
    }

    /** Resumes a copy while one member is down, which must learn of it later. The oracles then expect all work. */
    private void resumeCopy(List<String> nodes, int effectsBefore) {
        sim.runUntil("the copy to form", TIMEOUT, cluster::ready);
        workloads.stream().filter(QueueWorkload.class::isInstance).forEach(clients::submit);
        sim.runFor(Duration.ofSeconds(2));
        assertEquals(effectsBefore, effects(), "the effects of a paused copy");
        sim.crash(nodes.getLast());
        new CopyResumption(sim.node(nodes.getFirst())).resumeAll(Duration.ofSeconds(1));
        sim.restart(nodes.getLast());
        tally.count("recovery: copy resumed");
    }

    /** The survivor loses one peer first, so it lags only in the groups that this peer leads. */
    private void forceNewCluster(String survivor) {
        List<String> groups = sim.node(survivor).groups();
        List<String> leaders = groups.stream()
                .map(sim::leader)
                .filter(leader -> !leader.equals(survivor))
                .toList();
        if (!leaders.isEmpty()) {
            String lost = leaders.get(random.nextInt(leaders.size()));
            faults.note("the survivor " + survivor + " no longer hears " + lost);
            sim.cut(lost, survivor);
        }
        for (int round = 0; round < 8; round++) {
            workloads.stream().filter(workload -> random.nextInt(4) == 0).forEach(clients::submit);
            clients.tick();
            sim.runFor(TICK);
        }
        sim.forceNewCluster(survivor);
        sim.heal();
    }

    private void awaitReplies() {
        await("replies", () -> {
            clients.tick();
            return clients.unanswered();
        });
        sim.runUntil("all nodes to be ready", TIMEOUT, cluster::ready);
    }

    private void verify() {
        Services services = anyNode();
        await(
                "background work",
                () -> workloads.stream()
                        .filter(workload -> !idle(workload, services))
                        .map(workload -> workload.getClass().getSimpleName())
                        .toList());
        workloads.forEach(workload -> workload.verify(services));
        assertEquals(Set.of(), BlockedWorkload.listed(services), "the stuck work of a healthy cluster");
        List<String> joined =
                sim.ids().subList(cluster.shape().founders(), cluster.shape().nodes());
        if (cluster.shape().placed()
                && services.sharding().placement().shards().stream()
                        .anyMatch(shard -> !Collections.disjoint(shard.replicas(), joined))) {
            tally.count("placement: shard moved");
        }
        sim.converge();
    }

    private static boolean idle(Workload workload, Services services) {
        try {
            return workload.idle(services);
        } catch (RequestException e) {
            // A best-effort call fails while its shard moves.
            return false;
        }
    }

    private void expire() throws Exception {
        for (Workload workload : workloads) {
            workload.retire(anyNode());
        }
        // Whatever the clients still have must expire too.
        cluster.clients().forEach(sim::crash);
        // Some retentions begin when a lock is released, which happens in the background.
        sim.runFor(Duration.ofSeconds(1));
        await(
                "the release of all locks",
                () -> anyNode().locks().list("", 10).stream()
                        .map(Object::toString)
                        .toList());
        assertFalse(Residue.of(cluster, Instant.EPOCH).isEmpty(), "the probe sees nothing before the retentions end");
        sim.jump(RETENTIONS);
        Instant since = anyNode().node().host().clock().instant();
        // The list of the failures that have just been dropped has a retention of its own.
        sim.runFor(Duration.ofSeconds(10));
        sim.jump(Duration.ofDays(8));
        sim.runFor(Duration.ofSeconds(3));
        sim.runUntil("all nodes to be ready", TIMEOUT, cluster::ready);
        workloads.forEach(workload -> workload.verifyGone(anyNode()));
        await("the removal of expired state", () -> {
            sim.runFor(Duration.ofSeconds(1));
            return Residue.of(cluster, since);
        });
        sim.converge();
    }

    private Services anyNode() {
        List<String> nodes = cluster.running();
        return cluster.on(nodes.get(random.nextInt(nodes.size())));
    }

    /** Advances the time until nothing is outstanding. */
    private void await(String what, Supplier<List<String>> outstanding) {
        Duration end = sim.now().plus(TIMEOUT);
        for (List<String> left = outstanding.get(); !left.isEmpty(); left = outstanding.get()) {
            if (sim.now().compareTo(end) > 0) {
                throw new AssertionError("waited " + TIMEOUT + " for " + what + ": " + left);
            }
            sim.runFor(TICK);
        }
    }
}
