package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Backup;
import io.muster.CommandResult;
import io.muster.Member;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores of a simulated cluster with three groups. */
@Tag("slow")
class BackupScenarioTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final List<String> GROUPS = List.of("default", "second", "third");

    @TempDir
    Path directory;

    // Each client submits a write after the previous one was acknowledged.
    private final List<List<Write>> chains = new ArrayList<>();

    private record Write(String group, long index) {}

    private static final class Counter implements CommandHandler {
        private long count;

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return ByteBuffer.allocate(Long.BYTES).putLong(++count).array();
        }

        @Override
        public @Nullable String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private static SimNodes.Builder cluster() {
        return SimNodes.builder(1).groups(id -> {
            Map<String, CommandHandler> groups = new LinkedHashMap<>();
            GROUPS.forEach(name -> groups.put(name, new Counter()));
            return groups;
        });
    }

    private static CommandResult write(MusterNode node, String group) {
        return node.group(group).call(new byte[1], WriteOptions.of(TIMEOUT));
    }

    private static long increment(MusterNode node) {
        return ByteBuffer.wrap(write(node, "default").bytes()).getLong();
    }

    /** Gives each node the lead of one group, and starts clients on n2 and n3. */
    private SimNodes underLoad() {
        SimNodes sim = cluster().property("muster.snapshot.entries", "50").start();
        for (int i = 0; i < GROUPS.size(); i++) {
            String group = GROUPS.get(i);
            sim.node(sim.leader(group)).administration().transfer(group, "n" + (i + 1), TIMEOUT);
        }
        for (int client = 0; client < 4; client++) {
            MusterNode node = sim.node(client % 2 == 0 ? "n2" : "n3");
            List<Write> chain = new ArrayList<>();
            chains.add(chain);
            int step = 1 + client / 2;
            node.host().start("client", () -> {
                for (int i = 0; ; i += step) {
                    String group = GROUPS.get(i % GROUPS.size());
                    chain.add(new Write(group, write(node, group).index()));
                }
            });
        }
        sim.runFor(Duration.ofMillis(50));
        return sim;
    }

    private List<Integer> progress() {
        return chains.stream().map(List::size).toList();
    }

    private void awaitProgress(SimNodes sim, Duration limit) {
        List<Integer> before = progress();
        sim.runUntil("all clients to write to all groups", limit, () -> {
            List<Integer> now = progress();
            for (int i = 0; i < now.size(); i++) {
                if (now.get(i) <= before.get(i) + GROUPS.size()) {
                    return false;
                }
            }
            return true;
        });
    }

    private static CompletableFuture<Backup> startBackup(MusterNode node, OutputStream out) {
        CompletableFuture<Backup> done = new CompletableFuture<>();
        node.host().start("backup", () -> {
            try {
                done.complete(node.administration().backup(out, TIMEOUT));
            } catch (MusterException e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }

    /** The backup must hold a prefix of each chain, with at least the writes acknowledged before it began. */
    private void assertConsistent(Backup backup, List<Integer> acknowledged) {
        Map<String, Long> cut =
                backup.groups().stream().collect(Collectors.toMap(Backup.Part::name, Backup.Part::index));
        for (int i = 0; i < chains.size(); i++) {
            List<Boolean> saved = chains.get(i).stream()
                    .map(write -> write.index() <= cut.get(write.group()))
                    .toList();
            int prefix = saved.lastIndexOf(true) + 1;
            assertFalse(saved.subList(0, prefix).contains(false), "the cut " + cut + " has a write without its cause");
            assertTrue(prefix >= acknowledged.get(i), "the cut " + cut + " lacks an acknowledged write");
        }
    }

    @Test
    void aBackupHoldsTheCauseOfEachWrite() {
        try (SimNodes sim = underLoad()) {
            for (int round = 0; round < 12; round++) {
                List<Integer> acknowledged = progress();
                var backup = startBackup(sim.node("n" + (1 + round % 3)), OutputStream.nullOutputStream());
                sim.runFor(Duration.ofMillis(round % 4));
                // A long stall outlasts the pause of the other leaders.
                sim.pause("n" + (1 + round / 4), Duration.ofMillis(round % 2 == 0 ? 10 : 300));
                Backup written = sim.await(backup);
                awaitProgress(sim, TIMEOUT);
                assertConsistent(written, acknowledged);
            }
        }
    }

    @Test
    void concurrentBackupsAreAllConsistent() {
        try (SimNodes sim = underLoad()) {
            List<Integer> acknowledged = progress();
            List<CompletableFuture<Backup>> backups = new ArrayList<>();
            for (String node : List.of("n1", "n1", "n2")) {
                backups.add(startBackup(sim.node(node), OutputStream.nullOutputStream()));
                sim.runFor(Duration.ofMillis(2));
            }
            backups.forEach(sim::await);
            awaitProgress(sim, TIMEOUT);
            backups.forEach(backup -> assertConsistent(backup.join(), acknowledged));
        }
    }

    @Test
    void writesResumeBeforeTheDownload() {
        try (SimNodes sim = underLoad()) {
            MusterNode node = sim.node("n1");
            CompletableFuture<Boolean> begun = new CompletableFuture<>();
            var backup = startBackup(node, new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    begun.complete(true);
                    try {
                        node.host().sleep(TIMEOUT);
                    } catch (InterruptedException e) {
                        throw new IOException(e);
                    }
                }
            });
            sim.runUntil("the first byte", Duration.ofMillis(100), begun::isDone);
            awaitProgress(sim, Duration.ofMillis(100));
            assertFalse(backup.isDone());
        }
    }

    @Test
    void writesResumeWhenTheNodeOfABackupFails() {
        try (SimNodes sim = underLoad()) {
            var backup = startBackup(sim.node("n1"), OutputStream.nullOutputStream());
            // The backup pauses writes in the first round trips. Two quiet milliseconds show that it has.
            List<Integer> before;
            do {
                before = progress();
                sim.runFor(Duration.ofMillis(2));
            } while (!before.equals(progress()));
            assertFalse(backup.isDone());
            sim.crash("n1");
            awaitProgress(sim, Duration.ofSeconds(3));
        }
    }

    private Path backUp(SimNodes sim) {
        return sim.node("n1").administration().backup(directory, 10, TIMEOUT);
    }

    private static void awaitThreeVoters(SimNodes sim) {
        sim.runUntil(
                "three voters",
                TIMEOUT,
                () -> sim.ids().stream()
                        .map(id -> sim.node(id).glance("default"))
                        .allMatch(status -> status.ready()
                                && status.members().stream()
                                                .filter(member -> member.role() == Member.Role.VOTER)
                                                .count()
                                        == 3));
        sim.runFor(Duration.ofSeconds(1));
    }

    private static void assertWaits(SimNodes sim, String node, String reason) {
        var status = sim.node(node).glance("default");
        assertFalse(status.ready());
        assertTrue(String.valueOf(status.reason()).contains(reason), status::reason);
    }

    /** Returns a cluster that is down, and whose backup has one of two writes. */
    private SimNodes lostCluster() {
        SimNodes sim = cluster().start();
        increment(sim.node("n1"));
        Path backup = backUp(sim);
        increment(sim.node("n1"));
        sim.restore(backup);
        return sim;
    }

    @Test
    void noClusterFormsWhileTheNodeThatRestoresIsDown() {
        try (SimNodes sim = lostCluster()) {
            List.of("n3", "n2").forEach(sim::restart);
            sim.runFor(Duration.ofSeconds(30));
            assertWaits(sim, "n2", "waiting for an answer from");
            sim.restart("n1");
            awaitThreeVoters(sim);
            assertEquals(2, increment(sim.node("n3")));
            sim.converge();
        }
    }

    @Test
    void aWipedNodeRejoinsInsteadOfRestoringAgain() {
        try (SimNodes sim = lostCluster()) {
            sim.ids().forEach(sim::restart);
            awaitThreeVoters(sim);
            assertEquals(2, increment(sim.node("n1")));

            sim.crash("n1");
            sim.wipe("n1");
            sim.partition("n1");
            sim.restart("n1");
            sim.runFor(Duration.ofSeconds(30));
            assertWaits(sim, "n1", "is not restored yet");
            sim.heal();
            awaitThreeVoters(sim);
            assertEquals(3, increment(sim.node("n1")));
        }
    }

    @Test
    void nodesWithDifferentBackupsSaySo() throws IOException {
        Path older;
        Path newer;
        try (SimNodes sim = cluster().start()) {
            older = backUp(sim);
            increment(sim.node("n1"));
            newer = backUp(sim);
        }
        assertTrue(Files.mismatch(older, newer) >= 0);
        try (SimNodes sim = cluster()
                .properties(id -> Map.of("muster.restore.from", (id.equals("n3") ? older : newer).toString()))
                .start()) {
            sim.runFor(Duration.ofSeconds(10));
            assertWaits(sim, "n1", "MUSTER-0753 the nodes [n3] hold another backup");
            assertWaits(sim, "n3", "MUSTER-0753 the nodes [n1, n2] hold another backup");
        }
    }

    @Test
    void aForcedClusterContinuesFromItsSurvivor() {
        try (SimNodes sim = cluster().start()) {
            increment(sim.node("n3"));
            sim.partition("n3");
            assertEquals(2, increment(sim.node("n1")));
            sim.forceNewCluster("n3");
            sim.heal();
            sim.ids().forEach(sim::restart);
            awaitThreeVoters(sim);
            assertEquals(2, increment(sim.node("n1")));
        }
    }
}
