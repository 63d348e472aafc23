package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.Member;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lets writes throw an error on some or all replicas, always or at times, while nodes crash. Every acknowledged call
 * must fit the final history, and no operator may be needed once the cause is gone. {@code -Dmuster.sim.seed} repeats
 * one seed.
 */
@Tag("slow")
class RandomErrorsTest {

    private static final boolean DEEP = Boolean.getBoolean("muster.deep");

    @Test
    void noAcknowledgedWriteIsLostAndNoVoidedOneIsApplied() {
        Long only = Long.getLong("muster.sim.seed");
        long first = only != null ? only : 1;
        long seeds = only != null ? 1 : Long.getLong("muster.errors.seeds", DEEP ? 1_000 : 8);
        Map<String, Integer> counts = Seeds.run(first, seeds, (seed, reached) -> {
            try (Run run = new Run(seed, reached)) {
                run.run();
            }
        });
        if (seeds >= 200) {
            List<String> expected = List.of("voided", "applied elsewhere", "waited for an operator", "lost disk");
            assertTrue(counts.keySet().containsAll(expected), counts::toString);
        }
    }

    private static final class Run implements AutoCloseable {
        private final SplittableRandom random;
        private final Map<String, Integer> counts;
        private final JournalCluster cluster;
        private final List<String> ids;
        private final List<String> holders;
        private final boolean released;
        private boolean wipes;

        Run(long seed, Map<String, Integer> counts) {
            this.random = new SplittableRandom(seed);
            this.counts = counts;
            int nodes = new int[] {1, 3, 3, 3, 3, 5}[random.nextInt(6)];
            String[] witnesses = nodes > 1 && random.nextInt(5) == 0 ? new String[] {"n1"} : new String[0];
            this.released = random.nextBoolean();
            Map<String, String> properties = new TreeMap<>(Map.of("muster.release", released ? "auto" : "off"));
            if (random.nextBoolean()) {
                properties.put("muster.snapshot.entries", "" + random.nextInt(3, 40));
                properties.put("muster.compaction.retain-entries", "" + random.nextInt(0, 10));
            }
            this.cluster = new JournalCluster(seed, nodes, 0, properties, witnesses);
            this.ids = cluster.sim.ids();
            this.holders = ids.subList(witnesses.length, nodes);
        }

        private void count(String what) {
            counts.merge(what, 1, Integer::sum);
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        void run() {
            cluster.awaitReady();
            for (int round = 0; round < 3; round++) {
                wipes = holders.size() >= 3 && random.nextInt(6) == 0;
                boolean faulty = wipes || random.nextInt(4) > 0;
                for (int errors = random.nextInt(1, 4); errors > 0; errors--) {
                    load(random.nextInt(200));
                    overflow();
                    if (faulty) {
                        load(random.nextInt(random.nextBoolean() ? 60 : 600));
                        strike();
                        load(random.nextInt(3_000));
                        repair();
                    }
                }
                load(3_000);
                settle();
            }
            cluster.verify(holders);
        }

        private void overflow() {
            Set<String> victims = new HashSet<>(random.nextBoolean() ? holders : List.of(any(holders), any(holders)));
            Set<String> tried = new HashSet<>();
            Predicate<String> when = any(List.of(
                    id -> true, id -> true, id -> random.nextInt(4) > 0, id -> tried.add(id), id -> !tried.add(id)));
            long write = cluster.overflowingOn(id -> victims.contains(id) && when.test(id));
            String caller = any(holders);
            for (int calls = random.nextInt(8) == 0 ? 4 : 1; calls > 0 && cluster.sim.isRunning(caller); calls--) {
                // The same key makes the repetitions one write.
                var unused = cluster.repeat(caller, write).whenComplete((position, failure) -> {
                    if (failure == null || String.valueOf(failure.getMessage()).contains("MUSTER-0404")) {
                        count(failure == null ? "applied elsewhere" : "voided");
                    }
                });
            }
        }

        private void load(long millis) {
            Duration end = cluster.sim.now().plusMillis(millis);
            while (cluster.sim.now().compareTo(end) < 0) {
                String id = any(holders);
                if (cluster.sim.isRunning(id)) {
                    var unused =
                            switch (random.nextInt(5)) {
                                case 0 -> cluster.read(id, Consistency.LOCAL, true);
                                case 1 -> cluster.read(id, Consistency.LINEARIZABLE, true);
                                default -> cluster.write(id);
                            };
                }
                cluster.sim.runFor(Duration.ofMillis(random.nextLong(1, 3 + millis / 20)));
            }
        }

        private void strike() {
            String victim = any(wipes ? holders : ids);
            if (wipes) {
                wipes = false;
                count("lost disk");
                cluster.sim.crash(victim);
                cluster.sim.wipe(victim);
                cluster.sim.restart(victim);
                // A further fault before it votes again could lose the quorum for good.
                load(random.nextInt(3_000));
                settle();
                return;
            }
            switch (random.nextInt(6)) {
                case 0, 1 -> cluster.sim.crash(victim);
                case 2 -> cluster.sim.partition(victim);
                case 3 -> cluster.sim.stop(victim);
                case 4 -> cluster.deploy(victim, released ? Build.B : Build.A);
                default -> ids.forEach(cluster.sim::crash);
            }
        }

        private void repair() {
            cluster.sim.heal();
            ids.stream().filter(id -> !cluster.sim.isRunning(id)).toList().forEach(cluster.sim::restart);
        }

        /** Removes the cause of the errors, and restarts the nodes that still wait. */
        private void settle() {
            repair();
            if (cluster.describe().contains("muster void")) {
                count("waited for an operator");
            }
            cluster.overflows.clear();
            cluster.sim.runFor(Duration.ofSeconds(3));
            for (String id : holders) {
                if (cluster.build(id) != Build.A
                        || String.valueOf(cluster.sim
                                        .node(id)
                                        .glance(JournalCluster.GROUP)
                                        .reason())
                                .contains("muster void")) {
                    cluster.deploy(id, Build.A);
                }
            }
            cluster.await(
                    "all nodes to be ready voters",
                    () -> ids.stream().allMatch(this::isReadyVoter)
                            || ids.stream().anyMatch(this::asksForPreviousBuild));
            if (ids.stream().anyMatch(this::asksForPreviousBuild)) {
                // The last node of the active build was replaced while the group was stopped.
                count("waited for the previous build");
                cluster.deploy(holders.getLast(), Build.B);
                cluster.await("the previous build", () -> cluster.isReady(holders.getLast()));
                assertTrue(cluster.sim.now().toMinutes() < 10, cluster::describe);
                settle();
                return;
            }

            CompletableFuture<?> last = cluster.write(any(holders));
            cluster.await("an answer", last::isDone);
            if (last.isCompletedExceptionally()) {
                assertTrue(cluster.sim.now().toMinutes() < 10, cluster::describe);
                settle();
            }
        }

        private boolean isReadyVoter(String id) {
            return cluster.isReady(id)
                    && cluster.sim.node(id).glance(JournalCluster.GROUP).members().stream()
                            .allMatch(Member::voter);
        }

        private boolean asksForPreviousBuild(String id) {
            return cluster.warning(id).contains("MUSTER-0612 the switch to release " + JournalCluster.name(Build.A));
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
