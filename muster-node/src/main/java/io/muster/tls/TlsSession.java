package io.muster.tls;

import io.muster.config.ClientIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * TLS on one non-blocking socket. Reads drive the handshake. No application byte is read or written before the peer is
 * authenticated.
 *
 * <p>One thread owns a session. It lends the engine to the handshake thread for key exchange and signatures, so that
 * connection attempts cannot delay heartbeats.
 */
public final class TlsSession {
    static final String PROTOCOL = "TLSv1.3";
    static final String TICKETS = "muster-tickets/1";

    private static final int HANDSHAKE_BYTES_MAX = 64 << 10;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int RECORD_LENGTH_AT = 3;
    /** The number of TLS records that the socket buffers hold once the peer is authenticated. */
    private static final int RECORDS = 4;

    private static final int UNSENT_BYTES_MAX = 1 << 20;

    private final TransportSecurity security;
    private final ByteChannel socket;
    private final SSLEngine engine;
    private final @Nullable String expected;
    private final Runnable whenComputed;
    private final int recordBytes;
    private final ByteBuffer nothing = ByteBuffer.allocate(0);
    // The encrypted bytes read from the socket. As in decrypted, unread bytes lie between position and limit.
    private ByteBuffer received;
    private final ByteBuffer decrypted;
    // The encrypted bytes not yet written to the socket, from index 0 to the position.
    private ByteBuffer unsent;
    private int handshakeBytes;
    private X509Certificate @Nullable [] peer;
    // Whether the TLS engine has been handed to the handshake thread for a delegated task. The flag is cleared by
    // advance rather than by that thread, so that the engine's pending output is produced before any more
    // input is decrypted.
    private boolean computing;
    private volatile boolean computed;
    private volatile boolean closed;

    /**
     * Creates the TLS session of one socket, without starting its handshake.
     *
     * @param expected the node id that the peer of an outbound connection must have, or empty if it is unknown; null
     *     for an inbound connection
     * @param whenComputed called on another thread when a background handshake task has finished; the owner must then
     *     call {@code read} to continue the handshake
     */
    public TlsSession(
            TransportSecurity security, ByteChannel socket, @Nullable String expected, Runnable whenComputed) {
        this.security = security;
        this.socket = socket;
        this.expected = expected;
        this.whenComputed = whenComputed;
        this.engine = security.newEngine();
        engine.setUseClientMode(expected != null);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        engine.setNeedClientAuth(true);
        this.recordBytes = engine.getSession().getPacketBufferSize();
        this.received = ByteBuffer.allocate(recordBytes).flip();
        this.decrypted = ByteBuffer.allocate(recordBytes).flip();
        this.unsent = ByteBuffer.allocate(recordBytes);
    }

    /** Returns whether a stream that starts with this byte is TLS: a handshake or an alert record. */
    public static boolean startsWith(byte first) {
        return first == 0x16 || first == 0x15;
    }

    /** Starts the handshake. */
    public void begin() throws IOException {
        try {
            engine.beginHandshake();
            advance();
        } catch (SSLException e) {
            throw failed(e);
        }
    }

    /** Pushes back the first byte of the stream, which the caller has read to detect TLS. */
    public void unread(byte first) {
        received.clear().put(first).flip();
    }

    /** Returns whether the peer has proven that it holds trusted credentials. */
    public boolean isAuthenticated() {
        return peer != null;
    }

    /**
     * Returns whether both sides agreed in the TLS handshake (through ALPN) to exchange further credentials, such as
     * JWTs.
     */
    public boolean carriesTickets() {
        return peer != null && TICKETS.equals(engine.getApplicationProtocol());
    }

    /**
     * Returns whether a task of the TLS handshake is running on a background thread. Reads make no progress until it
     * finishes.
     */
    public boolean isComputing() {
        return computing;
    }

    /** Returns whether a read can make progress without more bytes from the socket. */
    public boolean hasBuffered() {
        return decrypted.hasRemaining() || (!computing && hasRecord());
    }

    private boolean hasRecord() {
        return received.remaining() >= RECORD_HEADER_BYTES
                && received.remaining()
                        >= RECORD_HEADER_BYTES
                                + Short.toUnsignedInt(received.getShort(received.position() + RECORD_LENGTH_AT));
    }

    /** Reads application bytes, with at most one socket read; returns 0 if there are none now and -1 at the end. */
    public int read(ByteBuffer target) throws IOException {
        try {
            advance();
            if (!computing && !hasBuffered() && !fill()) {
                return -1;
            }
            while (!decrypted.hasRemaining() && hasBuffered()) {
                if (!unwrap()) {
                    return -1;
                }
            }
        } catch (SSLException | RuntimeException e) {
            // The engine parses untrusted bytes, so any exception must end only this connection.
            throw failed(e);
        }
        int bytes = Math.min(target.remaining(), decrypted.remaining());
        target.put(decrypted.array(), decrypted.position(), bytes);
        decrypted.position(decrypted.position() + bytes);
        return bytes;
    }

    private boolean fill() throws IOException {
        if (received.remaining() == received.capacity()) {
            throw new TlsFailure(TlsFailure.Kind.PROTOCOL, "a record exceeds the size that TLS allows");
        }
        int bytes;
        try {
            bytes = socket.read(received.compact());
        } finally {
            received.flip();
        }
        if (peer == null) {
            handshakeBytes += bytes;
            if (handshakeBytes > HANDSHAKE_BYTES_MAX) {
                throw new TlsFailure(
                        TlsFailure.Kind.PROTOCOL, "the handshake exceeds " + HANDSHAKE_BYTES_MAX + " bytes");
            }
        }
        return bytes >= 0;
    }

