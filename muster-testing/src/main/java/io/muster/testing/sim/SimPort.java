package io.muster.testing.sim;

import java.util.Arrays;
import java.util.function.Consumer;

/** The network endpoint of a node, which delivers frames to the transport of its current incarnation. */
final class SimPort implements SimNetwork.Station {
    private final SimNode node;

    SimPort(SimNode node) {
        this.node = node;
    }

    /**
     * Sends a frame to the node with index {@code to}, on the connection that {@code lane} selects. Returns false
     * without sending if too many frames are already in flight on that connection.
     */
    boolean send(int to, int lane, byte[] frame) {
        node.world().trace().mix(Arrays.hashCode(frame));
        return node.world().network().send(node.index(), to, lane, frame);
    }

    @Override
    public boolean running() {
        return node.running();
    }

    @Override
    public boolean still() {
        return node.still();
    }

    @Override
    public void frame(int from, int lane, byte[] frame) {
        hear(connections -> connections.frame(from, lane, frame));
    }

    @Override
    public void connection(int peer, int lane, boolean made) {
        hear(connections -> connections.connection(peer, lane, made));
    }

    @Override
    public boolean greets(int peer) {
        SimNode other = node.world().node(peer);
        return admits(node, other) && admits(other, node);
    }

    private static boolean admits(SimNode node, SimNode other) {
        SimRun now = node.run();
        SimTransport here = now == null ? null : now.connections();
        SimTransport there = other.run() == null ? null : other.run().connections();
        if (now == null || here == null || there == null) {
            return false;
        }
        boolean[] admitted = new boolean[1];
        node.enter(now, () -> admitted[0] = here.admits(there));
        return admitted[0];
    }

    private void hear(Consumer<SimTransport> event) {
        SimRun now = node.run();
        SimTransport connections = now == null ? null : now.connections();
        if (now != null && connections != null) {
            event.accept(connections);
            node.enter(now, now::loopTurn);
        }
    }

    @Override
    public void partial(int lane, byte[] bytes) {
        Frames.refuse(node.name(), bytes, lane == SimNetwork.CONTROL);
    }
}
