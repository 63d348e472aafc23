package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedList;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedSet;
import io.muster.testing.Sim;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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
    static class Wrong {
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
                "1631 Wrong.key: java.lang.Double cannot be part of a key",
                "1631 Wrong.value",
                "1632 Wrong.other: has another type for 'tags' than Shop.tags")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
    }
}
