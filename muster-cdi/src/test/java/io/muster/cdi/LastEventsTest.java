package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.ClusterEvent;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The events of a stopping node create no second instance of a bean that Muster has destroyed. */
@Tag("slow")
class LastEventsTest {
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();
    private static final Semaphore STEPS = new Semaphore(0);

    public record Counted(int count) {}

    @ApplicationScoped
    public static class Stops {
        private int count;

        @Replicated
        public void add(@Nullable ApplyContext context) {
            if (context != null) {
                context.publish(new Counted(++count));
            }
        }
    }

    @ApplicationScoped
    public static class Poller {
        @Inject
        Stops stops;

        @PostConstruct
        void open() {
            SEEN.add("created");
        }

        void lead(@Observes ClusterEvent.LeadershipAcquired event) {
            SEEN.add("leads");
            STEPS.release();
        }

        void follow(@Observes ClusterEvent.LeadershipLost event) {
            SEEN.add("follows");
        }

        void refresh() {
            SEEN.add("refreshed");
        }

        @PreDestroy
        void close() {
            stops.add(null);
            SEEN.add(step() ? "destroyed" : "the bystander got no event");
        }
    }

    @ApplicationScoped
    public static class Relay {
        void pass(@Observes Counted event, Poller poller) {
            poller.refresh();
        }
    }

    @ApplicationScoped
    public static class Bystander {
        void see(@Observes Counted event) {
            STEPS.release();
        }
    }

    private static boolean step() {
        try {
            return STEPS.tryAcquire(Timeouts.scale(60), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Test
    void aBeanLosesItsLeadershipBeforeItEndsAndIsNotCreatedAgain() {
        Container container = Container.with(Map.of(), Stops.class, Poller.class, Relay.class, Bystander.class);
        try (container) {
            assertTrue(step());
        }
        assertEquals(List.of("created", "leads", "follows", "destroyed"), SEEN);
    }
}
