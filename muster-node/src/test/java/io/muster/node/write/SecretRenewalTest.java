package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Envelope;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.spi.CommandHandler;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SecretRenewalTest {
    private static final CommandId ID = new CommandId(1, 1);
    private static final int COMMAND_MAX = 100;

    private final ReplicatedState state = new ReplicatedState("g", CommandHandler.NONE);
    private long term = 3;
    private final SecretRenewal renewal =
            new SecretRenewal(() -> state, () -> term, new SplittableRandom(1), COMMAND_MAX);

    /** Applies a write as the leader would log it, and returns whether it has carried a secret. */
    private boolean write(byte[] envelope) {
        byte[] logged = renewal.addTo(envelope);
        state.apply(new Entry(state.applied() + 1, term, EntryKind.COMMAND, Envelope.stamp(logged, 1)));
        return logged.length > envelope.length;
    }

    private static byte[] small() {
        return Envelope.command(ID, 0, null, new byte[1]);
    }

    private static byte[] largest() {
        return Envelope.command(ID, 0, new Envelope.Key("k".repeat(255), 1, 1), new byte[COMMAND_MAX]);
    }

    @Test
    void theFirstWriteRaisesTheGroupToItsFloor() {
        assertFalse(state.isAtFloor());
        assertTrue(write(small()));
        assertTrue(state.isAtFloor());
    }

    @Test
    void eachTermGetsOneSecret() {
        assertTrue(write(small()));
        assertFalse(write(small()));
        term++;
        assertTrue(write(small()));
    }

    @Test
    void theLargestEntryStaysWithinTheLimit() {
        assertFalse(write(largest()));
    }

    @Test
    void anEntryWithoutEffectCarriesTheFirstSecretOfAWriteWithoutRoom() {
        assertNull(renewal.carrierFor(small()));
        assertTrue(write(renewal.carrierFor(largest())));
        assertTrue(state.isAtFloor());
        assertEquals(0, state.resultHash(), "no command has run");
        assertNull(renewal.carrierFor(largest()));
    }
}
