package io.muster.transport;

import io.muster.auth.PeerAuthentication;
import io.muster.tls.TransportSecurity;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link NioTransport}.
 *
 * @param host the address to listen on; {@code 0.0.0.0} for all
 * @param port the port to listen on; 0 lets the system choose
 * @param security the TLS credentials, or null for connections without TLS
 * @param authentication the ticket-based authentication, or null if it is disabled
 */
public record TransportConfig(
        String host,
        int port,
        LocalNode node,
        LinkTiming timing,
        LinkBounds bounds,
        HandshakePolicy policy,
        @Nullable TransportSecurity security,
        @Nullable PeerAuthentication authentication) {
    /** The default value of {@code muster.node.port}. */
    public static final int DEFAULT_PORT = 9993;

    /** Checks that the host is not blank and the port is between 0 and 65535. */
    public TransportConfig {
        if (host.isBlank() || port < 0 || port > 65_535) {
            throw new IllegalArgumentException("cannot listen on '" + host + ":" + port
                    + "': needs a host and a port of 0-65535; see muster.node.port");
        }
    }

    /** Creates a configuration with the default timeouts, size limits and connection limits. */
    public static TransportConfig of(String host, int port, LocalNode node) {
        return new TransportConfig(
                host, port, node, LinkTiming.DEFAULT, LinkBounds.DEFAULT, HandshakePolicy.OPEN, null, null);
    }
}
