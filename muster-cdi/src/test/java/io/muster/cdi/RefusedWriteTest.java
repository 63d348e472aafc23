package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.CommandId;
import io.muster.OverloadedException;
import io.muster.scope.WriteWait;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RefusedWriteTest {
    private static final Semaphore GATE = new Semaphore(0);

    @Replicated
    public static class Counter {
        private int total;

        @Write
        @DeterminismReviewed("MUSTER-1138: the test holds the write back")
        public CompletionStage<Integer> addSlowly() {
            GATE.acquireUninterruptibly();
            return CompletableFuture.completedStage(++total);
        }

        @Write
        public int add() {
            return ++total;
        }
    }

    /** Ends the overload at the second refusal. */
    private static final class Relief extends WriteWait {
        private int refusals;

        @Override
        public void begin() {}

        @Override
        public boolean pause(String limit, boolean heap, Duration retryAfter) {
            if (++refusals == 2) {
                GATE.release();
            }
            return true;
        }

        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public void end(boolean succeeded) {}
    }

    @Test
    void theWriteOfAcceptedWorkIsSentAgainAndRunsOnce() {
        Map<String, String> keys = Map.of("muster.limits.queue", "1", "muster.limits.when-full", "refuse");
        try (Container container = Container.with(keys, Counter.class)) {
            container.get(Leadership.class).awaitLeader(Timeouts.seconds(30));
            Counter counter = container.get(Counter.class);
            CompletionStage<Integer> first = counter.addSlowly();
            Relief wait = new Relief();
            try {
                assertEquals(2, wait.cover(counter::add));
            } finally {
                GATE.release(wait.refusals < 2 ? 1 : 0);
            }
            assertEquals(1, first.toCompletableFuture().join());
            assertEquals(3, counter.add());
        }
    }

    @Test
    void aRefusalGivesUpItsIdAndARetryWithTheNewOneRunsOnce() {
        Map<String, String> keys = Map.of("muster.limits.queue", "1", "muster.limits.when-full", "refuse");
        try (Container container = Container.with(keys, Counter.class)) {
            container.get(Leadership.class).awaitLeader(Timeouts.seconds(30));
            Counter counter = container.get(Counter.class);
            CompletionStage<Integer> first = counter.addSlowly();
            CommandId id;
            try {
                id = assertThrows(OverloadedException.class, counter::add)
                        .commandId()
                        .orElseThrow();
            } finally {
                GATE.release();
            }
            assertEquals(1, first.toCompletableFuture().join());

            assertEquals(2, CallOptions.retry(id).call(counter::add));
            assertEquals(2, CallOptions.retry(id).call(counter::add));
            assertEquals(1, id.sequence(), "the first id of the spare session");
        }
    }
}
