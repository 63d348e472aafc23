package io.muster.transport;

import io.muster.wire.NodeKey;
import org.jspecify.annotations.Nullable;

/**
 * The network address of a node. The node id is the identity; the handshake verifies which node answers at the host and
 * port.
 *
 * @param nodeId id of the node, empty if it is not known yet
 * @param key {@link NodeKey} of the id, 0 if it is not known yet
 * @param host name or literal address, resolved again at every connect
 * @param port 1 to 65535
 */
public record PeerAddress(String nodeId, long key, String host, int port) {
    /**
     * Validates the host and port, and checks that {@code key} is the hash of the node id, or 0 if the id is unknown.
     */
    public PeerAddress {
        if (host.isBlank() || port < 1 || port > 65_535) {
            throw new IllegalArgumentException(
                    "address '" + host + ":" + port + "' needs a host and a port of 1-65535");
        }
        if (key != (nodeId.isEmpty() ? 0 : NodeKey.of(nodeId))) {
            throw new IllegalArgumentException("key " + key + " does not belong to node id '" + nodeId + "'");
        }
    }

    /** Returns the address of a node whose id is known. */
    public static PeerAddress of(String nodeId, String host, int port) {
        return new PeerAddress(nodeId, NodeKey.of(nodeId), host, port);
    }

    /** Returns the address of a node whose id is not known yet. The id is learned in the connection handshake. */
    public static PeerAddress unnamed(String host, int port) {
        return new PeerAddress("", 0, host, port);
    }

    /**
     * Parses the result of {@link #endpoint()}.
     *
     * @param nodeId id of the node there, empty if it is not known
     * @param endpoint {@code host:port}, an IPv6 literal in brackets
     * @return null if the text is not an address
     */
    public static @Nullable PeerAddress parse(String nodeId, String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        String host = colon < 1 ? "" : endpoint.substring(0, colon);
        String plain = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        try {
            int port = Integer.parseInt(endpoint.substring(colon + 1));
            return nodeId.isEmpty() ? unnamed(plain, port) : of(nodeId, plain, port);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns whether the id of the node at this address is known. */
    public boolean named() {
        return key != 0;
    }

    /** Returns {@code host:port}, with an IPv6 literal in brackets. */
    public String endpoint() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return named() ? nodeId + "=" + endpoint() : endpoint();
    }
}
