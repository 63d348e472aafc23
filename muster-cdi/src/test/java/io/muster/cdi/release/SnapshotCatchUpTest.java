package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.StateFindings;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower fetches a snapshot for much longer than the others, which take turns, need for the next. */
@Tag("slow")
class SnapshotCatchUpTest {
    private static final String GROUP = MusterNode.DEFAULT_GROUP;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int VALUES = 140;
    private static final int VALUE_BYTES = 100_000;

    /** Stores a value under each number above 0, and counts as too large to copy. */
    static final class Values implements StateMachine<Integer, Integer> {
        private final Map<Integer, byte[]> values = new TreeMap<>();

        @Override
        public Integer apply(Integer number, ApplyContext context) {
            if (number > 0) {
                values.put(number, new byte[VALUE_BYTES]);
                context.random().nextBytes(values.get(number));
            }
            return values.size();
        }

        @Override
        public void save(SnapshotOut out) {
            StateFindings.addLarge("Values.values");
            out.entries("values", Integer.class, byte[].class, values);
        }

        @Override
        public void load(SnapshotIn in) {
            in.entries("values", Integer.class, byte[].class, values);
        }
    }

    @Test
    void theFollowerIsReadyAfterAtMostTwoSnapshots() {
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(3)
                .groups(_ -> Map.of(GROUP, TypedStateMachine.of(new Values())))
                .property("muster.snapshot.throttle", "1MiB")
                .property("muster.snapshot.entries", "400")
                .property("muster.compaction.retain-entries", "50")
                .start()) {
            sim.leader(GROUP);
            sim.crash("n3");
            Group group = sim.node("n1").group(GROUP);
            IntStream.rangeClosed(1, VALUES).forEach(number -> sim.await(group.writeAsync(number, TIMEOUT)));
            writeFor(sim, 5, () -> false);
            sim.restart("n3");
            MusterNode follower = sim.node("n3");
            writeFor(sim, 90, () -> follower.glance(GROUP).ready());
            long fetched = follower.metrics().get("muster_snapshot_installs_total");
            assertTrue(
                    follower.glance(GROUP).ready() && fetched >= 1 && fetched <= 2,
                    fetched + " snapshots; " + follower.glance(GROUP).reason());
        }
    }

    /** Sends 300 writes a second. */
    private static void writeFor(SimNodes sim, int seconds, BooleanSupplier done) {
        for (int step = 0; step < seconds * 100 && !done.getAsBoolean(); step++) {
            for (int write = 0; write < 3; write++) {
                var _ = sim.node("n1").group(GROUP).writeAsync(0, TIMEOUT);
            }
            sim.runFor(Duration.ofMillis(10));
        }
    }
}
