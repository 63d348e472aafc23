package io.muster.node.write;

import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Envelope;
import io.muster.duty.ConfinedTo;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Adds a new secret for random values to a leader's writes, until one of them has been applied in its term. Two
 * clusters that were restored from one backup therefore draw different values. The secret also raises an application's
 * group to its floor, so that even its first write can start work and encode all values.
 *
 * @param commandBytesMax the limit of a command, which leaves room for the secret unless its key is very long
 */
@ConfinedTo("loop")
public record SecretRenewal(
        Supplier<ReplicatedState> state, LongSupplier term, RandomGenerator random, int commandBytesMax) {

    /** Returns the COMMAND envelope to propose. */
    byte[] addTo(byte[] envelope) {
        return state.get().secretTerm() != term.getAsLong() && hasRoom(envelope)
                ? Envelope.withSecret(envelope, random)
                : envelope;
    }

    /**
     * Returns an envelope that must be logged before this one, or null. It carries the secret that raises the group to
     * its floor, if the write itself has no room for that.
     */
    byte @Nullable [] carrierFor(byte[] envelope) {
        return hasRoom(envelope) || state.get().isAtFloor() ? null : Envelope.withoutEffect(envelope);
    }

    private boolean hasRoom(byte[] envelope) {
        return envelope.length + Envelope.SECRET_BYTES <= commandBytesMax + Envelope.OVERHEAD_MAX;
    }
}
