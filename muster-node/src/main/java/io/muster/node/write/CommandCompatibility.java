package io.muster.node.write;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.apply.Envelope;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerAttributes;
import io.muster.spi.CommandHandler;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps commands out of the log that some member cannot apply: it runs another version, and would stop at them. Asked
 * by the leader, which has met everybody whom it sends entries to; whoever calls may not have.
 *
 * <p>Only until such a command was applied for the first time. Whoever lacks it after that has gone back to an older
 * version, and cannot take part whatever the leader does: there is no reason to refuse what all others rely on.
 */
@ConfinedTo("loop")
public final class CommandCompatibility {
    private static final String WHY = "runs a version that does not know ";

    private final NodePorts node;
    private final CommandHandler handler;

    /** Of one group. */
    public CommandCompatibility(NodePorts node, CommandHandler handler) {
        this.node = node;
        this.handler = handler;
    }

    /** Why this leader takes a command not yet, null if all can apply it. */
    @Nullable
    MusterException refusal(@Nullable CommandId id, Supplier<byte[]> envelope) {
        PeerAttributes all = node.peerAdmission().peerRegistry();
        if (!all.isMixed()) {
            return null;
        }
        byte[] command;
        int number;
        try {
            command = Envelope.command(envelope.get());
            number = handler.number(command);
        } catch (RuntimeException e) {
            // whoever submits it, or the handler, is wrong: that is judged elsewhere
            return null;
        }
        String older = handler.hasApplied(number) ? null : all.whoLacks(number, node::nameOf);
        return older == null
                ? null
                : new NotReadyException(
                        Phase.RUNNING,
                        "member '" + older + "' " + WHY + handler.describe(command)
                                + ": call it when all members run the same one, or remove a member that will not come"
                                + " back",
                        id);
    }

    /** Whether it was this that a leader has said: it may stay so for long, and nobody else may wait for that. */
    static boolean says(MusterException refusal) {
        return refusal instanceof NotReadyException && refusal.getMessage().contains(WHY);
    }
}
