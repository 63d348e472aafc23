package io.muster.transport;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections on the listening socket without blocking, within the connection limits and a bounded number per
 * poll.
 */
final class Acceptor implements SelectionHandler {
    private static final int ACCEPTS_PER_POLL = 32;
    private static final int BACKLOG = 256;
    private static final long PAUSE_NANOS = 100_000_000L;

    private final LinkTable table;
    private final LinkEvents events;
    private final LinkLog log;
    private final ServerSocketChannel channel;
    private final SelectionKey key;
    private long pausedUntil;
    private boolean paused;

    Acceptor(LinkTable table, LinkEvents events, Selector selector, ServerSocketChannel channel, LinkLog log)
            throws IOException {
        this.table = table;
        this.events = events;
        this.log = log;
        this.channel = channel;
        this.key = channel.register(selector, SelectionKey.OP_ACCEPT, this);
    }

    /** Opens and binds the listening socket immediately, so that a port conflict is detected at startup. */
    static ServerSocketChannel bind(String host, int port) {
        try {
            ServerSocketChannel channel = ServerSocketChannel.open();
            try {
                channel.configureBlocking(false);
                channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                channel.bind(new InetSocketAddress(host, port), BACKLOG);
                return channel;
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (UnresolvedAddressException e) {
            throw new CannotListenException(host, port, new BindException("unknown host"));
        } catch (IOException e) {
            throw new CannotListenException(host, port, e);
        }
    }

    int port() {
        return channel.socket().getLocalPort();
    }

    @Override
    public void ready() {
        for (int i = 0; i < ACCEPTS_PER_POLL; i++) {
            try {
                SocketChannel accepted = channel.accept();
                if (accepted == null) {
                    return;
                }
                table.stats.add(TransportStats.Counter.ACCEPTED, 1);
                take(accepted);
            } catch (IOException e) {
                pause(e);
                return;
            }
        }
    }

    private void take(SocketChannel accepted) throws IOException {
        if (!(accepted.getRemoteAddress() instanceof InetSocketAddress remote)) {
            accepted.close();
            return;
        }
        LinkBounds bounds = table.config.bounds();
        if (table.size() >= bounds.connections()) {
            accepted.close();
            table.stats.ended(DisconnectReason.TOO_MANY, false);
            String full = "at most " + bounds.connections() + " connections";
            log.ended(remote.getAddress().getHostAddress(), DisconnectReason.TOO_MANY, full, table.now);
            return;
        }
        evictUnidentified(remote.getAddress());
        SelectionKey link;
        try {
            accepted.configureBlocking(false);
            accepted.setOption(StandardSocketOptions.TCP_NODELAY, true);
            link = accepted.register(key.selector(), SelectionKey.OP_READ);
        } catch (IOException e) {
            // The peer closed the connection before the handshake.
            accepted.close();
            table.stats.ended(DisconnectReason.RESET, false);
            return;
        }
        new Link(table, events, link, remote.getAddress(), null).open();
    }

    /**
     * Closes the oldest connection with an unfinished handshake if there are too many of those, from {@code address} or
     * in total. This makes room for a new connection.
     *
     * <p>Refusing the new connection instead would let idle clients lock cluster members out. A member finishes its
     * handshake quickly, so its connection is rarely the oldest.
     */
    private void evictUnidentified(InetAddress address) {
        LinkBounds bounds = table.config.bounds();
        if (table.unidentifiedFrom(address) >= bounds.greetingPerAddress()) {
            end(
                    table.oldestUnidentified(address),
                    "at most " + bounds.greetingPerAddress() + " pending handshakes per address");
        } else if (table.unidentified() >= bounds.greeting()) {
            end(table.oldestUnidentified(null), "at most " + bounds.greeting() + " pending handshakes");
        }
    }

    private static void end(@Nullable Link oldest, String full) {
        if (oldest != null) {
            oldest.end(DisconnectReason.TOO_MANY, full);
        }
    }

    /**
     * Briefly stops accepting connections after {@code accept} has failed. Otherwise, a process that is out of file
     * descriptors would retry in a busy loop.
     */
    private void pause(IOException e) {
        table.stats.add(TransportStats.Counter.ACCEPT_FAILURES, 1);
        log.cannotAccept(String.valueOf(e.getMessage()), table.now);
        key.interestOps(0);
        paused = true;
        pausedUntil = table.now + PAUSE_NANOS;
        table.wakeAt(pausedUntil);
    }

    /**
     * Resumes accepting connections if the pause after a failed {@code accept} is over. Returns the nanosecond time at
     * which to call this method again.
     */
    long onTimer() {
        if (paused && table.now - pausedUntil >= 0) {
            paused = false;
            key.interestOps(SelectionKey.OP_ACCEPT);
        }
        return paused ? pausedUntil : table.now + LinkTable.FAR_NANOS;
    }

    void close() throws IOException {
        key.cancel();
        channel.close();
    }
}
