package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.BulkFormat;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.spi.CommandHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BulkFormatTest {
    private static byte[] envelope(byte[] body) {
        byte[] envelope = Envelope.command(new CommandId(7, 1), 0, null, body);
        Envelope.markBulk(envelope);
        return envelope;
    }

    private static ReplicatedState reloaded(ReplicatedState state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        state.save(out);
        return new ReplicatedState("g", CommandHandler.NONE, ApplyLimits.DEFAULT)
                .load(new ByteArrayInputStream(out.toByteArray()));
    }

    @Test
    void aBulkWriteHasAStableByteLayout() {
        byte[] packed = BulkFormat.pack(List.of(new byte[] {9}, new byte[0]));
        assertEquals("00000002" + "0000000109" + "00000000", HexFormat.of().formatHex(packed));
        assertEquals(2, envelope(packed)[9]);
        assertArrayEquals(new byte[] {9}, Envelope.commands(envelope(packed)).getFirst());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "00000000", "7fffffff00000000", "000000017fffffff", "00000001ffffffff", "000000010000000000"
            })
    void anEnvelopeWithAMalformedListOfBulkCommandsIsRejected(String hex) {
        byte[] envelope = envelope(HexFormat.of().parseHex(hex));
        assertThrows(MalformedEnvelopeException.class, () -> Envelope.check(EntryKind.COMMAND, envelope));
    }

    @Test
    void decodingTheResultOfASingleWriteAsABulkResultThrows() {
        assertThrows(IllegalStateException.class, () -> BulkFormat.results(new CommandResult(3, new byte[] {1}), 2));
    }

    @Test
    void aSnapshotRecordsThatABulkWriteWasApplied() throws IOException {
        ReplicatedState state = new ReplicatedState("g", CommandHandler.NONE);
        state.apply(new Entry(1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(7, 1_000, 0), 1)));
        assertFalse(reloaded(state).hasAppliedBulk());
        byte[] bulk = envelope(BulkFormat.pack(List.of(new byte[1])));
        state.apply(new Entry(2, 1, EntryKind.COMMAND, Envelope.stamp(bulk, 2)));
        assertTrue(reloaded(state).hasAppliedBulk());
        assertEquals(state.digest(), reloaded(state).digest());
    }
}
