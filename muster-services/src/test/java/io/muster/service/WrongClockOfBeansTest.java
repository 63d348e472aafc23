package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.apply.NodeClock;
import io.muster.service.internal.LogClock;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log time and the idempotency keys of an application's group, under wrong clocks. */
@Tag("slow")
class WrongClockOfBeansTest {
    private static final Duration YEAR = Duration.ofDays(365);

    private final SimNodes sim = SimNodes.builder(1)
            .property("muster.clock.step-wait", "10s")
            .groups(id -> Map.of(MusterNode.DEFAULT_GROUP, new Stamper()))
            .start();

    private static final class Stamper implements CommandHandler {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return context.time().toString().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public long digest() {
            return 0;
        }
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private Instant write(String key) {
        WriteOptions options = WriteOptions.of(Duration.ofSeconds(10)).withIdempotencyKey(key);
        return Instant.parse(new String(
                sim.node("n1")
                        .group(MusterNode.DEFAULT_GROUP)
                        .call(new byte[1], options)
                        .bytes(),
                StandardCharsets.UTF_8));
    }

    private void clocks(Duration error, int seconds) {
        sim.ids().forEach(id -> sim.clockOffset(id, error));
        sim.runFor(Duration.ofSeconds(seconds));
    }

    @Test
    void aShortErrorKeepsTheKeys() {
        clocks(Duration.ZERO, 12);
        Instant first = write("a");
        clocks(YEAR, 5);
        assertEquals(first, write("a"));
        assertEquals(5, Duration.between(first, write("b")).toSeconds());
    }

    @Test
    void onlyAnOperatorSetsLogTimeBackAndKeysKeepTheirWindow() {
        clocks(YEAR, 12);
        Instant wrong = write("a");
        clocks(Duration.ZERO, 3);
        NodeClock clock = LogClock.of(sim.node("n1").host());
        assertEquals(wrong, write("b"));
        assertEquals(Map.of(MusterNode.DEFAULT_GROUP, wrong.toEpochMilli()), clock.groupsAhead());

        sim.ids().forEach(id -> LogClock.of(sim.node(id).host()).accept());
        assertTrue(write("c").toEpochMilli() <= clock.timeOfDay());
        assertEquals(Map.of(), clock.groupsAhead());
        assertEquals(wrong, write("a"));
        sim.jump(Duration.ofHours(25));
        clocks(Duration.ZERO, 5);
        assertNotEquals(wrong, write("a"));
        sim.converge();
    }
}
