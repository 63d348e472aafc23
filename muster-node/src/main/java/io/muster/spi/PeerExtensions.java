package io.muster.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The application's code that finds and authenticates peers.
 *
 * @param authenticators the authenticators, in the order in which they are called
 * @param discovery the discovery, or null
 */
public record PeerExtensions(
        List<PeerAuthenticator> authenticators, @Nullable PeerDiscovery discovery) {
    /** The empty set of extensions: no peer authenticators and no custom peer discovery. */
    public static final PeerExtensions NONE = new PeerExtensions(List.of(), null);

    /**
     * Creates the extensions with an unmodifiable copy of {@code authenticators}, so later changes to that list have no
     * effect.
     */
    public PeerExtensions {
        authenticators = List.copyOf(authenticators);
    }
}
