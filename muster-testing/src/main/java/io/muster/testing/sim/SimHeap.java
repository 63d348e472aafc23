package io.muster.testing.sim;

import io.muster.heap.HeapMeter;
import java.util.function.LongSupplier;

/**
 * The heap of a simulated node. It has no garbage, so every look at it follows a collection. The runtime takes 30 %
 * of it, so that data fills it at half of its size.
 */
final class SimHeap implements HeapMeter {
    private final long max;
    private final LongSupplier data;
    private long collections;

    SimHeap(long max, LongSupplier data) {
        this.max = max;
        this.data = data;
    }

    @Override
    public long max() {
        return max;
    }

    @Override
    public long used() {
        return max / 10 * 3 + data.getAsLong();
    }

    @Override
    public long collections() {
        return collections++;
    }

    @Override
    public long retained() {
        return used();
    }

    @Override
    public long collect() {
        return used();
    }
}
