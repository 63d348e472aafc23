package io.muster.node.write;

import io.muster.MusterConfig;
import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Envelope;
import io.muster.apply.handler.WorkSource;
import io.muster.config.RuntimeKeys;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.WriteGate;
import io.muster.release.PreviousBuild;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a leader's entries what only the leader knows: the room for an idempotency key, the rules of events, and a
 * new secret.
 *
 * @param secrets null in the group of a service
 */
@ConfinedTo("loop")
public record EntryStamp(
        MusterConfig config,
        WorkSource work,
        WriteGate gate,
        KeyAdmission keys,
        Supplier<ReplicatedState> state,
        PreviousBuild previousBuild,
        @Nullable SecretRenewal secrets) {

    /** Returns a COMMAND envelope with its marks. */
    public byte[] mark(byte[] envelope) {
        keys.mark(envelope, this::mayMarkReceipts);
        // Without the mark, apply follows the rules of earlier versions, and drops large events.
        if (needsEventMark(work)) {
            Envelope.markKeepingEvents(envelope);
        }
        return secrets == null ? envelope : secrets.addTo(envelope);
    }

    /** Returns a COMMAND envelope that must be logged before this one, or null. See {@link SecretRenewal}. */
    public byte @Nullable [] precedent(byte[] envelope) {
        return secrets == null ? null : secrets.carrierFor(envelope);
    }

    /** Returns a SESSION envelope that makes old results of idempotency keys shrink, or null if none should. */
    public byte @Nullable [] shrinking() {
        return RuntimeKeys.evictsKeys(config) || gate.whyWritesWait() != null || !mayMarkReceipts()
                ? null
                : keys.shrinking();
    }

    static boolean needsEventMark(WorkSource work) {
        return work.hasChangeStreams() || work.rollsBackJson();
    }

    private boolean mayMarkReceipts() {
        return state.get().keys().supportsReceipts() || !previousBuild.mayReturn();
    }
}
