package io.muster.transport;

import io.muster.tls.TlsFailure;
import io.muster.wire.FrameCodec;
import io.muster.wire.FrameException;
import io.muster.wire.FrameKind;
import io.muster.wire.LinkFrames;
import io.muster.wire.WireVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection, with its buffers, state and deadlines. {@link Handshakes} interprets the handshake.
 *
 * <pre>
 *   dialled --> CONNECTING --> GREETING --> UP --> CLOSED
 *                accepted -->     |          |       ^
 *                                 +--refuse--+--> DRAINING
 * </pre>
 *
 * <p>A rejected link stays DRAINING until the peer has read the goodbye and closed, for at most a second. Closing a
 * socket while bytes arrive sends a reset, which could discard the goodbye.
 */
final class Link implements SelectionHandler {
    private enum State {
        CONNECTING,
        GREETING,
        UP,
        DRAINING,
        CLOSED
    }

    private static final int READ_BYTES_PER_POLL = 1 << 20;
    private static final int DRAIN_BYTES_MAX = 1 << 20;
    private static final long DRAIN_NANOS = 1_000_000_000L;

    private final LinkTable table;
    private final LinkEvents events;
    private final LinkChannel channel;
    private final SelectionKey key;
    private final @Nullable Dial dial;
    private final InetAddress remoteAddress;
    private final String remote;
    private final SendBuffer outbox = new SendBuffer();
    private final FrameReader reader;
    private final KeepAlive keepAlive;

    private State state;
    private boolean magicSeen;
    private boolean dirty;

    private boolean paused;
    private int drained;
    /**
     * The time in nanoseconds at which connecting, the handshake or closing times out. Unused while the connection is
     * established.
     */
    private long deadline;

    private @Nullable String goodbyeText;

    private @Nullable Peer peer;
    private @Nullable Lane lane;
    private int peerFrameBytes;

    /**
     * Creates a connection that takes ownership of a socket channel that is registered with the selector.
     *
     * @param key the channel's selection key, to which this link attaches itself
     * @param dial the target and retry state of an outbound connection, or null for an inbound one
     */
    Link(LinkTable table, LinkEvents events, SelectionKey key, InetAddress remoteAddress, @Nullable Dial dial) {
        this.table = table;
        this.events = events;
        this.key = key;
        this.channel = new LinkChannel(key, table.config.security(), dial, () -> table.computed(this));
        this.dial = dial;
        this.remoteAddress = remoteAddress;
        this.remote =
                dial == null ? remoteAddress.getHostAddress() : dial.address().toString();
        this.reader = new FrameReader(table.memory);
        this.state = dial == null ? State.GREETING : State.CONNECTING;
        this.keepAlive = new KeepAlive(table);
        LinkTiming timing = table.config.timing();
        this.deadline = table.now + (dial == null ? timing.handshake() : timing.connect()).toNanos();
        key.attach(this);
        table.add(this);
        table.wakeAt(deadline);
    }

    @Nullable
    Dial dial() {
        return dial;
    }

    @Nullable
    Peer peer() {
        return peer;
    }

    @Nullable
    Lane lane() {
        return lane;
    }

    /** Describes the peer for messages: its node id if known, and otherwise its address. */
    String remote() {
        return peer == null ? remote : peer.nodeId();
    }

    LinkChannel channel() {
        return channel;
    }

    KeepAlive keepAlive() {
        return keepAlive;
    }

    InetAddress remoteAddress() {
        return remoteAddress;
    }

    boolean isUnidentified() {
        return dial == null && (state == State.GREETING || state == State.DRAINING);
    }

    boolean isUp() {
        return state == State.UP;
    }

    /** Returns the maximum frame size that both nodes accept. */
    int peerFrameBytes() {
        return peerFrameBytes;
    }

