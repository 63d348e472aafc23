package io.muster.testing.host;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.spi.CommandHandler;
import io.muster.testing.sim.SimScheduler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WatchedHandlerTest {
    private final ReplicaComparison comparison = new ReplicaComparison("default");

    /** A state machine whose state is the single byte that it loaded from a snapshot. */
    private static final class Stock implements CommandHandler {
        private long level;

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return command;
        }

        @Override
        public long digest() {
            return level;
        }

        @Override
        public SortedMap<String, Long> digests() {
            return new TreeMap<>(Map.of("stock", level));
        }

        @Override
        public void load(InputStream in) throws IOException {
            level = in.read();
        }
    }

    private void load(long position, int level) throws IOException {
        byte[] snapshot =
                ByteBuffer.allocate(9).putLong(position).put((byte) level).array();
        new WatchedHandler(new Stock(), "n2", comparison, new SimScheduler(new SplittableRandom(1)))
                .load(new ByteArrayInputStream(snapshot));
    }

    @Test
    void detectsWrongStateRestoredFromASnapshotAsSoonAsTheSnapshotIsLoaded() throws IOException {
        SortedMap<String, Long> computed = new TreeMap<>(Map.of("stock", 5L));
        comparison.applied(
                0,
                3,
                0,
                new ReplicaComparison.Step("n1", "add", new byte[0], new CommandId(1, 1), new byte[0], computed));
        load(3, 5);
        assertNull(comparison.found());
        load(3, 4);
        String found = String.valueOf(comparison.found());
        assertTrue(found.contains("bean stock that n2 restored"), found);
    }
}
