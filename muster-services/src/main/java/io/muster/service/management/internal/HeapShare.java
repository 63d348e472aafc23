package io.muster.service.management.internal;

import io.muster.MusterNode;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapUsage;
import io.muster.internal.NodeInternals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How full the heap of the members is, and what holds it.
 *
 * @param maxBytes the smallest heap
 * @param usedBytes the figure by which the groups decide
 * @param evictableBytes the part of it that Muster can evict
 * @param holders the parts of {@code usedBytes}, the largest first
 */
public record HeapShare(long maxBytes, long usedBytes, long evictableBytes, List<Holder> holders) {
    /** One kind of data. {@code other} is the application, the runtime, and what objects take beyond their data. */
    public record Holder(String name, long bytes) {}

    static HeapShare of(MusterNode node) {
        HeapBudget budget = NodeInternals.of(node).heap();
        HeapUsage usage = budget.shown();
        List<Holder> holders = new ArrayList<>();
        budget.holders().forEach((name, bytes) -> holders.add(new Holder(name, bytes)));
        holders.add(new Holder("other", Math.max(0, usage.measured() - budget.data())));
        holders.sort(Comparator.comparingLong(Holder::bytes).reversed());
        return new HeapShare(usage.heap(), usage.measured(), usage.evictable(), holders);
    }

    /** Returns one line for people. */
    public String summary() {
        return 100 * usedBytes / maxBytes + " % of " + (maxBytes >> 20) + " MiB, " + (evictableBytes >> 20)
                + " MiB evictable"
                + holders.stream()
                        .filter(holder -> holder.bytes >> 20 > 0)
                        .map(holder -> "; " + holder.name + " " + (holder.bytes >> 20) + " MiB")
                        .collect(Collectors.joining());
    }
}
