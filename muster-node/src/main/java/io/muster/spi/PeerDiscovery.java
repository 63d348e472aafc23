package io.muster.spi;

import io.muster.MusterConfig;
import java.util.Collection;

/**
 * Finds the addresses of nodes. An address grants no trust: the node there must still pass TLS and the authenticators.
 * Pass an instance to {@link io.muster.MusterNode.Builder}, or provide a CDI bean and set
 * {@code muster.discovery.custom=true}.
 */
@FunctionalInterface
public interface PeerDiscovery {
    /**
     * Returns the current addresses. It is called every {@code muster.discovery.poll-interval} on a thread of its own,
     * and is interrupted after 10 seconds. After a failure or an empty result, the previous addresses stay in use.
     *
     * @param self this node, for an implementation that also registers it
     * @return the {@code host:port} of each node, including this one; at most 256 are used
     * @throws Exception if the addresses are not available now
     */
    Collection<String> discover(MusterConfig.Node self) throws Exception;
}
