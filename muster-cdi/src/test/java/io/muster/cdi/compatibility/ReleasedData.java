package io.muster.cdi.compatibility;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.cdi.Container;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The application whose data directories are archived. Run its main method on a release to create a new archive. */
public final class ReleasedData {
    static final int WRITES = 230;
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private ReleasedData() {}

    public enum Size {
        SMALL,
        LARGE
    }

    public record Item(String name, Size size, List<Integer> lots) {}

    @Replicated
    public static class Shelf {
        private final Map<Integer, Item> items = new TreeMap<>();

        @Write
        public int put(int place, Item item) {
            items.put(place, item);
            return items.size();
        }

        @Read
        public Map<Integer, Item> items() {
            return items;
        }
    }

    public static final class Sum implements StateMachine<Integer, Long> {
        private long total;

        @Override
        public Long apply(Integer amount, ApplyContext context) {
            total += amount;
            return total;
        }
    }

    static Item item(int place) {
        return new Item("item " + place, Size.values()[place % 2], List.of(place, -place));
    }

    private static Map<String, String> properties(Path directory) {
        return Map.of(
                "muster.data.dir", directory.toString(),
                "muster.log.segment-size", "1MiB",
                "muster.limits.command-size", "64KiB",
                "muster.snapshot.entries", "100");
    }

    static Container beans(Path root) {
        return Container.with(properties(root.resolve("beans")), Shelf.class);
    }

    static MusterNode groups(Path root) {
        MusterNode.Builder builder =
                MusterNode.builder().nodeId("n1").host("127.0.0.1").port(0).kind("sum", Sum::new);
        properties(root.resolve("groups")).forEach(builder::property);
        return builder.start();
    }

    /** Fills the directory that the argument names. */
    public static void main(String[] arguments) {
        Path root = Path.of(arguments[0]);
        try (Container container = beans(root)) {
            for (int place = 0; place < WRITES; place++) {
                container.get(Shelf.class).put(place, item(place));
            }
        }
        try (MusterNode node = groups(root)) {
            node.administration().createGroup("tenant", "sum", TIMEOUT);
            for (int amount = 1; amount <= WRITES; amount++) {
                Long unused = node.group("tenant").write(amount, TIMEOUT);
            }
        }
    }
}
