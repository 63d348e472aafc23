package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The collections with values that change in place, lack {@code equals}, or get another class in a release. */
@Tag("slow")
class ChangingValuesTest {
    static final class Basket {
        List<String> items = new ArrayList<>();
    }

    static final class Before {
        static final class Meter {
            long reading;
        }

        record Seat(String row) {}

        record Route(String from, String to) {}
    }

    static final class After {
        static final class Meter {
            long reading;
            String unit = "kWh";
        }

        record Seat(String row, int number) {}

        record Route(String to, String from) {}
    }

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.COLLECTIONS);

    private final ReplicatedCollections collections = cluster.on("n1").collections();

    @Test
    void replaceAllCallsAFunctionThatChangesItsArgumentOnce() {
        ReplicatedMap<String, Basket> baskets = collections.map("baskets", String.class, Basket.class);
        baskets.put("ada", new Basket());
        AtomicInteger calls = new AtomicInteger();

        baskets.replaceAll((owner, basket) -> {
            assertEquals(1, calls.incrementAndGet());
            basket.items.add("tea");
            return basket;
        });

        assertEquals(List.of("tea"), baskets.get("ada").items);
    }

    @Test
    void aValueThatWasJustReadMatchesAfterItsClassHasGainedAField() {
        collections.map("meters", String.class, Before.Meter.class).put("a", new Before.Meter());
        collections.list("log", Before.Meter.class).add(new Before.Meter());
        ReplicatedMap<String, After.Meter> meters = collections.map("meters", String.class, After.Meter.class);
        ReplicatedList<After.Meter> log = collections.list("log", After.Meter.class);
        After.Meter read = meters.get("a");
        After.Meter other = new After.Meter();
        other.reading = 5;

        assertTrue(meters.containsValue(read) && meters.entrySet().contains(Map.entry("a", read)));
        assertFalse(meters.containsValue(other) || meters.replace("a", other, other));
        assertTrue(meters.replace("a", read, other));
        assertTrue(meters.values().remove(other));
        assertEquals(0, log.lastIndexOf(log.getFirst()));
        assertTrue(log.remove(log.getFirst()));
    }

    @Test
    void aChangedKeyRecordIsRefusedByNameAndItsEntriesCanBeCopied() {
        collections.set("seats", Before.Seat.class).add(new Before.Seat("A"));
        collections.priorityQueue("routes", Before.Route.class, Long.class).put(new Before.Route("a", "b"), 1L, 1);
        ReplicatedCollections other = cluster.on("n2").collections();
        ReplicatedSet<After.Seat> seats = other.set("seats", After.Seat.class);
        After.Seat seat = new After.Seat("A", 0);

        for (Supplier<Boolean> call : List.<Supplier<Boolean>>of(
                () -> seats.contains(seat),
                () -> seats.add(seat),
                () -> seats.addAll(List.of(seat)),
                () -> seats.remove(seat))) {
            ServiceException refusal = assertThrows(ServiceException.class, call::get);
            assertEquals("MUSTER-0833", refusal.code());
            assertTrue(refusal.getMessage().contains("class Seat"), refusal::getMessage);
        }
        assertThrows(
                ServiceException.class,
                () -> other.priorityQueue("routes", After.Route.class, Long.class)
                        .find(new After.Route("b", "a")));
        assertEquals(List.of(seat), List.copyOf(seats));
        seats.clear();
        assertTrue(seats.add(seat));
    }

    @Test
    void removeIfKeepsAnEntryThatChangesAfterItsTest() {
        ReplicatedMap<String, Integer> stock = collections.map("stock", String.class, Integer.class);
        stock.put("tea", 0);

        assertFalse(stock.values().removeIf(count -> stock.put("tea", 9) != null));

        assertEquals(9, stock.get("tea"));
    }

    @Test
    void aListIsSortedWithoutLosingAnElementThatIsInsertedMeanwhile() {
        ReplicatedList<Integer> list = collections.list("numbers", Integer.class);
        list.addAll(List.of(3, 1, 4, 1, 5, 9, 2, 6));
        list.sort(null);
        assertEquals(List.of(1, 1, 2, 3, 4, 5, 6, 9), List.copyOf(list));
        AtomicInteger calls = new AtomicInteger();

        list.sort((one, other) -> {
            if (calls.getAndIncrement() == 0) {
                list.addFirst(7);
            }
            return other - one;
        });

        assertEquals(List.of(1, 1, 2, 3, 4, 5, 6, 7, 9), list.stream().sorted().toList());
    }
}
