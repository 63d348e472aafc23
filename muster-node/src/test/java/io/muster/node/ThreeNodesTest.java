package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.CommandId;
import io.muster.CommandTimeoutException;
import io.muster.Member;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.testing.scale.Timeouts;
import io.muster.wire.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ThreeNodesTest extends WithCluster {
    private static final Duration SHORT = Duration.ofMillis(600);

    @BeforeEach
    void start() {
        cluster = Cluster.started(directory, 3);
    }

    @Test
    void aWriteSubmittedOnAnyNodeIsVisibleToReadsOnAllNodes() {
        cluster.leader();
        for (int i = 0; i < 3; i++) {
            assertEquals(i + 1, cluster.get(i).write("from n" + (i + 1)));
            for (Cluster.Member member : cluster.running()) {
                assertEquals(i + 1, member.read().size(), member.id());
            }
        }
        cluster.converge();
    }

    @Test
    void writeWithoutForwardingFailsOnAFollowerAndNamesTheLeader() {
        Cluster.Member leader = cluster.leader();
        Cluster.Member follower = cluster.others(leader).get(0);
        Await.until("the follower knows", () -> follower.status().leaderId() != null);
        WriteOptions here = WriteOptions.of(Cluster.TIMEOUT).withForward(false);
        NotLeaderException refused = assertThrows(NotLeaderException.class, () -> follower.write("x", here));
        assertEquals(leader.id(), refused.leaderId().orElseThrow());
        assertTrue(refused.address().orElseThrow().startsWith("127.0.0.1:"), refused::toString);
        assertEquals(1, leader.write("x", here));
    }

    @Test
    void anAdoptionOnAHaltedNodeBlamesNoPeer() {
        cluster.awaitVoters(3);
        Cluster.Member halted = cluster.get(0);
        halted.gate().dies = true;
        halted.gate().wakeup();
        Await.until("n1 has halted", () -> halted.status().failure() != null);
        String message = assertThrows(
                        MusterException.class,
                        () -> halted.node().administration().adoptState(Cluster.GROUP, "n2", SHORT))
                .getMessage();
        assertTrue(message.contains("this node has halted") && !message.contains("remove"), message);
    }

    @Test
    void aStoppedLeaderIsReplacedAndNothingIsLost() {
        Cluster.Member leader = cluster.leader();
        for (int i = 1; i <= 20; i++) {
            leader.write("line " + i);
        }
        cluster.stop(cluster.indexOf(leader));
        assertEquals(21, cluster.running().get(0).write("line 21"));
        assertEquals(21, cluster.running().get(1).read().size());
        assertNotEquals(leader.id(), cluster.leader().id());
    }

    @Test
    void writesSurviveLeaderCrashesAndApplyExactlyOnce() throws InterruptedException {
        cluster.leader();
        AtomicBoolean done = new AtomicBoolean();
        ConcurrentLinkedQueue<String> acknowledged = new ConcurrentLinkedQueue<>();
        ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
        List<Thread> writers = new ArrayList<>();
        for (int w = 0; w < 8; w++) {
            int writer = w;
            writers.add(Thread.ofVirtual().start(() -> {
                for (int i = 0; !done.get(); i++) {
                    String line = "w" + writer + "-" + i;
                    Cluster.Member node = cluster.get(writer % 2 == 0 ? 0 : 1);
                    try {
                        node.write(line);
                        acknowledged.add(line);
                    } catch (MusterException | AssertionError e) {
                        failures.add(e);
                        return;
                    }
                }
            }));
        }
        // Only the third node is killed, so the callers' nodes stay up.
        for (int round = 0; round < 3; round++) {
            cluster.awaitVoters(3);
            cluster.leader().node().administration().transfer(Cluster.GROUP, "n3", Cluster.TIMEOUT);
            int before = acknowledged.size();
            Await.until("writes go on", () -> acknowledged.size() > before + 50 || !failures.isEmpty());
            long term = cluster.get(2).leadingTerm();
            assertTrue(term > 0, "n3 must be the leader when it is killed");
            cluster.kill(2);
            assertTrue(cluster.leader().status().term() > term, "the kill must cause an election");
            int after = acknowledged.size();
            Await.until("writes go on without n3", () -> acknowledged.size() > after + 50 || !failures.isEmpty());
            cluster.start(2);
        }
        done.set(true);
        for (Thread writer : writers) {
            writer.join();
        }
        assertEquals(List.of(), List.copyOf(failures));
        cluster.converge();
        List<String> lines = cluster.get(2).read();
        assertEquals(new HashSet<>(acknowledged), new HashSet<>(lines));
        assertEquals(acknowledged.size(), lines.size(), "a line stands twice");
    }

    @Test
    void aWriteRetriedAfterLostRepliesIsAppliedOnlyOnce() {
        Cluster.Member leader = cluster.leader();
        Cluster.Member follower = cluster.others(leader).get(0);
        follower.write("first");
        AtomicInteger lost = new AtomicInteger();
        leader.gate().loses = call -> call instanceof Call.Reply && lost.incrementAndGet() <= 3;
        CommandId id = follower.node().group(Cluster.GROUP).newCommand();
        WriteOptions options = WriteOptions.of(Duration.ofMillis(300)).withCommandId(id);
        for (int i = 0; i < 3; i++) {
            CommandTimeoutException unknown =
                    assertThrows(CommandTimeoutException.class, () -> follower.write("second", options));
            assertEquals(Outcome.UNKNOWN, unknown.outcome());
            assertEquals(id, unknown.commandId().orElseThrow());
        }
        assertEquals(2, follower.write("second", options.withTimeout(Cluster.TIMEOUT)));
        assertEquals(List.of("first", "second"), follower.read());
    }

    @Test
    @Tag("deep")
    void writeReportedAsDefinitelyFailedForLackOfAMajorityIsNeverApplied() {
        Cluster.Member leader = cluster.leader();
        leader.write("before");
        List<Cluster.Member> others = cluster.others(leader);
        cluster.stop(cluster.indexOf(others.get(0)));
        cluster.stop(cluster.indexOf(others.get(1)));

        Set<String> definite = new HashSet<>();
        Set<String> unknown = new HashSet<>();
        for (int i = 0; i < 4; i++) {
            String line = "without " + i;
            MusterException failure =
                    assertThrows(MusterException.class, () -> leader.write(line, WriteOptions.of(SHORT)));
            (failure.outcome() == Outcome.DEFINITE ? definite : unknown).add(line);
        }
        assertThrows(NoQuorumException.class, () -> leader.write("definite", WriteOptions.of(Duration.ofMillis(500))));
        definite.add("definite");
        assertThrows(
                MusterException.class,
                () -> leader.node()
                        .group(Cluster.GROUP)
                        .read(io.muster.Consistency.LINEARIZABLE, SHORT, leader.journal()::lines));
        assertEquals(List.of("before"), leader.local());
        Await.until("not ready", () -> leader.status().reason() != null);
        assertTrue(
                leader.reason().startsWith("MUSTER-0102"), () -> leader.status().toString());
        assertEquals(0, leader.leadingTerm());

        cluster.start(cluster.indexOf(others.get(0)));
        cluster.start(cluster.indexOf(others.get(1)));
        Await.until(
                "ready again",
                () -> cluster.running().stream().allMatch(m -> m.status().ready()));
        leader.write("after");
        cluster.converge();
        List<String> lines = leader.read();
        definite.forEach(line -> assertTrue(!lines.contains(line), line + " was DEFINITE: " + lines));
        assertEquals(1, lines.stream().filter("after"::equals).count());
    }

    @Test
    void isolatedLeaderServesNoCallsAndLosesItsUncommittedEntries() {
        Cluster.Member old = cluster.leader();
        old.write("common");
        long term = old.leadingTerm();
        old.gate().cut = true;
        MusterException failure = assertThrows(
                MusterException.class, () -> old.write("minority", WriteOptions.of(Duration.ofMillis(300))));
        assertEquals(Outcome.UNKNOWN, failure.outcome());
        Cluster.Member next = cluster.leader();
        assertTrue(next.leadingTerm() > term);
        assertEquals(2, next.write("majority"));
        Await.until("the old one leads no more", () -> old.leadingTerm() == 0);
        assertThrows(
                MusterException.class,
                () -> old.node()
                        .group(Cluster.GROUP)
                        .read(io.muster.Consistency.LINEARIZABLE, SHORT, old.journal()::lines));
        long termNow = next.leadingTerm();
        old.gate().cut = false;
        cluster.converge();
        assertEquals(List.of("common", "majority"), old.read());
        assertTrue(cluster.leader().leadingTerm() <= termNow + 1, "the one that came back has disturbed the others");
    }

    @Test
    void stateSurvivesARestartOfAllNodes() {
        Cluster.Member leader = cluster.leader();
        for (int i = 1; i <= 30; i++) {
            leader.write("line " + i);
        }
        cluster.converge();
        ClusterStatus before = leader.status();
        for (int i = 0; i < 3; i++) {
            cluster.kill(i);
        }
        cluster.startFirst(3);
        for (Cluster.Member member : cluster.running()) {
            assertEquals(30, member.read().size());
        }
        assertTrue(cluster.leader().status().term() > before.term());
    }

    @Test
    void statusListsAllMembersOnEveryNode() {
        Cluster.Member leader = cluster.leader();
        leader.write("x");
        cluster.converge();
        cluster.awaitContact();
        for (Cluster.Member member : cluster.running()) {
            assertEquals(3, member.status().members().size());
            assertEquals(leader.id(), member.status().leaderId());
        }
        Cluster.Member silent = cluster.others(leader).get(0);
        silent.gate().cut = true;
        Cluster.Member other = cluster.others(leader).get(1);
        cluster.stop(cluster.indexOf(silent));
        for (Cluster.Member member : List.of(leader, other)) {
            Await.until("unreachable", () -> state(member, silent.id()) == Member.State.UNREACHABLE);
        }
        cluster.start(cluster.indexOf(silent));
        for (Cluster.Member member : List.of(leader, other)) {
            Await.until("in contact again", () -> state(member, silent.id()) == Member.State.SYNCED);
        }
    }

    private static Member.State state(Cluster.Member seenBy, String id) {
        return seenBy.status().members().stream()
                .filter(m -> m.id().equals(id))
                .findFirst()
                .orElseThrow()
                .state();
    }

    @Test
    void blockedStateMachineCausesNoElection() throws Exception {
        Cluster.Member leader = cluster.leader();
        leader.write("first");
        long term = leader.leadingTerm();
        Thread blocked = Thread.ofVirtual().start(() -> leader.write("block"));
        Await.until("the state is blocked", () -> leader.status().applierAgeMillis() > 2_000);
        // Waits, because a busy machine may have stalled the loop for an election timeout.
        assertEquals(term, leader.node().when(Cluster.GROUP).isLeader().get(Timeouts.scale(20), TimeUnit.SECONDS));
        assertEquals("n" + leader.id().substring(1), leader.status().leaderId());
        cluster.running().forEach(m -> m.journal().gate.countDown());
        Await.until("the call has ended", () -> !blocked.isAlive());
        assertEquals(3, leader.write("third"));
    }

    @Test
    void concurrentWritersShareFsyncsAndReplicasConverge() throws InterruptedException {
        Cluster.Member leader = cluster.leader();
        leader.write("warm");
        long forces = forces(leader);
        List<Thread> writers = new ArrayList<>();
        for (int w = 0; w < 64; w++) {
            int writer = w;
            writers.add(Thread.ofVirtual().start(() -> {
                for (int i = 0; i < 50; i++) {
                    leader.write("w" + writer + "-" + i);
                }
            }));
        }
        for (Thread writer : writers) {
            writer.join();
        }
        double each = (double) (forces(leader) - forces) / (64 * 50);
        assertTrue(each <= 0.25, "forces per write: " + each);
        cluster.converge();
        assertEquals(64 * 50 + 1, leader.read().size());
        assertEquals(leader.read(), cluster.others(leader).get(0).read());
    }

    private static long forces(Cluster.Member of) {
        return of.node().metrics().getOrDefault("muster_log_syncs_total", 0L);
    }

    @Test
    void pipelinedCallsKeepTheirOrderAcrossALeaderChange() throws Exception {
        Cluster.Member leader = cluster.leader();
        Cluster.Member caller = cluster.others(leader).get(0);
        caller.write("first");
        List<String> expected = new ArrayList<>(List.of("first"));
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            if (i == 500) {
                cluster.kill(cluster.indexOf(leader));
            }
            expected.add("line " + i);
            answers.add(caller.node()
                    .group(Cluster.GROUP)
                    .submit(("line " + i).getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT)));
        }
        for (CompletableFuture<?> answer : answers) {
            answer.get(Timeouts.scale(30), TimeUnit.SECONDS);
        }
        assertEquals(expected, caller.read());
    }

    @Test
    void unreachableFollowerDoesNotBlockWrites() {
        Cluster.Member leader = cluster.leader();
        leader.write("before");
        Cluster.Member silent = cluster.others(leader).get(0);
        silent.gate().cut = true;
        long term = leader.leadingTerm();
        for (int i = 0; i < 20; i++) {
            leader.write("line " + i);
        }
        assertEquals(21, leader.read().size());
        assertEquals(term, leader.leadingTerm());
        silent.gate().cut = false;
        cluster.converge();
        assertEquals(21, silent.local().size());
        assertEquals(term, leader.leadingTerm());
    }

    @Test
    void readsOnFollowersAppendNoEntriesToTheLog() {
        cluster.awaitNamed();
        Cluster.Member leader = cluster.leader();
        leader.write("x");
        cluster.converge();
        long before = leader.status().lastIndex();
        long elections = leader.status().term();
        for (int i = 0; i < 300; i++) {
            for (Cluster.Member member : cluster.running()) {
                assertEquals(List.of("x"), member.read());
            }
        }
        cluster.converge();
        // A busy machine may cause elections, and every new leader appends one entry.
        elections = leader.status().term() - elections;
        long appended = leader.status().lastIndex() - before;
        assertTrue(appended <= elections, appended + " entries came with " + elections + " elections");
    }
}
