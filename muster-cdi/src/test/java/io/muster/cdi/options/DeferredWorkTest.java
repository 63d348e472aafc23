package io.muster.cdi.options;

import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.testing.scale.Timeouts;
import io.smallrye.mutiny.Uni;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Races the end of a block's read against the subscription to the {@code Uni} that the block has returned. */
@Tag("slow")
class DeferredWorkTest {
    private static final OptionScope.Options KEYED = new OptionScope.Options("k", null, null, null, null, false);
    private static final int ROUNDS = 100_000;

    private final AtomicReference<Runnable> reads = new AtomicReference<>();
    private volatile boolean over;

    @Test
    void aReadThatEndsDuringTheSubscriptionLeavesTheKeyToTheNextStep() throws InterruptedException {
        Thread reader = Thread.ofPlatform().daemon().start(this::runReads);
        // Threads that share a core make little progress.
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
        try {
            for (int i = 0; i < ROUNDS && end - System.nanoTime() > 0; i++) {
                OptionScope scope = OptionScope.of(KEYED);
                CompletableFuture<Integer> read = new CompletableFuture<>();
                Runnable task = scope.carry(() -> read.complete(0));
                Uni<KeyClaim> work = Uni.createFrom().completionStage(read).map(n -> takeKey());
                Uni<?> covered = (Uni<?>) DeferredWork.covered(scope, null, work);

                reads.set(task);
                CompletableFuture<?> outcome = covered.subscribeAsCompletionStage();
                while (!read.isDone()) {
                    Thread.yield();
                }

                assertSame(
                        scope.claim(),
                        outcome.orTimeout(Timeouts.scale(30), TimeUnit.SECONDS).join());
            }
        } finally {
            over = true;
            reader.join(Timeouts.seconds(30));
        }
    }

    private static KeyClaim takeKey() {
        OptionScope scope = OptionScope.current();
        scope.claim().take("write", scope.place(), true);
        return scope.claim();
    }

    private void runReads() {
        SplittableRandom random = new SplittableRandom(1);
        while (!over) {
            Runnable read = reads.getAndSet(null);
            if (read == null) {
                Thread.yield();
            } else {
                for (int spins = random.nextInt(64); spins > 0; spins--) {
                    Thread.onSpinWait();
                }
                read.run();
            }
        }
    }
}
