package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.helidon.microprofile.metrics.MetricsCdiExtension;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.annotation.Counted;
import org.eclipse.microprofile.metrics.annotation.Timed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replicated bean has the metrics that Helidon gives to the same code in an ordinary bean. */
@Tag("deep")
class AnnotatedMetricsTest {
    @ApplicationScoped
    @Timed
    public static class Local {
        private int used;

        @Counted(name = "takes", tags = "plan=free")
        public int take(int n) {
            if (n < 0) {
                throw new IllegalArgumentException("negative");
            }
            used += n;
            return used;
        }

        @Counted(name = "Local.reads", absolute = true)
        public int used() {
            return used;
        }
    }

    @Replicated
    @Timed
    public static class Shared {
        @Inject
        @ConfigProperty(name = "quota.unit", defaultValue = "calls")
        String unit;

        private int used;

        @Write
        @Counted(name = "takes", tags = "plan=free")
        public int take(int n) {
            if (n < 0) {
                throw new IllegalArgumentException("negative");
            }
            used += n;
            return used;
        }

        @Counted(name = "Shared.reads", absolute = true)
        public int used() {
            return unit.equals("calls") ? used : -1;
        }
    }

    /** Calls the facade of {@link Shared}, also from inside a write. */
    @ApplicationScoped
    public static class Helper {
        @Inject
        Shared shared;

        int takeOne() {
            return shared.take(1);
        }
    }

    @Replicated
    public static class Outer {
        @Inject
        Helper helper;

        @Write
        public int takeOne() {
            return helper.takeOne();
        }
    }

    @Test
    void callsCountOnceAndUnderTheStandardNames(@TempDir Path directory) throws IOException, InterruptedException {
        HelidonProcess.run(directory, AnnotatedMetricsTest.class);
    }

    @SuppressWarnings("unchecked") // generic array of extension classes
    public static void main(String[] arguments) {
        try (SeContainer container = HelidonProcess.container()
                .addExtensions(MetricsCdiExtension.class)
                .addBeanClasses(Local.class, Shared.class, Helper.class, Outer.class)
                .initialize()) {
            MetricRegistry registry = container.select(MetricRegistry.class).get();
            assertEquals(4, counts(registry, "Shared").size());
            assertEquals(counts(registry, "Local"), counts(registry, "Shared"));

            Local local = container.select(Local.class).get();
            Shared shared = container.select(Shared.class).get();
            assertEquals(local.take(2), shared.take(2));
            assertThrows(IllegalArgumentException.class, () -> local.take(-1));
            assertThrows(IllegalArgumentException.class, () -> shared.take(-1));
            assertEquals(local.used(), shared.used());
            assertEquals(3, container.select(Outer.class).get().takeOne());

            assertEquals(1, counts(registry, "Shared").get("counter *.reads {}"));
            assertEquals(counts(registry, "Local"), counts(registry, "Shared"));
        }
    }

    /** Returns the counts of the methods of a class, by metric, with a star for the name of the class. */
    private static Map<String, Long> counts(MetricRegistry registry, String bean) {
        Map<String, Long> counts = new TreeMap<>();
        registry.getCounters()
                .forEach((id, counter) ->
                        counts.put("counter " + id.getName() + " " + id.getTags(), counter.getCount()));
        registry.getTimers()
                .forEach((id, timer) -> counts.put("timer " + id.getName() + " " + id.getTags(), timer.getCount()));
        Map<String, Long> own = new TreeMap<>();
        counts.forEach((name, count) -> {
            // The constructor of a replicated bean may run several times, so it is not measured.
            if (name.contains(bean + ".") && !name.contains(bean + "." + bean)) {
                own.put(name.replace(bean + ".", "*."), count);
            }
        });
        return own;
    }
}
