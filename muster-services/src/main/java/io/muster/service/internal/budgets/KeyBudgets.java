package io.muster.service.internal.budgets;

import io.muster.MusterConfig;
import io.muster.config.RuntimeKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Reads the budgets of the idempotency keys from a node's metrics. */
final class KeyBudgets {
    private static final String KEYS = "muster_idempotency_keys";
    private static final long FULL_PPM = 1_000_000;

    private KeyBudgets() {}

    static List<Budget> of(MusterConfig config, SortedMap<String, Long> metrics) {
        Duration window = config.sessions().idempotencyWindow();
        boolean evicts = RuntimeKeys.evictsKeys(config);
        List<Budget> budgets = new ArrayList<>();
        double ceiling = 0;
        for (Map.Entry<String, Long> keys :
                metrics.subMap(KEYS + "{", KEYS + "|").entrySet()) {
            if (keys.getValue() == 0) {
                continue;
            }
            String label = keys.getKey().substring(KEYS.length());
            long fill = metrics.getOrDefault("muster_idempotency_fill_ppm" + label, 0L);
            double growth = Math.min(
                    (double) config.sessions().idempotencyMax() / keys.getValue(),
                    (double) FULL_PPM / Math.max(1, fill));
            ceiling += growth * metrics.getOrDefault("muster_idempotency_bytes" + label, 0L);
            if (!evicts) {
                budgets.add(new Budget(
                        "the idempotency keys of group " + label.split("\"", -1)[1],
                        "shorten muster.idempotency.window, or set muster.idempotency.max to forget the oldest keys",
                        FULL_PPM,
                        List.of(new Budget.Part("", fill, window))));
            }
        }
        long used = metrics.getOrDefault("muster_idempotency_used_bytes", 0L);
        budgets.add(new Budget(
                "idempotency keys",
                "raise muster.idempotency.max-bytes or the heap, or shorten muster.idempotency.window",
                metrics.getOrDefault("muster_idempotency_budget_bytes", Long.MAX_VALUE),
                List.of(new Budget.Part("", used, window, (long) ceiling))));
        return budgets;
    }
}
