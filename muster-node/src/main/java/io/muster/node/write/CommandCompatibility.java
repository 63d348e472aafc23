package io.muster.node.write;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Envelope;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.ServiceRules;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.UnknownCommandException;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerRegistry;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.Payload;
import io.muster.release.ApplicationBuild;
import io.muster.spi.CommandHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a command out of the log while a member runs a build that cannot apply it.
 *
 * <p>The leader checks this, because only the leader has met every member. The check ends once the command has been
 * applied: a member that lacks it after that was downgraded and cannot take part anyway.
 *
 * @param schemas checks the values in a command, or null if the handler has no schema
 * @param rollsOut returns whether the members of a group without releases may run different builds
 */
@ConfinedTo("loop")
public record CommandCompatibility(
        NodePorts node, CommandHandler handler, @Nullable MemberSchemas schemas, BooleanSupplier rollsOut) {

    private static final String IMPORT_IN_ROLLOUT = "without releases, an import into a bean waits until all members"
            + " run the same build and their states agree: finish the rollout";

    /** Returns the exception that refuses a command which the previous release of Muster cannot apply, or null. */
    @Nullable
    MusterException refusalOfFormat(@Nullable CommandId id, Payload envelope) {
        ServiceRules service = HandlerTraits.of(handler).service();
        if (!service.hasNewer()) {
            return null;
        }
        byte[] command = WriteAdmission.commandsOf(envelope).stream()
                .filter(service::isNewer)
                .findFirst()
                .orElse(null);
        String older = command == null ? null : node.peerAdmission().olderMember();
        return command == null || older == null ? null : lacks(older, handler.describe(command), id);
    }

    /** Returns the exception that makes a command wait because the previous build may not know it, or null. */
    @Nullable
    MusterException refusalOfPreviousBuild(GroupStateMachine state, @Nullable CommandId id, Payload envelope) {
        String asking = node.previousBuild().askedBy();
        HandlerTraits traits = HandlerTraits.of(handler);
        ServiceRules service = traits.service();
        return asking != null
                        && (state.isKeptFor(node.previousBuild())
                                || (EntryStamp.needsEventMark(traits.work())
                                        && !state.state().keepsEvents())
                                || WriteAdmission.commandsOf(envelope).stream().anyMatch(service::raisesLevel))
                ? new NotReadyException(
                        Phase.RUNNING,
                        "the previous build might be unable to read this write, and group " + asking
                                + " may still need that build: 'muster release status' says what it waits for",
                        id)
                : null;
    }

    /** Returns the exception that refuses a write which a member of a group without releases may lack, or null. */
    @Nullable
    MusterException refusalOfMembers(@Nullable CommandId id, Payload envelope) {
        MusterException ofImport = refusalOfImport(id, envelope);
        if (ofImport != null) {
            return ofImport;
        }
        PeerRegistry all = node.peerAdmission().peerRegistry();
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

    private boolean imports(Payload envelope) {
        return WriteAdmission.commandsOf(envelope).stream()
                .anyMatch(HandlerTraits.of(handler).past()::isImport);
    }

    /**
     * Returns the exception that refuses a client's write because this leader's build cannot apply all of it, or null.
     * Members compare their builds when they connect, but a client may run any build.
     */
    @Nullable
    MusterException refusalOfClient(Payload envelope, boolean hasActiveRelease) {
        if (imports(envelope)) {
            return new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, "a client cannot import: ask a member", null);
        }
        if (hasActiveRelease) {
            // No check is needed: the replicas decode strictly, and skip what the active release does not know.
            return null;
        }
        ApplicationBuild build = HandlerTraits.of(handler).build();
        Set<Integer> known = handler.commands();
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
}
