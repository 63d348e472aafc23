package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.SetTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringSetGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.Test;

/** The suites of guava-testlib. */
abstract class CollectionContract {
    static int names;

    abstract ReplicatedCollections collections();

    static void assertPasses(TestSuite suite, int atLeast) {
        TestResult result = new TestResult();
        suite.run(result);
        List<TestFailure> failures = new ArrayList<>(Collections.list(result.errors()));
        failures.addAll(Collections.list(result.failures()));
        assertEquals("", failures.stream().limit(10).map(TestFailure::toString).collect(Collectors.joining("\n")));
        assertTrue(result.runCount() >= atLeast, result.runCount() + " cases");
    }

    @Test
    void theMapIsAConcurrentMap() {
        assertPasses(
                ConcurrentMapTestSuiteBuilder.using(new TestStringMapGenerator() {
                            @Override
                            protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                                Map<String, String> map = collections().map("m" + names++, String.class, String.class);
                                Stream.of(entries).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
                                return map;
                            }
                        })
                        .named("map")
                        .withFeatures(
                                MapFeature.GENERAL_PURPOSE,
                                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                                CollectionSize.ANY)
                        .createTestSuite(),
                900);
    }

    @Test
    void theSetIsASet() {
        assertPasses(
                SetTestSuiteBuilder.using(new TestStringSetGenerator() {
                            @Override
                            protected Set<String> create(String[] elements) {
                                Set<String> set = collections().set("s" + names++, String.class);
                                set.addAll(Arrays.asList(elements));
                                return set;
                            }
                        })
                        .named("set")
                        .withFeatures(CollectionFeature.GENERAL_PURPOSE, CollectionSize.ANY)
                        .createTestSuite(),
                200);
    }

    @Test
    void aListAgreesWithAnArrayListOverSeveralPages() {
        ReplicatedList<Integer> list = collections().list("random", Integer.class);
        List<Integer> model = new ArrayList<>(IntStream.range(0, 600).boxed().toList());
        list.addAll(model);
        SplittableRandom random = new SplittableRandom(1);
        for (int step = 0; step < 200; step++) {
            int index = random.nextInt(model.size());
            switch (random.nextInt(6)) {
                case 0 -> assertEquals(model.remove(/* index */ index), list.remove(/* index */ index));
                case 1 ->
                    assertEquals(model.addAll(index, List.of(step, -step)), list.addAll(index, List.of(step, -step)));
                case 2 -> assertEquals(model.set(index, step), list.set(index, step));
                case 3 -> assertEquals(model.removeFirst(), list.removeFirst());
                case 4 -> assertEquals(model.removeLast(), list.removeLast());
                default -> {
                    Collections.swap(model, 0, index);
                    list.swap(0, index);
                }
            }
        }
        assertEquals(model.removeIf(number -> number % 7 == 0), list.removeIf(number -> number % 7 == 0));
        assertEquals(model, list.stream().toList());
        list.truncate(3);
        assertEquals(model.subList(0, 3), List.copyOf(list));
    }
}
