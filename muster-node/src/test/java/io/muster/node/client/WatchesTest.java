package io.muster.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus.Phase;
import io.muster.Conditions;
import io.muster.Member;
import io.muster.MusterConfig;
import io.muster.NoQuorumException;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.node.fixture.Await;
import io.muster.node.threads.NodeEnvironment;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@ScaledTimeout(seconds = 60)
class WatchesTest {
    /** A group view whose values the test sets. */
    private static final class FakeView implements GroupView {
        private volatile @Nullable String leader;
        private volatile long leadingTerm;
        private volatile @Nullable String reason = "MUSTER-0102 nobody leads";
        private volatile long applied;
        private volatile List<Member> members = List.of();

        @Override
        public @Nullable String leader() {
            return leader;
        }

        @Override
        public long leadingTerm() {
            return leadingTerm;
        }

        @Override
        public @Nullable String reason() {
            return reason;
        }

        @Override
        public long applied() {
            return applied;
        }

        @Override
        public List<Member> members() {
            return members;
        }
    }

    private final FakeView view = new FakeView();
    private final Watches watches = new Watches("default", config(), NodeEnvironment.REAL, view);

    private static MusterConfig config() {
        Map<String, String> keys = Map.of("muster.preset", "testing", "muster.node.id", "n1");
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    @Test
    void waitForAConditionThatAlreadyHoldsCompletesImmediately() {
        view.leader = "n2";
        assertEquals("n2", watches.leaderElected().getNow(""));
        assertEquals("n2", watches.isFollower().getNow(""));
        assertEquals("n2", watches.leaderIs("n2").getNow(""));
        assertEquals("MUSTER-0102 nobody leads", watches.offline().getNow(""));
        assertEquals(0, watches.open());
    }

    @Test
    void eachWaitForLeadershipCompletesWhenThisNodeIsNextElected() {
        CompletableFuture<Long> leads = watches.isLeader();
        CompletableFuture<String> ready = watches.online();
        watches.evaluate();
        assertFalse(leads.isDone());
        view.leadingTerm = 7;
        watches.evaluate();
        assertEquals(7, leads.join());
        assertFalse(ready.isDone());
        view.leadingTerm = 0;
        CompletableFuture<Long> again = watches.isLeader();
        watches.evaluate();
        assertFalse(again.isDone());
        view.leadingTerm = 9;
        view.reason = null;
        watches.evaluate();
        assertEquals(9, again.join());
        assertEquals("n1", ready.join());
        assertEquals(0, watches.open());
    }

    @Test
    void waitForALeaderChangeStaysPendingIfTheSameNodeIsReelected() {
        view.leader = "n2";
        CompletableFuture<String> changed = watches.leaderChanged();
        view.leader = null;
        watches.evaluate();
        view.leader = "n2";
        watches.evaluate();
        assertEquals(1, watches.open());
        view.leader = "n3";
        watches.evaluate();
        assertEquals("n3", changed.join());
    }

    @Test
    void waitForAnAppliedIndexCompletesEvenIfTheNodeJumpsPastThatIndex() {
        CompletableFuture<Long> tenth = watches.applied().reaches(10);
        CompletableFuture<Long> committed = watches.committed().reaches(1);
        view.applied = 9;
        watches.evaluate();
        assertFalse(tenth.isDone());
        view.applied = 12;
        watches.evaluate();
        assertEquals(12, tenth.join());
        assertFalse(committed.isDone());
    }

    private static Member member(String id, Member.Role role) {
        return new Member(id, "", role, Member.State.SYNCED, 0, -1, 0, Set.of(), -1);
    }

    /** Evaluates the watches until a future completes, because predicates run on another thread. */
    private void evaluateUntil(CompletableFuture<?> done) {
        Await.until("met", () -> {
            watches.evaluate();
            return done.isDone();
        });
    }

    @Test
    void memberCountConditionCountsOnlyMembersThatMatchItsPredicate() {
        view.members = List.of(member("n1", Member.Role.VOTER), member("n2", Member.Role.LEARNER));
        Conditions.Count voters = watches.members(Member::voter);
        assertEquals(view.members, watches.members(any -> true).atLeast(2).getNow(List.of()), "at once");
        assertEquals(view.members.subList(0, 1), voters.fewerThan(2).getNow(List.of()));
        assertEquals(0, watches.open());

        CompletableFuture<List<Member>> enough = voters.atLeast(2);
        watches.evaluate();
        assertEquals(1, watches.open());
        view.members = List.of(member("n1", Member.Role.VOTER), member("n2", Member.Role.VOTER));
        evaluateUntil(enough);
        assertEquals(view.members, enough.join());
        CompletableFuture<List<Member>> few = voters.fewerThan(1);
        assertFalse(few.isDone());
        view.members = List.of();
        evaluateUntil(few);
        assertEquals(List.of(), few.join());
        watches.evaluate();
        assertEquals(0, watches.open());
        assertThrows(IllegalArgumentException.class, () -> voters.fewerThan(0), "that would never be");
    }

    @Test
    void exceptionFromAMemberPredicateFailsOnlyTheWaitsThatUseThatPredicate() {
        IllegalStateException thrown = new IllegalStateException("a bug of the caller");
        Conditions.Count faulty = watches.members(member -> {
            throw thrown;
        });
        CompletableFuture<List<Member>> later = faulty.atLeast(1);
        CompletableFuture<Long> leads = watches.isLeader();
        view.members = List.of(member("n1", Member.Role.VOTER));
        evaluateUntil(later);
        for (CompletableFuture<?> each : List.of(later, faulty.atLeast(1))) {
            assertEquals(
                    thrown, assertThrows(CompletionException.class, each::join).getCause());
        }
        view.leadingTerm = 7;
        watches.evaluate();
        assertEquals(7, leads.join());
    }

    @Test
    void blockingMemberPredicateDoesNotDelayWaitsForOtherConditions() throws InterruptedException {
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch gate = new CountDownLatch(1);
        AtomicInteger calls = new AtomicInteger();
        CompletableFuture<List<Member>> slow = watches.members(member -> {
                    calls.incrementAndGet();
                    entered.countDown();
                    try {
                        return gate.await(Timeouts.scale(1), TimeUnit.MINUTES);
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                })
                .atLeast(1);
        view.members = List.of(member("n1", Member.Role.VOTER));
        watches.evaluate();
        assertTrue(entered.await(Timeouts.scale(1), TimeUnit.MINUTES));
        CompletableFuture<Long> leads = watches.isLeader();
        view.leadingTerm = 7;
        watches.evaluate();
        watches.evaluate();
        assertEquals(7, leads.join());
        assertEquals(1, calls.get(), "not asked again before it has answered");
        gate.countDown();
        assertEquals(view.members, slow.join());
    }

    @Test
    void cancelledAndTimedOutWatchesAreRemoved() {
        CompletableFuture<Long> cancelled = watches.isLeader();
        CompletableFuture<Long> late = watches.isLeader().orTimeout(1, TimeUnit.MILLISECONDS);
        CompletableFuture<Long> stillWaiting = watches.isLeader();
        cancelled.cancel(false);
        assertThrows(CompletionException.class, late::join);
        watches.evaluate();
        assertEquals(1, watches.open());
        assertFalse(stillWaiting.isDone());
    }

    @Test
    void aNewWaitIsRefusedWhileTooManyArePendingAndAcceptedOnceOneIsCancelled() {
        List<CompletableFuture<Long>> all = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            all.add(watches.isLeader());
        }
        CompletionException refused =
                assertThrows(CompletionException.class, () -> watches.isLeader().join());
        assertInstanceOf(OverloadedException.class, refused.getCause());
        all.get(0).cancel(false);
        watches.evaluate();
        assertFalse(watches.isLeader().isDone());
        assertEquals(10_000, watches.open());
    }

    @Test
    void shutdownCompletesAWaitForTheNodeToGoOfflineAndFailsAWaitForLeadership() {
        view.reason = null;
        CompletableFuture<Long> leads = watches.isLeader();
        CompletableFuture<String> offline = watches.offline();
        view.reason = "MUSTER-0103 this node is stopping";
        watches.close(new NotReadyException(Phase.STOPPED, "stops", null));
        assertEquals("MUSTER-0103 this node is stopping", offline.join(), "that is what it had waited for");
        for (CompletableFuture<Long> each : List.of(leads, watches.isLeader())) {
            CompletionException ended = assertThrows(CompletionException.class, each::join);
            assertInstanceOf(NotReadyException.class, ended.getCause());
        }
        assertEquals(0, watches.open());
    }

    @Test
    void awaitLeaderThrowsNoQuorumOnTimeoutAndNotReadyAfterShutdown() {
        NoQuorumException none =
                assertThrows(NoQuorumException.class, () -> watches.awaitLeader(Duration.ofMillis(20)));
        assertTrue(String.valueOf(none.getMessage()).contains("nobody leads"), none::getMessage);
        watches.evaluate();
        assertEquals(0, watches.open());
        watches.close(new NotReadyException(Phase.STOPPED, "stops", null));
        assertThrows(NotReadyException.class, () -> watches.awaitLeader(Timeouts.minutes(1)));
    }
}
