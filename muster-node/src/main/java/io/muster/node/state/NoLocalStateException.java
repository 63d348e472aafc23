package io.muster.node.state;

/**
 * Signals that a query cannot run on this node now, for example because it is on standby or the group is switching
 * releases. The read is repeated or sent to a replica.
 */
public final class NoLocalStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoLocalStateException() {
        super("this node does not serve the state of the active release", null, false, false);
    }
}
