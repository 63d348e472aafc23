package io.muster.transport;

import io.muster.codes.NodeCodes;
import java.io.IOException;

/**
 * Thrown when the node cannot bind its cluster port and therefore does not start (MUSTER-0390). Nothing was sent or
 * received. Free the port or change {@code muster.node.port}, and restart.
 */
public final class CannotListenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for an address that could not be bound. Its message advises changing {@code
     * muster.node.port}.
     */
    public CannotListenException(String host, int port, IOException cause) {
        super(
                NodeCodes.CANNOT_LISTEN + " cannot listen on " + host + ":" + port + " (" + cause.getMessage()
                        + "): another process uses the port, or the host has no such address;"
                        + " change muster.node.port or the bind address",
                cause);
    }
}
