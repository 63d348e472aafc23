package io.muster.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Resolves a host name to addresses. It may block, and is never called on the transport thread. */
@FunctionalInterface
public interface Resolver {
    /** The JDK's resolver, which caches results according to {@code networkaddress.cache.ttl}. */
    Resolver SYSTEM = host -> List.of(InetAddress.getAllByName(host));

    /**
     * Returns the addresses of a host name, of which there is at least one.
     *
     * @throws UnknownHostException if the name has no address
     */
    List<InetAddress> resolve(String host) throws UnknownHostException;
}
