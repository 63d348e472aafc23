package io.muster.transport;

import io.muster.tls.TlsFailure;
import io.muster.tls.TlsSession;
import io.muster.tls.TransportSecurity;
import io.muster.wire.HelloCodec;
import io.muster.wire.Tickets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * The byte stream of one {@link Link}: its socket, with or without TLS.
 *
 * <p>On a node with credentials, the first byte from the peer tells whether it uses TLS. Until that is known and the
 * peer is authenticated, this channel delivers nothing and accepts nothing.
 */
final class LinkChannel implements WritableByteChannel {
    private static final String ROLLOUT = ". To add TLS node by node, set muster.tls.mode=optional until all have it";

    private final SocketChannel socket;
    private final SelectionKey key;
    private final @Nullable TransportSecurity security;
    private final @Nullable Dial dial;
    private final Runnable whenComputed;
    private boolean plain;
    private boolean recognized;
    private boolean awaitsPeer;
    private @Nullable TlsSession tls;

    /**
     * Creates the byte stream, plain or TLS, of a socket that is registered with the selector.
     *
     * @param dial the target and retry state of an outbound connection, or null for an inbound one
     * @param whenComputed called on another thread when a background task of the TLS handshake has finished
     */
    LinkChannel(SelectionKey key, @Nullable TransportSecurity security, @Nullable Dial dial, Runnable whenComputed) {
        this.socket = (SocketChannel) key.channel();
        this.key = key;
        this.security = security;
        this.dial = dial;
        this.whenComputed = whenComputed;
        this.plain = security == null || (dial != null && dial.takePlainAttempt());
        this.recognized = plain;
    }

    boolean finishConnect() throws IOException {
        return socket.finishConnect();
    }

    boolean isPlain() {
        return plain;
    }

    boolean carriesTickets() {
        return tls != null && tls.carriesTickets();
    }

    /** Returns the maximum frame size that is accepted before the handshake completes. */
    int greetingBytes() {
        return carriesTickets() ? Tickets.FRAME_BYTES_MAX : HelloCodec.FRAME_BYTES_MAX;
    }

    /**
     * Returns whether frames can be sent: either the connection does not use TLS, or TLS has authenticated the peer.
     */
    boolean isEstablished() {
        return plain || (tls != null && tls.isAuthenticated());
    }

    /**
     * Returns whether this connection may be retried without TLS. That is the case if TLS is optional and the peer has
     * not answered this node's TLS handshake.
     */
    boolean mayFallBack() {
        return awaitsPeer && security != null && security.allowsPlain();
    }

    /**
     * Returns whether the TLS layer holds received bytes that can be read even if the selector does not report the
     * socket as readable.
     */
    boolean hasBuffered() {
        return tls != null && tls.hasBuffered();
    }

    boolean isComputing() {
        return tls != null && tls.isComputing();
    }

    /** Returns whether the TLS session holds encrypted bytes that have not been written to the socket. */
    boolean hasUnsent() {
        return tls != null && tls.hasUnsent();
    }

    int read(ByteBuffer target) throws IOException {
        if (recognized || security == null) {
            return tls == null ? socket.read(target) : tls.read(target);
        }
        ByteBuffer first = ByteBuffer.allocate(1);
        int bytes = socket.read(first);
        if (bytes <= 0) {
            return bytes;
        }
        recognized = true;
        if (TlsSession.startsWith(first.get(0))) {
            awaitsPeer = false;
            TlsSession session = session(security);
            session.unread(first.get(0));
            return session.read(target);
        }
        if (dial != null) {
            throw new TlsFailure(
                    TlsFailure.Kind.PLAIN, "the peer does not use TLS; give it the secret or a certificate" + ROLLOUT);
        }
        // A rejected peer gets a goodbye in plain text, and none of its bytes are parsed.
        plain = true;
        if (!security.allowsPlain()) {
            throw new TlsFailure(
                    TlsFailure.Kind.PLAIN,
                    "TLS is required; set muster.auth.secret or a certificate on the connecting node" + ROLLOUT);
        }
        target.put(first.flip());
        return 1;
    }

    private TlsSession session(TransportSecurity credentials) throws IOException {
        if (tls == null) {
            tls = new TlsSession(
                    credentials, socket, dial == null ? null : dial.address().nodeId(), whenComputed);
            tls.begin();
        }
        return tls;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return plain ? socket.write(source) : tls == null ? 0 : tls.write(source);
    }

    /** Writes pending TLS output to the socket. On the dialling side, the first call starts the TLS handshake. */
    void flush() throws IOException {
        if (!plain && security != null && dial != null && tls == null) {
            awaitsPeer = true;
            session(security);
        }
        if (tls != null) {
            tls.flush();
        }
    }

    /** Checks that the peer's credentials allow the node id that it claims. */
    void checkNodeId(String nodeId) throws TlsFailure {
        if (tls != null) {
            tls.checkNodeId(nodeId);
        }
    }

    /** Verifies the peer's certificate again, after this node's credentials were reloaded. */
    void checkAgain() throws TlsFailure {
        if (tls != null) {
            tls.checkAgain();
        }
    }

    boolean isInterestedIn(int operation) {
        return (key.interestOps() & operation) != 0;
    }

    void interest(int operation, boolean wanted) {
        if (wanted != isInterestedIn(operation)) {
            key.interestOps(key.interestOps() ^ operation);
        }
    }

    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    @Override
    public boolean isOpen() {
        return socket.isOpen();
    }

    @Override
    public void close() throws IOException {
        if (tls != null) {
            tls.close();
        }
        key.cancel();
        socket.close();
    }

    /** Reduces the buffers of TLS to one record each. */
    void useSmallBuffers() {
        if (tls != null) {
            tls.useSmallBuffers();
        }
    }
}
