package io.muster.testing.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A fault-injecting TCP proxy for a loopback port. Clients connect to {@link #port()}; their bytes reach the target
 * through {@link #forth()}, and responses return through {@link #back()}. It works with any TCP service.
 */
public final class TcpProxy implements AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int BACKLOG = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final FreePort port = FreePort.lease();
    private final int target;
    private final Link forth;
    private final Link back;
    private final Object guard = new Object();
    /**
     * The client connections that were accepted while a fault blocked traffic, and are left unanswered. Guarded by
     * {@code guard}.
     */
    private final List<Socket> hanging = new ArrayList<>();
    /** The server socket and its thread, or null while connections are refused. Guarded by {@code guard}. */
    private @Nullable Listening listening;

    private boolean closed;

    private record Listening(ServerSocket server, Thread thread) {}

    /**
     * Creates a proxy and starts listening.
     *
     * @param target a loopback port, which need not be listening yet
     */
    public TcpProxy(int target) {
        this(target, new Link("forth"), new Link("back"));
    }

    TcpProxy(int target, Link forth, Link back) {
        this.target = target;
        this.forth = forth;
        this.back = back;
        forth.entrance(this);
        listen();
    }

    /**
     * Returns the port that clients connect to.
     *
     * @return a loopback port
     */
    public int port() {
        return port.number();
    }

    /**
     * Returns the link from the clients to the target.
     *
     * @return the link
     */
    public Link forth() {
        return forth;
    }

    /**
     * Returns the link from the target to the clients.
     *
     * @return the link
     */
    public Link back() {
        return back;
    }

    /**
     * Makes the proxy accept connections again. Connections that were opened during a fault and left unanswered are
     * reset, so that their clients reconnect.
     */
    void listen() {
        List<Socket> stale;
        synchronized (guard) {
            stale = List.copyOf(hanging);
            hanging.clear();
            if (listening == null && !closed) {
                ServerSocket server = bind();
                Thread.Builder thread = Thread.ofVirtual().name("proxy-accept " + forth.name());
                listening = new Listening(server, thread.start(() -> accept(server)));
            }
        }
        stale.forEach(socket -> Connection.close(socket, true));
    }

    /** Returns the number of connections that hang because the link is blocked. */
    int hanging() {
        synchronized (guard) {
            return hanging.size();
        }
    }

    private ServerSocket bind() {
        try {
            return new ServerSocket(port.number(), BACKLOG, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException("proxy " + forth.name() + " cannot listen on port " + port.number(), e);
        }
    }

    void refuse() {
        Listening last;
        synchronized (guard) {
            last = listening;
            listening = null;
        }
        if (last != null) {
            close(last.server());
            try {
                // The system releases the port only once no thread is blocked in accept().
                if (!last.thread().join(TIMEOUT)) {
                    throw new IllegalStateException("proxy " + forth.name() + " did not stop listening");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(
                        "interrupted while proxy " + forth.name() + " was closing its listener", e);
            }
        }
    }

    private void accept(ServerSocket server) {
        while (!server.isClosed()) {
            try {
                Socket dialler = server.accept();
                if (!hangs(dialler)) {
                    Thread.ofVirtual().name("proxy-dial " + forth.name()).start(() -> connect(dialler));
                }
            } catch (IOException closing) {
                close(server);
            }
        }
    }

    private boolean hangs(Socket dialler) {
        synchronized (guard) {
            boolean hangs = !forth.flows() || !back.flows();
            if (hangs) {
                hanging.add(dialler);
            }
            return hangs;
        }
    }

    private void connect(Socket dialler) {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            dialler.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target), CONNECT_MILLIS);
        } catch (IOException unreachable) {
            Connection.close(socket, true);
            Connection.close(dialler, true);
            return;
        }
        new Connection(dialler, socket, forth, back).start();
    }

    private static void close(ServerSocket server) {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a listening socket", e);
        }
    }

    /** Stops listening, resets all connections and releases the port. */
    @Override
    public void close() {
        synchronized (guard) {
            closed = true;
        }
        refuse();
        listen();
        forth.reset();
        back.reset();
        port.close();
    }
}
