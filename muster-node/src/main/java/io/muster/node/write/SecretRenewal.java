package io.muster.node.write;

import io.muster.apply.Envelope;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerRegistry;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Membership;
import io.muster.wire.HandshakeInfo;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds a new secret for random values to a leader's writes, until one of them has been applied in its term. Two
 * clusters that were restored from one backup therefore draw different values. Other writes carry nothing.
 *
 * @param secretTerm returns the term in which the group got its secret, or 0
 * @param members returns the group's newest configuration
 * @param allowsWork returns whether the group's secret has the mark of {@link Envelope#allowingWork}
 * @param allowsAllValues returns whether it has that of {@link Envelope#allowingAllValues}
 * @param caughtUp returns whether this leader has applied the entries of earlier terms
 */
@ConfinedTo("loop")
public record SecretRenewal(
        NodePorts node,
        NodeEnvironment environment,
        LongSupplier secretTerm,
        LongSupplier term,
        Supplier<Membership> members,
        BooleanSupplier allowsWork,
        BooleanSupplier allowsAllValues,
        BooleanSupplier caughtUp) {
    /** Creates the renewal of a group whose secret, if it has one, is marked. */
    public SecretRenewal(
            NodePorts node,
            NodeEnvironment environment,
            LongSupplier secretTerm,
            LongSupplier term,
            Supplier<Membership> members) {
        this(
                node,
                environment,
                secretTerm,
                term,
                members,
                () -> secretTerm.getAsLong() != 0,
                () -> secretTerm.getAsLong() != 0,
                () -> true);
    }

    /** Returns the COMMAND envelope to propose. */
    byte[] addTo(byte[] envelope) {
        long since = secretTerm.getAsLong();
        boolean marksValues = memberWithoutAllValues() == null;
        boolean marks = marksValues || memberWithoutWork() == null;
        boolean lacksMark = marksValues ? !allowsAllValues.getAsBoolean() : marks && !allowsWork.getAsBoolean();
        // An entry that this leader has not applied yet may have a mark, which a new secret must not remove.
        boolean due = since == 0
                ? !awaitsUpgrade()
                : (since != term.getAsLong() || lacksMark)
                        && (marksValues || caughtUp.getAsBoolean() || (marks && lacksMark));
        if (!due
                || envelope.length + Envelope.SECRET_BYTES
                        > node.config().limits().commandSize() + Envelope.OVERHEAD_MAX) {
            return envelope;
        }
        byte[] renewed = Envelope.withSecret(envelope, environment.random());
        return marksValues ? Envelope.allowingAllValues(renewed) : marks ? Envelope.allowingWork(renewed) : renewed;
    }

    /** Returns a member whose writes may be unable to start work, or null. The mark vouches for an absent member. */
    @Nullable
    String memberWithoutWork() {
        return memberBelow(HandshakeInfo.LEVEL_WORK, allowsWork.getAsBoolean());
    }

    /** Like {@link #memberWithoutWork}, for a member that may refuse some values. */
    @Nullable
    String memberWithoutAllValues() {
        return memberBelow(HandshakeInfo.LEVEL_ALL_VALUES, allowsAllValues.getAsBoolean());
    }

    /** Returns whether the group's entries must still be readable for a version without secrets. */
    boolean awaitsUpgrade() {
        return secretTerm.getAsLong() == 0 && memberBelow(HandshakeInfo.LEVEL_SECRETS, false) != null;
    }

    private @Nullable String memberBelow(int level, boolean trustsAbsent) {
        return memberBelow(node, members.get(), level, trustsAbsent);
    }

    /**
     * Returns a member that may be below a level, or null. A member that has never started does not count, because
     * a new cluster takes writes as soon as a majority runs.
     */
    static @Nullable String memberBelow(NodePorts node, Membership members, int level, boolean trustsAbsent) {
        PeerRegistry peers = node.peerAdmission().peerRegistry();
        for (Membership.Member member : members.members()) {
            if (member.key() == node.self()) {
                continue;
            }
            HandshakeInfo shown = peers.of(member.key());
            boolean older = shown == null
                    ? !trustsAbsent
                            && (peers.directoryId(member.key()) != 0
                                    || MemberInfo.of(member).directoryId() != 0)
                    : shown.level() < level;
            if (older) {
                return MemberInfo.of(member).id();
            }
        }
        return null;
    }
}
