package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandTimeoutException;
import io.muster.MusterException;
import io.muster.testing.MusterTest;
import io.muster.testing.OnNode;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an application finds around itself in a {@link MusterTest}, and what its test may count on. */
@MusterTest(
        nodes = 3,
        seed = 7,
        beans = {
            SimulatedApplicationTest.Shop.class,
            SimulatedApplicationTest.Tax.class,
            SimulatedApplicationTest.Orders.class
        },
        config = {"shop.max=3", "shop.tax=19"})
@Tag("slow")
class SimulatedApplicationTest {
    /** A plain bean that its test calls. */
    @ApplicationScoped
    public static class Shop {
        @Inject
        @ConfigProperty(name = "shop.max")
        int max;

        @Inject
        @ConfigProperty(name = "muster.node.id")
        String node;

        @Inject
        Tax tax;

        public String limit() {
            return node + " sells " + max + " with " + tax.percent() + " percent";
        }
    }

    /** A bean that is made by the first call of another one. */
    @ApplicationScoped
    public static class Tax {
        @Inject
        @ConfigProperty(name = "shop.tax")
        int percent;

        public int percent() {
            return percent;
        }
    }

    /** Replicated. */
    @Replicated
    public static class Orders {
        private int taken;

        @Write
        public CompletionStage<Integer> take() {
            return CompletableFuture.completedFuture(++taken);
        }
    }

    @Test
    void beansThatATestCallsHaveTheConfigurationOfTheirNode(@OnNode("n1") Shop one, @OnNode("n2") Shop two, Sim sim) {
        assertEquals("n1 sells 3 with 19 percent", one.limit());
        assertEquals(1, sim.await(sim.bean("n3", Orders.class).take()));
        assertEquals("n2 sells 3 with 19 percent", two.limit());
        assertEquals("3", ConfigProvider.getConfig().getValue("shop.max", String.class));
    }

    @Test
    void whoIsCutOffOrStandsStillIsNoLeader(Sim sim) {
        String first = sim.leader();
        sim.isolate(first);
        String second = sim.leader();
        assertNotEquals(first, second);
        sim.heal();
        sim.pause(second, Duration.ofMinutes(1));
        assertNotEquals(second, sim.leader());
    }

    @Test
    void aCallOfANodeThatCrashesHasAnUnknownOutcome(Sim sim) {
        String leader = sim.leader();
        sim.isolate(leader);
        CompletionStage<Integer> call = sim.bean(leader, Orders.class).take();
        Duration before = sim.now();
        sim.crash(leader);
        assertThrows(CommandTimeoutException.class, () -> sim.await(call));
        assertEquals(before, sim.now(), "nobody has to wait for it");
    }

    /** Stops one replica, of which the others know nothing. */
    @Replicated
    public static class Brittle {
        @Inject
        @ConfigProperty(name = "muster.node.id")
        String node;

        private int taken;

        @Write
        public int take() {
            if (node.equals("n3")) {
                throw new AssertionError("planted");
            }
            return ++taken;
        }
    }

    /** Collects text for its hook in an object that Muster cannot reset. */
    @Replicated
    public static class Buffered {
        private final transient StringBuilder pending = new StringBuilder();
        private int lines;

        @Write
        public int add(String line) {
            pending.append(line);
            if (line.equals("bad")) {
                throw new StackOverflowError();
            }
            return ++lines;
        }

        @ApplyBatch
        @DeterminismReviewed("MUSTER-1606: the test has no store to rebuild")
        void flush() {
            assertEquals(-1, pending.indexOf("bad"));
            pending.setLength(0);
        }
    }

    @Test
    void aBufferThatCannotBeResetNeedsARestartAfterAVoidedWrite() {
        try (Sim sim = Sim.open(3, 1, Buffered.class)) {
            sim.bean("n1", Buffered.class).add("good");
            assertThrows(
                    MusterException.class, () -> sim.bean("n1", Buffered.class).add("bad"));
            sim.advance(Duration.ofSeconds(10));
            MusterException halted = assertThrows(
                    MusterException.class, () -> sim.bean("n1", Buffered.class).add("good"));
            assertTrue(halted.getMessage().contains("Buffered.pending"), halted::getMessage);
            sim.crash("n1");
            sim.restart("n1");
            assertEquals(2, sim.bean("n1", Buffered.class).add("good"));
        }
    }

    /** Collects the rows of a batch outside the replicated bean. */
    @ApplicationScoped
    public static class Rows {
        private final List<String> pending = new ArrayList<>();
        private final List<String> stored = new ArrayList<>();

        public void add(String row) {
            pending.add(row);
        }

        public void flush() {
            stored.addAll(pending);
            pending.clear();
        }

        public List<String> stored() {
            return List.copyOf(stored);
        }
    }

    @Replicated
    public static class Delegating {
        @Inject
        Rows rows;

        @Write
        public void add(String row) {
            rows.add(row);
            if (row.equals("bad")) {
                throw new StackOverflowError();
            }
        }

        @ApplyBatch
        @DeterminismReviewed("MUSTER-1606: the test has no store to rebuild")
        void flush() {
            rows.flush();
        }
    }

    @Test
    void aBufferInAnInjectedBeanNeverPassesAVoidedWriteToTheHook() {
        try (Sim sim = Sim.open(3, 1, Delegating.class, Rows.class)) {
            sim.bean("n1", Delegating.class).add("good");
            assertThrows(
                    MusterException.class,
                    () -> sim.bean("n1", Delegating.class).add("bad"));
            sim.advance(Duration.ofSeconds(10));
            assertEquals(List.of("good"), sim.bean("n1", Rows.class).stored());
            MusterException halted = assertThrows(
                    MusterException.class,
                    () -> sim.bean("n1", Delegating.class).add("next"));
            assertTrue(halted.getMessage().contains("Rows.pending"), halted::getMessage);
            sim.crash("n1");
            sim.restart("n1");
            sim.bean("n1", Delegating.class).add("next");
            assertEquals(List.of("good", "next"), sim.bean("n1", Rows.class).stored());
        }
    }

    @Test
    void aReplicaThatStopsFailsTheTestThoughTheOthersGoOn() {
        try (Sim sim = Sim.open(3, 3, Brittle.class)) {
            AssertionError failure = assertThrows(AssertionError.class, () -> {
                sim.bean("n1", Brittle.class).take();
                sim.converge();
            });
            assertTrue(String.valueOf(failure.getMessage()).contains("n3 halted at Brittle.take()"), failure::toString);
        }
    }
}
