package io.muster.service.internal.budgets;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Extrapolates the size of one {@link Budget.Part}. The size is assumed to rise for at most one lifetime of its items,
 * because the first of the added items then expire. This class is not thread-safe.
 */
final class Trend {
    /**
     * The trend compares three consecutive spans, each of this many sampling intervals. Its rate is the median of their
     * rates, which ignores a single burst.
     */
    private static final int SPAN = 5;

    private final List<Sample> samples = new ArrayList<>();
    private double perNano;
    private double plateau;
    private boolean rising;
    private long riseBegan;
    /** The size before the present rise. It is 0 if the rise may have begun before this node's first sample. */
    private long base;

    private record Sample(long nanos, long used) {}

    void add(long nanos, Budget.Part part) {
        samples.add(new Sample(nanos, part.used()));
        boolean first = samples.size() == 3 * SPAN + 1;
        if (samples.size() > 3 * SPAN + 1) {
            samples.removeFirst();
        } else if (!first) {
            return;
        }
        double[] rates = {rate(0), rate(SPAN), rate(2 * SPAN)};
        Arrays.sort(rates);
        perNano = rates[1];
        double lifetime = part.lifetime().toMillis() * 1e6;
        Sample oldest = samples.getFirst();
        // A rise that outlasts the items' lifetime counts as a new rise. Its age is reduced because the samples show
        // both its start and its end late.
        double age = oldest.nanos - riseBegan - 2.0 * (nanos - oldest.nanos);
        if (perNano > 0 && (!rising || age > lifetime)) {
            base = first ? 0 : oldest.used;
            riseBegan = oldest.nanos;
        }
        rising = perNano > 0;
        plateau = Math.min((double) part.ceiling(), base + perNano * lifetime);
    }

    private double rate(int from) {
        Sample start = samples.get(from);
        Sample end = samples.get(from + SPAN);
        return (double) (end.used - start.used) / Math.max(1, end.nanos - start.nanos);
    }

    /** Returns the expected size after a time. If the size is not rising, returns the current size. */
    double after(Duration time) {
        double used = (double) samples.getLast().used;
        return rising ? Math.max(used, Math.min(plateau, used + perNano * time.toNanos())) : used;
    }
}
