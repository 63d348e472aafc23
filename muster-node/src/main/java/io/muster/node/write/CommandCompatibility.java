package io.muster.node.write;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.apply.Envelope;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerRegistry;
import io.muster.spi.CommandHandler;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a command out of the log while a member runs a release that cannot apply it.
 *
 * <p>The leader checks this, because only the leader has met every member. The check ends once the command has been
 * applied: a member that lacks it after that was downgraded and cannot take part anyway.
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
        PeerRegistry all = node.peerAdmission().peerRegistry();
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
