package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write with rollback leaves no partial change in any bean that it reaches. */
@Tag("slow")
class RollbackTest {
    @Replicated
    public static class Orders {
        private final List<String> placed = new ArrayList<>();

        @Inject
        Billing billing;

        @Inject
        Courier courier;

        @Write(rollback = true)
        public void place(String order) {
            placed.add(order);
            billing.charge();
            courier.send();
            if (order.isEmpty()) {
                throw new IllegalArgumentException("empty order");
            }
        }

        @Write
        @DeterminismReviewed("MUSTER-1153: shows that only the outermost write rolls back")
        public void placeWithoutRollback(String order) {
            place(order);
        }

        @Write(rollback = true)
        public CompletionStage<Integer> placeLater(String order) {
            placed.add(order);
            return CompletableFuture.failedStage(new IllegalStateException("closed"));
        }

        @Read
        public List<String> placed() {
            return placed;
        }
    }

    @Replicated
    public static class Billing {
        private int charges;

        @Write
        public void charge() {
            charges++;
        }

        @Read
        public int charges() {
            return charges;
        }
    }

    /** Not replicated, so it reaches the parcels through their facade. */
    @ApplicationScoped
    public static class Courier {
        @Inject
        Parcels parcels;

        public void send() {
            parcels.add();
        }
    }

    @Replicated
    public static class Parcels {
        private int count;

        @Write
        public void add() {
            count++;
        }

        @Read
        public int count() {
            return count;
        }
    }

    @Test
    void anExceptionRestoresEveryBeanThatTheWriteChanged() {
        try (Container container = Container.of(Orders.class, Billing.class, Courier.class, Parcels.class)) {
            Orders orders = container.get(Orders.class);
            orders.place("a");
            assertEquals(
                    "empty order",
                    assertThrows(IllegalArgumentException.class, () -> orders.place(""))
                            .getMessage());
            assertThrows(
                    CompletionException.class,
                    () -> orders.placeLater("x").toCompletableFuture().join());
            orders.place("b");
            assertEquals(List.of("a", "b"), orders.placed());
            assertEquals(2, container.get(Billing.class).charges());
            assertEquals(2, container.get(Parcels.class).count());

            assertThrows(IllegalArgumentException.class, () -> orders.placeWithoutRollback(""));
            assertEquals(List.of("a", "b", ""), orders.placed());
        }
    }
}
