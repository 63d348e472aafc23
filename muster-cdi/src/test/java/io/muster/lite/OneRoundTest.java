package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.DeploymentMessages.deploy;
import static io.muster.lite.DeploymentMessages.deployBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.ApplyContext;
import io.muster.Replayable;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.checks.LocalValueCheck;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import jakarta.ejb.Stateful;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first deployment names every change that a bean needs, and no other. */
@Tag("slow")
@SuppressWarnings("JavaTimeDefaultTimeZone") // the beans make this mistake on purpose
class OneRoundTest {
    @ApplicationScoped
    public static class Visits {
        private final Map<String, Instant> seen = new HashMap<>();

        @Replicated
        public void clear() {
            seen.clear();
        }

        public Instant first(Supplier<String> user) {
            return seen.computeIfAbsent(user.get(), key -> Instant.now());
        }
    }

    @Test
    void aReadThatChangesTheStateIsCheckedAsAWrite() throws IOException {
        List<String> found = deployBoth(Visits.class);
        assertEntry(found, "MUSTER-1120 Visits.first", "Annotate it with @Replicated", "computeIfAbsent");
        assertEntry(found, "warning MUSTER-1122 Visits.first", "Replayable.now()", "computeIfAbsent");
        assertEntry(found, "warning MUSTER-1205 Visits.first", "Supplier", "computeIfAbsent");
    }

    @ApplicationScoped
    public static class Limits {
        @Inject
        @ConfigProperty(name = "seats.max", defaultValue = "2")
        int max;

        @Inject
        @ConfigProperty(name = "seats.max", defaultValue = "2")
        Supplier<Integer> changing;

        @Inject
        @ConfigProperty(name = "seats.rows", defaultValue = "2")
        List<Integer> rows;

        @Inject
        @ConfigProperty(name = "muster.node.id", defaultValue = "n")
        String node;

        @Replicated
        public int fixed() {
            return max;
        }

        @Replicated
        public int warningSupplier() {
            return changing.get();
        }

        @Replicated
        public int list() {
            return rows.size();
        }

        @Replicated
        public String warningNode() {
            return node;
        }
    }

    @Test
    void aSettingIsAcceptedIfTheReleaseCoversIt() throws IOException {
        assertEquals(
                List.of("warningNode", "warningSupplier"),
                deploy(() -> Container.of(Limits.class)).stream()
                        .map(line -> line.split("[.(]", 3)[1])
                        .toList());
        for (Map<String, String> keys :
                List.of(Map.of("muster.release", "off"), Map.of("muster.node.local", "a, seats.max"))) {
            assertEntry(
                    deploy(() -> Container.with(keys, Limits.class)),
                    "MUSTER-1128 Limits.fixed",
                    "@ConfigProperty",
                    "return max");
        }
    }

    @Test
    void aSettingDoesNotMakeTheFirstStatesDiffer() {
        try (Container container = Container.with(Map.of("muster.checks.determinism", "warn"), Limits.class)) {
            BeanManager beans = container.get(BeanManager.class);
            DeploymentReader reader = new DeploymentReader(beans, ConfigProvider.getConfig(), new Problems());
            var _ = reader.read(List.of(beans.createAnnotatedType(Limits.class)), List.of());
            LocalState local = LocalValueCheck.check(reader.model(), beans, new Problems());
            assertFalse(local.seeded().contains(Limits.class));
        }
    }

    @ApplicationScoped
    public static class InUtc {
        private LocalDate day;

        @Replicated
        public void mark() {
            day = LocalDate.now(Replayable.clock());
        }

        public boolean warningToday() {
            return LocalDate.now().equals(day);
        }

        public LocalDate day() {
            return day;
        }
    }

    @ApplicationScoped
    public static class InAthens {
        private static final Clock CLOCK = Replayable.clock().withZone(ZoneId.of("Europe/Athens"));
        private LocalDate day;

        @Replicated
        public void mark() {
            day = LocalDate.now(Replayable.clock().withZone(ZoneId.of("Europe/Athens")));
        }

        @Replicated
        public void markByConstant() {
            day = LocalDate.now(CLOCK);
        }

        public boolean today() {
            return LocalDate.now().equals(day);
        }
    }

    @ApplicationScoped
    public static class Diary {
        @Inject
        InUtc days;

        public boolean warningCaller() {
            return LocalDate.now(ZoneId.systemDefault()).equals(days.day());
        }
    }

    @Test
    void localTimesKeepTheZoneOfTheApplication() throws IOException {
        assertEntry(
                assertNamesHold(InUtc.class, InAthens.class, Diary.class),
                "MUSTER-1150 InUtc.warningToday",
                "withZone(ZoneId.of(\"" + ZoneId.systemDefault() + "\"))",
                "LocalDate.now()");
    }

    public record Ordered(String item) {}

    public record Packed(String item) {}

    @ApplicationScoped
    public static class Packing {
        @Inject
        ApplyContext context;

        @Replicated
        public void pack(@Observes Ordered order) {
            context.publish(new Packed(order.item()));
        }

        @Replicated
        public void errorShip(@Observes Packed packed) {}
    }

    @Test
    void onlyTheObserverOfAPublishedClassIsReported() {
        assertNamesHold(Packing.class);
    }

    @ApplicationScoped
    @Stateful
    public static class Cart {
        @Replicated
        public void add() {}
    }

    @Test
    void anEnterpriseBeanIsToldItsReplacement() throws IOException {
        List<String> found = deployBoth(Cart.class);
        assertEntry(found, "MUSTER-1010 Cart", "Use @ApplicationScoped in place of @jakarta.ejb.Stateful", "Cart");
        assertEntry(found, "MUSTER-1010 Cart", "a map by user", "Cart");
    }
}
