package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.job.Jobs;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The default checks let harmless code deploy, and refuse the similar code that loses or doubles data. */
@Tag("slow")
class HarmlessCodeTest {
    public static class Basket {
        final List<String> items = new ArrayList<>();
    }

    @ApplicationScoped
    public static class Baskets {
        private final Map<String, Basket> open = new TreeMap<>();
        private final Map<String, Basket> paid = new TreeMap<>();

        @Replicated
        public void save(String owner, Basket basket) {
            open.put(owner, basket);
        }

        @Replicated
        public Basket take(String owner) {
            return open.remove(owner);
        }

        @Replicated
        public Basket pay(String owner) {
            Basket basket = open.remove(owner);
            paid.put(owner, basket);
            return basket;
        }

        public Basket find(String owner) {
            return open.get(owner);
        }
    }

    public record Tick() {}

    @ApplicationScoped
    public static class Timers {
        @Inject
        Baskets baskets;

        @Inject
        Event<Tick> ticks;

        @Scheduled
        void reads() {
            baskets.find("ada");
        }

        @Scheduled
        void writes() {
            drop();
        }

        @Scheduled
        void fires() {
            ticks.fire(new Tick());
        }

        void onTick(@Observes Tick tick) {
            drop();
        }

        private void drop() {
            baskets.take("ada");
        }
    }

    @ApplicationScoped
    public static class Reminders {
        @Inject
        Jobs jobs;

        @Scheduled
        void enqueues() {
            jobs.enqueue(Reminders::send, "ada");
        }

        @Job
        public void send(String to) {}
    }

    @ApplicationScoped
    public static class Tallies {
        @Inject
        @Named("counts")
        ReplicatedMap<String, Integer> counts;

        @Scheduled
        void changes() {
            count(counts);
        }

        @Scheduled
        void copies() {
            count(new TreeMap<>(counts));
        }

        private static void count(Map<String, Integer> map) {
            map.merge("ticks", 1, Integer::sum);
        }
    }

    @Test
    void onlyATimerThatReachesAWriteOrStartsWorkIsRefused() {
        assertEquals(
                List.of(
                        "error MUSTER-1615 Timers.fires",
                        "error MUSTER-1615 Timers.writes",
                        "warning MUSTER-1615 Timers.reads"),
                heads("", Baskets.class, Timers.class));
        assertEquals(List.of("error MUSTER-1615 Reminders.enqueues"), heads("", Reminders.class));
        assertEquals(
                List.of("error MUSTER-1615 Tallies.changes", "warning MUSTER-1615 Tallies.copies"),
                heads("", Tallies.class));
    }

    @ApplicationScoped
    public static class Till {
        private final List<Basket> taken = new ArrayList<>();
        private final List<Basket> paid = new ArrayList<>();

        @Inject
        Baskets baskets;

        public void keepsRemoved() {
            taken.add(baskets.take("ada"));
        }

        public void keepsMoved() {
            paid.add(baskets.pay("ada"));
        }

        public void undoes(String item) {
            Basket basket = baskets.find("ada");
            basket.items.add(item);
            try {
                Objects.checkIndex(basket.items.size(), 10);
            } catch (IndexOutOfBoundsException full) {
                basket.items.remove(item);
                throw full;
            }
            baskets.save("ada", basket);
        }

        public void removesAndThrows(String item) {
            baskets.find("ada").items.remove(item);
            throw new IllegalStateException("sold out");
        }
    }

    @Test
    void neitherAnUndoneChangeNorARemovedObjectCountsAsALostChange() {
        assertEquals(
                List.of(
                        "error MUSTER-1134 Till.keepsMoved",
                        "error MUSTER-1134 Till.removesAndThrows",
                        "error MUSTER-1162 Till.undoes"),
                heads("", Baskets.class, Till.class));
    }

    @ApplicationScoped
    public static class Codes {
        private final List<String> codes = new ArrayList<>();

        @Replicated
        public void issue(String code) {
            sweep();
            codes.add(code);
        }

        @Replicated
        @ClusterScheduled(every = "1h")
        public void sweep() {
            codes.clear();
        }
    }

    @Test
    void aScheduledWriteMayBeCalledBecauseWritesCannotOverlap() {
        assertEquals(List.of(), heads("", Codes.class));
    }
}
