package io.muster.testing.sim;

import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.transport.DisconnectReason;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.LocalNode;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.transport.TransportConfig;
import io.muster.wire.Call;
import io.muster.wire.DirectCall;
import io.muster.wire.FrameLimits;
import io.muster.wire.Hello;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Transport} of one node incarnation over the {@link SimNetwork}. It carries production frames on two lanes
 * per peer and keeps the contract on the order of connects, disconnects and frames.
 */
final class SimTransport implements Transport {
    /** A network event, such as a received frame or a lost connection, that waits for the node to poll it. */
    private sealed interface Event {
        @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
        record Frame(int from, int lane, byte[] bytes) implements Event {}

        record Connection(int peer, int lane, boolean made) implements Event {}

        record Identity(PeerAddress address, Hello who) implements Event {}
    }

    private static final long ASK_MICROS = 3_000;
    private static final long ASK_AGAIN_MICROS = 200_000;
    private static final long LONG_PAUSE_MICROS = 600_000_000;

    private final SimRun run;
    private final TransportConfig config;
    private Set<Long> known = Set.of();
    // The peer addresses that were configured without a node id. The transport contacts each of them to learn which
    // node listens there. The field asked holds the addresses that have not answered yet.
    private Set<PeerAddress> unnamed = Set.of();
    private final Set<PeerAddress> asked = new HashSet<>();
    private final SimNode node;
    private final SimPort port;
    private final boolean[][] up;
    // The key of the peer on each machine. A client has a new one in each process.
    private final long[] keys;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private @Nullable Receiver waiting;
    private FrameLimits limits = FrameLimits.DEFAULT;
    private boolean closed;

    SimTransport(SimRun run, TransportConfig config) {
        this.run = run;
        this.config = config;
        this.node = run.node();
        this.port = new SimPort(node);
        this.keys = node.world().nodes().stream().mapToLong(SimNode::key).toArray();
        node.processKey(config.node().key());
        this.up = new boolean[SimNetwork.LANES][node.world().nodes().size()];
    }

    /**
     * Returns whether this node accepts a connection from the node that owns {@code other}. The other node must be a
     * known peer and must pass the same handshake checks as in production. Those checks use the unique id of the peer's
     * data directory to detect that the directory was replaced.
     */
    boolean admits(SimTransport other) {
        if (other.config.node().isClient()) {
            return !config.node().isClient() && config.policy().admitsClients();
        }
        if (!known.contains(other.node.key())) {
            // Unknown nodes are rejected.
            return false;
        }
        Hello theirs = other.hello(Hello.CONTROL, node.key(), null);
        HandshakePolicy.Refusal refusal = config.policy().admit(theirs, false);
        if (refusal != null) {
            node.count("handshakes refused: " + refusal.reason());
            other.config.policy().onGoodbye(refusal.reason(), refusal.text(), node.key());
        }
        return refusal == null;
    }

    private Hello hello(int lane, long peer, @Nullable Hello theirs) {
        LocalNode me = config.node();
        return new Hello(
                1,
                1,
                me.cluster(),
                me.clusterName(),
                me.nodeId(),
                me.key(),
                me.incarnation(),
                lane,
                "",
                1 << 20,
                1 << 20,
                0,
                0,
                me.schema(),
                node.format(),
                config.policy().info(peer, theirs));
    }

    /**
     * Repeatedly sends a simulated handshake to a peer address, until the node at that address answers with its
     * identity.
     */
    private void ask(PeerAddress address) {
        node.scheduler().after(ASK_MICROS, () -> {
            if (closed || !unnamed.contains(address) || !node.isCurrent(run)) {
                asked.remove(address);
                return;
            }
            SimTransport there = node.world().nodes().stream()
                    .filter(other -> other.name().equals(address.host()) && answers(other))
                    .map(SimNode::run)
                    .map(current -> current == null ? null : current.connections())
                    .filter(connections -> connections != null
                            && !connections.closed
                            && !connections.config.node().isClient())
                    .findFirst()
                    .orElse(null);
            if (there == null) {
                // The machine of a client never answers, and a jump of days must not take a step for each try.
                long again = node.pauseLeft() > LONG_PAUSE_MICROS ? node.pauseLeft() : ASK_AGAIN_MICROS;
                node.scheduler().after(again, () -> ask(address));
                return;
            }
            asked.remove(address);
            Hello ours = hello(Hello.PROBE, 0, null);
            there.node.enter(there.run, () -> there.config.policy().onProbe(ours));
            events.addLast(new Event.Identity(address, there.hello(Hello.PROBE, 0, ours)));
            node.enter(run, run::loopTurn);
        });
    }

    private boolean answers(SimNode other) {
        SimNetwork network = node.world().network();
        return !node.still()
                && !other.still()
                && !network.isCut(node.index(), other.index())
                && !network.isCut(other.index(), node.index());
    }

    void frame(int from, int lane, byte[] bytes) {
        events.addLast(new Event.Frame(from, lane, bytes));
    }

    void connection(int peer, int lane, boolean made) {
        events.addLast(new Event.Connection(peer, lane, made));
    }

