package io.muster.cdi.options;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps after a block's read get its key, whenever the read ends. The steps after the block never get it. */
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

                assertSame(
                        scope.claim(),
                        outcome.orTimeout(Timeouts.scale(30), TimeUnit.SECONDS).join());
            }
        } finally {
            over = true;
            reader.join(Timeouts.seconds(30));
        }
    }

    @Test
    void aStageThatEndsBeforeItsReadLeavesTheKeyToTheNextStep() {
        for (boolean cancelled : List.of(false, true)) {
            OptionScope scope = OptionScope.of(KEYED);
            CompletableFuture<Integer> read = new CompletableFuture<>();
            Runnable task = scope.carry(() -> read.complete(0));
            CompletableFuture<KeyClaim> write = read.thenApply(n -> takeKey());
            CompletableFuture<String> work = write.thenApply(String::valueOf);
            CompletableFuture<?> covered = (CompletableFuture<?>) DeferredWork.covered(scope, null, work);

            assertTrue(cancelled ? covered.cancel(false) : work.complete("the value for a timeout"));
            task.run();

            assertSame(scope.claim(), write.getNow(null));
        }
    }

    @Test
    void aFutureOfItsOwnClassThatEndsEarlyLeavesTheKeyToTheNextStep() {
        for (boolean cancelled : List.of(false, true)) {
            OptionScope scope = OptionScope.of(KEYED);
            CompletableFuture<Integer> read = new CompletableFuture<>();
            Runnable task = scope.carry(() -> read.complete(0));
            CompletableFuture<KeyClaim> write = read.thenApply(n -> takeKey());
            CompletableFuture<String> work = new CompletableFuture<>() {};
            assertSame(work, DeferredWork.covered(scope, null, work));
            CompletableFuture<String> unused = work.whenComplete((value, failure) -> task.run());

            assertTrue(cancelled ? work.cancel(false) : work.completeExceptionally(new TimeoutException()));

            assertSame(scope.claim(), write.getNow(null));
        }
    }

    @Test
    void aStepOfAUniKeepsTheKeyIfTheSubscriberCancels() {
        OptionScope scope = OptionScope.of(KEYED);
        CompletableFuture<Integer> read = new CompletableFuture<>();
        Runnable task = scope.carry(() -> read.complete(0));
        AtomicReference<CompletableFuture<?>> subscription = new AtomicReference<>();
        AtomicReference<KeyClaim> taken = new AtomicReference<>();
        Uni<Integer> work = Uni.createFrom().completionStage(read).invoke(() -> {
            subscription.get().cancel(false);
            taken.set(takeKey());
        });
        subscription.set(((Uni<?>) DeferredWork.covered(scope, null, work)).subscribeAsCompletionStage());

        task.run();

        assertSame(scope.claim(), taken.get());
    }

    @Test
    void aStepAfterTheBlockGetsNoKey() {
        for (boolean ownClass : List.of(false, true)) {
            OptionScope scope = OptionScope.of(KEYED);
            CompletableFuture<Integer> read = ownClass ? new CompletableFuture<>() {} : new CompletableFuture<>();
            Runnable task = scope.carry(() -> read.complete(0));
            CompletableFuture<?> covered = (CompletableFuture<?>) DeferredWork.covered(scope, null, read);
            CompletableFuture<Boolean> keyless = covered.thenApply(n -> takeKey() == null);

            task.run();

            assertTrue(keyless.getNow(false));
        }
    }

    @Test
    void aStepAfterTheBlockLeavesAClaimThatTheBlockHasUsed() {
        OptionScope scope = OptionScope.of(KEYED);
        CompletableFuture<Integer> read = new CompletableFuture<>();
        Runnable task = scope.carry(() -> read.complete(0));
        scope.claim().take("write", scope.place(), true);
        CompletableFuture<?> covered = (CompletableFuture<?>) DeferredWork.covered(scope, null, read);
        CompletableFuture<Boolean> outside = covered.thenApply(n -> OptionScope.current() == null);

        task.run();

        assertTrue(outside.getNow(false));
    }

    @Test
    void aStepAfterAUniCanSubscribeAgainWithoutWaitingForItself() {
        OptionScope scope = OptionScope.of(KEYED);
        CompletableFuture<Integer> read = new CompletableFuture<>();
        Runnable task = scope.carry(() -> read.complete(0));
        Uni<?> covered =
                (Uni<?>) DeferredWork.covered(scope, null, Uni.createFrom().completionStage(read));
        CompletableFuture<Boolean> answered =
                covered.map(n -> covered.subscribeAsCompletionStage().isDone()).subscribeAsCompletionStage();

        task.run();

        assertTrue(answered.getNow(false));
    }

    @Test
    void aUniHasStoppedWhenItsSubscriberGetsTheRefusal() {
        OptionScope scope = OptionScope.of(KEYED);
        CompletableFuture<Integer> read = new CompletableFuture<>();
        Runnable task = scope.carry(() -> read.complete(0));
        CompletableFuture<Integer> elsewhere = new CompletableFuture<>();
        AtomicBoolean written = new AtomicBoolean();
        Uni<Integer> work = Uni.createFrom()
                .completionStage(read)
                .chain(() -> Uni.createFrom().completionStage(elsewhere::copy))
                .invoke(() -> written.set(true));
        CompletableFuture<?> refused = ((Uni<?>) DeferredWork.covered(scope, null, work))
                .onFailure(IllegalStateException.class)
                .invoke(() -> elsewhere.complete(0))
                .subscribeAsCompletionStage();

        task.run();

        assertTrue(refused.isCompletedExceptionally() && elsewhere.isDone());
        assertFalse(written.get());
    }

    /** Returns the claim whose key a write on this thread gets, or null. */
    private static KeyClaim takeKey() {
        OptionScope scope = OptionScope.current();
        if (scope == null) {
            return null;
        }
        scope.claim().take("write", scope.place(), true);
        return scope.claim();
    }

    private void runReads() {
        SplittableRandom random = new SplittableRandom(1);
        while (!over) {
            Runnable read = reads.getAndSet(null);
            if (read == null) {
                Thread.onSpinWait();
            } else {
                for (int spins = random.nextInt(64); spins > 0; spins--) {
                    Thread.onSpinWait();
                }
                read.run();
            }
        }
    }
}