    @Override
    public void ready() {
        if (key.isValid() && key.isConnectable()) {
            finishConnect();
        }
        if (state != State.CLOSED && key.isValid() && key.isWritable()) {
            write();
        }
        if (state != State.CLOSED && key.isValid() && key.isReadable()) {
            read();
        }
    }

    private void finishConnect() {
        try {
            if (!channel.finishConnect()) {
                return;
            }
        } catch (IOException e) {
            end(DisconnectReason.UNREACHABLE, String.valueOf(e.getMessage()));
            return;
        }
        connected();
    }

    /** Begins the handshake and starts its timeout, once the TCP connection is open. */
    void connected() {
        state = State.GREETING;
        deadline = table.now + table.config.timing().handshake().toNanos();
        table.wakeAt(deadline);
        key.interestOps(SelectionKey.OP_READ);
        open();
    }

    /**
     * Queues the magic bytes with which every connection starts, and begins the handshake if this is an outbound
     * connection.
     */
    void open() {
        outbox.reserve(WireVersion.MAGIC_BYTES).putLong(WireVersion.MAGIC);
        scheduleFlush();
        events.onOpen(this);
    }

    /** Marks this connection as established, once the handshake has verified the peer. */
    void establish(Peer who, Lane on, int frameBytesOfPeer) {
        peer = who;
        lane = on;
        peerFrameBytes = Math.min(frameBytesOfPeer, table.limits.frameBytes());
        state = State.UP;
        keepAlive.received();
        if (who.isClient()) {
            reader.useMemory(table.clients.memory);
            outbox.keepOnHeap();
            channel.useSmallBuffers();
        } else {
            reader.establish();
        }
        table.wakeAt(onTimer());
    }

    boolean ofClient() {
        return peer != null && peer.isClient();
    }

    SendBuffer outbox() {
        return outbox;
    }

    /** Queues an encoded frame, regardless of the send buffer's limit. */
    void send(ByteBuffer frame) {
        outbox.reserve(frame.remaining()).put(frame);
        scheduleFlush();
    }

    /** Returns whether the send buffer has space for a frame of this size. */
    boolean fits(int bytes) {
        return outbox.fits(bytes, table.config.bounds().outboxBytes());
    }

    /**
     * Marks this connection as having queued bytes, so that the transport writes them to the socket at its next flush.
     */
    void scheduleFlush() {
        if (!dirty) {
            dirty = true;
            table.markDirty(this);
        }
    }

    /**
     * Writes the queued frames to the socket, unless this connection is already waiting for the socket to become
     * writable.
     */
    void flush() {
        dirty = false;
        if (state != State.CLOSED && state != State.CONNECTING && !channel.isInterestedIn(SelectionKey.OP_WRITE)) {
            write();
        }
    }

