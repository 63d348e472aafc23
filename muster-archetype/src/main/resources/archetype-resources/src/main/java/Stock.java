package ${package};

import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.util.Map;
import java.util.TreeMap;

/** The state that every node holds. Each write is logged and then applied on all nodes, so it must be deterministic. */
@Replicated
public class Stock {
    private final Map<String, Integer> levels = new TreeMap<>();

    @Write
    public int receive(String sku, int count) {
        return levels.merge(sku, count, Integer::sum);
    }

    @Read
    public int level(String sku) {
        return levels.getOrDefault(sku, 0);
    }
}
