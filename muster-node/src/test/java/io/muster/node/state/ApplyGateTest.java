package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.apply.VoidDecision;
import io.muster.apply.WriteFailedException;
import io.muster.apply.entry.VoidEntry;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApplyGateTest {
    private static final Entry WRITE = new Entry(1, 1, EntryKind.COMMAND, Payload.wrap(new byte[1]));

    private final ApplyGate gate =
            ApplyGate.open(EntryId.ZERO, CommandHandler.NONE, () -> 0, Duration.ofSeconds(30), opened -> () -> {});

    @BeforeEach
    void begin() {
        gate.beginBatch(List.of(WRITE));
        gate.beginEntry(WRITE);
    }

    @Test
    void aBatchThatBeganWithoutADecisionIsDiscarded() {
        gate.decide(new VoidDecision(new EntryId(2, 1), new VoidEntry(List.of(1L), "late")));
        assertThrows(WriteFailedException.class, () -> gate.endBatch(1, true));
        assertFalse(gate.isVisible(1));
    }

    @Test
    void aPauseOfTheProcessDoesNotCountAgainstTheLimit() {
        gate.observe(0);
        for (int second = 100; second < 130; second++) {
            assertFalse(gate.timer().isOverdue());
            gate.observe(second * 1_000_000_000L);
        }
        assertTrue(gate.timer().isOverdue());
    }

    @Test
    void aNoteThatMayBeOnTheDiskKeepsItsWriteInvisibleWithoutAPromise() {
        Runnable fails = () -> {
            throw new UncheckedIOException(new IOException("input/output error"));
        };
        assertThrows(UncheckedIOException.class, () -> gate.note(WRITE.id(), fails, fails));
        assertThrows(WriteFailedException.class, () -> gate.endBatch(1, true));
        assertFalse(gate.isPromised(WRITE.id()));
    }
}
