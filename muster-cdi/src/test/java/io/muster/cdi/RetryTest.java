package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplicationFailedException;
import io.muster.CallInterruptedException;
import io.muster.CommandTimeoutException;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.ReadTimeoutException;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write whose outcome is not known, and every way to repeat it: the write is applied once. */
@Tag("slow")
class RetryTest {
    private static final Duration SOON = Duration.ofMillis(400);
    /** Holds applies back, so that callers give up while their command is in the log. */
    private static final Semaphore GATE = new Semaphore(0);

    private static final List<MusterException> CAUGHT = new ArrayList<>();

    private static Container container;
    private static Slow slow;
    private int before;

    /** Binding of an interceptor that retries. */
    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Retries {}

    /** As a retry of fault tolerance does; opens the gate before it tries again. */
    @Retries
    @Interceptor
    @Priority(Interceptor.Priority.PLATFORM_AFTER + 10)
    public static class Retrying {
        @AroundInvoke
        @Nullable
        Object around(InvocationContext call) throws Exception {
            try {
                return call.proceed();
            } catch (MusterException e) {
                CAUGHT.add(e);
                // what a timeout of fault tolerance does with the interrupt that it has sent
                Thread.interrupted();
                GATE.release(10);
                if (call.getParameters()[0] instanceof String) {
                    call.setParameters(new Object[] {"too large".repeat(1 << 20)});
                }
                return call.proceed();
            }
        }
    }

    /** Binding of an interceptor that goes on on another thread. */
    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Elsewhere {}

    @Elsewhere
    @Interceptor
    @Priority(Interceptor.Priority.PLATFORM_AFTER + 10)
    public static class OtherThread {
        @AroundInvoke
        @Nullable
        Object around(InvocationContext call) throws Exception {
            CompletableFuture<Object> answer = new CompletableFuture<>();
            Thread.ofVirtual().start(() -> {
                try {
                    answer.complete(call.proceed());
                } catch (Exception e) {
                    answer.completeExceptionally(e);
                }
            });
            return answer.get(Timeouts.scale(10), TimeUnit.SECONDS);
        }
    }

    /** Binding of an interceptor that waits for no answer before it tries again. */
    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Impatient {}

    @Impatient
    @Interceptor
    @Priority(Interceptor.Priority.PLATFORM_AFTER + 10)
    public static class Overtaking {
        @AroundInvoke
        @Nullable
        Object around(InvocationContext call) throws Exception {
            call.proceed();
            call.setParameters(new Object[] {"too large".repeat(1 << 20)});
            return call.proceed();
        }
    }

    /** Named as that of fault tolerance. */
    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Timeout {}

    /** The first try ends a moment too late, and there is a second one. */
    @Timeout
    @Interceptor
    @Priority(Interceptor.Priority.PLATFORM_AFTER + 10)
    public static class TooLate {
        @AroundInvoke
        @Nullable
        Object around(InvocationContext call) throws Exception {
            try {
                call.proceed();
            } catch (IllegalStateException own) {
                call.setParameters(new Object[] {1});
            }
            // so many that the replicas forget their answer
            for (int i = 0; i < 500; i++) {
                slow.length("");
            }
            return call.proceed();
        }
    }

    @Replicated
    @DeterminismReviewed("MUSTER-1138: the test holds the writes back")
    public static class Slow {
        private int total;

        @Write
        public int add(int n) {
            GATE.acquireUninterruptibly();
            total += n;
            return total;
        }

        @Write
        @Retries
        public int addWithRetries(int n) {
            return add(n);
        }

        @Write
        @Retries
        public int addLength(String text) {
            return add(text.length());
        }

        @Write
        @Retries
        public int addAndFail(int n) {
            total += n;
            throw new OverloadedException("a call within the write", Duration.ZERO, null);
        }

        @Write
        public int addAndFailAsDeclared(int n) throws ReadTimeoutException {
            total += n;
            throw new ReadTimeoutException("a call within the write");
        }

        @Write
        @Timeout
        public int addInTime(int n) {
            if (n == 0) {
                throw new IllegalStateException("nothing to add");
            }
            return add(n);
        }

