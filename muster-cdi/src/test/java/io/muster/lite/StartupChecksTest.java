package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.Replicated;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What runs at each start of each node does not run once, and what runs once does not see a later setting. */
@Tag("slow")
class StartupChecksTest {
    @ApplicationScoped
    public static class Rooms {
        private final List<String> rooms = new ArrayList<>();

        @PostConstruct
        void fill() {
            add("hall");
        }

        @Replicated
        public void add(String room) {
            rooms.add(room);
        }

        public int size() {
            return rooms.size();
        }
    }

    @Singleton
    public static class Seeder {
        private final Rooms rooms;

        @Inject
        Seeder(Rooms rooms) {
            this.rooms = rooms;
            rooms.add("constructor");
        }

        @Inject
        void initialize(Rooms given) {
            given.add("initializer");
        }

        @PostConstruct
        private void fill() {
            if (rooms.size() == 0) {
                rooms.add("callback");
            }
        }

        @Produces
        @Singleton
        Duration produce() {
            rooms.add("producer");
            return Duration.ZERO;
        }
    }

    @RequestScoped
    public static class Visit {
        @Inject
        Rooms rooms;

        @PostConstruct
        void count() {
            rooms.add("visit");
        }
    }

    @Test
    void aWriteFromAnyStartupCallbackIsReported() {
        assertEquals(
                List.of(
                        "error MUSTER-1136 Seeder.fill",
                        "error MUSTER-1136 Seeder.initialize",
                        "error MUSTER-1136 Seeder.produce",
                        "error MUSTER-1136 Seeder"),
                heads("error", Rooms.class, Seeder.class, Visit.class));
    }

    @ApplicationScoped
    public static class Limits {
        private int property = Integer.getInteger("limit", 3);
        private Duration converted;
        private int lookedUp;
        private int stock = Integer.getInteger("stock", 3);
        private int constant = 3;

        @Inject
        @ConfigProperty(name = "seconds", defaultValue = "3")
        int seconds;

        @PostConstruct
        void configure() {
            converted = Duration.ofSeconds(seconds);
            lookedUp = ConfigProvider.getConfig()
                    .getOptionalValue("limit", Integer.class)
                    .orElse(3);
        }

        @Replicated
        public long take() {
            return stock-- + property + converted.toSeconds() + lookedUp + constant;
        }
    }

    @Test
    void aSettingInStateThatNoWriteChangesIsReported() {
        assertEquals(
                List.of(
                        "error MUSTER-1128 Limits.converted",
                        "error MUSTER-1128 Limits.lookedUp",
                        "error MUSTER-1128 Limits.property"),
                heads("error", Limits.class));
    }
}
