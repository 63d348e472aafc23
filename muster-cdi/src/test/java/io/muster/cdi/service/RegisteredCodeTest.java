package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.lock.Locks;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.service.schedule.Schedule;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Topics;
import io.muster.service.topic.TransientTopic;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@MusterTest(beans = {RegisteredCodeTest.Visit.class, RegisteredCodeTest.Registrar.class})
@Tag("slow")
class RegisteredCodeTest {
    @RequestScoped
    static class Visit {
        private int calls;

        int count() {
            return ++calls;
        }
    }

    @ApplicationScoped
    static class Registrar {
        private final Set<String> seen = new ConcurrentSkipListSet<>();

        @Inject
        Visit visit;

        @Inject
        ClusterSchedules schedules;

        @Inject
        ClusterSingletons singletons;

        @Inject
        Locks locks;

        @Inject
        Topics topics;

        private void note(String kind) {
            seen.add(kind + " " + visit.count());
        }

        void register() {
            schedules.register("report", Schedule.every(Duration.ofSeconds(2)), run -> note("schedule"));
            singletons.register("feed", context -> note("singleton"));
            locks.campaign("planner", held -> note("election"));
            DurableTopic<String> orders = topics.durable("orders", String.class);
            orders.consume("billing", message -> note("consumer"));
            TransientTopic<String> news = topics.transientTopic("news", String.class);
            news.subscribe(message -> note("subscriber"));
            for (String text : List.of("one", "two")) {
                orders.publish(text);
                news.publish(text);
            }
        }

        Set<String> seen() {
            return seen;
        }
    }

    @Test
    void eachCallOfRegisteredCodeHasANewRequestContext(Sim sim) {
        sim.bean("n1", Registrar.class).register();
        sim.advance(Duration.ofSeconds(10));

        assertEquals(
                Set.of("schedule 1", "singleton 1", "election 1", "consumer 1", "subscriber 1"),
                sim.bean("n1", Registrar.class).seen());
    }
}
