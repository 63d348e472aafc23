package io.muster.testing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.spi.CommandHandler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers that write in a loop, whose batches the leader holds and sends to a quorum first. */
@Tag("slow")
class LoopingCallersScenarioTest {
    private static final String GROUP = "default";
    private static final int CALLERS = 6;

    private final List<Long> results = new ArrayList<>();
    private long longestNanos;
    private int running;
    private boolean stopped;

    private static final class Counter implements CommandHandler {
        private long count;

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return ByteBuffer.allocate(8).putLong(++count).array();
        }

        @Override
        public long digest() {
            return count;
        }
    }

    private SimNodes start() {
        SimNodes sim =
                SimNodes.builder(1).groups(id -> Map.of(GROUP, new Counter())).start();
        MusterNode leader = sim.node(sim.leader(GROUP));
        for (running = 0; running < CALLERS; running++) {
            leader.host().start("caller", () -> loop(leader));
        }
        write(sim, 50);
        return sim;
    }

    private void loop(MusterNode node) {
        while (!stopped) {
            long began = node.host().nanoTime();
            byte[] result = node.group(GROUP)
                    .call(new byte[1], WriteOptions.of(ofSeconds(60)))
                    .bytes();
            results.add(ByteBuffer.wrap(result).getLong());
            longestNanos = Math.max(longestNanos, node.host().nanoTime() - began);
        }
        running--;
    }

    private void write(SimNodes sim, int rounds) {
        int wanted = results.size() + rounds * CALLERS;
        sim.runUntil("the callers go on", ofSeconds(30), () -> results.size() >= wanted);
    }

    private void assertEachWriteRanOnce(SimNodes sim) {
        stopped = true;
        sim.runUntil("the callers end", ofSeconds(30), () -> running == 0);
        sim.converge();
        assertEquals(
                LongStream.rangeClosed(1, results.size()).boxed().toList(),
                results.stream().sorted().toList());
    }

    @Test
    void aFollowerThatStandsStillDelaysWritesOnlyUntilTheNextTick() {
        try (SimNodes sim = start()) {
            String leader = sim.leader(GROUP);
            longestNanos = 0;
            for (String id : sim.ids()) {
                if (!id.equals(leader)) {
                    sim.pause(id, ofMillis(200));
                    sim.runFor(ofMillis(300));
                }
            }
            assertTrue(longestNanos < ofMillis(40).toNanos(), "the longest write: " + Duration.ofNanos(longestNanos));
            assertEachWriteRanOnce(sim);
        }
    }

    @Test
    void heldWritesRunOnceWhenTheLeaderIsCutOff() {
        try (SimNodes sim = start()) {
            sim.partition(sim.leader(GROUP));
            sim.runFor(ofSeconds(10));
            sim.heal();
            write(sim, 50);
            assertEachWriteRanOnce(sim);
        }
    }
}
