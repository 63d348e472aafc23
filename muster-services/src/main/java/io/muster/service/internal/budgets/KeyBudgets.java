package io.muster.service.internal.budgets;

import io.muster.MusterConfig;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.config.RuntimeKeys;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Reads the budget of the idempotency keys from a node's metrics. */
final class KeyBudgets {
    private static final String KEYS = "muster_idempotency_keys";

    private KeyBudgets() {}

    static List<Budget> of(MusterConfig config, SortedMap<String, Long> metrics) {
        return List.of(new Budget(
                "idempotency keys",
                "raise muster.idempotency.max-bytes or the heap, or shorten muster.idempotency.window",
                metrics.getOrDefault("muster_idempotency_budget_bytes", Long.MAX_VALUE),
                RuntimeKeys.evictsKeys(config) ? List.of(capped(config, metrics)) : unshrinkable(config, metrics)));
    }

    /** Leaves out the old results, which shrink at the limit, and the receipts, unless the limit binds them. */
    private static List<Budget.Part> unshrinkable(MusterConfig config, SortedMap<String, Long> metrics) {
        Duration window = config.sessions().idempotencyWindow();
        Budget.Part own = part(metrics, "own", window);
        Budget.Part recent = part(metrics, "recent", Waits.min(window, IdempotencyKeys.RESULT_AGE_MIN));
        return config.get(RuntimeKeys.IDEMPOTENCY_MAX_BYTES).isPresent()
                ? List.of(own, recent, part(metrics, "receipts", window))
                : List.of(own, recent);
    }

    private static Budget.Part part(SortedMap<String, Long> metrics, String kind, Duration lifetime) {
        return new Budget.Part(
                kind, metrics.getOrDefault("muster_idempotency_protected_bytes{kind=\"" + kind + "\"}", 0L), lifetime);
    }

    private static Budget.Part capped(MusterConfig config, SortedMap<String, Long> metrics) {
        double ceiling = 0;
        for (Map.Entry<String, Long> keys :
                metrics.subMap(KEYS + "{", KEYS + "|").entrySet()) {
            long bytes = metrics.getOrDefault(
                    "muster_idempotency_bytes" + keys.getKey().substring(KEYS.length()), 0L);
            ceiling += (double) config.sessions().idempotencyMax() * bytes / Math.max(1, keys.getValue());
        }
        long used = metrics.getOrDefault("muster_idempotency_used_bytes", 0L);
        return new Budget.Part("", used, config.sessions().idempotencyWindow(), (long) ceiling);
    }
}
