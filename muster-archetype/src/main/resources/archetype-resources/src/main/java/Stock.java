package ${package};

import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.TreeMap;

/** The state that every node holds. Each write is logged and then applied on all nodes, so it must be deterministic. */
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
