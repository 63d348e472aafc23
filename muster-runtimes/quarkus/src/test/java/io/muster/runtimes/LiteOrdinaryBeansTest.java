package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Deterministic;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The front end for CDI Lite injects constructors and properties, and its determinism check follows injected beans. */
@Tag("deep")
@QuarkusTest
class LiteOrdinaryBeansTest {
    @ApplicationScoped
    public static class Settings {
        @ConfigProperty(name = "shop.bonus", defaultValue = "1")
        int bonus;

        public int bonus() {
            return bonus;
        }

        @Produces
        @Singleton
        Clock clock() {
            return Clock.fixed(Instant.EPOCH, ZoneId.systemDefault());
        }
    }

    @Replicated
    public static class Drifting {
        @Inject
        Settings settings;

        @Inject
        Clock clock;

        @SuppressWarnings("UnusedVariable") // Muster reads it as state.
        private long value;

        @Write
        public void addBonus() {
            value += settings.bonus();
        }

        @Write
        public void touch() {
            value = LocalDate.now(clock).toEpochDay();
        }
    }

    @Replicated
    public static class Totals {
        @ConfigProperty(name = "shop.unit", defaultValue = "pieces")
        String unit;

        private int total;

        @Write
        public int add(int n) {
            total += n;
            return total;
        }

        public String total() {
            return total + " " + unit;
        }
    }

    /** Names no type of Muster, so the build extension does not record it. */
    @ApplicationScoped
    public static class Opening {
        @Inject
        Totals totals;

        void open(@Observes StartupEvent event) {
            if (Boolean.getBoolean("shop.samples")) {
                totals.add(1);
            }
        }
    }

    public static class TooMuch extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final int excess;

        TooMuch(int total, int limit) {
            super("over " + limit);
            excess = total - limit;
        }
    }

    /** Quarkus needs no {@code @Inject} on the only constructor. */
    @Replicated
    public static class Sales {
        private final Logger log = Logger.getLogger(getClass());
        private final Duration validity = Duration.ofMinutes(5);
        private final Totals totals;
        private final Units units;
        private final Clock clock;
        private final String currency;
        private Instant expires = Instant.EPOCH;

        Sales(
                Totals totals,
                Units units,
                @Deterministic Clock clock,
                @ConfigProperty(name = "shop.currency", defaultValue = "EUR") String currency) {
            this.totals = totals;
            this.units = units;
            this.clock = clock;
            this.currency = currency;
        }

        @Write(rollback = true)
        public Duration sell(int boxes) {
            log.debug("selling");
            int total = totals.add(boxes * units.perBox());
            if (total > 100) {
                throw new TooMuch(total, 100);
            }
            expires = clock.instant().plus(validity);
            return Duration.between(clock.instant(), expires);
        }

        public String report() {
            return totals.total() + " in " + currency;
        }
    }

    @Inject
    Sales sales;

    @Test
    void aConstructorReceivesReplicasBeansAndProperties() {
        assertEquals(Duration.ofMinutes(5), sales.sell(2));
        assertEquals(20, assertThrows(TooMuch.class, () -> sales.sell(8)).excess);
        assertEquals("24 pieces in EUR", sales.report());
    }

    @Test
    void theCallersOfBeansAreChecked() throws IOException {
        assertTrue(Files.readString(Path.of("target/test.log")).contains("MUSTER-1136 Opening.open(StartupEvent)"));
    }

    @Test
    void onlyTheWritesThatDependOnTheirNodeGetAWarning() throws IOException {
        List<String> warnings = Files.readAllLines(Path.of("target/test.log")).stream()
                .filter(line -> line.contains("MUSTER-112"))
                // Each start of the application in this run repeats its warnings.
                .map(line -> line.substring(line.indexOf("MUSTER-")))
                .distinct()
                .toList();
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(
                warnings.getFirst().contains("MUSTER-1128 Drifting.touch(): uses ZoneId.systemDefault()"),
                warnings::toString);
    }
}
