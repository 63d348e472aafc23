package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.guard.MissingExtensionInterceptor;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ToIntFunction;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a container finds beans with {@code @Replicated} on methods, and how they use existing data. */
@Tag("slow")
class ReplicatedMethodDeploymentTest {
    static final class ClassStyle {
        @Replicated
        public static class Votes implements ToIntFunction<String> {
            private final Map<String, Integer> votes = new TreeMap<>();

            @Override
            @Write
            public int applyAsInt(String name) {
                return votes.merge(name, 1, Integer::sum);
            }
        }
    }

    static final class MethodStyle {
        @ApplicationScoped
        public static class Votes implements ToIntFunction<String> {
            private final Map<String, Integer> votes = new TreeMap<>();

            @Override
            @Replicated
            public int applyAsInt(String name) {
                return votes.merge(name, 1, Integer::sum);
            }
        }
    }

    public static class Unscoped {
        private int count;

        @Replicated
        public int add() {
            return ++count;
        }
    }

    @Replicated(group = "shop")
    public static class InShop extends Unscoped {}

    @ApplicationScoped
    public static class Injects {
        @Inject
        Unscoped unscoped;
    }

    @ApplicationScoped
    public static class Producer {
        @Produces
        Unscoped unscoped() {
            return new Unscoped();
        }
    }

    public interface Counter {
        @Replicated
        void add();
    }

    @ApplicationScoped
    public static class Implementation implements Counter {
        @Override
        public void add() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachStyleContinuesWithTheDataOfTheOther(boolean snapshots, @TempDir Path directory) {
        List<Class<? extends ToIntFunction<String>>> releases =
                List.of(ClassStyle.Votes.class, MethodStyle.Votes.class, ClassStyle.Votes.class);
        int votes = 0;
        for (Class<? extends ToIntFunction<String>> release : releases) {
            try (Container container = Container.with(Map.of("muster.data.dir", directory.toString()), release)) {
                assertEquals(++votes, container.get(release).applyAsInt("Ada"));
                if (snapshots) {
                    container.get(Cluster.class).administration().snapshot("default", Timeouts.seconds(30));
                }
            }
        }
    }

    @Test
    void aDiscoveredClassNeedsNoScope(@TempDir Path directory) {
        Map<String, String> onDisk = Map.of("muster.data.dir", directory.toString());
        for (int start = 1; start <= 2; start++) {
            try (Container container = Container.with(onDisk, Unscoped.class, Injects.class)) {
                assertEquals(start, container.get(Unscoped.class).add());
            }
        }
    }

    @Test
    void theClassAnnotationSuppliesTheAttributes() {
        try (Container container = Container.of(InShop.class)) {
            assertEquals(List.of("shop"), container.get(Cluster.class).groups());
            assertEquals(1, container.get(InShop.class).add());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Injects.class, Producer.class})
    void aClassThatWasNotDiscoveredIsRejected(Class<?> user) {
        assertRejected("MUSTER-1126 Unscoped: has a @Replicated method", user);
    }

    @Test
    void anAnnotationOnlyInAnInterfaceIsRejected() {
        assertRejected("MUSTER-1103 Implementation.add(): overrides a @Replicated method", Implementation.class);
    }

    @Test
    void withoutTheExtensionAWriteFails() {
        try (WeldContainer weld = new Weld(UUID.randomUUID().toString())
                .disableDiscovery()
                .addBeanClasses(MethodStyle.Votes.class, MissingExtensionInterceptor.class)
                .initialize()) {
            MethodStyle.Votes votes = weld.select(MethodStyle.Votes.class).get();
            String message = assertThrows(IllegalStateException.class, () -> votes.applyAsInt("Ada"))
                    .getMessage();
            assertTrue(message.startsWith("MUSTER-1124 Votes.applyAsInt"), message);
        }
    }

    private static void assertRejected(String problem, Class<?> bean) {
        String message = assertThrows(
                        RuntimeException.class, () -> Container.of(bean).close())
                .getMessage();
        assertTrue(message.contains(problem), message);
    }
}