        @Write
        @Elsewhere
        public int addElsewhere(int n) {
            return add(n);
        }

        @Write
        public int length(String text) {
            return text.length();
        }

        @Write
        public CompletionStage<Integer> addLater(int n) {
            return CompletableFuture.completedStage(add(n));
        }

        @Write
        @Impatient
        public CompletionStage<Integer> addLengthLater(String text) {
            return addLater(text.length());
        }

        @Read(Consistency.LINEARIZABLE)
        public int total() {
            return total;
        }
    }

    @BeforeAll
    static void start() {
        container = Container.of(Slow.class, Retrying.class, OtherThread.class, Overtaking.class, TooLate.class);
        slow = container.get(Slow.class);
        container.get(Leadership.class).awaitLeader(Timeouts.seconds(10));
    }

    @AfterAll
    static void stop() {
        GATE.release(1_000);
        container.close();
    }

    @BeforeEach
    void closeTheGate() {
        before = slow.total();
        GATE.drainPermits();
        CAUGHT.clear();
    }

    private static CommandTimeoutException unknown(int n) {
        CommandTimeoutException failure = assertThrows(
                CommandTimeoutException.class, () -> CallOptions.within(SOON).call(() -> slow.add(n)));
        assertEquals(Outcome.UNKNOWN, failure.outcome());
        return failure;
    }

    @Test
    void callerRepeatsUnderTheIdOfTheFailedCall() {
        CommandTimeoutException failure = unknown(3);
        GATE.release(10);
        for (int i = 0; i < 3; i++) {
            int answer = CallOptions.retry(failure.commandId().orElseThrow()).call(() -> slow.add(3));
            assertEquals(before + 3, answer);
        }
        assertEquals(before + 3, slow.total());
    }

    @Test
    void failedRetryKeepsTheIdOfTheFirstCall() {
        CommandTimeoutException first = unknown(5);
        MusterException second = assertThrows(
                MusterException.class,
                () -> CallOptions.retry(first.commandId().orElseThrow())
                        .timeout(SOON)
                        .call(() -> slow.add(5)));
        assertEquals(first.commandId(), second.commandId());
        GATE.release(10);
        assertEquals(
                before + 5, CallOptions.retry(second.commandId().orElseThrow()).call(() -> slow.add(5)));
    }

    @Test
    void callerRepeatsUnderAKeyOfItsOwn() {
        assertThrows(
                CommandTimeoutException.class,
                () -> CallOptions.key("retry-1").timeout(SOON).call(() -> slow.add(7)));
        GATE.release(10);
        assertEquals(before + 7, CallOptions.key("retry-1").call(() -> slow.add(7)));
        assertEquals(before + 7, slow.total());
    }

    @Test
    void loopInsideOneBlockMayRepeatTheWriteThatHadNoResult() {
        int answer = CallOptions.key("retry-2").timeout(SOON).call(() -> {
            try {
                return slow.add(2);
            } catch (MusterException e) {
                GATE.release(10);
                return slow.add(2);
            }
        });
        assertEquals(before + 2, answer);
    }

    @Test
    void interceptorThatRetriesEntersWithTheSameId() {
        int answer = CallOptions.within(SOON).call(() -> slow.addWithRetries(11));
        assertEquals(before + 11, answer);
        assertEquals(Outcome.UNKNOWN, CAUGHT.get(0).outcome());
        assertEquals(before + 11, slow.total());
    }

    @Test
    void anInterceptorDoesNotRepeatAWriteWhoseExceptionCannotBeRebuilt() {
        MusterException failure = assertThrows(ApplicationFailedException.class, () -> slow.addAndFail(13));

        assertEquals(
                List.of(Outcome.APPLIED, Outcome.APPLIED),
                List.of(CAUGHT.getFirst().outcome(), failure.outcome()));
        assertEquals(before + 13, slow.total());
    }

    @Test
    void aDeclaredFailureOfAnInnerCallIsNotTheOutcomeOfTheWrite() {
        assertEquals(
                Outcome.APPLIED,
                assertThrows(MusterException.class, () -> slow.addAndFailAsDeclared(17))
                        .outcome());
        assertEquals(before + 17, slow.total());
    }

