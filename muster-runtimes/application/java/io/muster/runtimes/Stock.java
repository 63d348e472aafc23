package io.muster.runtimes;

import io.muster.ApplyContext;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.microprofile.faulttolerance.Retry;

/** A replicated bean with an injected application bean, a life cycle callback, an event and an interceptor. */
@Replicated
public class Stock {
    @Inject
    Units units;

    @Inject
    ApplyContext context;

    private final Map<String, Integer> levels = new TreeMap<>();
    private int attempts;

    public record Received(String sku) {}

    public static class OutOfStock extends Exception {
        private static final long serialVersionUID = 1L;

        public OutOfStock(String message) {
            super(message);
        }
    }

    @Write
    public int receive(String sku) {
        context.publish(new Received(sku));
        return levels.merge(sku, units.perBox(), Integer::sum);
    }

    @Write
    public int take(String sku) throws OutOfStock {
        if (level(sku) == 0) {
            throw new OutOfStock("no " + sku);
        }
        return levels.merge(sku, -1, Integer::sum);
    }

    @Write
    public void addItems(int count) {
        for (int i = 1; i <= count; i++) {
            levels.put("item-" + i, i);
        }
    }

    /** Succeeds at every third attempt. */
    @Write
    @Retry(maxRetries = 2, jitter = 0, retryOn = OutOfStock.class)
    public int insist() throws OutOfStock {
        if (++attempts % 3 != 0) {
            throw new OutOfStock("not yet");
        }
        return attempts;
    }

    public int level(String sku) {
        return levels.getOrDefault(sku, 0);
    }
}
