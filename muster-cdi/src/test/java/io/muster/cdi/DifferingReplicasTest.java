package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.muster.raft.InvariantViolation;
import io.muster.testing.MusterTest;
import io.muster.testing.OnNode;
import io.muster.testing.Sim;
import io.muster.testing.SimFailure;
import jakarta.inject.Inject;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Beans that compute something else on each replica are found by {@link MusterTest}, and named. */
@Tag("deep")
class DifferingReplicasTest {
    /** Asks a clock of its own. */
    @Replicated
    @DeterminismReviewed("MUSTER-1121: diverges on purpose, to test the check at run time")
    public static class Visits {
        private final Map<String, Instant> last = new TreeMap<>();

        @Write
        public void visit(String guest) {
            last.put(guest, Instant.now());
        }
    }

    /** Notes milliseconds, which are the same on all nodes more often than not. */
    @Replicated
    @DeterminismReviewed("MUSTER-1121: diverges on purpose, to test the check at run time")
    public static class Stamps {
        private long last;

        @Write
        public void stamp() {
            last = System.currentTimeMillis();
        }

        @Read
        public long last() {
            return last;
        }
    }

    /** The same with the time of the log. */
    @Replicated
    public static class MendedVisits {
        private final Map<String, Instant> last = new TreeMap<>();

        @Inject
        @Deterministic
        Clock clock;

        @Write
        public Instant visit(String guest) {
            last.put(guest, clock.instant());
            return clock.instant();
        }
    }

    /** Asks for the configuration of its own node. */
    @Replicated
    @DeterminismReviewed("MUSTER-1122: diverges on purpose, to test the check at run time")
    public static class Orders {
        private final List<String> taken = new ArrayList<>();

        @Inject
        Config config;

        @Write
        public void take(String order) {
            taken.add(order + " at " + config.getValue("muster.node.id", String.class));
        }
    }

    /** Draws ids that nobody can draw again. */
    @Replicated
    @DeterminismReviewed("MUSTER-1121: diverges on purpose, to test the check at run time")
    public static class Tickets {
        private int sold;

        @Write
        public String buy() {
            sold++;
            return sold + "-" + UUID.randomUUID();
        }
    }

    /** Goes through a set in the order of identity hash codes. */
    @Replicated
    public static class Raffle {
        private final List<String> guests = new ArrayList<>();
        private String winner = "";

        private record Lot(String guest, Object seal) {}

        @Write
        public void enter(String guest) {
            guests.add(guest);
        }

        @Write
        public void draw() {
            Set<Lot> lots = new HashSet<>();
            guests.forEach(guest -> lots.add(new Lot(guest, new Object())));
            winner = lots.iterator().next().guest();
        }

        @Read
        public String winner() {
            return winner;
        }
    }

    @Test
    void aClockOfItsOwnIsFound() {
        try (Sim sim = Sim.open(1, 3, Visits.class)) {
            SimFailure found = assertThrows(SimFailure.class, () -> {
                sim.bean("n1", Visits.class).visit("anna");
                sim.converge();
            });
            assertNames(found, "Visits.visit(", "the state of bean Visits on n");
            // and nobody can overlook it from then on
            assertThrows(
                    InvariantViolation.class, () -> sim.bean("n2", Visits.class).visit("bob"));
            assertThrows(SimFailure.class, sim::checkLinearizable);
        }
    }

    @Test
    void theLastCallOfALoopIsComparedThoughNobodyWaitsForIt() {
        SimFailure found = assertThrows(SimFailure.class, () -> {
            try (Sim sim = Sim.open(1, 3, Visits.class)) {
                sim.bean(sim.leader(), Visits.class).visit("anna");
            }
        });
        assertNames(found, "Visits.visit(", "the state of bean Visits on n");
    }

