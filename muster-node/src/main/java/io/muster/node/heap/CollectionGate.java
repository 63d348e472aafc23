package io.muster.node.heap;

import io.muster.MusterException;
import io.muster.heap.HeapBudget;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs all garbage collections that this node forces. They run one at a time, take at most a third of the time, and
 * are announced to the members. Callers that wait at the same time share one. This class is thread-safe.
 */
final class CollectionGate {
    private static final int GAP_PAUSES = 2;

    /** The time that is announced for each GiB in use. The end of the pause is announced too. */
    private static final Duration PAUSE_FOR_A_GIB = Duration.ofSeconds(20);

    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    /**
     * The result of a collection.
     *
     * @param bytes the live bytes
     * @param counted {@link HeapBudget#counted} at its end
     * @param written {@link HeapBudget#written} at its end
     * @param nanos how long it took
     */
    record Measurement(long bytes, long counted, long written, long nanos) {}

    private final HeapBudget budget;
    private final NodeEnvironment environment;
    private final PauseAnnouncer announcer;
    private final Consumer<Measurement> listener;

    // Both are guarded by this.
    private CompletableFuture<?> last = CompletableFuture.completedFuture(0L);
    private @Nullable CompletableFuture<Long> next;

    private volatile long opensAt;

    CollectionGate(
            HeapBudget budget, NodeEnvironment environment, PauseAnnouncer announcer, Consumer<Measurement> listener) {
        this.budget = budget;
        this.environment = environment;
        this.announcer = announcer;
        this.listener = listener;
        this.opensAt = environment.nanoTime();
    }

    /** Returns the live bytes after a collection that begins after this call. */
    synchronized CompletableFuture<Long> request() {
        CompletableFuture<Long> waiting = next;
        if (waiting != null) {
            return waiting;
        }
        CompletableFuture<Long> result = new CompletableFuture<>();
        CompletableFuture<?> before = last;
        next = result;
        last = result;
        var _ = before.handle((_, _) -> true)
                .thenRun(() -> environment.runBlocking("muster-heap-meter", () -> run(result)))
                .exceptionally(_ -> {
                    abandon(result);
                    return null;
                });
        return result;
    }

    /** Waits for {@link #request}. If that fails, it returns the bytes in use, which include garbage. */
    long collect() {
        try {
            return environment.get(request(), WAIT_MAX.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return budget.meter().used();
        } catch (ExecutionException | TimeoutException e) {
            return budget.meter().used();
        }
    }

    private void run(CompletableFuture<Long> result) {
        try {
            boolean awaited = prepare();
            detach(result);
            long began = environment.nanoTime();
            long bytes = budget.meter().collect();
            long nanos = environment.nanoTime() - began;
            opensAt = began + (1 + GAP_PAUSES) * nanos;
            listener.accept(new Measurement(bytes, budget.counted(), budget.written(), nanos));
            announcer.end(awaited);
            result.complete(bytes);
        } finally {
            abandon(result);
        }
    }

    /** Waits for the end of the gap, and returns the result of the announcement. */
    private boolean prepare() {
        try {
            long gap = opensAt - environment.nanoTime();
            if (gap > 0) {
                environment.sleep(gap);
            }
            Duration atMost = PAUSE_FOR_A_GIB.multipliedBy(1 + (budget.meter().used() >> 30));
            return environment.get(announcer.begin(atMost), TimeUnit.SECONDS.toNanos(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | MusterException unannounced) {
            // The collection runs nevertheless, because writes wait for its result.
            System.getLogger(NodeLogger.NAME).log(Level.DEBUG, "a pause was not announced", unannounced);
        }
        return false;
    }

    /** Makes later callers wait for another collection. */
    @SuppressWarnings("ReferenceEquality") // the future of one collection
    private synchronized void detach(CompletableFuture<Long> result) {
        next = result == next ? null : next;
    }

    /** Ends the waits for a collection, unless it has a result. */
    private void abandon(CompletableFuture<Long> result) {
        detach(result);
        result.completeExceptionally(new IllegalStateException("the heap was not measured"));
    }
}
