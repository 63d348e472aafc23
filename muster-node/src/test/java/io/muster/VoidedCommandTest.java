package io.muster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The places in a state machine at which an error can arise, and what a voided command leaves behind. */
@Tag("slow")
class VoidedCommandTest {
    private static final Duration TIMEOUT = Timeouts.seconds(10);
    private static final List<String> STORE = new CopyOnWriteArrayList<>();

    static class Audit implements StateMachine<String, Integer> {
        private int count;
        private final transient NavigableMap<Long, String> pending = new TreeMap<>();
        private transient long stored;

        @Override
        public Integer apply(String text, ApplyContext context) {
            pending.put(context.index(), text);
            if (text.equals("bad")) {
                throw new StackOverflowError();
            }
            return ++count;
        }

        @Override
        public void batchApplied(long first, long last, long term) {
            STORE.addAll(pending.tailMap(stored, false).values());
            stored = Math.max(stored, last);
            pending.clear();
        }
    }

    /** A command whose check needs more stack than the node's threads have. */
    record Checked(String text) {
        Checked {
            if (text.equals("bad") && Thread.currentThread().getName().startsWith("muster-")) {
                throw new StackOverflowError();
            }
        }
    }

    static class Counter implements StateMachine<Checked, Integer> {
        private int count;

        @Override
        public Integer apply(Checked command, ApplyContext context) {
            return ++count;
        }

        @Override
        public String codeVersion() {
            return "1";
        }
    }

    private static MusterNode.Builder builder() {
        return MusterNode.builder().preset(Preset.TESTING).nodeId("n1").port(0).memory();
    }

    private static void assertVoided(Group group, Object command) {
        MusterException failure = assertThrows(MusterException.class, () -> group.write(command, TIMEOUT));
        assertEquals("MUSTER-0404", failure.code(), failure::toString);
    }

    @Test
    void theBatchHookStoresNoVoidedCommandAndNoOtherTwice() {
        STORE.clear();
        try (MusterNode node = builder().group("default", new Audit()).start()) {
            Group group = node.group("default");
            group.write("one", TIMEOUT);
            assertVoided(group, "bad");
            assertEquals(2, group.<Integer>write("two", TIMEOUT));
            assertEquals(List.of("one", "two"), STORE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "auto"})
    void anErrorInTheConstructorOfACommandVoidsIt(String release) {
        try (MusterNode node = builder()
                .property("muster.release", release)
                .group("default", new Counter())
                .start()) {
            Group group = node.group("default");
            group.write(new Checked("good"), TIMEOUT);
            assertVoided(group, new Checked("bad"));
            assertVoided(group, new Checked("bad"));
            assertEquals(2, group.<Integer>write(new Checked("good"), TIMEOUT));
        }
    }
}
