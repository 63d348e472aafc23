package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node with a state of 300 kB, which is written now and then. */
@Tag("slow")
class IdleSnapshotTest {
    private static final String GROUP = "default";

    static final class Text implements StateMachine<String, Integer> {
        String text = "";

        private final transient String version;

        Text(String version) {
            this.version = version;
        }

        @Override
        public Integer apply(String more, ApplyContext context) {
            text += version.equals("1") ? more : more + more;
            return text.length();
        }

        @Override
        public String codeVersion() {
            return version;
        }
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private String version = "1";
    private int length;

    private final SimNodes sim = SimNodes.builder(5)
            .nodes(1)
            .property("muster.release", "auto")
            .groups(id -> Map.of(GROUP, TypedStateMachine.of(new Text(version))))
            .start();

    @BeforeEach
    void fill() {
        sim.runFor(Duration.ofSeconds(10));
        for (int i = 0; i < 30; i++) {
            write(10_000, 1);
        }
        write(1, 3_000);
    }

    @AfterEach
    void close() {
        sim.close();
    }

    /** Writes some random letters, and then waits. */
    private void write(int letters, int millis) {
        String text =
                random.ints(letters, 'a', 'z').mapToObj(Character::toString).collect(Collectors.joining());
        length = (Integer) sim.await(sim.node("n1").group(GROUP).writeAsync(text, Duration.ofSeconds(10)));
        sim.runFor(Duration.ofMillis(millis));
    }

    private long savedBytes() {
        return sim.node("n1").metrics().get("muster_snapshot_bytes_total");
    }

    @ParameterizedTest
    @ValueSource(ints = {2_500, 3_000, 10_000})
    void smallWritesAreAllSavedAndCostLittleAtAnyPace(int millis) {
        long first = savedBytes();
        for (int i = 0; i < 30; i++) {
            long before = savedBytes();
            write(10, millis);
            assertTrue(savedBytes() > before);
        }
        long bytes = savedBytes() - first;
        assertTrue(bytes < 30 * 1_000, () -> bytes + " bytes");
    }

    @Test
    void writesThatAddUpLeadToSnapshots() {
        Set<Long> indexes = new HashSet<>();
        for (int i = 0; i < 60; i++) {
            write(1_000, 3_000);
            indexes.add(sim.node("n1").glance(GROUP).snapshotIndex());
        }
        assertEquals(2, indexes.size());
    }

    @Test
    void changedCodeTakesOverAfterACrash() {
        long snapshot = sim.node("n1").glance(GROUP).snapshotIndex();
        write(10, 3_000);
        write(10, 3_000);
        assertEquals(snapshot, sim.node("n1").glance(GROUP).snapshotIndex(), "the log must keep these writes");
        int before = length;
        sim.crash("n1");
        version = "2";
        sim.restart("n1");
        sim.runFor(Duration.ofSeconds(10));
        write(1, 1);
        assertEquals(before + 2, length);
    }
}
