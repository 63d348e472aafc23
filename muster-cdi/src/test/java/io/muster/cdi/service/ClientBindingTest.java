package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Container;
import io.muster.cdi.Job;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.Warnings;
import io.muster.service.job.Jobs;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.TransientTopic;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One application on a member and on a client. */
@Tag("slow")
class ClientBindingTest {
    private static final Duration LIMIT = Timeouts.seconds(30);

    @ApplicationScoped
    static class Shop {
        private final Set<String> ran = ConcurrentHashMap.newKeySet();

        @Inject
        Jobs jobs;

        @Inject
        @Named("orders")
        DurableTopic<String> orders;

        @Inject
        @Named("prices")
        TransientTopic<String> prices;

        @Job
        void mail(String text) {
            ran.add(text);
        }

        @ClusterScheduled(name = "purge", every = "1s")
        void purge() {
            ran.add("schedule");
        }

        @TopicConsumer(topic = "orders", name = "ship")
        void ship(String order) {
            ran.add(order);
        }

        @TopicConsumer(topic = "prices", name = "cache", durable = false)
        void cache(String price) {
            ran.add(price);
        }

        void use() {
            jobs.of(Shop::mail).enqueue("job");
            orders.publish("durable");
            prices.publish("transient");
        }

        Set<String> ran() {
            return ran;
        }
    }

    @Test
    void aClientNamesWhatItLeavesToTheMembers() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("io.muster.cdi");
        log.setFilter(line -> lines.add(String.valueOf(line.getMessage())));
        try (FreePort port = FreePort.lease();
                Warnings warnings = new Warnings();
                Container member = Container.with(Map.of("muster.node.port", "" + port.number()), Shop.class);
                Container client = Container.with(
                        Map.of(
                                "muster.role", "client",
                                "muster.peers", "127.0.0.1:" + port.number(),
                                "muster.write.timeout", "20s"),
                        Shop.class)) {
            assertEquals(
                    List.of("MUSTER-0997 this node is a client, so only the members run consumer cache, consumer ship,"
                            + " schedule purge, job Shop.mail"),
                    lines.stream().filter(line -> line.contains("MUSTER-0997")).toList());
            List<String> limits = warnings.with("MUSTER-0998");
            assertEquals(2, limits.size(), limits::toString);
            assertTrue(limits.get(0).contains("consumer cache") && limits.get(1).contains("Shop.prices"));

            client.get(Shop.class).use();
            Await.until(
                    "the member's work",
                    LIMIT,
                    () -> member.get(Shop.class).ran().equals(Set.of("job", "schedule", "durable", "transient")));
            assertEquals(Set.of(), client.get(Shop.class).ran());
        } finally {
            log.setFilter(null);
        }
    }
}