    @Override
    public void poll(long timeoutNanos, Receiver receiver) {
        if (closed) {
            throw new IllegalStateException("the transport is closed");
        }
        boolean told = tell(receiver);
        waiting = timeoutNanos > 0 && !told ? receiver : null;
        run.loopSleeps(told ? 0 : Math.max(0, timeoutNanos));
    }

    /** Completes a pending {@link #poll} with the events that have arrived. */
    void wake() {
        Receiver receiver = waiting;
        waiting = null;
        if (receiver != null) {
            tell(receiver);
        }
    }

    private boolean tell(Receiver receiver) {
        boolean told = false;
        for (Event next = events.pollFirst(); next != null; next = events.pollFirst()) {
            told = true;
            switch (next) {
                case Event.Frame frame -> deliver(frame, receiver);
                case Event.Connection connection -> deliver(connection, receiver);
                case Event.Identity identity -> receiver.onIdentified(identity.address, identity.who);
            }
        }
        return told;
    }

    private void deliver(Event.Frame frame, Receiver receiver) {
        if (!up[frame.lane][frame.from]) {
            return;
        }
        long from = keys[frame.from];
        if (frame.lane == SimNetwork.CONTROL) {
            receiver.onMessage(Frames.message(frame.bytes, from, node.key(), limits));
        } else {
            receiver.onCall(from, Frames.call(frame.bytes, limits));
        }
    }

    private void deliver(Event.Connection change, Receiver receiver) {
        boolean control = change.lane == SimNetwork.CONTROL;
        SimNode other = node.world().node(change.peer);
        if (keys[change.peer] != other.key() || other.processKey() != other.key()) {
            deliverOfClient(change, receiver);
            return;
        }
        long peer = other.key();
        if (control && config.node().isClient()) {
            // A client has no lane for Raft messages. The simulated one only shows whether the member is alive.
            up[change.lane][change.peer] = change.made;
            return;
        }
        if (up[change.lane][change.peer]) {
            DisconnectReason reason = change.made ? DisconnectReason.REPLACED : DisconnectReason.CLOSED_BY_PEER;
            if (control) {
                receiver.onDisconnected(peer, reason);
            } else {
                receiver.onCallsDisconnected(peer, reason);
            }
        }
        up[change.lane][change.peer] = change.made;
        if (change.made && control) {
            receiver.onConnected(peer);
        } else if (change.made) {
            receiver.onCallsConnected(peer);
        }
    }

    private void deliverOfClient(Event.Connection change, Receiver receiver) {
        if (change.lane == SimNetwork.BULK) {
            if (up[change.lane][change.peer]) {
                receiver.onClient(keys[change.peer], false);
            }
            up[change.lane][change.peer] = change.made;
            if (change.made) {
                keys[change.peer] = node.world().node(change.peer).processKey();
                receiver.onClient(keys[change.peer], true);
            }
        }
    }

    @Override
    public boolean send(Message message) {
        int to = node.world().indexOf(message.to());
        if (!up[SimNetwork.CONTROL][to]) {
            return false;
        }
        node.pass(Failpoint.sending(message));
        run.sending(message);
        return port.send(to, SimNetwork.CONTROL, Frames.encode(message));
    }

    @Override
    public boolean send(long peer, Call call) {
        int to = indexOf(peer);
        if (to < 0 || !up[SimNetwork.BULK][to]) {
            return false;
        }
        if (!(call instanceof DirectCall)) {
            node.pass(Failpoint.sending(call));
        }
        if (call instanceof Call.SnapshotPiece piece && piece.found()) {
            boolean leads = node.replica(piece.group()).status().role() == Role.LEADER;
            node.count("pieces of snapshots given by " + (leads ? "leaders" : "followers"));
        }
        return port.send(to, SimNetwork.BULK, Frames.encode(call));
    }

    @Override
    public boolean connected(long peer) {
        int index = indexOf(peer);
        return index >= 0 && up[SimNetwork.CONTROL][index];
    }

    /** Returns the index of a peer's machine, or -1 for a client whose process has ended. */
    private int indexOf(long peer) {
        int index = keys.length - 1;
        while (index >= 0 && keys[index] != peer) {
            index--;
        }
        return index;
    }

    @Override
    public long silenceNanos(long peer) {
        return connected(peer)
                ? node.world().network().silence(node.world().indexOf(peer), node.index()) * 1_000
                : Long.MAX_VALUE;
    }

    @Override
    public void wakeup() {
        run.wakeLoop();
    }

    @Override
    public void peers(List<PeerAddress> addresses) {
        // The simulated network has a fixed set of nodes, so a removed peer just has to repeat the handshake.
        Set<Long> next = new TreeSet<>();
        addresses.stream().filter(PeerAddress::named).forEach(address -> next.add(address.key()));
        for (long key : known) {
            if (!next.contains(key) && key != node.key()) {
                node.world().network().reset(node.index(), node.world().indexOf(key));
            }
        }
        known = next;
        unnamed = new LinkedHashSet<>(addresses);
        unnamed.removeIf(PeerAddress::named);
        // Addresses that answered earlier are probed again.
        unnamed.stream().filter(asked::add).forEach(this::ask);
    }

    @Override
    public void ownTerm(long term) {
        limits = limits.withOwnTerm(term);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            events.clear();
            waiting = null;
            node.world().network().stopped(node.index(), false);
        }
    }
}
