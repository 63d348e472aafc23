package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.cdi.ApplyBatch;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Warnings;
import io.muster.cdi.Write;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the printed remedies of the messages that only a client gets. */
@Tag("slow")
class ClientRemediesTest {
    private static final int CLIENT = 9;

    @TempDir
    Path directory;

    @Replicated("total")
    public static class Total {
        int total;

        @Write
        public void add(int amount) {
            total += amount;
        }

        public boolean exceeds(int limit) {
            return total > limit;
        }
    }

    @Replicated("total")
    public static class TakesFunction {
        int total;

        @Write
        public void add(int amount) {
            total += amount;
        }

        public boolean exceeds(IntPredicate limit) {
            return limit.test(total);
        }
    }

    @Replicated("total")
    public static class OnLeader {
        int total;

        @Write(forward = false)
        public void add(int amount) {
            total += amount;
        }
    }

    @Replicated
    public static class Journal {
        private final List<String> lines = new ArrayList<>();
        private final transient List<String> pending = new ArrayList<>();

        @Write
        public void add(String line, ApplyContext context) {
            lines.add(line);
            pending.add(line);
            context.publish(line);
        }

        public List<String> lines() {
            return lines;
        }

        @ApplyBatch
        void flush() {
            pending.clear();
        }

        @Snapshot
        void save(SnapshotOut out) {}

        @Restore
        void load(SnapshotIn in) {
            pending.clear();
        }
    }

    @ApplicationScoped
    public static class View {
        @Inject
        Journal journal;

        private volatile List<String> lines = List.of();

        void on(@Observes EventsMissed missed) {
            lines = journal.lines();
        }

        public List<String> lines() {
            return lines;
        }
    }

    @Test
    void aReadThatTakesValuesAndAWriteThatIsForwardedWorkOnAClient() {
        try (BeanCluster cluster = new BeanCluster(directory, 1)) {
            cluster.startAll(Total.class);
            String refusal = assertThrows(
                            RuntimeException.class, () -> cluster.startClient(CLIENT, TakesFunction.class))
                    .getMessage();
            assertTrue(refusal.matches("(?s).*MUSTER-1607 .*\\. Pass values instead.*"), refusal);
            try (Warnings warnings = new Warnings()) {
                cluster.startClient(CLIENT, OnLeader.class);
                cluster.stop(CLIENT);
                assertSaid(warnings, "Remove forward = false");
            }
            try (Warnings warnings = new Warnings()) {
                cluster.startClient(CLIENT, Total.class);
                cluster.on(CLIENT, Total.class).add(2);
                assertTrue(cluster.on(CLIENT, Total.class).exceeds(1));
                assertEquals(List.of(), warnings.with("MUSTER-16"));
            }
        }
    }

    @Test
    void aClientThatReadsTheBeanAgainNeedsNeitherEventsNorTheHook() {
        try (BeanCluster cluster = new BeanCluster(directory, 1);
                Warnings warnings = new Warnings()) {
            cluster.startAll(Journal.class);
            cluster.startClient(CLIENT, Journal.class, View.class);
            assertSaid(warnings, "observe EventsMissed and read the bean again");
            assertSaid(warnings, "read the bean instead of a store");
            cluster.on(CLIENT, Journal.class).add("first", null);
            assertEquals(List.of("first"), cluster.on(CLIENT, Journal.class).lines());
            cluster.await(CLIENT, () -> cluster.on(CLIENT, View.class).lines().equals(List.of("first")));
        }
    }

    private static void assertSaid(Warnings warnings, String remedy) {
        List<String> said = warnings.with("MUSTER-1608");
        assertEquals(1, said.stream().filter(line -> line.contains(remedy)).count(), said::toString);
    }
}
