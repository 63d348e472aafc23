package io.muster.node.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.duty.Race;
import io.muster.node.threads.NodeEnvironment;
import io.muster.testing.scale.Timeouts;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Races between settling a future, waiting for it and timing out. */
@Tag("deep")
class CallFutureRaceTest {
    private static final int ROUNDS = 10_000;
    private static final int GONE = -1;

    private static final class Scene {
        final CallFuture<Integer> future = new CallFuture<>(NodeEnvironment.REAL);
        boolean first;
        boolean second;
        int seen;
        int seenToo;

        /** Returns the future's value, or {@link #GONE} on a timeout. */
        int get(long nanos) {
            try {
                return future.get(nanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                return GONE;
            } catch (InterruptedException | ExecutionException e) {
                throw new AssertionError(e);
            }
        }

        int awaitResult() {
            return get(Timeouts.seconds(20).toNanos());
        }
    }

    @Test
    void whenTwoThreadsRaceToSetTheResultAllReadersSeeTheWinnersValue() {
        Race.over(Scene::new)
                .with(scene -> scene.first = scene.future.settle(1))
                .with(scene -> scene.second = scene.future.settle(2))
                .with(scene -> scene.seen = scene.awaitResult())
                .holds(ROUNDS, scene -> {
                    assertNotEquals(scene.first, scene.second, "one of them was the first");
                    assertEquals(scene.first ? 1 : 2, scene.seen);
                    assertEquals(scene.seen, scene.awaitResult());
                });
    }

    @Test
    void waiterThatTimesOutDoesNotKeepOtherWaitersFromGettingTheResult() {
        Race.over(Scene::new)
                .with(scene -> scene.future.settle(1))
                .with(scene -> scene.seen = scene.get(System.nanoTime() % 3_000))
                .with(scene -> scene.seenToo = scene.awaitResult())
                .holds(ROUNDS, scene -> {
                    assertTrue(scene.seen == 1 || scene.seen == GONE, () -> "saw " + scene.seen);
                    assertEquals(1, scene.seenToo);
                    assertEquals(1, scene.awaitResult());
                });
    }

    /** A deliberately broken future that checks and then acts without compare-and-set. */
    private static final class Hasty {
        private final AtomicReference<@Nullable Object> state = new AtomicReference<>();
        boolean first;
        boolean second;

        boolean settle(Integer outcome) {
            if (state.get() instanceof Integer) {
                return false;
            }
            Race.dawdle();
            state.set(outcome);
            return true;
        }

        void waitAndGiveUp() {
            Thread self = Thread.currentThread();
            if (state.compareAndSet(null, self) && state.get() == self) {
                Race.dawdle();
                state.set(null);
            }
        }
    }

    @Test
    void raceHarnessCatchesAPlantedBugThatCompletesAFutureWithoutCompareAndSet() {
        Race.over(Hasty::new)
                .with(hasty -> hasty.first = hasty.settle(1))
                .with(hasty -> hasty.second = hasty.settle(2))
                .isLost(hasty -> assertNotEquals(hasty.first, hasty.second));
    }

    @Test
    void raceHarnessCatchesAPlantedBugInWhichAWaiterErasesTheResult() {
        Race.over(Hasty::new)
                .with(hasty -> hasty.settle(1))
                .with(Hasty::waitAndGiveUp)
                .isLost(hasty -> assertEquals(1, hasty.state.get()));
    }
}
