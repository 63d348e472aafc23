package io.muster.node.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.node.fixture.Await;
import io.muster.node.threads.NodeEnvironment;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@ScaledTimeout(seconds = 60)
class CallLimiterTest {
    private static final CommandId ID = new CommandId(1, 1);

    private static CallLimiter limiter(int queue, long bytes) {
        return limiter(queue, bytes, true);
    }

    private static CallLimiter limiter(int queue, long bytes, boolean waits) {
        return new CallLimiter(
                new MusterConfig.Limits(1 << 20, 2 << 20, bytes, queue, waits, 10, 10, Duration.ofSeconds(5)),
                NodeEnvironment.REAL);
    }

    private static long soon() {
        return System.nanoTime() + Timeouts.seconds(40).toNanos();
    }

    /** Starts a caller that waits for capacity, and returns the result of its {@code enter}. */
    private static CompletableFuture<Optional<MusterException>> waiter(CallLimiter limiter, int size) {
        CompletableFuture<Optional<MusterException>> answer = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> answer.complete(Optional.ofNullable(limiter.enter(size, ID, soon()))));
        return answer;
    }

    @Test
    void aCallOverTheCountOrByteLimitIsRejectedWithAnErrorThatNamesTheLimit() {
        CallLimiter limiter = limiter(2, 100);
        assertNull(limiter.enter(60, ID));
        OverloadedException bytes = assertInstanceOf(OverloadedException.class, limiter.enter(41, ID));
        assertEquals("muster.limits.inflight-bytes=100", bytes.limit());
        assertEquals(Outcome.DEFINITE, bytes.outcome());
        assertEquals(ID, bytes.commandId().orElseThrow());
        assertNull(limiter.enter(40, ID));
        OverloadedException number = assertInstanceOf(OverloadedException.class, limiter.enter(0, ID));
        assertEquals("muster.limits.queue=2", number.limit());
        assertEquals(2, limiter.refused());
        limiter.leave(60);
        limiter.leave(40);
        assertEquals(0, limiter.calls());
        assertEquals(0, limiter.bytes());
    }

    @Test
    void callLargerThanTheByteLimitRunsOnlyWithNoOtherCallInFlight() {
        CallLimiter limiter = limiter(10, 100);
        assertNull(limiter.enter(500, ID));
        assertInstanceOf(OverloadedException.class, limiter.enter(1, ID));
        limiter.leave(500);
        assertNull(limiter.enter(1, ID));
    }

    @Test
    void waitingCallIsAdmittedWhenCapacityIsReleased() {
        CallLimiter limiter = limiter(1, 100);
        assertNull(limiter.enter(10, ID));
        CompletableFuture<Optional<MusterException>> waiter = waiter(limiter, 10);
        Await.until("it waits", () -> limiter.waiting() == 1);
        limiter.leave(10);
        assertEquals(Optional.empty(), waiter.join());
        assertEquals(1, limiter.calls());
        assertEquals(0, limiter.refused());
    }

    @Test
    void aCallOverTheLimitIsRejectedWithARetryDelayIfWaitingIsDisabled() {
        CallLimiter limiter = limiter(1, 100, false);
        assertNull(limiter.enter(10, ID, soon()));
        OverloadedException refused = assertInstanceOf(OverloadedException.class, limiter.enter(10, ID, soon()));
        assertEquals(Duration.ofMillis(100), refused.retryAfter().orElseThrow());
        assertEquals(1, limiter.refused());
        assertEquals(0, limiter.waiting());
        limiter.leave(10);
        assertNull(limiter.enter(10, ID, soon()));
    }

    private static CallLimiter counting(int queue, long bytes, AtomicInteger sleeps) {
        NodeEnvironment environment = (NodeEnvironment) Proxy.newProxyInstance(
                NodeEnvironment.class.getClassLoader(),
                new Class<?>[] {NodeEnvironment.class},
                (proxy, method, arguments) -> {
                    sleeps.addAndGet(method.getName().equals("await") ? 1 : 0);
                    return method.invoke(NodeEnvironment.REAL, arguments);
                });
        return new CallLimiter(
                new MusterConfig.Limits(1 << 20, 2 << 20, bytes, queue, true, 10, 10, Duration.ofSeconds(5)),
                environment);
    }

    @Test
    void aFreeSlotDoesNotWakeEveryWaitingCaller() {
        AtomicInteger sleeps = new AtomicInteger();
        CallLimiter limiter = counting(40, 1000, sleeps);
        IntStream.range(0, 40).forEach(i -> assertNull(limiter.enter(1, ID)));
        var waiters = IntStream.range(0, 40).mapToObj(i -> waiter(limiter, 1)).toList();
        Await.until("all wait", () -> sleeps.get() >= 40);
        for (int i = 0; i < 40; i++) {
            limiter.leave(1);
            Await.until("the slot is taken", () -> limiter.calls() == 40);
        }
        waiters.forEach(waiter -> assertEquals(Optional.empty(), waiter.join()));
        assertTrue(sleeps.get() <= 3 * 40, sleeps::toString);
    }

    @Test
    void aSmallCallPassesALargeOneThatWaitsForBytes() {
        AtomicInteger sleeps = new AtomicInteger();
        CallLimiter limiter = counting(10, 100, sleeps);
        assertNull(limiter.enter(90, ID));
        assertNull(limiter.enter(10, ID));
        var large = waiter(limiter, 50);
        Await.until("it waits", () -> sleeps.get() >= 1);
        var small = waiter(limiter, 10);
        Await.until("both wait", () -> sleeps.get() >= 2);
        limiter.leave(10);
        assertEquals(
                Optional.empty(),
                small.orTimeout(Timeouts.scale(10), TimeUnit.SECONDS).join());
        limiter.leave(90);
        assertEquals(Optional.empty(), large.join());
    }

    @Test
    void waitForCapacityEndsAtTheDeadline() {
        CallLimiter limiter = limiter(1, 100);
        assertNull(limiter.enter(10, ID));
        assertInstanceOf(OverloadedException.class, limiter.enter(10, ID, System.nanoTime() + 1_000_000));
        assertEquals(1, limiter.refused());
        assertEquals(0, limiter.waiting());
    }

    @Test
    void interruptEndsTheWaitForCapacityAndKeepsTheInterruptFlag() throws InterruptedException {
        CallLimiter limiter = limiter(1, 100);
        assertNull(limiter.enter(10, ID));
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread waiting = Thread.ofVirtual().start(() -> {
            MusterException said = limiter.enter(10, ID, soon());
            interrupted.complete(said instanceof OverloadedException
                    && Thread.currentThread().isInterrupted());
        });
        Await.until("it waits", () -> limiter.waiting() == 1);
        waiting.interrupt();
        waiting.join();
        assertEquals(true, interrupted.join());
    }

    @Test
    void aCallIsRejectedIfTooManyCallersAlreadyWaitForCapacity() {
        CallLimiter limiter = limiter(2, 1000);
        assertNull(limiter.enter(1, ID));
        assertNull(limiter.enter(1, ID));
        List<CompletableFuture<Optional<MusterException>>> waiters = new ArrayList<>();
        waiters.add(waiter(limiter, 1));
        waiters.add(waiter(limiter, 1));
        Await.until("two wait", () -> limiter.waiting() == 2);
        assertInstanceOf(OverloadedException.class, limiter.enter(1, ID, soon()));
        limiter.leave(1);
        limiter.leave(1);
        waiters.forEach(waiter -> assertEquals(Optional.empty(), waiter.join()));
    }

    @Test
    void shutdownFailsWaitingAndNewCallsWithTheSuppliedException() {
        CallLimiter limiter = limiter(1, 100);
        assertNull(limiter.enter(10, ID));
        CompletableFuture<Optional<MusterException>> waiter = waiter(limiter, 10);
        Await.until("it waits", () -> limiter.waiting() == 1);
        limiter.shut(id -> new NotReadyException(Phase.STOPPING, "stops", id));
        NotReadyException said =
                assertInstanceOf(NotReadyException.class, waiter.join().orElseThrow());
        assertEquals(ID, said.commandId().orElseThrow());
        assertInstanceOf(NotReadyException.class, limiter.enter(0, null));
    }

    @Test
    @Tag("S22")
    void competingCallersAllFinishAndLeaveNoCapacityReserved() {
        CallLimiter limiter = limiter(3, 25);
        List<CompletableFuture<?>> callers = new ArrayList<>();
        // Exactly as many callers as may run or wait, so that a lost wake-up shows as a hang.
        for (int i = 0; i < 6; i++) {
            int size = 5 * (i % 3) + 1;
            callers.add(CompletableFuture.runAsync(
                    () -> {
                        for (int round = 0; round < 2_000; round++) {
                            MusterException refusal = limiter.enter(size, ID, soon());
                            if (refusal instanceof OverloadedException) {
                                round--; // Too many callers were waiting, so this one retries.
                                continue;
                            }
                            assertNull(refusal);
                            limiter.leave(size);
                        }
                    },
                    task -> Thread.ofVirtual().start(task)));
        }
        callers.forEach(CompletableFuture::join);
        assertEquals(0, limiter.calls());
        assertEquals(0, limiter.bytes());
        assertEquals(0, limiter.waiting());
    }
}
