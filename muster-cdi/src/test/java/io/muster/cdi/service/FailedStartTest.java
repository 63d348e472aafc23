package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.cdi.Activity;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.spi.ContextCarrier;
import io.muster.testing.Sim;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever happens while the services attach to a simulated node, the start ends. */
@Tag("slow")
class FailedStartTest {
    private static final Duration LIMIT = Timeouts.seconds(30);

    @ApplicationScoped
    static class Accounts {
        @Activity(sql = true)
        void open() {}
    }

    @Replicated
    static class Starts {
        private int count;

        @Write
        public int add() {
            return ++count;
        }
    }

    /** The services create each carrier when they attach. */
    abstract static class Carrier implements ContextCarrier {
        @Override
        public Map<String, String> capture() {
            return Map.of();
        }

        @Override
        public Runnable restore(Map<String, String> values) {
            return () -> {};
        }
    }

    @Dependent
    static class BrokenCarrier extends Carrier {
        @PostConstruct
        void create() {
            throw new NoClassDefFoundError("a library of the carrier");
        }
    }

    @Dependent
    @DeterminismReviewed("MUSTER-1136: the test needs a write at the start")
    static class WritingCarrier extends Carrier {
        @Inject
        Starts starts;

        @PostConstruct
        void create() {
            starts.add();
        }
    }

    @ApplicationScoped
    static class Events {
        private final List<ClusterEvent> seen = new ArrayList<>();

        void observe(@Observes ClusterEvent event) {
            seen.add(event);
        }

        List<ClusterEvent> seen() {
            return seen;
        }
    }

    private static Sim open(Class<?>... beans) {
        return Sim.open(1, 1, beans);
    }

    private static void assertFails(String expected, Class<?>... beans) {
        Throwable failure = assertTimeoutPreemptively(LIMIT, () -> assertThrows(Throwable.class, () -> open(beans)));
        String causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .toList()
                .toString();
        assertTrue(causes.contains(expected), causes);
    }

    @Test
    void aRejectionIsReported() {
        assertFails("MUSTER-1674 Accounts.open: has sql = true but no database", Accounts.class);
    }

    @Test
    void anErrorOfABeanIsReported() {
        assertFails("a library of the carrier", BrokenCarrier.class);
    }

    @Test
    void aBeanMayWaitForTheNodeAndTheEventsAreKept() {
        assertTimeoutPreemptively(LIMIT, () -> {
            try (Sim sim = open(WritingCarrier.class, Starts.class, Events.class)) {
                List<ClusterEvent> seen = sim.bean("n1", Events.class).seen();
                assertTrue(seen.stream().anyMatch(ClusterEvent.LeaderElected.class::isInstance), seen::toString);
                assertEquals(2, sim.bean("n1", Starts.class).add());
            }
        });
    }
}
