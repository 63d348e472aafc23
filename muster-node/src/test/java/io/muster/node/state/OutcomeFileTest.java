package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.apply.entry.Envelope;
import io.muster.log.LogDevice;
import io.muster.log.MemoryDevice;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class OutcomeFileTest {
    private final MemoryDevice files = new MemoryDevice();
    private final OutcomeFile file = new OutcomeFile(files, 1);

    private long[] read(long first, int count) {
        long[] slots = new long[count];
        ByteBuffer.wrap(new OutcomeFile(files, 1).read(first, count))
                .asLongBuffer()
                .get(slots);
        return slots;
    }

    private static Entry entry(long index, long term, long millis) {
        return new Entry(
                index,
                term,
                EntryKind.COMMAND,
                Envelope.stamp(Envelope.command(new CommandId(1, 1), 0, null, new byte[1]), millis));
    }

    @Test
    void wrapsAroundAtItsMaximumSize() {
        file.add(OutcomeFile.SLOTS - 1, 7);
        file.add(OutcomeFile.SLOTS, 8);
        file.flush();

        assertArrayEquals(new long[] {0, 7, 8, 0}, read(OutcomeFile.SLOTS - 2, 4));
        assertEquals(8 << 20, files.open("outcomes-1").size());
    }

    @Test
    void keepsNoBatchThatWasGivenUp() {
        file.add(1, 7);
        file.add(2, 8);
        file.add(1, 9);
        file.flush();

        assertArrayEquals(new long[] {0, 9, 0}, read(0, 3));
    }

    @Test
    void aFullDiskCostsOnlyItsBatch() {
        boolean[] full = {true};
        OutcomeFile failing = new OutcomeFile(
                (LogDevice) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {LogDevice.class}, (proxy, method, arguments) -> {
                            if (full[0]) {
                                throw new UncheckedIOException(new IOException("no space"));
                            }
                            return method.invoke(files, arguments);
                        }),
                1);
        failing.add(1, 7);
        failing.flush();
        full[0] = false;
        failing.add(2, 8);
        failing.flush();

        assertArrayEquals(new long[] {0, 8}, read(1, 2));
    }

    @Test
    void anOutcomeFitsOnlyItsEntry() {
        long stored = 0x123687283D39L;
        assertEquals(stored, WriteOutcome.bind(0x1234 | WriteOutcome.THREW, entry(5, 2, 1000)));
        assertTrue(WriteOutcome.belongsTo(stored, entry(5, 2, 1000)));
        assertFalse(WriteOutcome.belongsTo(stored, entry(5 + OutcomeFile.SLOTS, 2, 1000)));
        assertFalse(WriteOutcome.belongsTo(stored, entry(5, 3, 1000)));
        assertFalse(WriteOutcome.belongsTo(stored, entry(5, 2, 1001)));
        for (int bit = 0; bit < Long.SIZE; bit++) {
            assertFalse(WriteOutcome.belongsTo(stored ^ (1L << bit), entry(5, 2, 1000)));
        }
    }
}