    private boolean unwrap() throws IOException {
        SSLEngineResult result;
        try {
            result = engine.unwrap(received, decrypted.clear());
        } finally {
            decrypted.flip();
        }
        if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
            return false;
        }
        if (result.bytesConsumed() == 0 || (peer == null && decrypted.hasRemaining())) {
            throw new TlsFailure(TlsFailure.Kind.PROTOCOL, "a record is malformed or out of place");
        }
        advance();
        return true;
    }

    /** Runs the TLS handshake steps that need no input from the peer. */
    private void advance() throws IOException {
        computing &= !computed;
        while (!computing) {
            SSLEngineResult.HandshakeStatus status = engine.getHandshakeStatus();
            if (status == SSLEngineResult.HandshakeStatus.NEED_TASK) {
                compute();
            } else if (status == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
                makeSpace();
                wrap(nothing);
            } else {
                if (peer == null && status == SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
                    authenticate();
                }
                return;
            }
        }
    }

    private void compute() throws TlsFailure {
        computing = true;
        computed = false;
        Runnable task = engine.getDelegatedTask();
        boolean queued = security.compute(() -> {
            try {
                if (!closed && task != null) {
                    task.run();
                }
            } finally {
                computed = true;
                whenComputed.run();
            }
        });
        if (!queued) {
            throw new TlsFailure(TlsFailure.Kind.PROTOCOL, "too many handshakes are waiting");
        }
    }

    /**
     * Verifies the peer's certificate at the end of the TLS handshake. The trust manager's check is not enough: a
     * resumed session skips it, although the trusted certificates may have changed since.
     */
    private void authenticate() throws IOException {
        X509Certificate[] chain = Arrays.stream(engine.getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toArray(X509Certificate[]::new);
        verify(chain);
        if (expected != null && !expected.isEmpty()) {
            checkName(chain[0], expected);
        }
        peer = chain;
        received = ByteBuffer.allocate(RECORDS * recordBytes).put(received).flip();
        unsent = ByteBuffer.allocate(unsent.position() + RECORDS * recordBytes).put(unsent.flip());
    }

    /** Reduces the buffers to one record each, for a connection with little traffic. */
    public void useSmallBuffers() {
        received = ByteBuffer.allocate(Math.max(recordBytes, received.remaining()))
                .put(received)
                .flip();
        unsent = ByteBuffer.allocate(Math.max(recordBytes, unsent.position())).put(unsent.flip());
    }

    private void verify(X509Certificate[] chain) throws TlsFailure {
        try {
            security.credentials().verify(chain, expected == null);
        } catch (CertificateException e) {
            throw TlsFailure.of(e);
        }
    }

    private void checkName(X509Certificate certificate, String nodeId) throws TlsFailure {
        String mismatch = security.credentials().mismatch(certificate, nodeId);
        if (mismatch != null) {
            throw new TlsFailure(TlsFailure.Kind.WRONG_NODE, mismatch);
        }
    }

    /** Checks that the peer's certificate allows it to use the node id that it claims. */
    public void checkNodeId(String nodeId) throws TlsFailure {
        checkName(Objects.requireNonNull(peer)[0], ClientIds.nameOf(nodeId));
    }

    /**
     * Verifies the peer's certificate again after this node's credentials were reloaded, and throws if it is no longer
     * trusted. Does nothing before the handshake has completed.
     */
    public void checkAgain() throws TlsFailure {
        if (peer != null) {
            verify(peer);
        }
    }

    /** Encrypts and writes application bytes as far as the socket takes them; returns how many it has consumed. */
    public int write(ByteBuffer source) throws IOException {
        int before = source.remaining();
        try {
            while (flush() && peer != null && !computing && source.hasRemaining()) {
                while (source.hasRemaining() && unsent.remaining() >= recordBytes) {
                    wrap(source);
                }
            }
        } catch (SSLException e) {
            throw failed(e);
        }
        return before - source.remaining();
    }

    private void wrap(ByteBuffer source) throws SSLException {
        SSLEngineResult result = engine.wrap(source, unsent);
        if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesProduced() == 0) {
            throw new SSLException("cannot send a record: " + result.getStatus());
        }
    }

    /** Flushes or grows the send buffer so that it can hold a handshake or alert record, which cannot be deferred. */
    private void makeSpace() throws IOException {
        if (unsent.remaining() < recordBytes && !flush()) {
            if (unsent.position() > UNSENT_BYTES_MAX) {
                throw new TlsFailure(TlsFailure.Kind.PROTOCOL, "the peer does not read");
            }
            unsent = ByteBuffer.allocate(unsent.position() + recordBytes).put(unsent.flip());
        }
    }

    /** Writes as many pending encrypted bytes as the socket accepts, and returns true if all of them were written. */
    public boolean flush() throws IOException {
        if (hasUnsent()) {
            try {
                socket.write(unsent.flip());
            } finally {
                unsent.compact();
            }
        }
        return !hasUnsent();
    }

    /** Returns whether encrypted bytes wait for the socket. */
    public boolean hasUnsent() {
        return unsent.position() > 0;
    }

    /**
     * Converts an exception to a {@link TlsFailure}, and tries to send the TLS alert that tells the peer the reason.
     */
    private TlsFailure failed(Exception thrown) {
        TlsFailure failure = TlsFailure.of(thrown);
        try {
            makeSpace();
            engine.closeOutbound();
            engine.wrap(nothing, unsent);
            flush();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /** Marks this session as closed, so that a queued handshake task is skipped. */
    public void close() {
        closed = true;
    }
}
