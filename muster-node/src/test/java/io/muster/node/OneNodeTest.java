package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.Consistency;
import io.muster.DeploymentRejectedException;
import io.muster.Group;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.SessionExpiredException;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OneNodeTest extends WithCluster {
    @BeforeEach
    void prepare() {
        cluster = Cluster.of(directory, 1);
    }

    @Test
    void singleNodeLeadsAndRecoversItsStateAfterARestart() {
        Cluster.Member node = cluster.start(0);
        assertEquals("n1", node.node().awaitLeader(Cluster.GROUP, Cluster.TIMEOUT));
        for (int i = 1; i <= 50; i++) {
            assertEquals(i, node.write("line " + i));
        }
        List<String> before = node.read();
        cluster.converge();
        ClusterStatus status = node.status();
        cluster.stop(0);

        Cluster.Member again = cluster.start(0);
        assertEquals(before, again.read());
        assertEquals(51, again.write("line 51"));
        assertEquals(50, again.read().subList(0, 50).size());
        assertTrue(again.status().term() > status.term());
    }

    @Test
    void readsAppendNoEntriesToTheLog() {
        Cluster.Member node = cluster.start(0);
        node.write("x");
        cluster.converge();
        long before = node.status().commitIndex();
        for (int i = 0; i < 1_000; i++) {
            assertEquals(List.of("x"), node.read());
        }
        assertEquals(before, node.status().commitIndex());
        assertEquals(before, node.status().lastIndex());
    }

    @Test
    void theStatusGivesANotReadyReasonForAStoppedNodeButNotForAReadyOne() {
        Cluster.Member node = cluster.start(0);
        Await.until("ready", () -> node.status().ready());
        assertNull(node.status().reason());
        assertEquals(Phase.RUNNING, node.status().phase());
        cluster.stop(0);
        assertEquals(Phase.STOPPED, node.status().phase());
        assertNotNull(node.status().reason());
    }

    @Test
    void aWriteRepeatedWithTheSameCommandIdIsAppliedOnlyOnce() {
        Cluster.Member node = cluster.start(0);
        CommandId id = node.node().group(Cluster.GROUP).newCommand();
        WriteOptions options = WriteOptions.of(Cluster.TIMEOUT).withCommandId(id);
        assertEquals(1, node.write("once", options));
        assertEquals(2, node.write("between"));
        assertEquals(1, node.write("once", options));
        assertEquals(List.of("once", "between"), node.read());
    }

    @Test
    void idempotencyKeyDeduplicatesItsCommandAndRejectsADifferentOne() {
        Cluster.Member node = cluster.start(0);
        WriteOptions options = WriteOptions.of(Cluster.TIMEOUT).withIdempotencyKey("pay-1");
        assertEquals(1, node.write("pay", options));
        assertEquals(1, node.write("pay", options));
        IdempotencyConflictException conflict =
                assertThrows(IdempotencyConflictException.class, () -> node.write("other", options));
        assertEquals(Outcome.DEFINITE, conflict.outcome());
        assertEquals(List.of("pay"), node.read());
    }

    @Test
    void commandIdOfAnUnknownSessionIsRefused() {
        Cluster.Member node = cluster.start(0);
        WriteOptions options = WriteOptions.of(Cluster.TIMEOUT).withCommandId(new CommandId(4711, 1));
        SessionExpiredException expired =
                assertThrows(SessionExpiredException.class, () -> node.write("stray", options));
        assertEquals(Outcome.UNKNOWN, expired.outcome());
        assertEquals(List.of(), node.read());
    }

    @Test
    void oversizedCommandIsRejectedWithoutEffect() {
        Cluster.Member node = cluster.with("muster.limits.command-size", "1KiB").start(0);
        node.write("x".repeat(1024));
        CommandRejectedException rejected =
                assertThrows(CommandRejectedException.class, () -> node.write("x".repeat(1025)));
        assertEquals(CommandRejectedException.Reason.TOO_LARGE, rejected.reason());
        assertEquals(1, node.read().size());
    }

    @Test
    void pipelinedCallsAreAppliedInTheOrderOfTheCalls() throws Exception {
        Cluster.Member node = cluster.start(0);
        List<String> expected = new ArrayList<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            expected.add("line " + i);
            answers.add(node.node()
                    .group(Cluster.GROUP)
                    .submit(("line " + i).getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT)));
        }
        for (CompletableFuture<?> answer : answers) {
            answer.get(Timeouts.scale(30), TimeUnit.SECONDS);
        }
        assertEquals(expected, node.read());
    }

    @Test
    void callbacksOnWriteFuturesNeverRunOnTheNodesInternalThreads() throws Exception {
        Cluster.Member node = cluster.start(0);
        List<Thread> threads = new CopyOnWriteArrayList<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            answers.add(node.node()
                    .group(Cluster.GROUP)
                    .submit(new byte[] {'x'}, WriteOptions.of(Cluster.TIMEOUT))
                    .thenAccept(result -> threads.add(Thread.currentThread())));
        }
        for (CompletableFuture<?> answer : answers) {
            answer.get(Timeouts.scale(30), TimeUnit.SECONDS);
        }
        assertEquals(200, threads.size());
        for (Thread thread : threads) {
            assertFalse(thread.getName().matches("muster-(loop|log|apply|bg)"), thread::getName);
        }
    }

    @Test
    void singleNodeServesReadsAtEveryConsistencyLevel() {
        Cluster.Member node = cluster.start(0);
        node.write("x");
        Group mine = node.node().group(Cluster.GROUP).in(ClientSession.begin());
        for (Consistency level : EnumSet.complementOf(EnumSet.of(Consistency.BOUNDED))) {
            assertEquals(List.of("x"), mine.read(level, Cluster.TIMEOUT, node.journal()::lines));
        }
        ReadOptions young = ReadOptions.bounded(Duration.ofMillis(100), Cluster.TIMEOUT);
        assertEquals(List.of("x"), mine.read(young, node.journal()::lines));
    }

    @Test
    void closeIsIdempotentAndLaterCallsAreRefused() throws Exception {
        Cluster.Member node = cluster.start(0);
        node.write("x");
        node.node().close();
        node.node().close();
        assertThrows(NotReadyException.class, () -> node.write("y"));
        assertThrows(MusterException.class, node::read);
        assertThrows(NotReadyException.class, node::local);
        // The port and the directory are free again.
        Cluster.Member again = cluster.start(0);
        assertEquals(List.of("x"), again.read());
    }

    @Test
    void lockedDataDirectoryFailsStartupAndNamesTheConfigurationKey() {
        cluster.start(0);
        Cluster second = Cluster.of(directory, 1);
        DeploymentRejectedException rejected = assertThrows(DeploymentRejectedException.class, () -> second.start(0));
        assertTrue(rejected.problems().get(0).startsWith("MUSTER-1508 muster.data.dir"), rejected.problems()::toString);
    }

    @Test
    void uncreatableDataDirectoryFailsStartupWithItsPath() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Cluster wrong = Cluster.of(file, 1);
        DeploymentRejectedException rejected = assertThrows(DeploymentRejectedException.class, () -> wrong.start(0));
        String problem = rejected.problems().getFirst();
        assertTrue(problem.startsWith("MUSTER-1508 muster.data.dir: cannot create the directory " + file), problem);
        assertTrue(problem.endsWith("name one that this process may write"), problem);
    }

    @Test
    void aNodeRefusesToStartOnAnotherNodesDataDirectory() {
        cluster.start(0);
        cluster.stop(0);
        Cluster other = Cluster.of(directory, 1).with("muster.node.id", "other");
        DeploymentRejectedException rejected = assertThrows(DeploymentRejectedException.class, () -> other.start(0));
        assertTrue(rejected.problems().get(0).startsWith("MUSTER-1508"), rejected.problems()::toString);
        assertEquals(List.of(), cluster.start(0).read());
    }

    @Test
    void portInUseFailsTheStartAndUnlocksTheDirectory() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Cluster blocked = Cluster.of(directory, 1).with("muster.node.port", Integer.toString(taken.getLocalPort()));
            DeploymentRejectedException rejected =
                    assertThrows(DeploymentRejectedException.class, () -> blocked.start(0));
            assertTrue(rejected.problems().get(0).contains("muster.node.port"), rejected.problems()::toString);
        }
        cluster.start(0).write("x");
    }

    @Test
    void silentConnectionIsClosedAfterTheHandshakeTimeout() throws Exception {
        cluster.with("muster.limits.handshake-timeout", "100ms").start(0);
        int port = cluster.config(0).node().port();
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), port)) {
            // Shorter than the default handshake timeout.
            silent.setSoTimeout(1_900);
            assertDoesNotThrow(silent.getInputStream()::readAllBytes, "the node closes the connection");
        }
    }

    @Test
    void leadershipEventsCarryTheTerm() {
        List<ClusterEvent> seen = new CopyOnWriteArrayList<>();
        Cluster.Member node = cluster.start(0);
        node.node().listen(seen::add);
        assertEquals("n1", node.node().awaitLeader(Cluster.GROUP, Cluster.TIMEOUT));
        // The term reads as 0 if a busy machine has stalled the loop for an election timeout.
        long[] leading = new long[1];
        Await.until("it leads", () -> {
            leading[0] = node.leadingTerm();
            return leading[0] > 0;
        });
        long term = leading[0];
        Await.until("it was told", () -> seen.contains(new ClusterEvent.LeadershipAcquired(Cluster.GROUP, term, "n1")));
        cluster.stop(0);
        Await.until(
                "the leadership has ended",
                () -> seen.contains(new ClusterEvent.LeadershipLost(Cluster.GROUP, term, "n1")));
        assertTrue(seen.stream().anyMatch(e -> e instanceof ClusterEvent.NodeNotReady), seen::toString);
    }

    @Test
    void stateMachineErrorHaltsTheNodeWithoutSkippingTheEntry() {
        Cluster.Member node = cluster.start(0);
        node.write("before");
        assertThrows(MusterException.class, () -> node.write("die", WriteOptions.of(Duration.ofSeconds(2))));
        Await.until("halted", () -> node.status().phase() == Phase.HALTED);
        assertTrue(node.reason().startsWith("MUSTER-0402"), () -> node.status().toString());
        assertEquals(0, node.leadingTerm());
        assertThrows(MusterException.class, () -> node.write("after"));
        assertThrows(MusterException.class, node::local);
    }
}
