package io.muster.transport;

import io.muster.auth.PeerAuthentication;
import io.muster.duty.Owner;
import io.muster.raft.Message;
import io.muster.wire.Call;
import io.muster.wire.FrameCodec;
import io.muster.wire.FrameKind;
import io.muster.wire.Hello;
import io.muster.wire.HelloCodec;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Transport} over TCP sockets, with one selector driven by the thread that calls {@link #poll}. This class
 * orders the steps of a poll; connections, handshakes and dialling have their own classes.
 *
 * <p>A poll flushes pending output with one write per connection, waits, reads at most 1 MiB per connection and
 * delivers each message immediately, and then checks the deadlines. Deadlines come last so that, after this process was
 * paused, data that has arrived is seen before a peer is declared silent.
 */
public final class NioTransport implements Transport {
    private final LongSupplier nanoClock;
    private final TransportStats stats = new TransportStats();
    private final Owner owner = new Owner("transport");
    private final LinkTable table;
    private final PeerTable peers;
    private final Handshakes handshakes;
    private final @Nullable TicketExchange tickets;
    private final Dialler dialler;
    private final Selector selector;
    private final @Nullable Acceptor acceptor;
    /** The lane that shows whether a peer is alive. */
    private final Lane vital;

    private final LinkLog log;
    private final long ownKey;
    /**
     * The transport events, such as connects and disconnects, that {@link #poll} has not yet delivered to its receiver.
     */
    private final Queue<Consumer<Receiver>> pendingEvents = new ArrayDeque<>();

    private final AtomicBoolean sleeping = new AtomicBoolean();
    private volatile boolean woken;
    private volatile boolean resolved;
    private boolean claimed;
    private boolean closed;
    /** The callback to which the running {@link #poll} delivers messages and events; null between polls. */
    private @Nullable Receiver receiver;

    private NioTransport(
            TransportConfig config, LongSupplier nanoClock, RandomGenerator random, Resolver resolver, Sockets sockets)
            throws IOException {
        this.nanoClock = nanoClock;
        this.ownKey = config.node().key();
        this.table = new LinkTable(config, stats, nanoClock.getAsLong(), this::wakeup);
        this.peers = new PeerTable(ownKey, config.node().isClient());
        this.vital = config.node().isClient() ? Lane.BULK : Lane.CONTROL;
        this.log = new LinkLog(config.node().nodeId());
        this.handshakes = new Handshakes(table, peers, log, pendingEvents::add);
        PeerAuthentication authentication = config.authentication();
        this.tickets = authentication == null
                ? null
                : new TicketExchange(authentication, table, log, handshakes, this::resolved);
        this.selector = sockets.selector();
        LinkEvents events = new EventRouter();
        this.dialler = new Dialler(table, events, selector, new Dialler.Lookups(resolver, this::resolved), random, log);
        ServerSocketChannel listener = sockets.listener();
        this.acceptor = listener == null ? null : new Acceptor(table, events, selector, listener, log);
    }

    /**
     * Opens a transport on the configured port, with the system's DNS resolver. It has no peers initially.
     *
     * @throws CannotListenException if the address cannot be bound
     */
    public static NioTransport open(TransportConfig config, LongSupplier nanoClock, RandomGenerator random) {
        return open(config, nanoClock, random, Resolver.SYSTEM);
    }

    /**
     * Opens a transport on the configured port, with the given resolver. It has no peers initially.
     *
     * @param random the source of jitter for the back-off
     * @throws CannotListenException if the address cannot be bound
     */
    public static NioTransport open(
            TransportConfig config, LongSupplier nanoClock, RandomGenerator random, Resolver resolver) {
        ServerSocketChannel listener = config.node().isClient() ? null : Acceptor.bind(config.host(), config.port());
        Selector selector = null;
        try {
            selector = Selector.open();
            return new NioTransport(config, nanoClock, random, resolver, new Sockets(selector, listener));
        } catch (IOException e) {
            // Usually the process has no descriptors left. Release those that were opened, and so the port.
            close(listener, e);
            close(selector, e);
            throw new CannotListenException(config.host(), config.port(), e);
        }
    }

    private record Sockets(Selector selector, @Nullable ServerSocketChannel listener) {}

    private static void close(@Nullable Closeable socket, IOException because) {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            because.addSuppressed(e);
        }
    }

    /** Returns the bound port, which the system has chosen if the configured one is 0. A client has none. */
    public int port() {
        return acceptor == null ? 0 : acceptor.port();
    }

    /** Returns this transport's counters of messages, bytes and connections. Any thread may read them. */
    public TransportStats stats() {
        return stats;
    }

    @Override
    public void poll(long timeoutNanos, Receiver target) {
        enter();
        receiver = target;
        try {
            setTime(0);
            boolean delivered = deliverEvents();
            table.flush();
            await(delivered || !pendingEvents.isEmpty() ? 0 : Math.min(timeoutNanos, table.untilTimer()));
            for (SelectionKey key : selector.selectedKeys()) {
                if (key.attachment() instanceof SelectionHandler ready) {
                    ready.ready();
                }
            }
            selector.selectedKeys().clear();
            table.continueHandshakes();
            table.resume();
            if (resolved || table.untilTimer() == 0) {
                resolved = false;
                runTimers();
            }
            deliverEvents();
        } catch (IOException e) {
            throw new UncheckedIOException("the selector failed", e);
        } finally {
            receiver = null;
        }
    }

    private void enter() {
        if (closed) {
            throw new IllegalStateException("the transport is closed");
        }
        if (claimed) {
            owner.check();
        } else {
            owner.claim();
            claimed = true;
        }
    }

    private void await(long nanos) throws IOException {
        // A waker sets woken and then reads sleeping. The opposite order here ensures that one sees the other.
        sleeping.set(true);
        if (nanos <= 0 || woken) {
            selector.selectNow();
        } else {
            selector.select((nanos + 999_999) / 1_000_000);
        }
        sleeping.set(false);
        woken = false;
        if (setTime(Math.max(0, nanos))) {
            // Read what has arrived meanwhile before any peer is judged silent.
            selector.selectNow();
        }
    }

    /** Reads the clock, and returns true if more time has passed than expected, as after a pause of this process. */
    private boolean setTime(long expectedNanos) {
        long before = table.now;
        table.now = nanoClock.getAsLong();
        boolean stalled = table.now - before - expectedNanos
                > table.config.timing().election().toNanos() / 2;
        if (stalled) {
            table.excludeProcessPause();
        }
        return stalled;
    }

    private void runTimers() {
        table.runTimers();
        if (tickets != null) {
            table.wakeAt(tickets.onTimer());
        }
        if (acceptor != null) {
            table.wakeAt(acceptor.onTimer());
        }
        for (Dial dial : peers.dials()) {
            table.wakeAt(dialler.step(dial));
        }
        table.flush();
    }

    /** Delivers the queued connection events to the receiver, and returns whether there were any. */
    private boolean deliverEvents() {
        boolean delivered = false;
        for (Consumer<Receiver> event = pendingEvents.poll(); event != null; event = pendingEvents.poll()) {
            delivered = true;
            if (receiver != null) {
                event.accept(receiver);
            }
        }
        return delivered;
    }

    @Override
    public boolean send(Message message) {
        owner.check();
        int bytes = FrameCodec.sizeOf(message);
        Link link = writableLink(message.to(), Lane.CONTROL, bytes);
        if (link == null) {
            return false;
        }
        FrameCodec.encode(message, link.outbox().reserve(bytes));
        link.scheduleFlush();
        stats.add(TransportStats.Counter.MESSAGES_OUT, 1);
        return true;
    }

    @Override
    public boolean send(long peer, Call call) {
        owner.check();
        int bytes = FrameCodec.sizeOf(call);
        Link link = writableLink(peer, Lane.BULK, bytes);
        if (link == null) {
            return false;
        }
        int before = link.outbox().grownBytes();
        FrameCodec.encode(call, link.outbox().reserve(bytes));
        link.scheduleFlush();
        if (link.ofClient()) {
            table.clients.grown(link.outbox().grownBytes() - before);
        }
        stats.add(TransportStats.Counter.CALLS_OUT, 1);
        return true;
    }

    /**
     * Returns the connection on which to send a frame of {@code bytes} bytes to the peer with the given key. If the
     * peer is not connected, the frame is too large or the send buffer is full, counts the frame as dropped and returns
     * null.
     */
    private @Nullable Link writableLink(long key, Lane lane, int bytes) {
        Link link = up(key, lane);
        if (link == null) {
            stats.add(TransportStats.Counter.DROPPED_UNCONNECTED, 1);
        } else if (bytes > link.peerFrameBytes()) {
            stats.add(TransportStats.Counter.DROPPED_TOO_LARGE, 1);
            log.ended(
                    link.remote(),
                    DisconnectReason.TOO_LARGE,
                    "dropped a frame of " + bytes + " bytes, at most " + link.peerFrameBytes() + " are allowed",
                    table.now);
        } else if (!link.fits(bytes)) {
            stats.add(TransportStats.Counter.DROPPED_FULL, 1);
        } else {
            return link;
        }
        return null;
    }

    private @Nullable Link up(long key, Lane lane) {
        Peer peer = peers.get(key);
        Link link = peer != null ? peer.link(lane) : lane == Lane.BULK ? table.clients.get(key) : null;
        return link != null && link.isUp() ? link : null;
    }

    @Override
    public boolean connected(long peer) {
        return up(peer, vital) != null;
    }

    @Override
    public long silenceNanos(long peer) {
        Link link = up(peer, vital);
        return link == null
                ? Long.MAX_VALUE
                : Math.max(0, nanoClock.getAsLong() - link.keepAlive().receivedAt());
    }

    @Override
    public void expectSilence(long peer, long until) {
        owner.check();
        table.all().stream()
                .filter(link -> link.peer() != null && link.peer().key() == peer)
                .forEach(link -> link.keepAlive().expectSilence(until));
        table.wakeAt(table.now);
    }

    @Override
    public void wakeup() {
        woken = true;
        if (sleeping.get() && sleeping.compareAndSet(true, false)) {
            selector.wakeup();
        }
    }

    private void resolved() {
        resolved = true;
        wakeup();
    }

    @Override
    public void peers(List<PeerAddress> addresses) {
        owner.check();
        setTime(0);
        for (Link link : peers.replace(addresses)) {
            link.refuse(DisconnectReason.REMOVED, "no longer a peer");
        }
        table.wakeAt(table.now);
    }

    @Override
    public void flush() {
        owner.check();
        table.flush();
    }

    @Override
    public void ownTerm(long term) {
        table.limits = table.limits.withOwnTerm(term);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        for (Link link : table.all()) {
            link.refuse(
                    DisconnectReason.STOPPING, "node '" + table.config.node().nodeId() + "' is stopping");
            link.end(DisconnectReason.STOPPING, "this node is stopping");
        }
        pendingEvents.clear();
        try {
            if (acceptor != null) {
                acceptor.close();
            }
            selector.close();
        } catch (IOException e) {
            stats.add(TransportStats.Counter.CLOSE_FAILURES, 1);
        }
    }

    /**
     * Passes each connection event, such as a received frame, to the authentication code, the handshake code or the
     * transport's receiver.
     */
    private final class EventRouter implements LinkEvents {
        @Override
        public void onOpen(Link link) {
            if (tickets == null) {
                handshakes.open(link);
            }
        }

        @Override
        public void onMagic(Link link) {
            if (tickets != null) {
                tickets.begin(link);
            }
        }

        @Override
        public void onHello(Link link, FrameKind kind, ByteBuffer frame) {
            if (tickets != null && kind == FrameKind.TICKETS) {
                tickets.receive(link, frame);
                return;
            }
            Hello hello = HelloCodec.decode(frame);
            if (tickets != null) {
                tickets.checkHello(link, hello);
            }
            handshakes.hello(link, kind, hello);
        }

        @Override
        public void onFrame(Link link, ByteBuffer frame) {
            Peer peer = link.peer();
            Receiver target = receiver;
            if (peer == null || target == null) {
                throw new IllegalStateException("received a frame outside a poll or from no peer");
            }
            if (link.lane() == Lane.CONTROL) {
                Message message = FrameCodec.decodeMessage(frame, peer.key(), ownKey, table.limits);
                stats.add(TransportStats.Counter.MESSAGES_IN, 1);
                deliverEvents();
                target.onMessage(message);
            } else {
                Call call = FrameCodec.decodeCall(frame, table.limits);
                stats.add(TransportStats.Counter.CALLS_IN, 1);
                deliverEvents();
                target.onCall(peer.key(), call);
            }
        }

        @Override
        public void onEnd(Link link, DisconnectReason reason, String text, boolean established) {
            // The reason that an unidentified client gives is not trusted.
            Peer peer = link.peer();
            Lane lane = link.lane();
            Dial dial = link.dial();
            // A goodbye can halt this node, so it is trusted only after the peer's tickets were accepted.
            boolean trusted = tickets == null || tickets.end(link);
            if (link.ofClient() && peer != null) {
                if (table.clients.remove(peer.key(), link)) {
                    pendingEvents.add(target -> target.onClient(peer.key(), false));
                }
                log.clientEnded(peer.nodeId(), reason, text, table.now);
                return;
            }
            String goodbye = link.goodbyeText();
            if (trusted && goodbye != null && (peer != null || dial != null)) {
                long key = peer != null
                        ? peer.key()
                        : dial == null ? 0 : dial.address().key();
                table.config.policy().onGoodbye(reason, goodbye, key);
            }
            if (peer != null && lane != null && peer.link(lane) == link) {
                peer.link(lane, null);
                long key = peer.key();
                pendingEvents.add(
                        lane == Lane.CONTROL
                                ? target -> target.onDisconnected(key, reason)
                                : target -> target.onCallsDisconnected(key, reason));
            }
            if (dial != null && dial.link == link && link.channel().mayFallBack()) {
                dialler.fallBack(dial);
                return;
            }
            if (dial != null && dial.link == link) {
                if (reason.isPersistent() || (vital == Lane.BULK && reason == DisconnectReason.TOO_MANY)) {
                    table.config.policy().onRefusal(dial.address(), reason, text);
                }
                dialler.failed(dial, reason);
            }
            log.ended(link.remote(), established, reason, text, table.now);
        }
    }
}
