package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.collection.ReplicatedPriorityQueue.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicatedPriorityQueueTest extends CollectionFixture {
    private final ReplicatedPriorityQueue<Integer, String> queue =
            on("n1").priorityQueue("p", Integer.class, String.class);

    @Test
    void aBulkInsertIsIteratedBackwardsAcrossPages() {
        List<Item<Integer, String>> items = IntStream.range(0, 600)
                .mapToObj(i -> new Item<>(-i, "v", i / 7))
                .toList();
        queue.putAll(items);
        List<Item<Integer, String>> seen = new ArrayList<>();
        queue.descendingIterator().forEachRemaining(seen::add);
        assertEquals(items.reversed(), seen);
    }

    @Test
    void anItemKeepsItsPlaceWhenItsValueChanges() {
        queue.putAll(List.of(new Item<>(1, "a", 5), new Item<>(2, "b", 5)));
        assertFalse(queue.compareAndSet(1, "b", "x"));
        assertFalse(queue.compareAndSet(3, "a", "x") || queue.updateValue(3, "x"));
        assertTrue(queue.updateValue(1, "c"));
        assertTrue(queue.compareAndSet(1, "c", "d"));
        assertEquals(Optional.of(new Item<>(1, "d", 5)), queue.pollMin());
        assertEquals(1, queue.size());
    }
}
