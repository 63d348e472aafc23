package io.muster.node.write;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.apply.Applied;
import io.muster.apply.Envelope;
import io.muster.apply.JsonRollbacks;
import io.muster.apply.MalformedEnvelopeException;
import io.muster.apply.NewerCommands;
import io.muster.apply.WorkSource;
import io.muster.config.RuntimeKeys;
import io.muster.duty.ConfinedTo;
import io.muster.inspect.Rewindable;
import io.muster.node.call.RefusalCode;
import io.muster.node.call.RepeatedWrites;
import io.muster.node.call.UnknownCommandException;
import io.muster.node.call.WriteGate;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerRegistry;
import io.muster.raft.Payload;
import io.muster.release.ApplicationBuild;
import io.muster.spi.CommandHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a command out of the log while a member runs a release that cannot apply it.
 *
 * <p>The leader checks this, because only the leader has met every member. The check ends once the command has been
 * applied: a member that lacks it after that was downgraded and cannot take part anyway. {@link MemberSchemas} checks
 * the values in a command.
 */
@ConfinedTo("loop")
public final class CommandCompatibility {

    private static final String IMPORT_IN_ROLLOUT = "without releases, an import into a bean waits until all members"
            + " run the same build and their states agree: finish the rollout";

    private final NodePorts node;
    private final CommandHandler handler;
    private final Set<Integer> known;
    private final WriteGate gate;
    private final @Nullable MemberSchemas schemas;
    private final @Nullable RepeatedWrites repeats;
    private final @Nullable KeyAdmission keys;
    private @Nullable SecretRenewal secrets;
    private @Nullable HeapAdmission heap;
    private BooleanSupplier caughtUp = () -> true;
    private BooleanSupplier rollsOut = () -> false;
    private Function<@Nullable CommandId, @Nullable MusterException> inDispute = id -> null;

    public CommandCompatibility(NodePorts node, CommandHandler handler) {
        this(node, handler, WriteGate.OPEN, null, null, null);
    }

    public CommandCompatibility(
            NodePorts node,
            CommandHandler handler,
            WriteGate gate,
            @Nullable MemberSchemas schemas,
            @Nullable RepeatedWrites repeats,
            @Nullable KeyAdmission keys) {
        this.keys = keys;
        this.repeats = repeats;
        this.schemas = schemas;
        this.gate = gate;
        this.node = node;
        this.handler = handler;
        this.known = handler.commands();
    }

    /**
     * Returns the exception that refuses a write because some member's release may be unable to apply it, or null if
     * the leader may append it. {@code envelope} is the payload of the log entry.
     */
    @Nullable
    MusterException refusal(@Nullable CommandId id, Payload envelope) {
        MusterException deferred = inDispute.apply(id);
        if (deferred != null) {
            return deferred;
        }
        MusterException repeated = repeats == null ? null : repeats.refusal(id, envelope);
        // A stored key answers its write without running it. A refusal would deny a write that has been applied.
        if (repeated != null && (keys == null || !keys.isStored(envelope))) {
            return repeated;
        }
        MusterException full = refusalOfBacklog(id, envelope);
        full = full != null ? full : refusalOfHeap(id, envelope);
        full = full != null || keys == null ? full : keys.refusal(id, envelope);
        if (full != null) {
            return full;
        }
        MusterException ofFormat = refusalOfFormat(id, envelope);
        if (ofFormat != null || gate.hasActiveRelease()) {
            return ofFormat;
        }
        PeerRegistry all = node.peerAdmission().peerRegistry();
        MusterException ofImport = refusalOfImport(id, envelope);
        if (ofImport != null) {
            return ofImport;
        }
        try {
            List<byte[]> commands = all.isMixed() ? Envelope.commands(envelope.toArray()) : List.of();
            for (byte[] command : commands) {
                int number = handler.number(command);
                String older = handler.hasApplied(number) ? null : all.memberLacking(number, node::nameOf);
                if (older != null) {
                    return lacks(older, handler.describe(command), id);
                }
            }
            return schemas == null ? null : schemas.refusal(id, envelope);
        } catch (RuntimeException e) {
            // Malformed commands are rejected elsewhere.
            return null;
        }
    }

    /**
     * Returns the exception that refuses an import in a rollout without releases, or null. Another build may lack a
     * field, and no schema describes the state. The sender checks too, because the leader may not know its build yet.
     */
    private @Nullable MusterException refusalOfImport(@Nullable CommandId id, Payload envelope) {
        return rollsOut.getAsBoolean() && imports(envelope)
                ? new NotReadyException(Phase.RUNNING, IMPORT_IN_ROLLOUT, id)
                : null;
    }

    /** Returns the exception that refuses a command which the previous release cannot apply, or null. */
    private @Nullable MusterException refusalOfFormat(@Nullable CommandId id, Payload envelope) {
        if (!(handler instanceof NewerCommands newer) || !newer.hasNewer()) {
            return null;
        }
        byte[] command =
                commandsOf(envelope).stream().filter(newer::isNewer).findFirst().orElse(null);
        String older = command == null ? null : node.peerAdmission().olderMember();
        return command == null || older == null ? null : onceCaughtUp(lacks(older, handler.describe(command), id), id);
    }

    /** Returns a refusal that rests on the state, or makes the caller wait if this leader's state is still behind. */
    private MusterException onceCaughtUp(MusterException refusal, @Nullable CommandId id) {
        return caughtUp.getAsBoolean()
                ? refusal
                : new NotReadyException(Phase.RUNNING, "the new leader has not applied its log yet", id);
    }