    /** The second try is refused for certain; of the first one nobody knows, and it is applied. */
    @Test
    void aRefusalOfTheLastTrySaysNothingOfTheFirstOne() {
        CommandTimeoutException failure = assertThrows(
                CommandTimeoutException.class, () -> CallOptions.within(SOON).call(() -> slow.addLength("four")));
        assertEquals(
                CAUGHT.getFirst().commandId().orElseThrow(), failure.commandId().orElseThrow());
        assertTrue(failure.getMessage().contains("muster.limits.command-size"), failure::getMessage);
        assertEquals(before + 4, slow.total());
    }

    /** Guards against: a retry applies the write again after its result arrived too late. */
    @Test
    void aResultThatATimeoutThrewAwayIsGivenAgain() {
        GATE.release(10);
        assertEquals(before + 3, slow.addInTime(3));
        assertEquals(before + 6, slow.addInTime(3), "the next call is another one");
        assertEquals(before + 7, slow.addInTime(0), "and so is a try after an exception of the bean");
    }

    /** As a retry after an asynchronous timeout does. */
    @Test
    void aRefusalSaysNothingOfATryThatIsStillUnderWay() {
        CompletionStage<Integer> stage = slow.addLengthLater("four");
        ExecutionException failed = assertThrows(
                ExecutionException.class, () -> stage.toCompletableFuture().get(Timeouts.scale(10), TimeUnit.SECONDS));
        GATE.release(10);
        assertEquals(before + 4, slow.add(0));
        assertEquals(
                Outcome.UNKNOWN,
                assertInstanceOf(MusterException.class, failed.getCause()).outcome());
    }

    /** The first call may be in the log, whatever its repetition is told. */
    @Test
    void aRefusedRepetitionSaysNothingOfTheCallBefore() {
        CommandTimeoutException first = unknown(5);
        MusterException second = assertThrows(
                MusterException.class,
                () -> CallOptions.retry(first.commandId().orElseThrow())
                        .call(() -> slow.length("too large".repeat(1 << 20))));
        assertEquals(Outcome.UNKNOWN, second.outcome());
        GATE.release(10);
    }

    @Test
    void aKeyIsNotFreeForAnotherWriteAfterARetry() {
        CallOptions.key("retry-3").timeout(SOON).run(() -> {
            assertEquals(before + 3, slow.addWithRetries(3));
            assertThrows(IllegalStateException.class, () -> slow.add(4));
        });
        assertEquals(before + 3, slow.total());
    }

    /** As asynchronous fault tolerance does. */
    @Test
    void theKeyOfACallThatGoesOnOnAnotherThreadIsNotForgotten() {
        GATE.release(10);
        for (int i = 0; i < 2; i++) {
            assertEquals(before + 6, CallOptions.key("retry-4").call(() -> slow.addElsewhere(6)));
        }
        assertEquals(before + 6, slow.total());
    }

    @Test
    void interruptedCallIsRepeatedWithTheSameId() {
        Thread caller = Thread.currentThread();
        Thread.ofVirtual().start(() -> {
            while (caller.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            caller.interrupt();
        });
        assertEquals(before + 13, slow.addWithRetries(13));
        assertTrue(
                CAUGHT.get(0) instanceof CallInterruptedException,
                () -> CAUGHT.get(0).toString());
        assertEquals(before + 13, slow.total());
    }

    @Test
    void asynchronousCallIsRepeatedUnderTheIdOfItsFailure() throws Exception {
        CompletionStage<Integer> stage = CallOptions.within(SOON).call(() -> slow.addLater(17));
        ExecutionException failed = assertThrows(
                ExecutionException.class, () -> stage.toCompletableFuture().get(Timeouts.scale(10), TimeUnit.SECONDS));
        MusterException failure = assertInstanceOf(MusterException.class, failed.getCause());
        GATE.release(10);
        CompletionStage<Integer> again =
                CallOptions.retry(failure.commandId().orElseThrow()).call(() -> slow.addLater(17));
        assertEquals(before + 17, again.toCompletableFuture().get(Timeouts.scale(10), TimeUnit.SECONDS));
        assertEquals(before + 17, slow.total());
    }
}
