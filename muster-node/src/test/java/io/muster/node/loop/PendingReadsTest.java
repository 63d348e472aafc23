package io.muster.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus.Phase;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.ReadTimeoutException;
import io.muster.node.call.CallFuture;
import io.muster.node.call.ReadCall;
import io.muster.node.fixture.PlainPorts;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Input;
import io.muster.raft.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PendingReadsTest {
    private static final long SEED = 1_000;
    private static final long DEADLINE = 10_000_000_000L;
    private static final long APPLIED = 5;
    private static final long COMMITTED = 6;

    private final List<Long> asked = new ArrayList<>();
    private final List<Long> admitted = new ArrayList<>();
    private final List<Boolean> byLease = new ArrayList<>();
    private final ReadLeases readLeases = new ReadLeases();
    private final PendingReads gate = new PendingReads(
            new PlainPorts(false), SEED, input -> ask((Input.ReadAsked) input), admitted::add, readLeases);

    private void ask(Input.ReadAsked question) {
        asked.add(question.read());
        byLease.add(question.lease());
    }

    private ReadCall arrive() {
        return arrive(ReadCall.Need.QUORUM, 0);
    }

    private ReadCall arrive(ReadCall.Need need, long index) {
        ReadCall call = new ReadCall(0, need, index, new CallFuture<>(NodeEnvironment.REAL), DEADLINE);
        gate.arrive(call, APPLIED, COMMITTED);
        return call;
    }

    private static MusterException failure(ReadCall call) {
        CompletionException thrown = assertThrows(CompletionException.class, call.mayRun::join);
        MusterException failure = assertInstanceOf(MusterException.class, thrown.getCause());
        assertEquals(Outcome.DEFINITE, failure.outcome());
        return failure;
    }

    @Test
    void readsThatArriveTogetherShareOneReadIndexRequest() {
        ReadCall a = arrive();
        ReadCall b = arrive();
        gate.sendRequests(0);
        assertEquals(1, asked.size());
        gate.answered(asked.get(0), 5, 5);
        assertEquals(List.of(5L), admitted);
        assertTrue(a.mayRun.settled());
        assertTrue(b.mayRun.settled());
        gate.sendRequests(0);
        assertEquals(1, asked.size());
    }

    @Test
    @Tag("RD2")
    void aReadDoesNotUseAReadIndexRequestSentBeforeItArrived() {
        ReadCall early = arrive();
        gate.sendRequests(0);
        ReadCall late = arrive();
        gate.sendRequests(0);
        assertEquals(1, asked.size());
        gate.answered(asked.get(0), 5, 5);
        assertTrue(early.mayRun.settled());
        assertFalse(late.mayRun.settled());
        gate.sendRequests(0);
        assertEquals(2, asked.size());
        gate.answered(asked.get(0), 9, 9);
        assertFalse(late.mayRun.settled(), "an answer to a question from before it came says nothing");
        gate.answered(asked.get(1), 9, 9);
        assertTrue(late.mayRun.settled());
    }

    @Test
    @Tag("RD2")
    void unansweredReadIndexRequestIsRepeatedWithANewId() {
        ReadCall call = arrive();
        gate.sendRequests(0);
        gate.sendRequests(1);
        assertEquals(1, asked.size());
        gate.sendRequests(200_000_000);
        assertEquals(2, asked.size());
        assertTrue(asked.get(1) > asked.get(0));
        gate.answered(asked.get(0), 5, 5);
        assertTrue(call.mayRun.settled(), "the first question was asked after the read came too");
    }

    @Test
    @Tag("RD3")
    void aConfirmedReadWaitsUntilItsIndexIsApplied() {
        ReadCall call = arrive();
        gate.sendRequests(0);
        gate.answered(asked.get(0), 7, 5);
        gate.applied(6);
        assertFalse(call.mayRun.settled());
        gate.applied(7);
        assertTrue(call.mayRun.settled());
    }

    @Test
    void timedOutReadReportsThatNoQuorumConfirmedIt() {
        gate.leaderIs(2, 0);
        ReadCall call = arrive();
        gate.sendRequests(0);
        gate.tick(DEADLINE - 1);
        assertFalse(call.mayRun.settled());
        gate.tick(DEADLINE);
        assertTrue(String.valueOf(failure(call).getMessage()).contains("the quorum has not confirmed it"));
    }

    @Test
    void timedOutReadReportsTheUnappliedLogIndexThatItWaitedFor() {
        gate.leaderIs(2, 0);
        ReadCall call = arrive();
        gate.sendRequests(0);
        gate.answered(asked.get(0), 7, 5);
        gate.tick(DEADLINE);
        MusterException failure = failure(call);
        assertInstanceOf(ReadTimeoutException.class, failure);
        assertTrue(String.valueOf(failure.getMessage()).contains("index 7"), failure::toString);
        gate.applied(7);
    }

    @Test
    void timedOutReadReportsWhetherALeaderOrAQuorumWasMissing() {
        ReadCall withoutQuorum = arrive();
        gate.sendRequests(0);
        gate.tick(DEADLINE);
        assertInstanceOf(NoQuorumException.class, failure(withoutQuorum));

        gate.leaderIs(2, 0);
        ReadCall alone = arrive();
        gate.sendRequests(0);
        gate.refused(asked.get(1), new Refusal.NoQuorum(1, 2), 0);
        gate.tick(DEADLINE);
        assertTrue(String.valueOf(failure(alone).getMessage()).contains("reaches 1 voters and needs 2"));
    }

    @Test
    void refusedReadIndexRequestIsRetriedAfterADelayOrWhenALeaderAppears() {
        arrive();
        gate.sendRequests(0);
        gate.refused(asked.get(0), new Refusal.NotLeader(0), 0);
        gate.sendRequests(0);
        assertEquals(1, asked.size());
        gate.sendRequests(10_000_000);
        assertEquals(2, asked.size());
        gate.refused(asked.get(1), new Refusal.NotLeader(0), 10_000_000);
        gate.leaderIs(3, 10_000_001);
        gate.sendRequests(10_000_001);
        assertEquals(3, asked.size());
    }

    @Test
    void leaseReadsAndLinearizableReadsDoNotShareAReadIndexRequest() {
        ReadCall sure = arrive();
        ReadCall cheap = arrive(ReadCall.Need.LEADER, 0);
        gate.sendRequests(0);
        assertEquals(List.of(false, true), byLease);
        gate.answered(asked.get(1), 5, 5);
        assertTrue(cheap.mayRun.settled());
        assertFalse(sure.mayRun.settled(), "the word of a leader is not enough for it");
        gate.answered(asked.get(0), 5, 5);
        assertTrue(sure.mayRun.settled());
    }

    @Test
    void readThatWaitsForAGivenLogIndexSendsNoReadIndexRequest() {
        ReadCall there = arrive(ReadCall.Need.INDEX, APPLIED);
        ReadCall far = arrive(ReadCall.Need.INDEX, 9);
        ReadCall near = arrive(ReadCall.Need.INDEX, 7);
        assertTrue(there.mayRun.settled());
        gate.sendRequests(0);
        assertEquals(List.of(), asked);
        gate.applied(8);
        assertTrue(near.mayRun.settled());
        assertFalse(far.mayRun.settled());
        gate.tick(DEADLINE);
        assertTrue(String.valueOf(failure(far).getMessage()).contains("index 9"));
        assertEquals(List.of(), admitted, "nobody has confirmed anything");
    }

    @Test
    void sessionReadAsksTheLeaderOnlyIfItNeedsAnEntryBeyondTheLocalCommitIndex() {
        ReadCall there = arrive(ReadCall.Need.SEEN, APPLIED);
        ReadCall underway = arrive(ReadCall.Need.SEEN, COMMITTED);
        gate.sendRequests(0);
        assertTrue(there.mayRun.settled());
        assertEquals(List.of(), asked);
        ReadCall ahead = arrive(ReadCall.Need.SEEN, COMMITTED + 1);
        gate.sendRequests(0);
        assertEquals(List.of(false), byLease);
        gate.applied(COMMITTED);
        assertTrue(underway.mayRun.settled());
        assertFalse(ahead.mayRun.settled());
        gate.answered(asked.get(0), COMMITTED, COMMITTED);
        assertTrue(ahead.mayRun.settled(), "its caller will see that it was made up");
    }

    @Test
    @Tag("RD6")
    void ageOfTheLocalStateIsMeasuredFromWhenTheReadIndexWasRequested() {
        assertFalse(readLeases.known());
        arrive();
        gate.sendRequests(1_000);
        gate.answered(asked.get(0), 7, 5);
        assertFalse(readLeases.known(), "not before index 7 is applied");
        gate.applied(7);
        assertTrue(readLeases.known());
        assertEquals(1_000, readLeases.caughtUpAt());
    }

    @Test
    @Tag("L5")
    void closeFailsPendingReadsWhetherUnsentUnconfirmedOrConfirmed() {
        ReadCall confirmed = arrive();
        gate.sendRequests(0);
        gate.answered(asked.get(0), 7, 5);
        ReadCall asking = arrive();
        gate.sendRequests(0);
        ReadCall fresh = arrive();
        gate.close(new NotReadyException(Phase.STOPPING, "stops", null));
        for (ReadCall call : List.of(confirmed, asking, fresh)) {
            assertInstanceOf(NotReadyException.class, failure(call));
        }
    }
}
