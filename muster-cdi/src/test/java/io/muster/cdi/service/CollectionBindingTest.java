package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.ReadOnly;
import io.muster.service.collection.ClusterBarrier;
import io.muster.service.collection.ClusterLatch;
import io.muster.service.collection.IdSequence;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedList;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedMultimap;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.collection.ReplicatedSet;
import io.muster.testing.Sim;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CollectionBindingTest {
    @Dependent
    static class Shop {
        @Inject
        @Named("tags")
        ReplicatedMap<String, List<String>> tags;

        @Inject
        @Named
        ReplicatedCounter visits;

        @Inject
        ReplicatedCollections all;
    }

    @Dependent
    static class Worker {
        final ReplicatedMap<String, List<String>> tags;

        @Inject
        @Named("mail")
        ReplicatedQueue<List<String>> mail;

        @Inject
        @Named("roles")
        ReplicatedMultimap<String, String> roles;

        @Inject
        @Named("loaded")
        ClusterLatch loaded;

        @Inject
        @Named("step")
        ClusterBarrier step;

        @Inject
        @Named("orders")
        IdSequence orders;

        @Inject
        @ReadOnly("sold")
        ReplicatedCounter sold;

        @Inject
        Worker(@ReadOnly("tags") ReplicatedMap<String, List<String>> tags) {
            this.tags = tags;
        }
    }

    @Dependent
    static class Wrong {
        @Inject
        @Named("both")
        @ReadOnly("both")
        ReplicatedCounter both;

        @Inject
        @ReadOnly("visits")
        ClusterLatch reader;

        @Inject
        ReplicatedSet<String> nameless;

        @Inject
        @Named("prices")
        ReplicatedMap<Double, String> key;

        @Inject
        @Named("things")
        ReplicatedList<Object> value;

        @Inject
        @Named("tags")
        ReplicatedSet<String> other;
    }

    @Test
    void injectedCollectionsAreSharedByAllNodes() {
        try (Sim sim = Sim.open(1, 3, Shop.class)) {
            Shop one = sim.bean("n1", Shop.class);
            one.tags.put("pen", List.of("blue"));
            one.visits.add(2);
            Shop two = sim.bean("n2", Shop.class);
            assertEquals(Map.of("pen", List.of("blue")), Map.copyOf(two.tags.readOnly()));
            assertEquals(3, two.all.counter("visits").increment());
        }
    }

    @Test
    void wrongInjectionPointsFailTheDeployment() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Shop.class, Wrong.class))
                .getMessage();
        for (String expected : List.of(
                "1630 Wrong.nameless",
                "1631 Wrong.both: cannot have @ReadOnly",
                "1632 Wrong.reader",
                "1631 Wrong.key: java.lang.Double cannot be part of a key",
                "1631 Wrong.value",
                "1632 Wrong.other: has another type for 'tags' than Shop.tags")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
    }

    @Test
    void aReadOnlyInjectionPointSeesTheWritesOfOthersAndRefusesItsOwn() {
        try (Sim sim = Sim.open(1, 1, Shop.class, Worker.class)) {
            Worker worker = sim.bean("n1", Worker.class);
            sim.bean("n1", Shop.class).tags.bounded(5).put("pen", List.of("blue"));
            assertThrows(UnsupportedOperationException.class, worker.tags::clear);
            assertThrows(
                    UnsupportedOperationException.class,
                    () -> worker.tags.bounded(1).put("ink", List.of()));
            assertThrows(UnsupportedOperationException.class, worker.sold::increment);
            assertEquals(Map.of("pen", List.of("blue")), Map.copyOf(worker.tags));
        }
    }

    @Test
    void queuesMultimapsIdsLatchesAndBarriersAreInjected() throws Exception {
        try (Sim sim = Sim.open(1, 1, Worker.class)) {
            Worker worker = sim.bean("n1", Worker.class);
            worker.mail.add(List.of("ada"));
            assertEquals(
                    List.of("ada"),
                    worker.mail.take(Duration.ZERO, Duration.ofSeconds(1)).value());
            assertTrue(worker.roles.put("ada", "admin"));
            long first = worker.orders.next();
            assertTrue(worker.orders.next() > first);
            assertTrue(worker.loaded.trySetCount(1));
            assertTrue(worker.step.await("n1", 1, Duration.ZERO) > 0);
        }
    }
}
