package io.muster.service.internal.problems;

import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapUsage;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Evictable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Evicts data while the heap is above its mark, and lists a heap that eviction cannot relieve. All members choose alike
 * among the holders, and each evicts in the groups that it leads.
 */
public final class HeapKeeper implements ProblemSource {
    private static final Duration UNDER_PRESSURE = Duration.ofMillis(100);

    private final MusterNode node;
    private final HeapBudget budget;
    private final List<Evictable.Source> sources;
    private final Driver driver;
    private long lastCounted;

    /** Creates the keeper of a member whose services have started. */
    public HeapKeeper(MusterNode node, List<Evictable.Source> sources) {
        this.node = node;
        this.budget = NodeInternals.of(node).heap();
        this.sources = sources;
        this.driver = new Driver(node.host(), "muster-heap");
    }

    /** Starts to watch the heap, and returns the action that stops it. */
    public Runnable start() {
        if (!sources.isEmpty()) {
            driver.start(this::step);
        }
        return driver::stop;
    }

    private Duration step() {
        if (node.glance(node.groups().getFirst()).phase() == ClusterStatus.Phase.STOPPED) {
            // The application has closed the node without its services.
            driver.stop();
        }
        HeapUsage before = budget.usage();
        List<Evictable> holders =
                sources.stream().flatMap(source -> source.evictable().stream()).toList();
        HeapUsage usage = budget.usage();
        if (before == null || usage == null) {
            return Driver.IDLE;
        }
        // Data that has come or gone while the holders were read must not count as an excess.
        long excess = Math.min(before.measured(), usage.measured()) - usage.evictionMark();
        if (excess > 0) {
            Evictable.free(holders, excess + usage.at(1));
        }
        boolean changes = budget.counted() != lastCounted;
        lastCounted = budget.counted();
        return changes || (excess > 0 && usage.evictable() > 0) ? UNDER_PRESSURE : Driver.IDLE;
    }

    /** Returns why a node must stay unready, which stops a rollout that has lowered its heap too far. */
    public static Optional<String> tooSmall(MusterNode node) {
        return NodeInternals.of(node)
                .heap()
                .tooSmall()
                .map(own -> ServiceCodes.HEAP_TOO_SMALL + " the stored data fills this node's heap of "
                        + (own.heap() >> 20) + " MiB: give it the heap of the other members, or remove data");
    }

    @Override
    public void findProblems(Findings findings) {
        HeapUsage usage = budget.usage();
        if (usage != null && usage.occupied() >= usage.at(HeapUsage.EVICTION)) {
            String cause = ServiceCodes.HEAP_NEARLY_FULL + " over " + HeapUsage.EVICTION
                    + " % of the heap cannot be evicted, and growth is refused from " + HeapUsage.FULL
                    + " %: remove data, or raise the heap";
            findings.add("heap", () -> List.of(ProblemKind.BUDGET_FILLING.inCluster("heap", cause, 1, usage.share())));
        }
        HeapUsage own = budget.own();
        if (usage != null && own != null && own.isFull() && !usage.isFull()) {
            String cause = ServiceCodes.HEAP_NEARLY_FULL + " this node's heap is full, but another member has room, so"
                    + " nothing is refused: find what only this node holds, or raise its heap";
            findings.addOwn("heap", () -> List.of(ProblemKind.BUDGET_FILLING.onNode(node.id(), "heap", cause)));
        }
    }
}
