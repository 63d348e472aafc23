package io.muster;

import io.muster.codes.NodeCodes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this node is not the leader and forwarding is disabled or impossible. The outcome is definite: nothing
 * was appended. Retry on the node named by {@link #leaderId()}, with any command id.
 */
public class NotLeaderException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.NOT_LEADER;

    private final @Nullable String leaderId;
    private final @Nullable String address;

    /**
     * Creates an exception that names the leader, if known.
     *
     * @param leaderId the id of the leader, or null if unknown
     * @param address the leader's host and cluster port, or null if unknown
     * @param commandId id of the call, null if it had none
     */
    public NotLeaderException(@Nullable String leaderId, @Nullable String address, @Nullable CommandId commandId) {
        super(CODE, Outcome.DEFINITE, true, text(leaderId, address), commandId);
        this.leaderId = leaderId;
        this.address = address;
    }

    private static String text(@Nullable String leaderId, @Nullable String address) {
        return leaderId == null
                ? "this node is not the leader, and no leader is known yet: retry after the election"
                : "this node is not the leader: call " + leaderId + (address == null ? "" : " at " + address);
    }

    /** {@return the id of the leader, or empty if unknown} */
    public Optional<String> leaderId() {
        return Optional.ofNullable(leaderId);
    }

    /** {@return the leader's host and cluster port, or empty if unknown} */
    public Optional<String> address() {
        return Optional.ofNullable(address);
    }
}
