package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.ReadTimeoutException;
import io.muster.WriteOptions;
import io.muster.node.call.NodeSession;
import io.muster.node.call.NodeSessions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.write.SessionOpener;
import io.muster.raft.EntryKind;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.wire.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every call completes with an accurate outcome, however the node fails. */
@Tag("L5")
@ScaledTimeout(seconds = 120)
@Tag("deep")
class CallsEndTest extends WithCluster {
    /** A timeout longer than any test, so that no call can complete merely by timing out. */
    private static final Duration LONG = Duration.ofMinutes(10);

    private static CompletableFuture<CommandResult> submit(Cluster.Member node, String line) {
        return node.node().group(Cluster.GROUP).submit(line.getBytes(StandardCharsets.UTF_8), WriteOptions.of(LONG));
    }

    private static CompletableFuture<List<String>> read(Cluster.Member node) {
        return CompletableFuture.supplyAsync(
                () -> node.node().group(Cluster.GROUP).read(Consistency.LINEARIZABLE, LONG, node.journal()::lines),
                task -> Thread.ofVirtual().start(task));
    }

    private static List<CompletableFuture<?>> pending(Cluster.Member node, int count) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(submit(node, "pending " + i));
            calls.add(read(node));
        }
        return calls;
    }

    private static List<MusterException> failures(List<CompletableFuture<?>> calls) {
        Await.until("every call has ended", () -> calls.stream().allMatch(CompletableFuture::isDone));
        List<MusterException> failures = new ArrayList<>();
        for (CompletableFuture<?> call : calls) {
            if (call.isCompletedExceptionally()) {
                CompletionException thrown = assertThrows(CompletionException.class, call::join);
                failures.add(assertInstanceOf(MusterException.class, thrown.getCause()));
            }
        }
        return failures;
    }

    private Cluster.Member loneLeader() {
        cluster = Cluster.started(directory, 3);
        Cluster.Member leader = cluster.leader();
        leader.write("before");
        for (Cluster.Member other : cluster.others(leader)) {
            cluster.stop(cluster.indexOf(other));
        }
        return leader;
    }

    @Test
    void stoppingANodeFailsTheCallsThatAreWaitingForAQuorum() {
        Cluster.Member leader = loneLeader();
        List<CompletableFuture<?>> calls = pending(leader, 20);
        cluster.stop(cluster.indexOf(leader));
        assertEquals(40, failures(calls).size());
    }

    @Test
    void eventLoopFailureFailsCallsThatWaitForAQuorum() {
        Cluster.Member leader = loneLeader();
        List<CompletableFuture<?>> calls = pending(leader, 20);
        leader.gate().dies = true;
        leader.gate().wakeup();
        assertEquals(40, failures(calls).size());
    }

    @Test
    void aFatalStateMachineErrorFailsAllLaterWrites() {
        cluster = Cluster.started(directory, 1);
        Cluster.Member node = cluster.leader();
        node.write("before");
        CompletableFuture<CommandResult> deadly = submit(node, "die");
        List<CompletableFuture<?>> calls = pending(node, 20);
        failures(List.of(deadly)).forEach(e -> assertEquals(Outcome.UNKNOWN, e.outcome()));
        // A read may have completed before that command.
        assertTrue(failures(calls).size() >= 20);
        assertEquals(List.of("before"), node.journal().lines());
    }

    @Test
    void stoppingANodeFailsPendingCallsEvenWhileTheStateMachineIsBlocked() {
        cluster = Cluster.started(directory, 1);
        Cluster.Member node = cluster.leader();
        CompletableFuture<CommandResult> stuck = submit(node, "block");
        Await.until(
                "the state is blocked",
                () -> node.journal().blocked() && node.status().applierAgeMillis() > 20);
        List<CompletableFuture<?>> calls = pending(node, 10);
        cluster.stop(0);
        node.journal().gate.countDown();
        assertEquals(20, failures(calls).size());
        failures(List.of(stuck)).forEach(e -> assertEquals(Outcome.UNKNOWN, e.outcome()));
    }

    @Test
    void pendingCallsAreRetriedOnTheNextLeader() {
        cluster = Cluster.started(directory, 3);
        Cluster.Member old = cluster.leader();
        old.write("before");
        old.gate().cut = true;
        List<CompletableFuture<?>> calls = pending(old, 10);
        Await.until("it leads no more", () -> old.leadingTerm() == 0);
        old.gate().cut = false;
        assertEquals(List.of(), failures(calls));
        cluster.converge();
        List<String> lines = old.read();
        for (int i = 0; i < 10; i++) {
            String line = "pending " + i;
            assertEquals(1, lines.stream().filter(line::equals).count(), line);
        }
    }

    /** Guards against: a lost reply blocks all later writes of that node. */
    @Test
    void theRequestToOpenADeduplicationSessionIsRetriedIfItsReplyIsLost() {
        cluster = Cluster.started(directory, 3);
        Cluster.Member leader = cluster.leader();
        Cluster.Member follower = cluster.others(leader).get(0);
        AtomicInteger lost = new AtomicInteger();
        leader.gate().loses = call -> call instanceof Call.Reply && lost.incrementAndGet() == 1;
        assertEquals(1, follower.write("first", WriteOptions.of(Cluster.TIMEOUT)));
        assertTrue(lost.get() >= 2);
    }

    @Test
    void aLostRequestToOpenADeduplicationSessionIsRetried() {
        cluster = Cluster.started(directory, 3);
        Cluster.Member leader = cluster.leader();
        Cluster.Member follower = cluster.others(leader).get(0);
        AtomicInteger lost = new AtomicInteger();
        follower.gate().loses = call -> call instanceof Call.Propose propose
                && propose.entryKind() == EntryKind.SESSION.code()
                && lost.incrementAndGet() == 1;
        assertEquals(1, follower.write("first"));
        assertTrue(lost.get() >= 2, "the first request was lost, and another followed");
    }

    @Test
    void aReadGivesUpAtItsDeadlineWhileACommandIsBeingApplied() {
        cluster = Cluster.started(directory, 1);
        Cluster.Member node = cluster.leader();
        CompletableFuture<CommandResult> stuck = submit(node, "block");
        Await.until(
                "the state is blocked",
                () -> node.journal().blocked() && node.status().applierAgeMillis() > 20);
        for (Consistency level : List.of(Consistency.LOCAL, Consistency.LINEARIZABLE)) {
            MusterException late = assertThrows(
                    MusterException.class,
                    () -> node.node().group(Cluster.GROUP).read(level, Duration.ofMillis(50), node.journal()::lines));
            assertInstanceOf(ReadTimeoutException.class, late);
        }
        node.journal().gate.countDown();
        assertEquals(List.of(), failures(List.of(stuck)));
    }

    @Test
    void fullQueueMakesABlockingWriteWaitButRefusesAnAsyncWrite() {
        cluster = Cluster.of(directory, 1).with("muster.limits.queue", "2");
        Cluster.Member node = cluster.start(0);
        node.write("before");
        List<CompletableFuture<?>> calls = new ArrayList<>(List.of(submit(node, "block"), submit(node, "second")));
        Await.until(
                "the state is blocked",
                () -> node.journal().blocked() && node.status().applierAgeMillis() > 20);
        MusterException full = failures(List.of(submit(node, "refused"))).get(0);
        assertEquals("MUSTER-0104", full.code());
        calls.add(CompletableFuture.supplyAsync(
                () -> node.node()
                        .group(Cluster.GROUP)
                        .call("third".getBytes(StandardCharsets.UTF_8), WriteOptions.of(LONG)),
                task -> Thread.ofVirtual().start(task)));
        node.journal().gate.countDown();
        assertEquals(List.of(), failures(calls));
        assertEquals(List.of("before", "block", "second", "third"), node.read());
    }

    @Test
    void anExchangedIdLetsTheReplicasDropTheLaterResults() {
        NodeSessions sessions = new NodeSessions(new java.util.SplittableRandom(2));
        NodeSession session = sessions.current();
        CommandId id = sessions.allocateAndClaim().id();
        sessions.exchangeId(session, id, new OverloadedException("a limit", Duration.ZERO, id), LONG, 0);
        for (int i = 0; i < 1_000; i++) {
            session.resolve(sessions.allocateAndClaim().id().sequence());
        }
        session.advance();
        assertEquals(1_002 - NodeSession.KEPT, session.ackBelow());
    }

    @Test
    void commandIdOfARefusedWriteStaysReservedForARetryAndIsReleasedLater() {
        NodeSessions sessions = new NodeSessions(new java.util.SplittableRandom(2));
        NodeSession session = sessions.current();
        NodeSessions.Allocation refused = sessions.allocate();
        sessions.refused(session, refused.id(), true);
        SessionOpener opener = new SessionOpener(0, sessions, Duration.ofMinutes(10), () -> 0, NodeEnvironment.REAL);
        NodeSessions.Allocation forGood = sessions.allocate();
        sessions.refused(session, forGood.id(), false);
        for (int i = 0; i < NodeSession.KEPT; i++) {
            sessions.allocate();
        }
        opener.tick(0);
        assertEquals(refused.id().sequence(), session.ackBelow(), "its caller may repeat it");
        opener.tick(Duration.ofMinutes(1).toNanos());
        assertEquals(forGood.id().sequence() + 1, session.ackBelow());
    }

    @Test
    void malformedCommandsAreRejectedWithoutHaltingAnyNode() {
        cluster = Cluster.started(directory, 3);
        cluster.awaitNamed();
        Cluster.Member leader = cluster.leader();
        leader.write("before");
        for (Cluster.Member node : cluster.running()) {
            cluster.converge();
            long last = leader.status().lastIndex();
            CommandRejectedException beforeAppend =
                    assertThrows(CommandRejectedException.class, () -> node.write("fault"));
            assertEquals(CommandRejectedException.Reason.NOT_ENCODABLE, beforeAppend.reason());
            assertEquals(last, leader.status().lastIndex());
            CommandId id = node.node().group(Cluster.GROUP).newCommand();
            WriteOptions options = WriteOptions.of(Cluster.TIMEOUT).withCommandId(id);
            for (int i = 0; i < 2; i++) {
                CommandRejectedException log =
                        assertThrows(CommandRejectedException.class, () -> node.write("reject", options));
                assertEquals(CommandRejectedException.Reason.NOT_ENCODABLE, log.reason());
                assertEquals(Outcome.DEFINITE, log.outcome());
                assertEquals(id, log.commandId().orElseThrow());
            }
        }
        leader.write("after");
        cluster.converge();
        assertEquals(List.of("before", "after"), leader.read());
    }

    @Test
    void writeWithoutALeaderTimesOutWithNoQuorum() {
        cluster = Cluster.of(directory, 3).formed(3);
        Cluster.Member alone = cluster.start(0);
        assertThrows(NoQuorumException.class, () -> alone.write("x", WriteOptions.of(Duration.ofMillis(200))));
    }
}
