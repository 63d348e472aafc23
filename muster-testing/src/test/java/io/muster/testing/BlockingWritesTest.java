package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.sim.BlockingWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The simulator's writes that take virtual time, its liveness probe, and its stops beside other work. */
class BlockingWritesTest {
    private static final String GROUP = MusterNode.DEFAULT_GROUP;

    private final List<Thread> appliers = new ArrayList<>();

    /** Each command waits for as many seconds as its first byte says. */
    private final class Sleeper implements CommandHandler {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            appliers.add(Thread.currentThread());
            try {
                BlockingWrites.sleep(Duration.ofSeconds(command[0]));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return command;
        }
    }

    private SimNodes start() {
        SimNodes sim = SimNodes.builder(1)
                .nodes(1)
                .property("muster.health.stuck-after", "5s")
                .prepare(world -> world.blockingWrites().allow())
                .groups(id -> Map.of(GROUP, new Sleeper()))
                .start();
        sim.leader(GROUP);
        return sim;
    }

    private static CompletableFuture<?> sleep(SimNodes sim, int seconds) {
        return sim.node("n1").group(GROUP).submit(new byte[] {(byte) seconds}, WriteOptions.of(Duration.ofMinutes(5)));
    }

    @Test
    void aWriteTakesVirtualTime() {
        try (SimNodes sim = start()) {
            Duration began = sim.now();

            sim.await(sleep(sim, 3));

            assertEquals(3, sim.now().minus(began).toSeconds());
        }
    }

    @Test
    void theProbeRestartsAStuckNodeAtItsThirdFailedCheck() {
        try (SimNodes sim = start()) {
            LivenessProbe probe = new LivenessProbe(sim);
            var _ = sleep(sim, 100);
            sim.runFor(Duration.ofSeconds(4));
            for (int check = 0; check < 3; check++) {
                assertEquals(List.of(), probe.check());
            }

            sim.runFor(Duration.ofSeconds(2));

            assertEquals(List.of(), probe.check());
            assertEquals(List.of(), probe.check());
            assertEquals(List.of("n1"), probe.check());
        }
        assertFalse(appliers.getFirst().isAlive());
    }

    @Test
    void aStopOnATaskEndsWithTheThreadsOfTheNode() {
        try (SimNodes sim = start()) {
            sim.await(sleep(sim, 0));
            Duration began = sim.now();

            sim.node("n1").host().start("stop", sim.node("n1")::close);
            sim.runUntil("the stop", Duration.ofMinutes(1), () -> !sim.isRunning("n1"));

            assertTrue(sim.now().minus(began).toMillis() < 500);
        }
    }
}