    private void write() {
        try {
            channel.flush();
            int written = outbox.isEmpty() ? 0 : outbox.writeTo(channel);
            if (written > 0) {
                keepAlive.sent();
                table.stats.add(TransportStats.Counter.BYTES_OUT, written);
                table.stats.add(TransportStats.Counter.WRITES, 1);
            }
            if (state == State.DRAINING && outbox.isEmpty() && !channel.hasUnsent()) {
                channel.shutdownOutput();
            }
            channel.interest(
                    SelectionKey.OP_WRITE, channel.hasUnsent() || (channel.isEstablished() && !outbox.isEmpty()));
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Reads and processes the bytes that are available from the socket or buffered in the TLS session. */
    void read() {
        boolean handshaking = !channel.isEstablished();
        receive();
        if (state != State.CLOSED && !channel.isPlain()) {
            channel.interest(SelectionKey.OP_READ, !paused && !channel.isComputing());
        }
        if (state != State.CLOSED && (handshaking || channel.hasUnsent())) {
            write();
        }
    }

    private void receive() {
        try {
            int budget = ofClient() ? READ_BYTES_PER_POLL / 16 : READ_BYTES_PER_POLL;
            while ((budget > 0 || channel.hasBuffered()) && state != State.CLOSED && !paused) {
                ByteBuffer space = reader.space();
                int free = space.remaining();
                int read = channel.read(space);
                if (read <= 0) {
                    if (read < 0) {
                        end(DisconnectReason.CLOSED_BY_PEER, "connection closed");
                    }
                    return;
                }
                keepAlive.received();
                budget -= read;
                table.stats.add(TransportStats.Counter.BYTES_IN, read);
                take();
                if (read < free && !channel.hasBuffered()) {
                    // The socket is empty; if the end of the stream follows, select says so at once.
                    return;
                }
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Closes this connection after a socket or TLS error. */
    void fail(IOException e) {
        String text = LinkFrames.printable(String.valueOf(e.getMessage()));
        if (e instanceof TlsFailure failure && channel.isPlain()) {
            refuse(DisconnectReason.of(failure), text);
        } else {
            end(e instanceof TlsFailure failure ? DisconnectReason.of(failure) : DisconnectReason.RESET, text);
        }
    }

    /**
     * Processes all complete frames in the receive buffer. If the connection is closing, discards the received bytes
     * instead.
     */
    private void take() {
        if (state == State.DRAINING) {
            drained += reader.space().position();
            reader.space().clear();
            if (drained > DRAIN_BYTES_MAX) {
                end(DisconnectReason.TOO_LARGE, "still sending after goodbye");
            }
            return;
        }
        try {
            if (!magicSeen && !takeMagic()) {
                return;
            }
            while (state == State.GREETING || state == State.UP) {
                int max = state == State.UP ? table.limits.frameBytes() : channel.greetingBytes();
                ByteBuffer frame = reader.next(table.limits, max);
                if (frame == null) {
                    pause(reader.starved());
                    keepAlive.awaitFrame(reader.filling());
                    return;
                }
                keepAlive.frameComplete();
                dispatch(frame);
            }
        } catch (FrameException e) {
            refuse(DisconnectReason.of(e, state == State.UP), String.valueOf(e.getMessage()));
        }
    }

    private boolean takeMagic() {
        return switch (reader.magic()) {
            case COMPLETE -> {
                magicSeen = true;
                events.onMagic(this);
                yield true;
            }
            case INCOMPLETE -> false;
            case WRONG -> {
                end(DisconnectReason.BAD_MAGIC, "the first bytes are not those of a Muster node");
                yield false;
            }
        };
    }

    private void dispatch(ByteBuffer frame) {
        FrameKind kind = FrameCodec.kindOf(frame);
        switch (kind.family()) {
            case HANDSHAKE -> {
                kind.checkPlace(kind == FrameKind.TICKETS ? channel.carriesTickets() : state == State.GREETING);
                events.onHello(this, kind, frame);
            }
            case LINK -> ownFrame(kind, frame);
            case MESSAGE, CALL -> {
                kind.checkPlace(state == State.UP && lane != null && lane.family() == kind.family());
                events.onFrame(this, frame);
            }
        }
    }

    private void ownFrame(FrameKind kind, ByteBuffer frame) {
        if (kind == FrameKind.GOODBYE) {
            LinkFrames.Goodbye goodbye = LinkFrames.goodbye(frame, table.limits);
            DisconnectReason reason = DisconnectReason.of(goodbye.code());
            goodbyeText = goodbye.text();
            end(reason == null ? DisconnectReason.CLOSED_BY_PEER : reason, LinkLog.PEER_REASON_PREFIX + goodbyeText);
            return;
        }
        kind.checkPlace(state == State.UP);
        long nanos = LinkFrames.nanos(frame, table.limits);
        // A peer that pings and does not read gets no answers beyond the bound.
        if (kind == FrameKind.PING && fits(LinkFrames.PING_BYTES)) {
            LinkFrames.putPong(nanos, outbox.reserve(LinkFrames.PING_BYTES));
            scheduleFlush();
        }
    }

    private void pause(boolean wanted) {
        if (wanted != paused) {
            paused = wanted;
            table.paused(wanted);
            channel.interest(SelectionKey.OP_READ, !wanted);
        }
    }

    /**
     * Tries to continue reading if this connection was paused because there was no memory for a large incoming frame.
     */
    void resume() {
        if (paused && state == State.UP) {
            keepAlive.received();
            take();
            if (channel.hasBuffered()) {
                read();
            }
        }
    }

    /**
     * Closes this connection if it has timed out, and sends a ping if one is due. Returns the nanosecond time at which
     * to call this method again.
     */
    long onTimer() {
        return switch (state) {
            case CONNECTING -> untilDeadline(DisconnectReason.CONNECT_TIMEOUT, "connect timed out");
            case GREETING -> untilDeadline(DisconnectReason.HANDSHAKE_TIMEOUT, "handshake timed out");
            case DRAINING -> untilDeadline(DisconnectReason.HANDSHAKE_TIMEOUT, "the peer did not close after goodbye");
            case UP -> stayUp();
            case CLOSED -> table.now + LinkTable.FAR_NANOS;
        };
    }

    private long untilDeadline(DisconnectReason reason, String text) {
        if (table.now - deadline >= 0) {
            end(reason, text);
            return table.now + LinkTable.FAR_NANOS;
        }
        return deadline;
    }

    private long stayUp() {
        String timeout = keepAlive.timeout(paused);
        if (timeout != null) {
            end(DisconnectReason.IDLE, timeout);
            return table.now + LinkTable.FAR_NANOS;
        }
        if (keepAlive.isPingDue() && outbox.isEmpty()) {
            if (ofClient()) {
                reader.trim();
                outbox.trim();
            }
            LinkFrames.putPing(table.now, outbox.reserve(LinkFrames.PING_BYTES));
            scheduleFlush();
        }
        return ofClient() ? keepAlive.nextSharedCheck(paused) : keepAlive.nextCheck(paused);
    }

    /** Closes this connection, after sending the reason to the peer if that is possible. */
    void refuse(DisconnectReason reason, String text) {
        if (state == State.CLOSED || state == State.DRAINING) {
            return;
        }
        if (state == State.CONNECTING || !channel.isEstablished()) {
            end(reason, text);
            return;
        }
        LinkFrames.putGoodbye(
                new LinkFrames.Goodbye(reason.code(), text), outbox.reserve(LinkFrames.GOODBYE_BYTES_MAX));
        drain(reason, text);
    }

    /**
     * Starts a graceful close: this connection sends its queued bytes and gives the peer a short time to read them
     * before the socket closes.
     */
    void drain(DisconnectReason reason, String text) {
        boolean established = state == State.UP;
        pause(false);
        reader.close();
        state = State.DRAINING;
        deadline = table.now + DRAIN_NANOS;
        table.wakeAt(deadline);
        reader.space().clear();
        channel.interest(SelectionKey.OP_READ, true);
        table.stats.ended(reason, established);
        events.onEnd(this, reason, text, established);
        write();
    }

    /** Returns the text of the peer's goodbye, or null if it has sent none. */
    @Nullable
    String goodbyeText() {
        return goodbyeText;
    }

    /** Closes this connection immediately, without sending the queued frames. */
    void end(DisconnectReason reason, String text) {
        if (state == State.CLOSED) {
            return;
        }
        State before = state;
        pause(false);
        reader.close();
        state = State.CLOSED;
        table.remove(this);
        try {
            channel.close();
        } catch (IOException e) {
            // The descriptor is released anyway, so the failure is only counted.
            table.stats.add(TransportStats.Counter.CLOSE_FAILURES, 1);
        }
        if (before != State.DRAINING) {
            table.stats.ended(reason, before == State.UP);
            events.onEnd(this, reason, text, before == State.UP);
        }
    }
}
