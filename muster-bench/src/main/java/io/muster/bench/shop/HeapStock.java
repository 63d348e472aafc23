package io.muster.bench.shop;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The stock in a plain bean, which shows the cost of HTTP alone. It has no replica, no disk and no keys. */
@ApplicationScoped
public class HeapStock {
    private final Map<String, Integer> levels = new ConcurrentHashMap<>();

    int receive(String sku, int count) {
        return levels.merge(sku, count, Integer::sum);
    }

    int level(String sku) {
        return levels.getOrDefault(sku, 0);
    }
}
