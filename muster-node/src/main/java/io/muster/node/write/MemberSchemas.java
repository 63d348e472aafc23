package io.muster.node.write;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.apply.entry.Envelope;
import io.muster.codec.CommandSchema;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.wire.Call;
import io.muster.wire.FrameLimits;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the {@link CommandSchema} of one group with its members, and checks commands against theirs.
 *
 * <p>A node sends its schema once on each connection, before any write that it forwards. The schema of a disconnected
 * member stays in force, because it may return with the same build. A member whose schema has not arrived is not
 * checked, so that an absent member blocks no write.
 */
@ConfinedTo("loop")
public final class MemberSchemas {
    /** The correlation id of the reply that carries a schema. No call has it. */
    public static final long TOKEN = Long.MIN_VALUE + 2;

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final int group;
    private final NodePorts node;
    private final Supplier<Membership> members;
    private final CommandSchema own;
    private final Payload encoded;
    private final Set<Long> told = new HashSet<>();

    /** The schemas that differ from this node's, by member. */
    private final Map<Long, CommandSchema> others = new TreeMap<>();

    private Membership announcedTo = Membership.NONE;

    /**
     * Creates the exchange of one group.
     *
     * @param members returns the group's newest configuration
     */
    public MemberSchemas(int group, NodePorts node, Supplier<Membership> members, CommandSchema own) {
        this.group = group;
        this.node = node;
        this.members = members;
        this.own = own;
        this.encoded = Payload.wrap(own.encode());
    }

    /** Sends this node's schema on a new connection. */
    public void onConnected(long peer) {
        told.remove(peer);
        tell(peer);
    }

    /** Sends this node's schema to a peer, unless it has been sent on the current connection. */
    public void tell(long peer) {
        if (told.contains(peer)) {
            return;
        }
        if (told.size() >= 2 * Membership.MEMBERS_MAX) {
            told.removeIf(key -> members.get().member(key) == null);
        }
        if (encoded.size() > node.config().limits().frameSize() - FrameLimits.OVERHEAD_BYTES) {
            told.add(peer);
            LOG.log(
                    Level.WARNING,
                    NodeCodes.WRITES_NOT_CHECKED + " the description of this build's commands has " + encoded.size()
                            + " bytes, so other"
                            + " members cannot check writes against it: raise muster.limits.frame-size");
        } else if (node.send(peer, new Call.Reply(group, TOKEN, Call.Reply.APPLIED, 0, encoded))) {
            told.add(peer);
        }
    }

    /** Records a peer's schema, and answers with this node's if the peer lacks it. */
    public void onSchema(long peer, Payload schema) {
        tell(peer);
        others.remove(peer);
        if (others.size() >= Membership.MEMBERS_MAX) {
            others.keySet().removeIf(key -> members.get().member(key) == null);
        }
        try {
            if (!schema.equals(encoded)) {
                others.put(peer, CommandSchema.decode(schema.toArray()));
            }
        } catch (MalformedValueException e) {
            LOG.log(Level.DEBUG, "ignored an unreadable schema", e);
        }
    }

    /** Returns the exception that refuses a write because a member would lose or halt on a part of it, or null. */
    @Nullable
    MusterException refusal(@Nullable CommandId id, Payload envelope) {
        Membership current = members.get();
        announce(current);
        if (others.isEmpty()) {
            return null;
        }
        Map<String, CommandSchema> schemas =
                new TreeMap<>(Map.of(node.config().node().id(), own));
        others.forEach((key, schema) -> {
            Membership.Member member = current.member(key);
            if (member != null && !node.peerAdmission().peerRegistry().witness(key, MemberInfo.of(member))) {
                schemas.put(MemberInfo.of(member).id(), schema);
            }
        });
        for (byte[] command : Envelope.commands(envelope.toArray())) {
            for (Map.Entry<String, CommandSchema> each : schemas.entrySet()) {
                String unknown = each.getValue().unknownPart(command);
                if (unknown != null) {
                    return CommandCompatibility.lacks(each.getKey(), unknown, id);
                }
            }
        }
        return null;
    }

    /**
     * Sends the schema to the connected members of a new configuration. This starts the exchange in a group that was
     * created after its members had connected.
     */
    @SuppressWarnings("ReferenceEquality") // Runs for every write; a configuration is replaced when it changes.
    private void announce(Membership current) {
        if (current != announcedTo) {
            announcedTo = current;
            current.members().stream()
                    .map(Membership.Member::key)
                    .filter(key -> key != node.self() && node.connected(key))
                    .forEach(this::tell);
        }
    }
}
