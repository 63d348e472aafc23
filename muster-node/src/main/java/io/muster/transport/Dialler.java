package io.muster.transport;

import io.muster.duty.ExponentialBackoff;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Opens outbound connections: resolves the host, connects, and backs off with jitter after each failure. */
final class Dialler {
    /**
     * The factor by which the maximum delay between connection attempts is reduced after a refused connection. A
     * refusal usually means that the peer is restarting and will soon listen again.
     */
    private static final int UNREACHABLE_BACKOFF_DIVISOR = 4;

    private static final Pattern IPV4 = Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)(?:\\.(?!$)|$)){4}");

    private final LinkTable table;
    private final LinkEvents events;
    private final Selector selector;
    private final Resolver resolver;
    private final Runnable whenResolved;
    private final RandomGenerator random;
    private final LinkLog log;

    Dialler(
            LinkTable table,
            LinkEvents events,
            Selector selector,
            Lookups lookups,
            RandomGenerator random,
            LinkLog log) {
        this.table = table;
        this.events = events;
        this.selector = selector;
        this.resolver = lookups.resolver();
        this.whenResolved = lookups.whenResolved();
        this.random = random;
        this.log = log;
    }

    /**
     * The host name resolver and its completion callback.
     *
     * @param resolver resolves host names; may block
     * @param whenResolved called from another thread with every answer
     */
    record Lookups(Resolver resolver, Runnable whenResolved) {}

    /**
     * Starts the DNS lookup or connection attempt for a peer address if one is due, and returns the time at which to
     * call this method again.
     */
    long step(Dial dial) {
        if (dial.link != null || dial.finished) {
            return table.now + LinkTable.FAR_NANOS;
        }
        if (dial.resolving) {
            return awaitLookup(dial);
        }
        if (table.now - dial.notBefore < 0) {
            return dial.notBefore;
        }
        InetAddress literal = literal(dial.address().host());
        if (literal != null) {
            dial.found(List.of(literal));
            return connect(dial);
        }
        if (dial.lookup == null || !dial.lookup.name().equals(dial.address().host())) {
            String host = dial.address().host();
            dial.lookup = Lookup.start(host, () -> resolver.resolve(host), whenResolved);
        }
        dial.resolving = true;
        dial.notBefore = table.now + table.config.timing().connect().toNanos();
        return awaitLookup(dial);
    }

    /** Parses a literal address without a resolver. Returns null for a host name. */
    static @Nullable InetAddress literal(String host) {
        if (host.indexOf(':') < 0 && !IPV4.matcher(host).matches()) {
            return null;
        }
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return null;
        }
    }

    private long awaitLookup(Dial dial) {
        Lookup<InetAddress> lookup = dial.lookup;
        List<InetAddress> found = lookup == null ? List.of() : lookup.found();
        boolean late = table.now - dial.notBefore >= 0;
        if (found == null && !late) {
            return dial.notBefore;
        }
        dial.resolving = false;
        String failure = found == null ? "no answer from the resolver" : "";
        if (lookup != null && found != null) {
            failure = lookup.failure();
            dial.lookup = null;
            if (!found.isEmpty()) {
                dial.found(found);
            }
        }
        if (!failure.isEmpty()) {
            log.unresolved(dial.address(), failure, table.now);
        }
        return connect(dial);
    }

    private long connect(Dial dial) {
        InetAddress address = dial.nextAddress();
        if (address == null) {
            table.stats.ended(DisconnectReason.UNRESOLVED, false);
            failed(dial, DisconnectReason.UNRESOLVED);
            return dial.notBefore;
        }
        table.stats.add(TransportStats.Counter.DIALLED, 1);
        if (table.size() >= table.config.bounds().connections()) {
            return ended(dial, DisconnectReason.TOO_MANY, "all connections are in use");
        }
        SocketChannel channel = null;
        try {
            channel = SocketChannel.open();
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            boolean connected = channel.connect(
                    new InetSocketAddress(address, dial.address().port()));
            SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT);
            Link link = new Link(table, events, key, address, dial);
            dial.link = link;
            if (connected) {
                link.connected();
            }
            return table.now + LinkTable.FAR_NANOS;
        } catch (IOException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
            close(channel);
            return ended(dial, DisconnectReason.UNREACHABLE, String.valueOf(e.getMessage()));
        }
    }

    private long ended(Dial dial, DisconnectReason reason, String text) {
        table.stats.ended(reason, false);
        log.ended(dial.address().toString(), reason, text, table.now);
        failed(dial, reason);
        return dial.notBefore;
    }

    private void close(@Nullable SocketChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            table.stats.add(TransportStats.Counter.CLOSE_FAILURES, 1);
        }
    }

    /**
     * Schedules the next connection attempt after a randomized back-off. Called when an outbound connection has ended
     * or could not be established.
     */
    void failed(Dial dial, DisconnectReason reason) {
        dial.link = null;
        LinkTiming timing = table.config.timing();
        long max = timing.backoffMax().toNanos();
        long min = timing.backoffMin().toNanos();
        long pause = ExponentialBackoff.doubling(timing.backoffMin(), timing.backoffMax())
                .after(Math.min(dial.failed(), 21))
                .toNanos();
        if (reason == DisconnectReason.UNREACHABLE || reason == DisconnectReason.STARTING) {
            pause = Math.min(pause, Math.max(min, max / UNREACHABLE_BACKOFF_DIVISOR));
        } else if (reason.isPersistent()) {
            pause = max;
        }
        dial.notBefore = table.now + pause / 2 + random.nextLong(pause / 2 + 1);
        table.wakeAt(dial.notBefore);
    }

    /**
     * Schedules an immediate connection attempt without TLS. Called if TLS is optional and the peer did not answer the
     * TLS handshake.
     */
    void fallBack(Dial dial) {
        dial.link = null;
        dial.fallBack();
        dial.notBefore = table.now;
        table.wakeAt(table.now);
    }
}
