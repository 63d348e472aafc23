package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.VoidEntry;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The stored bytes of voided writes, which every later release must read. */
class VoidFormatTest {

    private static final HexFormat HEX = HexFormat.of();
    private static final String CONTENT = "a3776879" + "02" + "cd012c" + "03";

    @Test
    void anEntryKeepsItsBytes() {
        VoidEntry entry = new VoidEntry(List.of(300L, 303L), "why");
        String stored = "0000000000000000" + "01" + "03" + CONTENT;
        assertEquals(stored, HEX.formatHex(Envelope.voiding(entry)));
        assertEquals(entry, Envelope.decodeVoid(Payload.wrap(HEX.parseHex(stored))));
    }

    @Test
    void theSectionOfASnapshotKeepsItsBytes() {
        String stored = "01" + "cd0131" + "07" + CONTENT;
        OpenVoids voids = new OpenVoids();
        voids.read(new Unpacker(HEX.parseHex(stored)));
        assertEquals("why", voids.reason(command(303)));
        assertNull(voids.reason(command(302)));

        Packer out = new Packer();
        voids.freeze().accept(out);
        assertEquals(stored, HEX.formatHex(out.toByteArray()));
    }

    private static Entry command(long index) {
        return new Entry(index, 7, EntryKind.COMMAND, Payload.EMPTY);
    }
}
