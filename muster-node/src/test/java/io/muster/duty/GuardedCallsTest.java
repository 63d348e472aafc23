package io.muster.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@ScaledTimeout(seconds = 30)
class GuardedCallsTest {
    private static String failure(GuardedCalls calls, Callable<?> code) {
        return calls.describe(assertThrows(
                CompletionException.class, () -> calls.call("a", code).join()));
    }

    @Test
    void callThatExceedsItsTimeoutFailsAndFreesItsThread() throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        GuardedCalls calls = new GuardedCalls("test", Duration.ofMillis(50), task -> {
            task.run();
            ended.countDown();
        });

        assertEquals("no answer within 50 ms", failure(calls, new CompletableFuture<>()::get));
        assertTrue(ended.await(Timeouts.scale(20), TimeUnit.SECONDS));
    }

    @Test
    void hungCallsWithTheSameKeyUseABoundedNumberOfThreads() {
        GuardedCalls calls = new GuardedCalls("test", Duration.ofSeconds(20), Runnable::run);
        CompletableFuture<String> answer = new CompletableFuture<>();
        List<CompletableFuture<String>> hanging =
                Stream.generate(() -> calls.call("a", answer::join)).limit(8).toList();

        assertTrue(failure(calls, () -> 1).contains("have not returned"));
        assertEquals(2, calls.call("b", () -> 2).join());
        answer.complete("done");
        hanging.forEach(call -> assertEquals("done", call.join()));
        assertEquals("java.lang.AssertionError: two lines", failure(calls, () -> {
            throw new AssertionError("two\nlines");
        }));
    }
}
