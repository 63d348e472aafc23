package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class IdSequenceTest extends CollectionFixture {
    private static final Duration AHEAD = Duration.ofDays(1000);

    /** Simulated time starts in 2023, before the epoch of the ids. */
    @BeforeEach
    void passTheEpoch() {
        sim.ids().forEach(node -> sim.clockOffset(node, AHEAD));
    }

    private IdSequence ids(String node) {
        return on(node).idSequence("orders");
    }

    @Test
    void blocksStayOrderedWithClocksSetBackADeletionAndARestart() {
        long last = ids("n1").next();
        sim.ids().forEach(node -> sim.clockOffset(node, AHEAD.minusHours(1)));
        for (String node : sim.ids()) {
            long first = ids(node).next(1_000_000);
            assertTrue(first > last);
            last = first + 999_999;
            on(node).delete("orders");
        }
        restartFromSnapshots();
        assertTrue(ids("n2").next() > last);
        assertThrows(IllegalArgumentException.class, () -> ids("n1").next(0));
        assertThrows(IllegalArgumentException.class, () -> ids("n1").next(1_000_001));
    }

    @Test
    void idsKeepGrowingAfterARestore(@TempDir Path directory) throws Exception {
        ids("n1").next();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        sim.await(cluster.fork("n1", () -> cluster.on("n1").backup(backup, MINUTE)));
        long lost = ids("n1").next();
        sim.restore(Files.write(directory.resolve("backup"), backup.toByteArray()));
        sim.ids().forEach(sim::restart);
        sim.runFor(SECOND.multipliedBy(15));
        long next = ids("n2").next();
        assertTrue(next > lost, next + " after " + lost);
    }
}
