package io.muster.service.internal.budgets;

import io.muster.MusterConfig;
import io.muster.config.RuntimeKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Reads the budget of the idempotency keys from a node's metrics. */
final class KeyBudgets {
    private static final String KEYS = "muster_idempotency_keys";

    private KeyBudgets() {}

    static List<Budget> of(MusterConfig config, SortedMap<String, Long> metrics) {
        Duration window = config.sessions().idempotencyWindow();
        double ceiling = RuntimeKeys.evictsKeys(config) ? 0 : Long.MAX_VALUE;
        for (Map.Entry<String, Long> keys :
                metrics.subMap(KEYS + "{", KEYS + "|").entrySet()) {
            long bytes = metrics.getOrDefault(
                    "muster_idempotency_bytes" + keys.getKey().substring(KEYS.length()), 0L);
            ceiling += (double) config.sessions().idempotencyMax() * bytes / Math.max(1, keys.getValue());
        }
        long used = metrics.getOrDefault("muster_idempotency_used_bytes", 0L);
        return List.of(new Budget(
                "idempotency keys",
                "raise muster.idempotency.max-bytes or the heap, or shorten muster.idempotency.window",
                metrics.getOrDefault("muster_idempotency_budget_bytes", Long.MAX_VALUE),
                List.of(new Budget.Part("", used, window, (long) ceiling))));
    }
}
