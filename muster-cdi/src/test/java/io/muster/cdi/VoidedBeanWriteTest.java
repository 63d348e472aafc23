package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.testing.Sim;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The places in a bean at which an error can arise, and what a voided write leaves behind. */
@Tag("slow")
class VoidedBeanWriteTest {

    private static void assertVoided(Executable call) {
        assertEquals("MUSTER-0404", assertThrows(MusterException.class, call).code());
    }

    /** The external store of one node. */
    @ApplicationScoped
    public static class Store {
        private final List<String> rows = new ArrayList<>();
        private long index;

        public void commit(List<String> added, long last) {
            rows.addAll(added);
            index = last;
        }

        public long index() {
            return index;
        }

        public List<String> rows() {
            return List.copyOf(rows);
        }
    }

    /** Asks its store once how far that has got. */
    @Replicated
    public static class Audit {
        @Inject
        Store store;

        private final transient List<String> pending = new ArrayList<>();
        private transient long stored;

        @PostConstruct
        void open() {
            stored = store.index();
        }

        @Write
        public void add(String text, ApplyContext context) {
            pending.add(text);
            if (text.equals("bad")) {
                throw new StackOverflowError();
            }
        }

        @ApplyBatch
        @DeterminismReviewed("MUSTER-1606: the test has no store to rebuild")
        void flush(long first, long last, long term) {
            if (last > stored) {
                store.commit(pending, last);
                stored = last;
            }
            pending.clear();
        }
    }

    @Test
    void aHookThatRemembersItsIndexStoresNothingTwice() {
        try (Sim sim = Sim.open(3, 1, Audit.class, Store.class)) {
            Audit audit = sim.bean("n1", Audit.class);
            audit.add("one", null);
            assertVoided(() -> audit.add("bad", null));
            audit.add("two", null);
            assertEquals(List.of("one", "two"), sim.bean("n1", Store.class).rows());
        }
    }

    /** Does its work in stages, which catch errors. */
    @Replicated
    public static class Staged {
        private int total;

        @Write
        public CompletionStage<Integer> add(int amount) {
            return CompletableFuture.completedFuture(amount).thenApply(added -> {
                total += added;
                if (added < 0) {
                    throw new StackOverflowError();
                }
                return total;
            });
        }

        @Write
        public int addAndJoin(int amount) {
            return add(amount).toCompletableFuture().join();
        }
    }

    @Test
    void anErrorThatAStageHasCaughtIsNoResult() {
        try (Sim sim = Sim.open(3, 3, Staged.class)) {
            Staged staged = sim.bean("n1", Staged.class);
            assertEquals(2, staged.addAndJoin(2));
            assertVoided(() -> sim.await(staged.add(-100)));
            assertVoided(() -> staged.addAndJoin(-100));
            sim.restartAll();
            assertEquals(5, sim.bean("n2", Staged.class).addAndJoin(3));
        }
    }
}
