package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls through three clients of any build, while members and clients crash, pause, lose connections and are deployed.
 * Each answer names a position in the group's one history, so the check is exact: no write is lost or applied twice,
 * and no linearizable read is older than an answer that preceded it.
 */
@Tag("slow")
class RandomClientsTest {
    private static final boolean DEEP = Boolean.getBoolean("muster.deep");
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    private static final List<String> CLIENTS = List.of("n4", "n5", "n6");

    @Test
    void historiesThroughClientsAreLinearizableAndExactlyOnce() {
        Long only = Long.getLong("muster.sim.seed");
        long seeds = only != null ? 1 : Long.getLong("muster.client.seeds", DEEP ? 300 : 6);

        Map<String, Integer> counts = Seeds.run(only != null ? only : 1, seeds, (seed, reached) -> {
            try (Run run = new Run(seed)) {
                run.run();
                reached.merge("writes", run.cluster.acknowledgedWrites(), Integer::sum);
                reached.merge("failed calls", run.cluster.failures.size(), Integer::sum);
            }
        });

        assertTrue(counts.get("writes") > 50 * seeds, counts::toString);
        assertTrue(only != null || counts.get("failed calls") > 0, counts::toString);
    }

    private static final class Run implements AutoCloseable {
        private final SplittableRandom random;
        private final JournalCluster cluster;
        private final boolean releases;

        Run(long seed) {
            random = new SplittableRandom(seed);
            releases = random.nextBoolean();
            Map<String, String> properties = new TreeMap<>();
            properties.put("muster.release", releases ? "auto" : "");
            properties.put("muster.snapshot.entries", "" + random.nextInt(20, 200));
            if (random.nextBoolean()) {
                // Sessions then expire during the longer faults.
                properties.put("muster.session.timeout", "4s");
            }
            cluster = new JournalCluster(seed, 6, 3, 0, properties);
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        void run() {
            cluster.awaitReady();
            cluster.await("a release", () -> !releases || cluster.isActive("n1", Build.A));
            CLIENTS.forEach(id -> cluster.startClient(id, Build.A));
            for (int round = 0; round < 8; round++) {
                load(random.nextInt(200, 1_500));
                strike();
                if (random.nextInt(3) == 0) {
                    strike();
                }
                load(random.nextInt(100, 6_000));
                repair();
                if (releases && random.nextInt(6) == 0) {
                    rollOut(any(List.of(Build.A, Build.B, Build.C)));
                }
            }
            cluster.awaitReady();
            cluster.sim.runFor(JournalCluster.TIMEOUT);
            CLIENTS.forEach(id -> cluster.sim.await(cluster.write(id)));
            cluster.verify(MEMBERS);
        }

        private void load(int millis) {
            Duration end = cluster.sim.now().plusMillis(millis);
            while (cluster.sim.now().compareTo(end) < 0) {
                call(any(CLIENTS));
                cluster.sim.runFor(Duration.ofMillis(random.nextInt(1, 100)));
            }
            // The next fault meets calls in flight.
            CLIENTS.forEach(this::call);
            cluster.sim.runFor(Duration.ofNanos(random.nextInt(4_000_000)));
        }

        private void call(String id) {
            if (cluster.sim.isRunning(id)) {
                var unused =
                        switch (random.nextInt(8)) {
                            case 0 -> releases ? cluster.newWrite(id) : cluster.write(id);
                            case 1 -> cluster.read(id, any(List.of(Consistency.LOCAL, Consistency.LEASE)), true);
                            case 2, 3 -> cluster.read(id, Consistency.LINEARIZABLE, random.nextBoolean());
                            default -> cluster.write(id);
                        };
            }
        }

        private void strike() {
            String member = any(MEMBERS);
            String client = any(CLIENTS);
            String victim = random.nextInt(3) == 0 ? client : member;
            switch (random.nextInt(8)) {
                case 0, 1 -> cluster.sim.crash(victim);
                case 2 -> cluster.sim.partition(victim);
                // A deposed leader keeps a client.
                case 3 -> cluster.sim.partition(member, client);
                case 4 -> cluster.sim.cut(member, client);
                case 5 -> cluster.sim.pause(victim, Duration.ofMillis(random.nextInt(100, 5_000)));
                case 6 -> cluster.startClient(client, releases ? any(List.of(Build.A, Build.B, Build.C)) : Build.A);
                default -> MEMBERS.forEach(cluster.sim::crash);
            }
        }

        private void repair() {
            cluster.sim.heal();
            cluster.sim.ids().stream()
                    .filter(id -> !cluster.sim.isRunning(id))
                    .toList()
                    .forEach(cluster.sim::restart);
        }

        private void rollOut(Build build) {
            cluster.awaitReady();
            for (String id : MEMBERS) {
                cluster.deploy(id, build);
                load(500);
                cluster.await(id + " to be ready", () -> cluster.isReady(id));
            }
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