    /** Returns the exception that refuses a write because too much waits for its destinations, or null. */
    private @Nullable MusterException refusalOfBacklog(@Nullable CommandId id, Payload envelope) {
        WorkSource source = WorkSource.of(handler);
        if (!source.hasLargeBacklog()) {
            return null;
        }
        String destinations = commandsOf(envelope).stream()
                .map(command -> source.fullBacklog(command, Envelope.isAccepted(envelope)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (destinations == null || (keys != null && keys.isRepetition(envelope))) {
            return null;
        }
        String why = RefusalCode.BACKLOG_PHRASE + " for " + destinations + " (the list of problems says why it waits)";
        return onceCaughtUp(new OverloadedException(why, Duration.ofSeconds(1), id), id);
    }

    /** Returns the exception that refuses a write because the heap is full, or null. */
    private @Nullable MusterException refusalOfHeap(@Nullable CommandId id, Payload envelope) {
        MusterException full = heap == null ? null : heap.refusal(id, envelope);
        return full == null || (keys != null && keys.isRepetition(envelope)) ? null : onceCaughtUp(full, id);
    }

    private boolean imports(Payload envelope) {
        return handler instanceof Rewindable beans
                && commandsOf(envelope).stream().anyMatch(beans::isImport);
    }

    private static List<byte[]> commandsOf(Payload envelope) {
        try {
            return Envelope.commands(envelope.toArray());
        } catch (MalformedEnvelopeException rejectedWhenProposed) {
            return List.of();
        }
    }

    /**
     * Returns the exception that refuses a client's write because this leader's build cannot apply all of it, or null.
     * Members compare their builds when they connect, but a client may run any build.
     */
    @Nullable
    MusterException refusalOfClient(Payload envelope) {
        if (imports(envelope)) {
            return new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, "a client cannot import: ask a member", null);
        }
        if (gate.hasActiveRelease()) {
            // No check is needed: the replicas decode strictly, and skip what the active release does not know.
            return null;
        }
        ApplicationBuild build = ApplicationBuild.of(handler);
        try {
            for (byte[] command : Envelope.commands(envelope.toArray())) {
                int number = handler.number(command);
                String unknown = build == null ? null : build.commands().unknownPart(command);
                if (unknown == null && number != 0 && !known.isEmpty() && !known.contains(number)) {
                    unknown = handler.describe(command);
                }
                if (unknown != null) {
                    return lacks(node.config().node().id(), unknown, null);
                }
            }
            return null;
        } catch (RuntimeException e) {
            // Malformed commands are rejected elsewhere.
            return null;
        }
    }

    /** Returns the exception that refuses a write before it is forwarded to the leader, or null. */
    @Nullable
    MusterException refusalToForward(long leader, CommandId id, Payload envelope) {
        if (schemas != null) {
            schemas.tell(leader);
        }
        return refusalOfImport(id, envelope);
    }

    /** Returns the exception with which this leader makes callers wait for a release, or null if it takes writes. */
    @Nullable
    MusterException refusalDuringSwitch(@Nullable CommandId id) {
        String why = gate.whyWritesWait();
        return why == null ? null : new NotReadyException(Phase.RUNNING, why, id);
    }

    /** Returns the exception for a write whose entry all replicas have skipped because of a release. */
    static MusterException skipped(Applied result, @Nullable CommandId id) {
        if (result.kind() == Applied.Kind.PAUSED) {
            return new NotReadyException(Phase.RUNNING, "the group is switching to another release", id);
        }
        String what = new String(result.result(), StandardCharsets.UTF_8);
        return new UnknownCommandException("the group", what + ": call it when a release that knows it is active", id);
    }

    static MusterException lacks(String member, String what, @Nullable CommandId id) {
        return new UnknownCommandException(
                "member '" + member + "'",
                what + ": call it when all members run the same one, or remove a member that will not come back",
                id);
    }

    /** Sets the test of whether this leader has applied the entries of earlier terms. */
    public CommandCompatibility caughtUpWhen(BooleanSupplier test) {
        caughtUp = test;
        return this;
    }

    /** Sets the test of whether members of a group without releases may run different builds. */
    public CommandCompatibility rollingOutWhen(BooleanSupplier test) {
        rollsOut = test;
        return this;
    }

    /** Sets the source of the refusal of a leader whose results must not reach a caller, because of a dispute. */
    public CommandCompatibility deferringWith(Function<@Nullable CommandId, @Nullable MusterException> refusal) {
        inDispute = refusal;
        return this;
    }

    /** Sets the check of the heap. */
    public CommandCompatibility within(HeapAdmission admission) {
        heap = admission;
        return this;
    }

    /** Makes {@link #mark} add the group's secret, unless {@code renewal} is null. */
    public CommandCompatibility renewing(@Nullable SecretRenewal renewal) {
        secrets = renewal;
        return this;
    }

    /** Returns a COMMAND envelope that must be logged before this one, or null. See {@link SecretRenewal}. */
    public byte @Nullable [] precedent(byte[] envelope) {
        return secrets == null ? null : secrets.carrierFor(envelope);
    }

    /** Returns a SESSION envelope that makes old results of idempotency keys shrink, or null if none should. */
    public byte @Nullable [] shrinking() {
        return keys == null || RuntimeKeys.evictsKeys(node.config()) || gate.whyWritesWait() != null
                ? null
                : keys.shrinking();
    }

    /**
     * Returns an envelope with what only the leader knows: the room for its idempotency key, whether all members keep
     * large events, and a new secret.
     */
    public byte[] mark(byte[] envelope) {
        if (keys != null) {
            keys.mark(envelope);
        }
        if (WorkSource.of(handler).hasChangeStreams() || JsonRollbacks.in(handler)) {
            Envelope.markKeepingEvents(envelope);
        }
        return secrets == null ? envelope : secrets.addTo(envelope);
    }
}
