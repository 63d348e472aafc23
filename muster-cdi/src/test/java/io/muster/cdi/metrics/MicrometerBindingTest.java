package io.muster.cdi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.spi.Tracer;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MicrometerBindingTest {
    @Replicated
    public static class Visits {
        private int count;

        @Write
        public int add() {
            return ++count;
        }
    }

    @ApplicationScoped
    static class Registries {
        @Produces
        @Singleton
        PrometheusMeterRegistry registry() {
            return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        }
    }

    private static Set<String> names(Stream<String> series) {
        return series.filter(line -> line.startsWith("muster_"))
                .map(line -> line.replaceFirst("[{ ].*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void prometheusGetsEveryMetricUnderItsOwnName() {
        MeterRegistry left;
        try (Container container = Container.of(Visits.class, Registries.class)) {
            PrometheusMeterRegistry registry = container.get(PrometheusMeterRegistry.class);
            left = registry;
            container.get(Visits.class).add();
            Set<String> missing = names(container.get(Cluster.class).metrics().keySet().stream());
            assertFalse(missing.isEmpty());
            Await.until("all metrics are published", Timeouts.seconds(20), () -> {
                missing.removeAll(names(registry.scrape().lines()));
                return missing.isEmpty();
            });
            // The application's own exporter takes nothing away.
            container.get(Cluster.class).telemetry().export(Tracer.NONE, (name, micros) -> {});
            long before =
                    registry.get("muster_commit_latency_microseconds").summary().count();
            container.get(Visits.class).add();
            assertTrue(
                    registry.get("muster_commit_latency_microseconds").summary().count() > before);
            System.gc();
            String page = registry.scrape();
            assertTrue(page.matches("(?s).*muster_commit_latency_microseconds_bucket\\{le=\"\\+Inf\"} [1-9].*"), page);
            assertFalse(page.contains("NaN"), page);
        }
        assertEquals(List.of(), left.getMeters());
    }
}
