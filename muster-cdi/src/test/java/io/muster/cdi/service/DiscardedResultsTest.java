package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.Write;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.topic.DurableTopic;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DiscardedResultsTest {
    @ApplicationScoped
    static class Reminders {
        private final Set<String> done = new ConcurrentSkipListSet<>();

        @Inject
        @Named("orders")
        DurableTopic<String> orders;

        @ClusterScheduled(every = "1s")
        Uni<Void> remind() {
            return Uni.createFrom().voidItem().invoke(() -> done.add("reminded"));
        }

        @ClusterScheduled(every = "1s")
        Uni<Void> fail() {
            return Uni.createFrom().failure(new IOException("the mail server is down"));
        }

        @ClusterScheduled(every = "1s")
        Object hide() {
            return Multi.createFrom().item(1);
        }

        @TopicConsumer(topic = "orders", durable = true)
        Uni<Void> consume(String order) {
            return Uni.createFrom().voidItem().invoke(() -> done.add(order));
        }

        void order(String id) {
            orders.publish(id);
        }

        Set<String> done() {
            return done;
        }
    }

    @ApplicationScoped
    static class Lazy {
        @ClusterScheduled(every = "1s")
        Multi<String> publisher() {
            return Multi.createFrom().empty();
        }

        @ClusterScheduled(every = "1s")
        Stream<String> stream() {
            return Stream.of();
        }

        @TopicConsumer(topic = "orders")
        Multi<String> consumer(String order) {
            return Multi.createFrom().empty();
        }

        @Activity
        public Uni<Void> activity() {
            return Uni.createFrom().voidItem();
        }

        @Job
        public Uni<Void> job(String input) {
            return Uni.createFrom().voidItem();
        }
    }

    @Replicated
    @DeterminismReviewed("MUSTER-1138: the result is empty on every node")
    public static class LazyBean {
        @Write
        public Multi<Void> write() {
            return Multi.createFrom().empty();
        }

        public Multi<String> read() {
            return Multi.createFrom().item("");
        }
    }

    @Nested
    @MusterTest(nodes = 1, beans = Reminders.class)
    class Running {
        @Test
        void aUniIsAwaitedAndItsFailureIsTheRuns(Sim sim) {
            sim.advance(Duration.ofSeconds(3));
            sim.bean("n1", Reminders.class).order("o1");
            sim.advance(Duration.ofSeconds(3));
            assertEquals(
                    Set.of("o1", "reminded"), sim.bean("n1", Reminders.class).done());
            ClusterSchedules schedules = sim.bean("n1", ClusterSchedules.class);
            String failed = schedules.records("Reminders.fail").toString();
            assertTrue(failed.contains("the mail server is down"), failed);
            String hidden = schedules.records("Reminders.hide").toString();
            assertTrue(hidden.contains("Muster does not wait"), hidden);
        }
    }

    @Test
    void anyOtherDeferredResultIsRefused() {
        String services = assertThrows(RuntimeException.class, () -> Container.of(Lazy.class))
                .getMessage();
        for (String method : List.of("publisher", "stream", "consumer", "activity", "job")) {
            assertTrue(services.contains("Lazy." + method), method + " in " + services);
        }
        String bean = assertThrows(RuntimeException.class, () -> Container.of(LazyBean.class))
                .getMessage();
        assertTrue(bean.matches("(?s).*1108 LazyBean.read.*1108 LazyBean.write.*"), bean);
    }
}
