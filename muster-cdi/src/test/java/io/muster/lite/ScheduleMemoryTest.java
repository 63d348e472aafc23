package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.deployBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.EventsMissed;
import io.muster.service.collection.ReplicatedMap;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster schedule runs on one node, so it must not read what requests have left in the memory of each node. */
@Tag("slow")
class ScheduleMemoryTest {
    @ApplicationScoped
    public static class Guests {
        private final Set<String> seated = ConcurrentHashMap.newKeySet();

        public void connect(String table) {
            seated.add(table);
        }

        public boolean anyAt(String table) {
            return seated.contains(table);
        }
    }

    @ApplicationScoped
    public static class Waiter {
        @Inject
        Guests guests;

        @ClusterScheduled(every = "1h")
        public void sweep() {
            guests.anyAt("window");
        }
    }

    @Test
    void aCollectionOfAnotherBeanIsRefused() throws IOException {
        List<String> found = deployBoth(Guests.class, Waiter.class, SavingCallers.Carts.class);
        assertEquals(1, found.size(), found::toString);
        assertEntry(found, "error MUSTER-1620 Waiter.sweep", "Guests.seated, which Guests.connect fills", "anyAt");
    }

    @ApplicationScoped
    public static class Outbox {
        final Queue<String> waiting = new ConcurrentLinkedQueue<>();

        @ClusterScheduled(every = "1h")
        public void flush() {
            waiting.poll();
        }
    }

    @ApplicationScoped
    public static class Sender {
        @Inject
        Outbox outbox;

        public void send(String text) {
            outbox.waiting.add(text);
        }
    }

    @Test
    void withoutReplicatedBeansOnlyAClusterRefusesIt() throws IOException {
        assertEntry(deployBoth(Outbox.class, Sender.class), "warning MUSTER-1620 Outbox.flush", "Sender.send", "poll");
        Map<String, String> peers = Map.of("muster.peers", "n1=127.0.0.1:1,n2=127.0.0.1:2,n3=127.0.0.1:3");
        List<String> found = DeploymentMessages.deploy(() -> Container.with(peers, Outbox.class, Sender.class));
        assertEntry(found, "error MUSTER-1620 Outbox.flush", "Sender.send", "poll");
    }

    @ApplicationScoped
    public static class Reports {
        private final List<String> formats = new ArrayList<>();
        private final List<String> sections = new ArrayList<>();
        private final Map<String, String> titles = new ConcurrentHashMap<>();

        @DeterminismReviewed("MUSTER-1620: it only helps to debug")
        private final List<String> recent = new ArrayList<>();

        @Inject
        @Named("sent")
        ReplicatedMap<String, String> sent;

        @Inject
        Prices prices;

        @PostConstruct
        void load() {
            formats.add("text");
        }

        public void register(String section) {
            sections.add(section);
        }

        public String title(String section) {
            return titles.computeIfAbsent(section, String::strip);
        }

        public void note(String text) {
            recent.add(text);
            sent.put(text, text);
        }

        @ClusterScheduled(every = "1h")
        public void send() {
            sections.forEach(section -> sent.remove(title(section) + formats + recent + prices.of(section)));
        }
    }

    @ApplicationScoped
    public static class Sales {
        @Inject
        Reports reports;

        void start(@Observes Startup event) {
            reports.register("sales");
        }
    }

    @ApplicationScoped
    public static class Prices {
        private final Map<String, Integer> cents = new ConcurrentHashMap<>();

        void onPrice(@Observes Map.Entry<String, Integer> price) {
            cents.put(price.getKey(), price.getValue());
        }

        void reload(@Observes EventsMissed event) {
            cents.clear();
        }

        public Integer of(String item) {
            return cents.get(item);
        }
    }

    @Test
    void whatEveryNodeHasOrTheScheduleFillsItselfIsAccepted() {
        assertEquals(List.of(), deployBoth(Reports.class, Sales.class, Prices.class));
    }
}
