package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration.ReleaseStatus;
import io.muster.Consistency;
import io.muster.Member;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * One seeded run of rollouts, canaries, undos and full stops under load, with kills at the steps of a switch,
 * partitions, compaction, lost disks, witnesses and failed trials. It ends with an operator who follows the status.
 */
final class RandomDeployments implements AutoCloseable {

    private static final List<String> STEPS = List.of("waiting", "copying", "loading");

    private final SplittableRandom random;
    private final Map<String, Integer> counts;
    private final JournalCluster cluster;
    private final List<String> ids;
    private final List<String> holders;
    private final List<Build> builds;
    private final boolean faulty;

    // The step of a switch at which the next fault strikes, or null.
    private String armed;
    private Duration repairAt;

    RandomDeployments(long seed, Map<String, Integer> counts) {
        this.random = new SplittableRandom(seed);
        this.counts = counts;
        int nodes = new int[] {1, 3, 3, 3, 3, 5}[random.nextInt(6)];
        String[] witnesses = nodes > 1 && random.nextInt(4) == 0 ? new String[] {"n1"} : new String[0];
        Map<String, String> properties = new TreeMap<>();
        // These limits make the largest base take several round trips.
        properties.put("muster.limits.command-size", "8KiB");
        properties.put("muster.limits.inflight-bytes", "64KiB");
        if (random.nextBoolean()) {
            properties.put("muster.snapshot.entries", "" + random.nextInt(10, 60));
            properties.put("muster.compaction.retain-entries", "" + random.nextInt(0, 10));
        }
        this.cluster = new JournalCluster(seed, nodes, any(List.of(0, 0, 10_000, 90_000)), properties, witnesses);
        this.ids = cluster.sim.ids();
        this.holders = ids.subList(witnesses.length, nodes);
        this.builds = List.of(Build.A, Build.B, Build.C).subList(0, 2 + random.nextInt(2));
        this.faulty = random.nextInt(5) > 0;
        count(witnesses.length > 0 ? "witness" : "no witness");
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    void run() {
        cluster.awaitReady();
        load(Duration.ofMillis(300), () -> false);
        for (int round = 0; round < 4; round++) {
            armed = faulty && random.nextBoolean() ? any(STEPS) : null;
            switch (random.nextInt(faulty ? 8 : 5)) {
                case 0, 1 -> roll(any(builds), ids.size());
                case 2 -> rollAndUndo(any(builds));
                case 3 -> rollAndUndo(random.nextBoolean() ? Build.BROKEN : Build.LOSSY);
                case 4, 5 -> stopAll();
                case 6 -> loseDisk();
                default -> restartAtRandom();
            }
        }
        armed = null;
        Build last = any(builds);
        settle(last);
        var write = cluster.write(any(holders));
        cluster.sim.await(write);
        List<Journal.Line> history = cluster.verify(holders);
        assertTrue(history.getLast().build() == last);
        count("histories of "
                + history.stream().map(Journal.Line::build).distinct().count() + " builds");
    }

    /** Calls the running nodes until a condition holds or the time has passed, and injects the armed fault. */
    private void load(Duration time, BooleanSupplier until) {
        Duration end = cluster.sim.now().plus(time);
        while (cluster.sim.now().compareTo(end) < 0 && !until.getAsBoolean()) {
            call();
            for (int polls = random.nextInt(5, 40); polls > 0; polls--) {
                cluster.sim.runFor(Duration.ofMillis(3));
                if (armed != null && isAt(armed)) {
                    count("fault while " + armed);
                    armed = null;
                    strike();
                }
            }
            if (repairAt != null && cluster.sim.now().compareTo(repairAt) > 0) {
                repair();
            }
        }
    }

    private void call() {
        String id = any(holders);
        if (cluster.sim.isRunning(id)) {
            var unused =
                    switch (random.nextInt(8)) {
                        case 0 -> cluster.newWrite(id);
                        case 1 -> cluster.read(id, Consistency.LOCAL, true);
                        case 2, 3 -> cluster.read(id, Consistency.LINEARIZABLE, random.nextBoolean());
                        default -> cluster.write(id);
                    };
        }
    }

    private boolean isAt(String step) {
        return cluster.running().stream()
                .map(cluster::status)
                .anyMatch(status ->
                        status != null && String.valueOf(status.progress()).startsWith(step));
    }

    private void strike() {
        String victim = any(ids);
        switch (random.nextInt(6)) {
            case 0, 1 -> cluster.sim.crash(victim);
            case 2 -> cluster.sim.partition(victim);
            case 3 -> cluster.sim.stop(victim);
            case 4 -> cluster.deploy(victim, any(builds));
            default -> ids.forEach(cluster.sim::crash);
        }
        repairAt = cluster.sim.now().plusMillis(random.nextInt(50, 6_000));
    }

    private void repair() {
        repairAt = null;
        cluster.sim.heal();
        ids.stream().filter(id -> !cluster.sim.isRunning(id)).toList().forEach(cluster.sim::restart);
    }

    /** Replaces the highest nodes in turn, as a StatefulSet does. A run with faults does not always wait. */
    private void roll(Build build, int nodes) {
        for (String id : ids.reversed().subList(0, nodes)) {
            call();
            if (faulty && random.nextInt(8) == 0) {
                cluster.sim.crash(id);
            }
            cluster.deploy(id, build);
            boolean hurries = faulty && random.nextInt(6) == 0;
            load(Duration.ofMillis(hurries ? random.nextInt(300) : 4_000), () -> cluster.isReady(id));
            if (!hurries && !cluster.isReady(id)) {
                count("rollout held by " + (builds.contains(build) ? "a fault" : "a failed trial"));
                return;
            }
            load(Duration.ofMillis(random.nextInt(400)), () -> false);
        }
    }

    private void rollAndUndo(Build build) {
        Build before = cluster.build(ids.getLast());
        int nodes = 1 + random.nextInt(ids.size());
        roll(build, nodes);
        count(nodes == 1 ? "canary" : "undo");
        roll(builds.contains(before) ? before : Build.A, nodes);
    }

    /** Stops all nodes while writes are under way, and starts them with another build. */
    private void stopAll() {
        count("full stop");
        for (String id : random.nextBoolean() ? ids : ids.reversed()) {
            call();
            call();
            if (faulty && random.nextInt(8) == 0) {
                cluster.sim.crash(id);
            } else {
                cluster.sim.stop(id);
            }
        }
        Build build = any(builds);
        ids.forEach(id -> cluster.deploy(id, build));
        load(Duration.ofSeconds(4), () -> ids.stream().allMatch(cluster::isReady));
    }

    private void restartAtRandom() {
        for (int i = 0; i < 4; i++) {
            String id = any(ids);
            if (random.nextBoolean()) {
                cluster.sim.crash(id);
            }
            cluster.deploy(id, any(builds));
            load(Duration.ofMillis(random.nextInt(1_500)), () -> false);
        }
    }

    /** Wipes one node of a healthy cluster whose other nodes hold the state too. */
    private void loseDisk() {
        if (holders.size() < 3) {
            return;
        }
        String pending = armed;
        armed = null;
        settle(cluster.build(ids.getLast()) == Build.B ? Build.B : Build.A);
        count("lost disk");
        String victim = any(holders);
        cluster.sim.crash(victim);
        cluster.sim.wipe(victim);
        cluster.deploy(victim, any(builds));
        BooleanSupplier back = () -> cluster.isReady(victim)
                && cluster.sim.node(victim).glance(JournalCluster.GROUP).members().stream()
                        .allMatch(Member::voter);
        load(Duration.ofSeconds(10), back);
        cluster.await("the wiped node to return", back);
        armed = pending;
    }

    /** Deploys a build everywhere. If the status asks for the previous build, runs that on one node for a while. */
    private void settle(Build build) {
        repair();
        ids.stream().filter(id -> cluster.build(id) != build).forEach(id -> cluster.deploy(id, build));
        BooleanSupplier done = () ->
                ids.stream().allMatch(cluster::isReady) && holders.stream().allMatch(id -> cluster.isActive(id, build));
        for (int looks = 0; looks < 8 && !done.getAsBoolean(); looks++) {
            cluster.await("the switch to " + build + " or a warning", () -> done.getAsBoolean() || awaited() != null);
            // A warning may pass by itself, as when a slower node supplies the base.
            load(Duration.ofSeconds(3), done);
            Build previous = awaited();
            if (previous == null) {
                continue;
            }
            assertTrue(faulty, () -> "a run without faults needs an undo:\n" + cluster.describe());
            count("undo that the status asked for");
            String id = any(holders);
            cluster.deploy(id, previous);
            cluster.await("the previous build to end the wait", () -> awaited() == null && cluster.isReady(id));
            cluster.deploy(id, build);
        }
        cluster.await("the switch to " + build, done);
    }

    /** Returns the build that a waiting switch asks for, or null. */
    private Build awaited() {
        return holders.stream()
                .map(cluster::status)
                .filter(status ->
                        status != null && String.valueOf(status.warning()).contains("rollout undo"))
                .map(ReleaseStatus::active)
                .flatMap(active -> Arrays.stream(Build.values())
                        .filter(build -> Objects.equals(JournalCluster.name(build), active)))
                .findFirst()
                .orElse(null);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
