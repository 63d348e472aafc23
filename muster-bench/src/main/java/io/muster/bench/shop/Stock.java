package io.muster.bench.shop;

import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.TreeMap;

/** The README's replicated bean. */
@ApplicationScoped
public class Stock {
    private final Map<String, Integer> levels = new TreeMap<>();

    @Replicated
    public int receive(String sku, int count) {
        return levels.merge(sku, count, Integer::sum);
    }

    public int level(String sku) {
        return levels.getOrDefault(sku, 0);
    }
}
