package io.muster.service.collection.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Tables;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RemovalsTest {
    private final Tables tables = new Tables();
    private final Removals removals = new Removals(tables);

    private static Bytes key(int number) {
        return Bytes.of(ByteBuffer.allocate(4).putInt(number).array());
    }

    @Test
    void entriesBeforeTheFirstLoadLeaveNoState() {
        removals.add("quotes", key(1), 5);
        removals.addAll("quotes", 6);
        assertEquals(0, tables.rows());
        assertEquals(0, removals.latest());
    }

    @Test
    void aDroppedRemovalCountsForItsCollectionOnly() {
        removals.begin(1);
        removals.add("quotes", key(0), 2);
        for (int i = 0; i < Removals.KEYS_MAX + 100; i++) {
            removals.add("sessions", key(i), 3 + i);
        }
        assertEquals(Removals.KEYS_MAX + 2, tables.rows());
        assertEquals(2, removals.last("quotes", key(0), true));
        assertEquals(102, removals.last("sessions", key(0), true));
        assertEquals(503, removals.last("sessions", key(500), true));
        assertEquals(0, removals.last("prices", key(0), true));
    }
}
