package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.codec.shape.KeptMembers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollback keeps an empty field, unless the newer build reads the same value without it. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // successive builds of one class
class EmptyFieldsTest {
    public static final class Old {
        private Old() {}

        public record Item(int count) {}

        public static class Shelf {
            int number;
        }

        @Replicated
        public static class Stock {
            final List<Item> items = new ArrayList<>();
            final List<Shelf> shelves = new ArrayList<>();

            @Write
            public void fill() {}

            @DeterminismReviewed("MUSTER-1138: it only reads")
            public List<String> kept(int item) {
                return KeptMembers.of(Item.class).get(items.get(item)).stream()
                        .map(KeptMembers.Member::name)
                        .toList();
            }
        }
    }

    public static final class New {
        private New() {}

        public record Item(int count, String note, long cents, Integer limit, List<String> tags, String unit) {
            public Item {
                unit = count == 0 ? Objects.requireNonNullElse(unit, "piece") : unit;
            }
        }

        public static class Shelf {
            int number;
            String label = "unlabelled";
        }

        @Replicated
        public static class Stock {
            final List<Item> items = new ArrayList<>();
            final List<Shelf> shelves = new ArrayList<>();

            @Write
            public void fill() {
                items.add(new Item(1, null, 0, null, List.of(), null));
                items.add(new Item(2, "", 0, 0, null, ""));
                shelves.add(new Shelf());
                shelves.getFirst().label = null;
            }

            public String describe() {
                return items + " " + shelves.getFirst().label;
            }
        }
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void everyValueReturnsAndOnlyThoseThatCouldDifferTakeRoom(int size) {
        try (BeanCluster cluster = new BeanCluster(directory, size)) {
            cluster.startAll(New.Stock.class);
            cluster.on(1, New.Stock.class).fill();
            String before = cluster.on(1, New.Stock.class).describe();

            IntStream.rangeClosed(1, size).forEach(node -> cluster.deploy(node, Old.Stock.class));
            for (int node = 1; node <= size; node++) {
                Old.Stock old = cluster.on(node, Old.Stock.class);
                assertEquals(List.of("~unit"), old.kept(0));
                assertEquals(List.of("~note", "~limit", "~tags", "~unit"), old.kept(1));
            }

            IntStream.rangeClosed(1, size).forEach(node -> cluster.deploy(node, New.Stock.class));
            assertEquals(before, cluster.on(1, New.Stock.class).describe());
        }
    }
}
