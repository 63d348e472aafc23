package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Constructor injection, configuration, instance loggers, locks and computed constants in replicated beans. */
@SuppressWarnings({"NullAway", "UnusedVariable"}) // The container injects the fields and parameters.
@Tag("slow")
class InjectionStylesTest {
    interface Counting {
        int add(int n);

        int total();
    }

    @Replicated
    static class Totals implements Counting {
        private int total;

        @Write
        @Override
        public int add(int n) {
            total += n;
            return total;
        }

        @Override
        public int total() {
            return total;
        }
    }

    @ApplicationScoped
    static class Doubler {
        int twice(int n) {
            return 2 * n;
        }
    }

    @Dependent
    static class Tally {
        int count;
    }

    /** Comes before {@link Totals} by name, and has no constructor without parameters. */
    @Replicated
    static class Sales {
        private final Logger log = Logger.getLogger(getClass().getName());
        private final System.Logger systemLog = System.getLogger("sales");
        private final Duration validity = Duration.ofMinutes(5);
        private final Object monitor = new Object();
        private final Lock lock = new ReentrantLock();
        private final Counting totals;
        private final Doubler doubler;
        private final Clock clock;
        private final Tally tally;
        private final String currency;
        private Instant expires = Instant.EPOCH;

        @Inject
        Sales(
                Counting totals,
                Doubler doubler,
                @Deterministic Clock clock,
                Tally tally,
                @ConfigProperty(name = "currency") String currency) {
            this.totals = Objects.requireNonNull(totals);
            this.doubler = doubler;
            this.clock = clock;
            this.tally = tally;
            this.currency = currency;
        }

        @Write(rollback = true)
        public Duration sell(int n) {
            log.fine("selling");
            systemLog.log(System.Logger.Level.DEBUG, "selling");
            synchronized (monitor) {
                tally.count++;
            }
            if (totals.add(doubler.twice(n)) > 100) {
                throw new IllegalStateException("too much");
            }
            expires = clock.instant().plus(validity);
            return Duration.between(clock.instant(), expires);
        }

        public String report() {
            lock.lock();
            try {
                return tally.count + " for " + totals.total() + " " + currency;
            } finally {
                lock.unlock();
            }
        }
    }

    @Test
    void constructorInjectionWorksThroughRollbackSnapshotAndRestart(@TempDir Path data) {
        Class<?>[] classes = {Sales.class, Totals.class, Doubler.class, Tally.class};
        try (Warnings warnings = new Warnings();
                Container container =
                        Container.with(Map.of("muster.data.dir", "" + data, "currency", "EUR"), classes)) {
            Sales sales = container.get(Sales.class);
            assertEquals(Duration.ofMinutes(5), sales.sell(3));
            assertThrows(IllegalStateException.class, () -> sales.sell(60));
            container.get(Cluster.class).administration().snapshot("default", Timeouts.seconds(20));
            sales.sell(1);
            assertEquals("2 for 8 EUR", sales.report());
            assertEquals(List.of(), warnings.with("MUSTER-11"));
        }
        try (Container container = Container.with(Map.of("muster.data.dir", "" + data, "currency", "NOK"), classes)) {
            assertEquals("2 for 8 NOK", container.get(Sales.class).report());
        }
    }

    @Replicated
    static class Hen {
        @Inject
        Hen(Egg egg) {}
    }

    @Replicated
    static class Egg {
        @Inject
        Egg(Hen hen) {}
    }

    @Replicated(group = "other")
    static class Elsewhere {
        @Inject
        Elsewhere(Totals totals) {}
    }

    @Test
    void aCycleOfConstructorsAndAnotherGroupAreRefused() {
        String said = refusal(Hen.class, Egg.class, Elsewhere.class, Totals.class);
        assertTrue(said.contains("MUSTER-1011 Hen: is in a cycle"), said);
        assertTrue(said.contains("MUSTER-1114 Elsewhere.<init>: injects Totals of group default"), said);
    }

    @Replicated
    static class Configured {
        @Inject
        @ConfigProperty(name = "currency")
        String currency;

        @Inject
        @ConfigProperty(name = "currency")
        Provider<String> later;

        @Inject
        @ConfigProperty(name = "page", defaultValue = "20")
        int page;

        @Inject
        @ConfigProperty(name = "sizes", defaultValue = "1,2")
        List<Integer> sizes;

        @Inject
        @ConfigProperty(name = "absent")
        Optional<Duration> absent;

        @Inject
        @ConfigProperty(name = "absent")
        OptionalInt absentInt;

        public String settings() {
            return List.of(currency, later.get(), page, sizes, absent, absentInt)
                    .toString();
        }
    }

    @Test
    void aReadUsesPropertiesThatNoOtherBeanInjects() {
        try (Container container = Container.with(Map.of("currency", "EUR"), Configured.class)) {
            assertEquals(
                    "[EUR, EUR, 20, [1, 2], Optional.empty, OptionalInt.empty]",
                    container.get(Configured.class).settings());
        }
    }

    @Replicated
    static class Initialized {
        @Inject
        void configure(@ConfigProperty(name = "page", defaultValue = "20") int page) {}
    }

    @Test
    void aPropertyThatCannotBeInjectedIsNamed() {
        String said = refusal(Configured.class, Initialized.class);
        assertTrue(said.contains("MUSTER-1130 Configured.currency: "), said);
        assertTrue(said.contains("the property currency is not set"), said);
        assertTrue(said.contains("MUSTER-1130 Initialized.configure: "), said);
    }

    private static String refusal(Class<?>... classes) {
        return assertThrows(RuntimeException.class, () -> Container.of(classes).close())
                .toString();
    }
}
