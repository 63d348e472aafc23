package io.muster.service.internal.problems;

import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.config.HeapBudget;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Evictable;
import io.muster.service.internal.LogClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Evicts data while a member exceeds its {@link HeapBudget}, and reports the budget's problems. All members choose
 * alike among the holders, and each evicts in the groups that it leads.
 */
public final class HeapKeeper implements ProblemSource {
    private static final Duration UNDER_PRESSURE = Duration.ofMillis(100);
    private static final Duration CUT_LISTED = Duration.ofDays(1);

    /** How long the total waits for the keys of an application's group, which may have stopped. */
    private static final Duration KEYS_AWAITED = Duration.ofMinutes(5);

    private static final int NEARLY_FULL_PERCENT = 80;

    private final MusterNode node;
    private final HeapBudget budget;
    private final List<Evictable.Source> sources;
    private final List<String> loading;
    private final Driver driver;
    private final long began;
    private long lastUsed;

    /** Creates the keeper of a member whose services have started. */
    public HeapKeeper(MusterNode node, List<Evictable.Source> sources) {
        this.node = node;
        this.budget = HeapBudget.of(node);
        this.sources = sources;
        this.loading = new ArrayList<>(node.groups());
        this.began = node.host().nanoTime();
        this.driver = new Driver(node.host(), "muster-heap");
    }

    /** Starts to watch the budget, and returns the action that stops it. */
    public Runnable start() {
        if (budget.hasServices()) {
            driver.start(this::step);
        }
        return driver::stop;
    }

    private Duration step() {
        if (node.glance(node.groups().getFirst()).phase() == ClusterStatus.Phase.STOPPED) {
            // The application has closed the node without its services.
            driver.stop();
        }
        if (!loading.isEmpty()) {
            boolean late = node.host().nanoTime() - began > KEYS_AWAITED.toNanos();
            loading.retainAll(Set.copyOf(node.groups()));
            loading.removeIf(group -> (late && !HeapBudget.covers(group)) || isLoaded(group));
        }
        long before = budget.used();
        List<Evictable> holders =
                sources.stream().flatMap(source -> source.evictable().stream()).toList();
        if (loading.isEmpty()) {
            budget.loaded();
        }
        // Data that has come or gone during the measurement must not count as an excess.
        long used = Math.min(before, budget.used());
        long total = budget.total();
        if (used > total) {
            // What an unreadable replica can give up must not be taken from retained data.
            long measured = holders.stream()
                    .mapToLong(each -> each.spare() + each.retained())
                    .sum();
            Evictable.free(holders, used - total + total / 64, Math.min(used, budget.occupied() + measured) - total);
        }
        boolean pressed = used != lastUsed && used > total / 2;
        lastUsed = used;
        return pressed || !loading.isEmpty() ? UNDER_PRESSURE : Driver.IDLE;
    }

    private boolean isLoaded(String group) {
        ClusterStatus status = node.glance(group);
        // With muster.health.readiness=member, a replica is ready before it has caught up.
        return status.ready()
                && (!node.group(group).isLocal()
                        || (status.leaderId() != null && status.appliedIndex() >= Math.max(1, status.commitIndex())));
    }

    /** Returns why a node must stay unready, which stops a rollout that has lowered its heap too far. */
    public static Optional<String> unready(MusterNode node) {
        HeapBudget budget = HeapBudget.of(node);
        return budget.isTooSmall()
                ? Optional.of(ServiceCodes.HEAP_TOO_SMALL + " the stored data takes " + (budget.used() >> 20)
                        + " MiB, which is too much for a heap of " + (budget.heap() >> 20)
                        + " MiB: give this node the heap and the muster.limits.heap of the others, or remove data")
                : Optional.empty();
    }

    /** Returns the problems of the recent cuts, given the log time of the last cut of each topic or workflow. */
    public static List<Problem> cuts(MusterNode node, Map<String, Long> times, String limitKey) {
        long since = LogClock.now(node.host()).minus(CUT_LISTED).toEpochMilli();
        String cause = ServiceCodes.RETENTION_CUT + " data was evicted within the retention that the application has"
                + " set: shorten that retention, or raise the heap or " + limitKey;
        return times.entrySet().stream()
                .filter(cut -> cut.getValue() > since)
                .map(cut -> ProblemKind.BUDGET_FILLING.inCluster(cut.getKey(), cause, 1, ""))
                .toList();
    }

    @Override
    public void findProblems(Findings findings) {
        long percent = 100 * budget.occupied() / Math.max(1, budget.total());
        if (percent >= NEARLY_FULL_PERCENT) {
            String cause = ServiceCodes.HEAP_NEARLY_FULL + " over " + NEARLY_FULL_PERCENT
                    + " % of the heap budget cannot be evicted: remove data, or raise the heap";
            String detail = percent + " % of " + budget.total() + " bytes";
            findings.add("heap", () -> List.of(ProblemKind.BUDGET_FILLING.inCluster("heap", cause, 1, detail)));
        }
    }
}
