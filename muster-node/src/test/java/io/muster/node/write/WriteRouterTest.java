package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.CommandTimeoutException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.StorageException;
import io.muster.StorageException.Reason;
import io.muster.apply.entry.Envelope;
import io.muster.node.call.CallFuture;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.NodeSessions;
import io.muster.node.call.RefusalCode;
import io.muster.node.call.RefusalMapper;
import io.muster.node.call.WriteCall;
import io.muster.node.call.WriteGate;
import io.muster.node.fixture.Numbered;
import io.muster.node.fixture.PlainPorts;
import io.muster.node.membership.MembershipCoordinator;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.status.RefusalKind;
import io.muster.wire.Call;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class WriteRouterTest {
    private static final long LEADER = 2;
    private static final long DEADLINE = 10_000_000_000L;

    private PlainPorts node = new PlainPorts(true);
    private WriteQueue queue;
    private int uncommitted;

    private WriteRouter forwarder(long seed) {
        SessionOpener sessions = new SessionOpener(
                0, new NodeSessions(new SplittableRandom(1)), Duration.ofMinutes(10), () -> 0, NodeEnvironment.REAL);
        ProposalBatcher proposals = new ProposalBatcher(
                (kind, envelope) -> Envelope.stamp(envelope, System.currentTimeMillis()),
                envelope -> null,
                input -> {});
        MembershipCoordinator coordinator = new MembershipCoordinator(
                0, node, input -> {}, () -> Assertions.fail("nobody leads here"), proposals::batched, seed);
        queue = new WriteQueue(node, new GroupStateMachine("g", new Numbered()), () -> uncommitted);
        var builds = new CommandCompatibility(node, new Numbered(), null, () -> false);
        WriteRouter calls = new WriteRouter(
                0,
                node,
                new WriteRouter.LocalLog(queue, proposals),
                sessions,
                coordinator.placement(),
                new WriteAdmission(List.of(builds::refusalOfMembers), WriteGate.OPEN, builds),
                seed);
        calls.leaderIs(LEADER, false, 0);
        return calls;
    }

    private WriteCall call(int number) {
        return call(number, true);
    }

    private WriteCall call(int number, boolean forward) {
        CommandId id = new CommandId(77, number);
        byte[] envelope = Envelope.command(id, 0, null, Numbered.command(number));
        return new WriteCall(
                0,
                new WriteCall.Options(EntryKind.COMMAND, envelope, id, null, false, DEADLINE, forward, null),
                new CallFuture<>(NodeEnvironment.REAL),
                new CallLimiter(node.config().limits(), NodeEnvironment.REAL));
    }

    private long sentToken() {
        return ((Call.Propose) node.sent().getLast()).token();
    }

    @Test
    void aReplyToAWriteFromBeforeARestartDoesNotCompleteANewWrite() {
        WriteRouter before = forwarder(1_000);
        before.arrive(call(1), 0);
        long earlier = sentToken();

        WriteRouter restarted = forwarder(5_000_000);
        WriteCall call = call(2);
        restarted.arrive(call, 0);
        restarted.reply(new Call.Reply(0, earlier, Call.Reply.APPLIED, 9, Payload.EMPTY), 1);
        assertFalse(call.settled(), "that answer was for another call");
        restarted.reply(new Call.Reply(0, sentToken(), Call.Reply.APPLIED, 10, Payload.EMPTY), 2);
        assertTrue(call.settled());
        assertEquals(10, call.future.join().index());
    }

    @Test
    void onlyABlockingCallIsRetriedIfTheLeaderHasNoRoomForIt() {
        WriteRouter calls = forwarder(1);
        for (boolean blocking : new boolean[] {false, true}) {
            WriteCall call = call(blocking ? 2 : 1);
            call.blocking = blocking;
            calls.arrive(call, 0);
            var full = RefusalKind.FORWARDED.overload(RefusalCode.FORWARDED_PHRASE, Duration.ofSeconds(1), null);
            calls.reply(RefusalCode.of(full).reply(0, sentToken(), Call.Reply.REFUSED, full.getMessage()), 1);
            calls.tick(DEADLINE / 2);
            assertEquals(blocking, call.underway);
            assertEquals(!blocking, call.settled());
        }
    }

    @Test
    void aRetriedWriteIsProposedBeforeItsSuccessorInTheQueue() {
        WriteRouter calls = forwarder(1);
        calls.leaderIs(1, true, 0);
        WriteCall first = call(1);
        WriteCall second = call(2);
        calls.arrive(first, 1);
        assertTrue(first.underway);
        uncommitted = 1000;
        calls.arrive(second, 2);
        calls.lost(first, 3);
        calls.retryUnblocked(3);
        assertFalse(first.underway || second.underway, "both wait for the log");

        uncommitted = 0;
        queue.release(4);
        assertTrue(first.underway);
        assertFalse(second.underway, "its turn came first, so it must be sent again");
        calls.retryUnblocked(5);
        assertTrue(second.underway);
    }

    /** Waits for the failure, because another thread completes a future that had no waiter. */
    private static Throwable failureOf(WriteCall call) {
        assertTrue(call.settled());
        return assertInstanceOf(
                MusterException.class,
                assertThrows(CompletionException.class, call.future::join).getCause());
    }

    private static Call.Reply full(long token) {
        return refusal(token, new OverloadedException("proposals of the leader", Duration.ofMillis(100), null));
    }

    private static Call.Reply refusal(long token, MusterException why) {
        return RefusalCode.of(why).reply(0, token, Call.Reply.REFUSED, why.getMessage());
    }

    @Test
    void theCodeOfARefusalDecidesWhateverItsWording() {
        WriteRouter calls = forwarder(1);
        WriteCall call = call(1);
        calls.arrive(call, 0);
        calls.reply(RefusalCode.KEYS_FULL.reply(0, sentToken(), Call.Reply.REFUSED, "other words"), 1);
        assertTrue(call.settled(), "the write waits for a retry");
        assertInstanceOf(OverloadedException.class, failureOf(call));
    }

    @Test
    void writeRefusedByAnOverloadedLeaderWaitsOrFailsAsConfigured() {
        WriteRouter retrying = forwarder(1);
        WriteCall waits = call(1);
        retrying.arrive(waits, 0);
        retrying.reply(full(sentToken()), 1);
        assertFalse(waits.settled());

        node = new PlainPorts(true, "muster.limits.when-full", "refuse");
        WriteRouter refusing = forwarder(1);
        WriteCall refused = call(2);
        refusing.arrive(refused, 0);
        refusing.reply(full(sentToken()), 1);
        CompletionException told = assertThrows(CompletionException.class, refused.future::join);
        OverloadedException why = assertInstanceOf(OverloadedException.class, told.getCause());
        assertEquals(Outcome.DEFINITE, why.outcome());

        WriteCall mayCount = call(3);
        refusing.arrive(mayCount, 2);
        refusing.lost(mayCount, 3);
        refusing.retryUnblocked(4);
        refusing.reply(full(sentToken()), 5);
        assertFalse(mayCount.settled(), "its first attempt may be in a log, so nothing definite can be said");
    }

    /** Guards against: a call that was never attempted reports a missing quorum instead of the full disk. */
    @Test
    void aWriteQueuedBehindOneRefusedForOverloadAlsoFailsAsOverloaded() {
        WriteRouter calls = forwarder(1);
        WriteCall first = call(1);
        WriteCall behind = call(2);
        calls.arrive(first, 0);
        calls.reply(full(sentToken()), 1);
        calls.arrive(behind, 2);
        calls.tick(DEADLINE);
        CompletionException told = assertThrows(CompletionException.class, behind.future::join);
        OverloadedException why = assertInstanceOf(OverloadedException.class, told.getCause());
        assertEquals(behind.id, why.commandId().orElseThrow());
        assertFalse(why.getMessage().contains(first.id.toString()), why::getMessage);
    }

    /** The next leader may apply the entry, so a caller that retried after a definite failure would write twice. */
    @Test
    void failedWriteThatMayBeInTheLogReportsAnUnknownOutcome() {
        WriteRouter calls = forwarder(1);
        calls.leaderIs(1, true, 0);
        WriteCall here = call(1, false);
        calls.arrive(here, 0);
        calls.lost(here, 1);
        calls.leaderIs(LEADER, false, 2);
        calls.retryUnblocked(2);
        CompletionException told = assertThrows(CompletionException.class, here.future::join);
        assertInstanceOf(CommandTimeoutException.class, told.getCause());

        WriteCall never = call(2, false);
        calls.arrive(never, 3);
        told = assertThrows(CompletionException.class, never.future::join);
        assertInstanceOf(NotLeaderException.class, told.getCause());

        WriteCall sent = call(3);
        calls.arrive(sent, 4);
        calls.lost(sent, 5);
        calls.retryUnblocked(5);
        MusterException tooLarge = RefusalMapper.tooLarge(9, 8, null);
        calls.reply(refusal(sentToken(), tooLarge), 6);
        told = assertThrows(CompletionException.class, sent.future::join);
        assertInstanceOf(CommandTimeoutException.class, told.getCause());
    }

    /** With three full disks the leadership rotates, but the caller must learn the real cause. */
    @Test
    void writeRefusedForAFullDiskReportsThatCauseAtItsTimeoutDespiteALeaderChange() {
        WriteRouter calls = forwarder(1);
        WriteCall call = call(1);
        calls.arrive(call, 0);
        calls.reply(refusal(sentToken(), new StorageException(Reason.DISK_FULL, Outcome.DEFINITE, "full", null)), 1);
        calls.tick(DEADLINE / 2);
        calls.reply(refusal(sentToken(), new NoQuorumException("handed over", Duration.ofSeconds(1), null)), 2);
        calls.tick(DEADLINE);
        CompletionException told = assertThrows(CompletionException.class, call.future::join);
        assertEquals(
                Reason.DISK_FULL,
                assertInstanceOf(StorageException.class, told.getCause()).reason());
    }

    @Test
    void aStorageFailureOfTheLeaderIsNotReportedToWritesSubmittedLater() {
        WriteRouter calls = forwarder(1);
        WriteCall first = call(1);
        WriteCall behind = call(2);
        WriteCall later = call(3);
        calls.arrive(first, 0);
        calls.leaderIs(0, false, 1);
        calls.arrive(behind, 2);
        calls.reply(refusal(sentToken(), new StorageException(Reason.DISK_FULL, Outcome.DEFINITE, "full", null)), 3);
        calls.tick(DEADLINE / 2);
        calls.arrive(later, DEADLINE / 2);
        calls.tick(DEADLINE);
        assertInstanceOf(StorageException.class, failureOf(first));
        StorageException told = assertInstanceOf(StorageException.class, failureOf(behind));
        assertEquals(behind.id, told.commandId().orElseThrow());
        assertInstanceOf(NoQuorumException.class, failureOf(later));
    }

    /** New commands are refused for the whole rolling upgrade, which may take long. */
    @Test
    void aCommandThatSomeMemberCannotApplyFailsWithoutBlockingLaterWrites() {
        node.meets(3, false, 1);
        WriteRouter calls = forwarder(1);
        calls.leaderIs(1, true, 0);
        WriteCall fresh = call(2);
        WriteCall known = call(1);
        calls.arrive(fresh, 0);
        calls.arrive(known, 0);
        CompletionException told = assertThrows(CompletionException.class, fresh.future::join);
        NotReadyException why = assertInstanceOf(NotReadyException.class, told.getCause());
        assertEquals(Outcome.DEFINITE, why.outcome());
        assertEquals(NotReadyException.class, why.getClass());
        assertTrue(known.underway);

        WriteRouter elsewhere = forwarder(1);
        WriteCall sent = call(2);
        elsewhere.arrive(sent, 0);
        elsewhere.reply(refusal(sentToken(), CommandCompatibility.lacks("n3", "command 2", null)), 1);
        assertTrue(sent.settled(), "another leader has said so");
    }
}
