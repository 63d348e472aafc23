package io.muster.node.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.duty.Race;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Concurrent callers allocate and resolve sequence numbers of one session. */
@Tag("deep")
class NodeSessionRaceTest {
    private static final int CALLS = 3;

    private static final class Scene {
        final NodeSession session = new NodeSession(7);
        final Set<Long> drawn = ConcurrentHashMap.newKeySet();

        void calls() {
            for (int i = 0; i < CALLS; i++) {
                long number = session.draw();
                assertTrue(drawn.add(number), () -> number + " was drawn twice");
                assertTrue(session.open(number), () -> number + " is open");
                assertTrue(session.ackBelow() <= number, () -> "replicas may forget " + number + " too early");
                session.resolve(number);
                long before = session.ackBelow();
                session.advance();
                assertTrue(session.ackBelow() >= before, "never goes back");
            }
        }
    }

    @Test
    void concurrentCallsGetUniqueSequenceNumbersThatAreAcknowledgedOnceAnswered() {
        // Few rounds, because a session's window takes up to 256 KiB.
        Race.over(Scene::new).with(Scene::calls).with(Scene::calls).holds(1_500, scene -> {
            for (int i = 0; i < NodeSession.KEPT; i++) {
                scene.session.draw();
            }
            scene.session.advance();
            assertEquals(2 * CALLS, scene.drawn.size());
            assertEquals(2 * CALLS + 1, scene.session.ackBelow());
        });
    }

    /** On busy cores, threads meet only by preemption, so these spend all their time in the contested step. */
    @Test
    void noNumberIsDrawnTwice() {
        int draws = NodeSession.WINDOW / 4;
        Consumer<NodeSession> drawing = session -> IntStream.range(0, draws).forEach(i -> session.draw());
        Race.over(() -> new NodeSession(7))
                .with(drawing)
                .with(drawing)
                .holds(10_000, session -> assertEquals(2 * draws + 1, session.draw()));
    }

    /** A deliberately broken session that advances its floor without compare-and-set. */
    private static final class Careless {
        private final AtomicLong floor = new AtomicLong(1);

        void advance() {
            for (int i = 0; i < CALLS; i++) {
                long at = floor.get();
                Race.dawdle();
                floor.set(at + 1);
            }
        }
    }

    @Test
    void raceHarnessCatchesAPlantedBugThatAcknowledgesCallsWithoutCompareAndSet() {
        Race.over(Careless::new)
                .with(Careless::advance)
                .with(Careless::advance)
                .isLost(careless -> assertEquals(2 * CALLS + 1, careless.floor.get()));
    }
}
