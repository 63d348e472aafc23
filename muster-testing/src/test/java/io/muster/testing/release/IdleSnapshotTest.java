package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.StateMachine;
import io.muster.apply.TypedStateMachine;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One node with a state of 300 kB, which is written now and then. */
@Tag("slow")
class IdleSnapshotTest {
    private static final String GROUP = "default";

    static final class Text implements StateMachine<String, Integer> {
        String text = "";

        @Override
        public Integer apply(String more, ApplyContext context) {
            text += more;
            return text.length();
        }

        @Override
        public String codeVersion() {
            return "1";
        }
    }

    private final SimNodes sim = SimNodes.builder(5)
            .nodes(1)
            .property("muster.release", "auto")
            .groups(id -> Map.of(GROUP, TypedStateMachine.of(new Text())))
            .start();

    @BeforeEach
    void fill() {
        sim.runFor(Duration.ofSeconds(10));
        for (int i = 0; i < 30; i++) {
            isSavedAfter(10_000, 1);
        }
        assertTrue(isSavedAfter(1, 3000));
    }

    @AfterEach
    void close() {
        sim.close();
    }

    /** Writes some bytes, waits, and returns whether a snapshot has been taken since. */
    private boolean isSavedAfter(int bytes, int millis) {
        long before = sim.node("n1").glance(GROUP).commitIndex();
        sim.await(sim.node("n1").group(GROUP).writeAsync("x".repeat(bytes), Duration.ofSeconds(10)));
        sim.runFor(Duration.ofMillis(millis));
        return sim.node("n1").glance(GROUP).snapshotIndex() > before;
    }

    @Test
    void smallWritesAreSavedOnlyByALongerPauseButWithinThreeSeconds() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 5; i++) {
                assertFalse(isSavedAfter(1, random.nextInt(1000, 2600)));
            }
            assertTrue(isSavedAfter(1, 2950));
        }
    }

    @Test
    void writesThatAddUpAreSavedInAShortPause() {
        long saved =
                IntStream.range(0, 30).filter(i -> isSavedAfter(4000, 2500)).count();
        assertTrue(saved >= 2 && saved <= 8, () -> saved + " snapshots");
    }
}
