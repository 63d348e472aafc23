package io.muster.node.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.testing.scale.Timeouts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class AnswerRunnerTest {
    @Test
    void callbacksThatShareAThreadDoNotSeeEachOthersInterrupts() {
        Queue<Runnable> started = new ArrayDeque<>();
        AnswerRunner runner = new AnswerRunner(started::add);
        List<Boolean> interrupted = new ArrayList<>();
        boolean batch = runner.beginBatch();
        for (int i = 0; i < 100; i++) {
            runner.submit(() -> {
                interrupted.add(Thread.currentThread().isInterrupted());
                Thread.currentThread().interrupt();
            });
        }
        assertEquals(0, started.size());
        runner.endBatch(batch);
        started.remove().run();
        assertEquals(100, interrupted.size());
        assertFalse(interrupted.contains(true));
        assertEquals(1, started.size(), "only the spare");
    }

    @Test
    void aCallbackThatBlocksDoesNotDelayOtherCallbacks() throws InterruptedException {
        AnswerRunner runner = new AnswerRunner(Thread::startVirtualThread);
        CountDownLatch begun = new CountDownLatch(2_000);
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        for (int i = 0; i < 2_000; i++) {
            runner.submit(() -> {
                begun.countDown();
                end.join();
            });
        }
        Assertions.assertTrue(begun.await(Timeouts.scale(30), TimeUnit.SECONDS));
        end.complete(true);
    }
}
