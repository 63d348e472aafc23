package io.muster.node.write;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.raft.Membership;
import io.muster.wire.HandshakeInfo;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps bulk writes, which put several commands into one entry, out of a group's log until every member has shown that
 * it can apply them.
 *
 * <p>The command numbers in a handshake cannot show this, because a node with plain state machines lists none. The
 * check ends with the first applied bulk write, so that an absent member does not block later ones.
 */
@ConfinedTo("loop")
public final class BulkCompatibility {
    private final NodePorts node;
    private final Supplier<Membership> members;
    private final BooleanSupplier applied;

    /**
     * Creates the check that all members of one group support bulk writes, which put several commands into one log
     * entry.
     *
     * @param members returns the group's newest configuration
     * @param applied returns whether the group has ever applied a bulk write
     */
    public BulkCompatibility(NodePorts node, Supplier<Membership> members, BooleanSupplier applied) {
        this.node = node;
        this.members = members;
        this.applied = applied;
    }

    /**
     * Checks that every member can apply a bulk write, which is a log entry with several commands. Returns the
     * exception that refuses the write if a member runs too old a release or has not connected yet. Otherwise returns
     * null.
     */
    @Nullable
    MusterException refusal(@Nullable CommandId id) {
        if (applied.getAsBoolean()) {
            return null;
        }
        for (Membership.Member member : members.get().members()) {
            MemberInfo info = MemberInfo.of(member);
            if (member.key() == node.self()
                    || node.peerAdmission().peerRegistry().witness(member.key(), info)) {
                continue;
            }
            if (handshake(member.key()) == null) {
                return CommandCompatibility.unmet(info.id(), id);
            }
            if (isOlder(member.key())) {
                return CommandCompatibility.lacks(info.id(), "bulk writes", id);
            }
        }
        return null;
    }

    /**
     * Returns the exception that refuses a bulk write (several commands in one log entry) if the leader's Muster
     * version is too old for it. Returns null if the write may be forwarded to the leader.
     */
    @Nullable
    MusterException refusalToForward(long leader, CommandId id) {
        return isOlder(leader)
                ? CommandCompatibility.lacks(String.valueOf(node.nameOf(leader)), "bulk writes", id)
                : null;
    }

    /**
     * Returns whether a peer runs a Muster version that is too old for bulk writes; false if it has never connected.
     *
     * <p>The handshake does not state whether a peer supports bulk writes. It does state whether the peer supports
     * node-to-node requests. Every version with node-to-node requests also has bulk writes, so this method tests that
     * flag.
     */
    private boolean isOlder(long peer) {
        HandshakeInfo shown = handshake(peer);
        return shown != null && !shown.requests();
    }

    private @Nullable HandshakeInfo handshake(long peer) {
        return node.peerAdmission().peerRegistry().of(peer);
    }

    /** Returns the group's newest configuration. */
    Membership members() {
        return members.get();
    }
}
