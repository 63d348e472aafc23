package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplicationFailedException;
import io.muster.cdi.Activity;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Container;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.Write;
import io.muster.service.entity.Entities;
import io.muster.service.entity.Rpc;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class GenericBeansTest {
    record Item(String name) {}

    interface Echo<T> {
        @Activity
        default T echo(T value) {
            return value;
        }
    }

    abstract static class Shelf<T> {
        @Activity
        public T first(List<? extends T> values) {
            return values.getFirst();
        }

        @Activity
        public abstract T label(T value);
    }

    @ApplicationScoped
    static class Items extends Shelf<Item> implements Echo<Item> {
        @Override
        @Activity
        public Item label(Item value) {
            return new Item(value.name() + "*");
        }
    }

    @ApplicationScoped
    static class Forgetful extends Shelf<Item> {
        @Override
        public Item label(Item value) {
            return value;
        }
    }

    abstract static class Picking<T> implements WorkflowCode<List<T>, T> {}

    @Workflow
    static class Pick extends Picking<Item> {
        @Inject
        Items items;

        @Override
        public Item run(List<Item> all, WorkflowContext wf) {
            Shelf<Item> shelf = items;
            return items.echo(shelf.label(items.first(all)));
        }
    }

    interface Box<T> {
        @Rpc(persisted = true)
        List<T> wrap(T value);
    }

    @ClusterEntity
    static class ItemBox implements Box<Item> {
        @Override
        public List<Item> wrap(Item value) {
            return List.of(value);
        }
    }

    @ApplicationScoped
    static class Packing {
        @Inject
        Entities<Box<Item>> boxes;

        List<Item> pack(Item item) {
            return boxes.get("b").wrap(item);
        }
    }

    @Replicated
    public static class Auction {
        private final NavigableSet<Integer> bids = new TreeSet<>(Comparator.reverseOrder());

        @Write
        public NavigableSet<Integer> bid(int low, int high) {
            bids.addAll(List.of(low, high));
            return bids;
        }

        @Write
        public SortedSet<Integer> close() {
            SortedSet<Integer> ranking = new TreeSet<>(Comparator.comparingInt(bid -> -bid));
            ranking.addAll(bids);
            return ranking;
        }

        @Read
        public NavigableSet<Integer> bids() {
            return bids;
        }
    }

    @Test
    void typeVariablesAreResolvedAgainstTheBeanClass() throws Exception {
        try (Container container =
                Container.with(Map.of("muster.shards", "1"), Items.class, Pick.class, ItemBox.class, Packing.class)) {
            var run = container.get(Workflows.class).start(Pick.class, "k", List.of(new Item("a")));
            assertEquals(new Item("a*"), run.join(Timeouts.seconds(30)));
            assertEquals(
                    List.of("Items.first", "Items.label", "Items.echo"),
                    run.history().stream()
                            .filter(entry -> entry.kind() == HistoryEntry.Kind.ACTIVITY)
                            .map(HistoryEntry::name)
                            .toList());
            assertEquals(List.of(new Item("b")), container.get(Packing.class).pack(new Item("b")));
        }
    }

    @Test
    void anOverrideOfAGenericActivityMustRepeatTheAnnotation() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Forgetful.class))
                .getMessage();
        assertTrue(message.contains("1673 Forgetful.label: overrides an @Activity"), message);
    }

    @Test
    void aReadKeepsReverseOrderAndTheCallerOfAWriteIsToldOfItsLoss() {
        try (Container container = Container.of(Auction.class)) {
            Auction auction = container.get(Auction.class);
            assertEquals(30, auction.bid(10, 30).first());
            assertThrows(ApplicationFailedException.class, auction::close);
            assertEquals(30, auction.bids().first());
        }
    }
}