    @Test
    void aClockOfMillisecondsIsFoundAtOnce() {
        for (int i = 0; i < 5; i++) {
            try (Sim sim = Sim.open(1, 3, Stamps.class)) {
                SimFailure found = assertThrows(SimFailure.class, () -> {
                    sim.bean("n1", Stamps.class).stamp();
                    sim.converge();
                });
                assertNames(found, "Stamps.stamp(", "the state of bean Stamps on n");
            }
        }
    }

    private static void assertNames(SimFailure found, String... parts) {
        String message = String.valueOf(found.getMessage());
        for (String part : parts) {
            assertTrue(message.contains(part), message);
        }
        assertTrue(message.contains("-Dmuster.sim.seed=1"), message);
    }

    @Test
    void theTimeOfTheLogIsTheSameEverywhereAndAfterARestart() {
        try (Sim sim = Sim.open(1, 3, MendedVisits.class)) {
            assertTrue(sim.bean("n1", MendedVisits.class).visit("anna").isAfter(Instant.EPOCH));
            sim.converge();
            sim.nodes().forEach(sim::crash);
            sim.restartAll();
            sim.leader();
            sim.converge();
            sim.checkLinearizable();
        }
    }

    @Test
    void aResultThatDiffersIsFoundThoughTheStateIsTheSame() {
        try (Sim sim = Sim.open(1, 3, Tickets.class)) {
            SimFailure found = assertThrows(SimFailure.class, () -> {
                sim.bean("n1", Tickets.class).buy();
                sim.converge();
            });
            assertNames(found, "Tickets.buy(", "its result on n");
        }
    }

    @Test
    void configurationOfOneNodeIsFound() {
        try (Sim sim = Sim.open(1, 3, Orders.class)) {
            SimFailure found = assertThrows(SimFailure.class, () -> {
                sim.bean("n1", Orders.class).take("tea");
                sim.converge();
            });
            assertNames(found, "Orders.take(", "the state of bean Orders on n");
        }
    }

    @Test
    void anOrderOfIdentityHashCodesIsFound() {
        try (Sim sim = Sim.open(1, 3, Raffle.class)) {
            Raffle raffle = sim.bean("n1", Raffle.class);
            for (int i = 0; i < 40; i++) {
                raffle.enter("guest" + i);
            }
            sim.converge();
            SimFailure found = assertThrows(SimFailure.class, () -> {
                // three replicas that draw the same of 40 five times over: that has no chance worth naming
                for (int i = 0; i < 5; i++) {
                    sim.bean("n1", Raffle.class).draw();
                    sim.converge();
                }
            });
            assertNames(found, "Raffle.draw(", "the state of bean Raffle on n");
        }
    }

    @Test
    void aSingleNodeIsComparedWithItselfAfterARestart() {
        try (Sim sim = Sim.open(1, 1, Visits.class)) {
            sim.bean("n1", Visits.class).visit("anna");
            sim.crash("n1");
            sim.restart("n1");
            SimFailure found = assertThrows(SimFailure.class, () -> {
                sim.leader();
                sim.converge();
            });
            assertNames(found, "the state of bean Visits on n1 differs from that on n1 (start 2)");
        }
    }

    /** Fails when it is run: not found by name, only by the test below. */
    @MusterTest(nodes = 3, seed = 1, beans = Visits.class)
    static class Sample {
        @Test
        void lastVisitIsKept(@OnNode("n1") Visits visits) {
            visits.visit("anna");
        }
    }

    @Test
    void aTestOfSuchABeanFailsThoughItAssertsNothing() {
        LauncherDiscoveryRequest sample = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(Sample.class))
                .build();
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        Launcher launcher = LauncherFactory.create();
        launcher.execute(sample, summary);
        assertEquals(1, summary.getSummary().getTestsFailedCount());
        Throwable failure = summary.getSummary().getFailures().getFirst().getException();
        String all = failure.getMessage() + List.of(failure.getSuppressed());
        assertTrue(all.contains("the state of bean Visits on n"), all);
        assertTrue(all.contains("-Dmuster.sim.seed=1"), all);
    }
}
