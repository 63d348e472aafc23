package io.muster.node.heap;

import io.muster.duty.ConfinedTo;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapMeter;
import io.muster.heap.HeapReport;
import io.muster.node.threads.NodeEnvironment;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the figures of this node's heap. What an ordinary collection leaves includes garbage, so it can only lower
 * them. Only a full collection raises them beyond the counted change.
 */
@ConfinedTo("loop")
final class HeapGauge {
    /** Forced collections that can wait take one part in this many of the time. */
    private static final int TIME_PARTS = 100;

    /** The unused time that is saved up for them, so that a heap which begins to fill is measured several times. */
    private static final long SAVED_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final int GAP_PAUSES = 10;
    private static final long GAP_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /** The time in which the bound lets the application fill the whole heap, unless collections show otherwise. */
    private static final long DRIFT_NANOS = TimeUnit.SECONDS.toNanos(100);

    private final HeapBudget budget;
    private final HeapMeter meter;
    private final CollectionGate gate;

    // As in a HeapBudget.View, these omit what the budget counts.
    private long measured;
    private long bound = Long.MAX_VALUE / 2;
    private long collected;

    private long retained;
    private long sampledAt;
    private long collections = -1;
    private long writtenAtSample;
    private long countedAtSample;
    private long countedAtMeasurement;
    private long paidUntil;
    private long gapUntil;
    private CompletableFuture<?> measuring = CompletableFuture.completedFuture(0L);
    private final AtomicReference<CollectionGate.@Nullable Measurement> finished = new AtomicReference<>();

    HeapGauge(HeapBudget budget, NodeEnvironment environment, PauseAnnouncer announcer, LongConsumer pauses) {
        this.budget = budget;
        this.meter = budget.meter();
        this.gate = new CollectionGate(budget, environment, announcer, result -> {
            pauses.accept(result.nanos());
            finished.set(result);
        });
        budget.collectThrough(gate::collect);
        this.gapUntil = environment.nanoTime();
        this.paidUntil = gapUntil - SAVED_NANOS;
        this.sampledAt = gapUntil;
    }

    /** Reads the meter, and returns this node's report for a {@link HeapBudget.View}. */
    HeapReport sample(String self, int led, Set<String> groups, long now) {
        long counted = budget.counted();
        long written = budget.written();
        long count = meter.collections();
        if (count != collections) {
            retained = meter.retained();
            // What was stored since the last sample may have come after the collection.
            collected = retained - Math.min(counted, countedAtSample) - writtenAtSample;
        }
        long atMost = Math.min(meter.used() - counted - written, collected);
        long drift = (long) ((double) meter.max() * (now - sampledAt) / DRIFT_NANOS);
        collections = count;
        countedAtSample = counted;
        writtenAtSample = written;
        sampledAt = now;
        measured = Math.min(measured, atMost + written);
        bound = Math.min(bound + drift, atMost);
        return new HeapReport(self, meter.max(), measured, bound, retained, led, groups, meter.tenured());
    }

    /** Takes over the result of a measurement, and returns whether one has ended since the last call. */
    boolean adoptResult(long now) {
        CollectionGate.Measurement last = finished.getAndSet(null);
        if (last == null) {
            return false;
        }

        measured = last.bytes() - last.counted();
        bound = measured - last.written();
        countedAtMeasurement = last.counted();
        // A collection that could not wait leaves no debt, or the next deletion would go unnoticed for longer.
        paidUntil = now + Math.clamp(paidUntil - now, -SAVED_NANOS, 0) + TIME_PARTS * last.nanos();
        gapUntil = now + Math.max(GAP_NANOS_MIN, GAP_PAUSES * last.nanos());
        return true;
    }

    /** Returns by how many bytes the services and the keys have grown since the last measurement. */
    long growth() {
        return countedAtSample - countedAtMeasurement;
    }

    /** Returns whether there is time for a measurement that could wait. */
    boolean hasTime(long now) {
        return now - paidUntil >= 0 && now - gapUntil >= 0;
    }

    /** Asks for a full collection, unless the result of the last one has yet to be adopted. */
    void measure() {
        if (measuring.isDone() && finished.get() == null) {
            measuring = gate.request();
        }
    }
}
