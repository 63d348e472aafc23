package io.muster.node.write;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.WorkSource;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RefusalCode;
import io.muster.node.call.WriteGate;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.Payload;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader may append a write, by an ordered list of checks. The first refusal counts.
 *
 * @param checks the checks of every COMMAND entry
 * @param gate tells when writes wait for a switch of releases
 * @param compatibility has the further checks of a client's write, and of one that is forwarded
 */
@ConfinedTo("loop")
public record WriteAdmission(List<Check> checks, WriteGate gate, CommandCompatibility compatibility) {
    /** One reason to keep a write out of the log. */
    @FunctionalInterface
    public interface Check {
        /** Returns the exception that refuses a write, or null. {@code envelope} is the payload of its entry. */
        @Nullable
        MusterException refusal(@Nullable CommandId id, Payload envelope);
    }

    /**
     * Returns the admission of a group.
     *
     * @param caughtUp returns whether this leader has applied the entries of earlier terms
     */
    public static WriteAdmission of(
            GroupStateMachine state,
            WriteGate gate,
            HeapAdmission heap,
            KeyAdmission keys,
            CommandCompatibility compatibility,
            BooleanSupplier caughtUp) {
        ApplyGate applying = state.gate();
        Check repeats = applying == null ? (_, _) -> null : applying.repeats()::refusal;
        WorkSource work = HandlerTraits.of(state.handler()).work();
        // A stored key answers its write without running it. A refusal would deny a write that has been applied.
        List<Check> checks = List.of(
                (id, _) -> state.refusalInDispute(id),
                (id, envelope) -> compatibility.refusalOfPreviousBuild(state, id, envelope),
                except(keys::isStored, repeats),
                once(caughtUp, except(keys::isRepetition, (id, envelope) -> refusalOfBacklog(work, id, envelope))),
                once(caughtUp, except(keys::isRepetition, heap::refusal)),
                keys::refusal,
                once(caughtUp, compatibility::refusalOfFormat),
                (id, envelope) -> gate.hasActiveRelease() ? null : compatibility.refusalOfMembers(id, envelope));
        return new WriteAdmission(checks, gate, compatibility);
    }

    private static Check except(Predicate<Payload> exempt, Check check) {
        return (id, envelope) -> {
            MusterException refusal = check.refusal(id, envelope);
            return refusal == null || exempt.test(envelope) ? null : refusal;
        };
    }

    /** Wraps a check that rests on the state. While that state is behind, the caller waits instead of failing. */
    private static Check once(BooleanSupplier caughtUp, Check check) {
        return (id, envelope) -> {
            MusterException refusal = check.refusal(id, envelope);
            return refusal == null || caughtUp.getAsBoolean()
                    ? refusal
                    : new NotReadyException(Phase.RUNNING, "the new leader has not applied its log yet", id);
        };
    }

    /** Returns the exception that refuses a write because too much waits for its destinations, or null. */
    private static @Nullable MusterException refusalOfBacklog(
            WorkSource work, @Nullable CommandId id, Payload envelope) {
        if (!work.hasLargeBacklog()) {
            return null;
        }
        for (byte[] command : commandsOf(envelope)) {
            String destinations = work.fullBacklog(command, Envelope.isAccepted(envelope));
            if (destinations != null) {
                String limit = RefusalCode.BACKLOG_PHRASE + " for " + destinations
                        + " (the list of problems says why it waits)";
                return RefusalKind.STORED.overload(limit, Duration.ofSeconds(1), id);
            }
        }
        return null;
    }

    /** Returns the commands of an envelope, or none if it is malformed. */
    static List<byte[]> commandsOf(Payload envelope) {
        try {
            return Envelope.commands(envelope.toArray());
        } catch (MalformedEnvelopeException rejectedWhenProposed) {
            return List.of();
        }
    }

    /** Returns the exception that refuses a COMMAND entry, or null if the leader may append it. */
    @Nullable
    MusterException refusal(@Nullable CommandId id, Payload envelope) {
        for (Check check : checks) {
            MusterException refusal = check.refusal(id, envelope);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** Returns the exception that refuses a client's write because of the client's build, or null. */
    @Nullable
    MusterException refusalOfClient(Payload envelope) {
        return compatibility.refusalOfClient(envelope, gate.hasActiveRelease());
    }

    /** Returns the exception with which this leader makes callers wait for a release, or null if it takes writes. */
    @Nullable
    MusterException refusalDuringSwitch(@Nullable CommandId id) {
        String why = gate.whyWritesWait();
        return why == null ? null : new NotReadyException(Phase.RUNNING, why, id);
    }
}
