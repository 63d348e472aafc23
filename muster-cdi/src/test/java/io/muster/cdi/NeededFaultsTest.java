package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.muster.cdi.DifferingReplicasTest.Visits;
import io.muster.testing.MusterTest;
import io.muster.testing.OnNode;
import io.muster.testing.Sim;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** A failed {@link MusterTest} tells which of its faults it needs. The samples fail, and only these tests run them. */
@Tag("deep")
class NeededFaultsTest {
    private static final Duration MOMENT = Duration.ofMillis(50);

    private static List<String> failuresOf(Class<?> sample) {
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(sample))
                                .build(),
                        summary);
        return summary.getSummary().getFailures().stream()
                .map(failure -> failure.getException() + "\n"
                        + List.of(failure.getException().getSuppressed()))
                .toList();
    }

    private static void assertSays(String report, String... parts) {
        for (String part : parts) {
            assertTrue(report.contains(part), () -> "no '" + part + "' in " + report);
        }
    }

    /** A single node differs only from itself, so it needs a restart. */
    @MusterTest(nodes = 1, beans = Visits.class)
    static class Restarted {
        @Test
        void fails(@OnNode("n1") Visits visits, Sim sim) {
            sim.pause("n1", MOMENT);
            visits.visit("anna");
            sim.crash("n1");
            sim.restart("n1");
            sim.pause("n1", MOMENT);
        }
    }

    @Test
    void theFaultThatMattersIsFoundAndItsLineRepeatsIt() {
        assertSays(
                failuresOf(Restarted.class).getFirst(),
                "faults: 3",
                "minimised to 1 of 3 faults",
                "none of them can be left out",
                "'-Dtest=NeededFaultsTest$Restarted#fails' -Dmuster.sim.seed=1 -Dmuster.sim.faults=2\n");
        try {
            System.setProperty("muster.sim.faults", "2");
            assertSays(failuresOf(Restarted.class).getFirst(), "S20 violated", "faults: 1", " crash ");
            System.setProperty("muster.sim.faults", "1,4");
            assertEquals(List.of(), failuresOf(Restarted.class));
        } finally {
            System.clearProperty("muster.sim.faults");
        }
    }

    /** Has all that JUnit puts around a test, a field that remembers, and a loop that only a fault ends. */
    @MusterTest(nodes = 3, beans = Visits.class)
    static class Elaborate {
        static final AtomicInteger OPEN = new AtomicInteger();
        private String first = "";
        private int changes;

        @BeforeEach
        void open(Sim sim) {
            OPEN.incrementAndGet();
            first = sim.leader();
            sim.pause(first, MOMENT);
        }

        @AfterEach
        void close() {
            OPEN.decrementAndGet();
        }

        @Nested
        class Inner {
            @ParameterizedTest
            @ValueSource(ints = {7, 8})
            void fails(int expected, Sim sim) {
                sim.isolate(first);
                while (sim.leader().equals(first)) {
                    sim.advance(MOMENT);
                }
                changes++;
                assertEquals(expected, changes);
            }
        }
    }

    @Test
    void anAssertionIsMinimisedAsWellOnceForEachMethod() {
        List<String> failures = failuresOf(Elaborate.class);
        assertSays(
                failures.getFirst(),
                "expected: <7> but was: <1>",
                "minimised to 1 of 2 faults",
                "none of them can be left out",
                "-Dmuster.sim.faults=2\n");
        assertFalse(failures.get(1).contains("minimised to"), failures.get(1));
        assertEquals(0, Elaborate.OPEN.get());
    }

    /** Fails otherwise each time. */
    @MusterTest(nodes = 1, beans = Visits.class)
    static class Fickle {
        private static final AtomicInteger RUNS = new AtomicInteger();

        @Test
        void fails(Sim sim) {
            sim.pause("n1", MOMENT);
            assertEquals(0, RUNS.incrementAndGet());
        }
    }

    @Test
    void aFailureThatDoesNotRepeatIsSaidToBeOne() {
        assertSays(failuresOf(Fickle.class).getFirst(), "not minimised: the test did not fail in the same way");
    }
}
