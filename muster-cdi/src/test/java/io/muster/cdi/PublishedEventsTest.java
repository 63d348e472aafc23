package io.muster.cdi;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.BulkResult;
import io.muster.MusterException;
import io.muster.testing.MusterTest;
import io.muster.testing.OnNode;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Events, bulk writes and the batch hook of replicated beans, on three simulated nodes. */
@MusterTest(
        beans = {PublishedEventsTest.Till.class, PublishedEventsTest.Other.class, PublishedEventsTest.Display.class},
        config = "muster.snapshot.entries=100")
@Tag("slow")
class PublishedEventsTest {
    record Paid(int total) {}

    @Replicated
    public static class Till {
        @Inject
        ApplyContext context;

        private final transient List<Integer> pending = new ArrayList<>();
        private final transient List<List<Integer>> committed = new ArrayList<>();
        private int total;

        @Write
        public int pay(int amount) {
            total += amount;
            pending.add(amount);
            context.publish(new Paid(total));
            if (amount == Integer.MAX_VALUE) {
                throw new StackOverflowError();
            }
            if (amount < 0) {
                throw new IllegalArgumentException("negative");
            }
            return total;
        }

        @Write(rollback = true)
        public int payOrUndo(int amount) {
            return pay(amount);
        }

        public int total() {
            return total;
        }

        public List<List<Integer>> committed() {
            return committed;
        }

        @ApplyBatch
        @DeterminismReviewed("MUSTER-1606: the test has no store to rebuild")
        void commit() {
            if (!pending.isEmpty()) {
                committed.add(List.copyOf(pending));
                pending.clear();
            }
        }
    }

    @Replicated(group = "other")
    public static class Other {
        @Write
        public void touch() {}
    }

    @ApplicationScoped
    public static class Display {
        private final List<String> seen = new ArrayList<>();

        @Inject
        Till till;

        void paid(@Observes Paid paid) {
            if (paid.total() == 13) {
                throw new IllegalStateException("an observer may fail");
            }
            seen.add(Integer.toString(paid.total()));
            if (paid.total() == 1) {
                // A blocking call, which the applier would reject.
                assertTrue(till.total() != 0);
            }
        }

        void missed(@Observes EventsMissed missed) {
            seen.add("missed " + missed.group());
        }

        public List<String> seen() {
            return seen;
        }
    }

    private static List<String> seen(Sim sim, String node) {
        sim.converge();
        sim.advance(ofMillis(500));
        return sim.bean(node, Display.class).seen();
    }

    @Test
    void everyNodeGetsEachEventOnceAndInOrder(Sim sim, @OnNode("n1") Till till) {
        till.pay(1);
        sim.bean("n2", Till.class).pay(12);
        assertThrows(IllegalArgumentException.class, () -> till.payOrUndo(-5));
        assertThrows(IllegalArgumentException.class, () -> till.pay(-3));
        for (String node : sim.nodes()) {
            assertEquals(List.of("1", "10"), seen(sim, node));
        }

        sim.crash("n3");
        till.pay(10);
        sim.restart("n3");
        till.pay(10);
        assertEquals(List.of("missed default", "20", "30"), seen(sim, "n3"));
        assertEquals(List.of("1", "10", "20", "30"), seen(sim, "n1"));
    }

    @Test
    void aVoidedWriteIsNeitherPublishedNorPassedToTheBatchHook(Sim sim, @OnNode("n1") Till till) {
        till.pay(2);
        MusterException voided = assertThrows(MusterException.class, () -> till.pay(Integer.MAX_VALUE));
        assertEquals("MUSTER-0404", voided.code());
        assertTrue(voided.getMessage().contains("Till.pay"), voided::getMessage);
        Bulk bulk = new Bulk().add(() -> till.pay(7)).add(() -> till.pay(Integer.MAX_VALUE));
        assertEquals(
                "MUSTER-0404", assertThrows(MusterException.class, bulk::commit).code());
        assertEquals(5, till.pay(3));
        for (String node : sim.nodes()) {
            assertEquals(List.of("2", "missed default", "missed default", "5"), seen(sim, node));
            assertEquals(
                    List.of(List.of(2), List.of(3)), sim.bean(node, Till.class).committed());
        }
    }

    @Test
    void aBulkIsOneEntryWithAResultForEachWrite(Sim sim, @OnNode("n1") Till till, @OnNode("n1") Other other) {
        Bulk bulk =
                new Bulk().add(() -> till.pay(5)).add(() -> till.payOrUndo(-1)).add(() -> till.pay(2));
        assertThrows(IllegalStateException.class, () -> bulk.add(other::touch));
        assertThrows(IllegalStateException.class, () -> bulk.add(till::total));
        assertThrows(IllegalStateException.class, () -> bulk.add(() -> till.pay(till.pay(1))));
        assertThrows(
                IllegalStateException.class,
                () -> bulk.add(() -> sim.bean("n2", Till.class).pay(1)));
        assertEquals(0, till.total());

        BulkResult<Object> results = CallOptions.key("k").call(bulk::commit);
        assertEquals(3, results.size());
        assertEquals(List.of(5, 7), List.of(results.get(0), results.get(2)));
        assertInstanceOf(IllegalArgumentException.class, results.failure(1).orElseThrow());
        assertThrows(IllegalArgumentException.class, results::values);
        assertEquals(
                results.index(),
                sim.await(CallOptions.key("k").call(bulk::commitAsync)).index());
        assertEquals(7, till.total());
        assertEquals(List.of(List.of(5, -1, 2)), sim.bean("n2", Till.class).committed());
        assertEquals(List.of("5", "7"), seen(sim, "n3"));
        assertEquals(0, new Bulk().commit().size());
        sim.checkLinearizable();
    }

    @Test
    void aSnapshotReplacesItsEventsWithOneReport(Sim sim, @OnNode("n1") Till till) {
        IntStream.range(0, 130)
                .forEach(i ->
                        new Bulk().add(() -> till.pay(1)).add(() -> till.pay(1)).commit());
        sim.advance(ofSeconds(6));
        sim.restart("n3");
        till.pay(40);
        List<String> seen = seen(sim, "n3");
        assertTrue(sim.bean("n3", Cluster.class).status().snapshotIndex() > 0);
        assertEquals(List.of("missed default", "300"), seen.stream().distinct().toList());
        assertFalse(seen(sim, "n1").contains("missed default"));
    }
}
