package io.muster.spi;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Decides which nodes may connect. Inside TLS and before any other frame, two nodes show each other their tickets, and
 * every authenticator must accept them. Provide one as a CDI bean, or pass it to
 * {@link io.muster.MusterNode.Builder}.
 *
 * <p>Both methods are called about twice a second for each node, so that renewals and revocations take effect: cache
 * what is expensive. Calls run concurrently on threads of their own, and are interrupted after
 * {@code muster.limits.handshake-timeout}. After a timeout or an exception, the previous result stays in force until
 * its expiry, and a peer without one is refused.
 */
@FunctionalInterface
public interface PeerAuthenticator {
    /**
     * Decides whether a peer may connect, based on the credentials (tickets) that it has presented. This method is also
     * called with the local node's tickets, to obtain the local node's claims.
     *
     * @param peer the node and the tickets that it has presented
     * @return the verdict. Refusing tickets that were accepted earlier closes their connections. If only a peer's new
     *     tickets are refused, its previous ones stay in force while they are valid
     * @throws Exception if no decision is possible now
     */
    Verdict authenticate(Peer peer) throws Exception;

    /**
     * Returns the credentials (tickets) that this node presents to its peers, such as a token or attestation evidence.
     * Return equal bytes until a ticket is renewed. The tickets of all authenticators are limited to 60 KiB in total.
     *
     * @param nodeId the id of this node
     * @return opaque bytes by name, none by default; {@code muster.auth.jwt.token-file} uses the name {@code jwt}
     * @throws Exception if the tickets are not available now
     */
    default Map<String, byte[]> tickets(String nodeId) throws Exception {
        return Map.of();
    }

    /**
     * A node to be authenticated, with the credentials that it has presented.
     *
     * @param nodeId its id, which TLS has proven if the nodes use certificates
     * @param tickets copies of its credentials, such as tokens, by name
     * @param claims the claims that the preceding authenticators have verified
     */
    record Peer(String nodeId, Map<String, byte[]> tickets, Map<String, List<String>> claims) {}

    /** An authenticator's decision to accept or refuse a peer. */
    sealed interface Verdict {}

    /**
     * The verdict that a node may connect.
     *
     * @param expiry when its connections are closed unless it is accepted again; {@link Instant#MAX} for never
     * @param claims the verified attributes of the node, which {@link io.muster.MusterNode#claims} returns; they
     *     replace earlier claims of the same names
     */
    record Accepted(Instant expiry, Map<String, List<String>> claims) implements Verdict {
        /** Creates a verdict with a deep, unmodifiable copy of the claims. The expiry must not be null. */
        public Accepted {
            Objects.requireNonNull(expiry, "expiry");
            claims = claims.entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, claim -> List.copyOf(claim.getValue())));
        }

        /**
         * Accepts a node without adding claims.
         *
         * @param expiry when its connections are closed unless it is accepted again
         */
        public Accepted(Instant expiry) {
            this(expiry, Map.of());
        }
    }

    /**
     * The verdict that a node must not connect.
     *
     * @param reason the cause and the remedy, which both nodes log
     */
    record Refused(String reason) implements Verdict {
        /**
         * Creates a refusal, with a default text if the reason is null. Null is allowed so that a peer is still refused
         * when the reason is taken from an exception that has no message.
         */
        public Refused {
            reason = Objects.requireNonNullElse(reason, "no reason was given");
        }
    }
}
