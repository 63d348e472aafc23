package io.muster.testing.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The simulated network. Each directed link loses, delays and reorders frames and duplicates replica messages according
 * to its {@link Weather}. It can also be blocked, throttled, slowed or cut. Each pair of nodes has two connections,
 * like the lanes in production. When one breaks, its frames in flight are lost and both ends are notified. It is
 * re-established when both nodes run and neither direction is cut. A silent cut drops frames without breaking the
 * connection.
 */
public final class SimNetwork {
    /** The interface through which the simulated network queries a node's state and delivers frames to it. */
    public interface Station {
        /** Returns whether the node is running. */
        boolean running();

        /** Returns whether the node is paused. */
        boolean still();

        /**
         * Delivers a frame from the node with index {@code from} to this node. {@code lane} tells which of their two
         * connections carried it: {@link #CONTROL} or {@link #BULK}.
         */
        void frame(int from, int lane, byte[] frame);

        /** Delivers the first bytes of a frame whose connection broke during its transmission. */
        void partial(int lane, byte[] bytes);

        /**
         * Reports that a connection to the node with index {@code peer} was established or, if {@code made} is false,
         * lost.
         */
        void connection(int peer, int lane, boolean made);

        /** Runs the handshake with a peer and returns whether both ends accept it. */
        default boolean greets(int peer) {
            return true;
        }
    }

    /** A rule, supplied by a test, that decides which frames the simulated network drops. */
    @FunctionalInterface
    public interface Filter {
        /** Returns whether a frame between two nodes, given by index, is sent rather than dropped. */
        boolean passes(int from, int to, byte[] frame);
    }

    /** Selects the connection that carries Raft messages, one of the two between each pair of nodes. */
    public static final int CONTROL = 0;
    /**
     * Selects the connection that carries forwarded client requests, their replies and snapshots, one of the two
     * between each pair of nodes.
     */
    public static final int BULK = 1;

    static final int LANES = 2;

    private static final class Pair {
        private boolean connected;
        private boolean connecting;
        private int epoch;
    }

    private final SimScheduler scheduler;
    private final SplittableRandom random;
    private final Counts counts;
    private final LinkTrace notes;
    private final SimLink[][] links;
    private final Pair[][][] pairs;
    private final List<Station> stations = new ArrayList<>();
    private final List<Filter> filters = new ArrayList<>();
    private Weather weather = Weather.FAIR;
    private long framesSent;

    /** Creates a network for the given number of nodes, none of which is attached yet. */
    public SimNetwork(int nodes, SimScheduler scheduler, SplittableRandom random, Counts counts, Trace trace) {
        this.scheduler = scheduler;
        this.random = random;
        this.counts = counts;
        notes = new LinkTrace(scheduler, trace, nodes);
        links = new SimLink[nodes][nodes];
        pairs = new Pair[LANES][nodes][nodes];
        for (int a = 0; a < nodes; a++) {
            for (int b = 0; b < nodes; b++) {
                links[a][b] = new SimLink();
                for (int lane = 0; lane < LANES; lane++) {
                    pairs[lane][a][b] = a < b ? new Pair() : pairs[lane][b][a];
                }
            }
        }
    }

    /** Connects a node to the simulated network. Nodes are indexed from 0 in the order in which they join. */
    public void join(Station station) {
        stations.add(station);
    }

    /** Sets the delay, loss and duplication of all links. */
    public void weather(Weather next) {
        weather = next;
        notes.weather(next);
    }

    /** Adds a delay to each frame from one node to another. */
    public void slow(int from, int to, long micros) {
        links[from][to].extraDelay = micros;
        notes.slow(from, to, micros);
    }

    /**
     * Limits the bandwidth from one node to another. When the limit is removed, connections that still have queued
     * frames are reset. Otherwise the queued frames would keep delaying new traffic.
     *
     * @param from sender
     * @param to receiver
     * @param bytesPerMilli the rate limit, or 0 for none
     */
    public void narrow(int from, int to, long bytesPerMilli) {
        links[from][to].bytesPerMilli = bytesPerMilli;
        notes.narrow(from, to, bytesPerMilli);
        if (bytesPerMilli == 0) {
            unblock(from, to);
        }
    }

    /**
     * Resets each connection from one node to another on which frames are still queued because of a bandwidth limit.
     * The reset discards the queue, so new frames are not delayed.
     */
    private void unblock(int from, int to) {
        for (int lane = 0; lane < LANES; lane++) {
            if (links[from][to].streams[lane].freeAt > scheduler.now()) {
                reset(from, to, lane);
            }
        }
    }

    /** Holds all frames from one node to another until the given simulated time, and then delivers them together. */
    public void clog(int from, int to, long until) {
        links[from][to].cloggedUntil = until;
        notes.clog(from, to, until);
    }

    /**
     * Returns how many microseconds node {@code to} has gone without hearing from node {@code from}. Keep-alive
     * messages are not simulated individually. The result is 0 as long as the sender runs and the link works.
     */
    long silence(int from, int to) {
        SimLink link = links[from][to];
        // After a power loss, a restarted node sends nothing on the old connection, although its peer still has it
        // open.
        boolean speaks = pairs[CONTROL][from][to].connected
                && stations.get(from).running()
                && !link.cut
                && link.cloggedUntil <= scheduler.now()
                && !stations.get(from).still();
        if (speaks) {
            link.lastHeard = scheduler.now();
        }
        return scheduler.now() - link.lastHeard;
    }

    /** Adds a filter that can drop any frame sent from now on. */
    public void filter(Filter filter) {
        filters.add(filter);
    }

    /** Removes all frame-dropping rules that were added with {@code filter}. */
    public void clearFilters() {
        filters.clear();
    }

    /** Silently drops all frames in one direction. */
    public void cut(int from, int to) {
        links[from][to].cut = true;
        notes.cut(from, to);
    }

    /** Resets all connections between two nodes. Both are notified, and reconnect as soon as possible. */
    public void reset(int a, int b) {
        for (int lane = 0; lane < LANES; lane++) {
            reset(a, b, lane);
        }
    }

    /**
     * Resets one of the two connections between the nodes with indexes {@code a} and {@code b}. {@code lane} selects
     * the connection: {@link #CONTROL} or {@link #BULK}.
     */
    public void reset(int a, int b, int lane) {
        if (pairs[lane][a][b].connected) {
            notes.reset(a, b, lane);
            disconnect(a, b, lane);
            tell(a, b, lane, false);
            tell(b, a, lane, false);
        }
        connect(a, b, lane);
    }

    /** Restores all cut and slow links. */
    public void heal() {
        for (SimLink[] row : links) {
            for (SimLink link : row) {
                link.heal();
            }
        }
        notes.heal();
        for (int from = 0; from < links.length; from++) {
            for (int to = 0; to < links.length; to++) {
                unblock(from, to);
            }
        }
    }

    /** Returns whether frames from one node to another are being dropped by {@link #cut}. */
    public boolean isCut(int from, int to) {
        return links[from][to].cut;
    }

    /** Opens connections between a node that has just started, given by its index, and all other nodes. */
    public void started(int node) {
        for (int other = 0; other < stations.size(); other++) {
            if (other != node) {
                for (int lane = 0; lane < LANES; lane++) {
                    connect(node, other, lane);
                }
            }
        }
    }

    /**
     * Disconnects a stopped node and drops its frames in flight.
     *
     * @param silently whether the peers are not notified, as after a power loss
     */
    public void stopped(int node, boolean silently) {
        for (int other = 0; other < stations.size(); other++) {
            for (int lane = 0; lane < LANES; lane++) {
                if (other != node && pairs[lane][node][other].connected) {
                    disconnect(node, other, lane);
                    if (!silently) {
                        tell(other, node, lane, false);
                    }
                }
            }
        }
    }

    private void disconnect(int a, int b, int lane) {
        Pair pair = pairs[lane][a][b];
        pair.connected = false;
        pair.epoch++;
        // Frames of the next connection must not queue behind those of this one.
        links[a][b].streams[lane] = new SimLink.Stream();
        links[b][a].streams[lane] = new SimLink.Stream();
    }

    private void connect(int a, int b, int lane) {
        Pair pair = pairs[lane][a][b];
        if (!pair.connecting) {
            pair.connecting = true;
            scheduler.after(1_000 + random.nextInt(20_000), () -> tryConnect(a, b, lane));
        }
    }

    private void tryConnect(int a, int b, int lane) {
        Pair pair = pairs[lane][a][b];
        boolean open = !links[a][b].cut && !links[b][a].cut;
        if (!stations.get(a).running() || !stations.get(b).running()) {
            // A node that is down reconnects when it starts.
            pair.connecting = false;
        } else if (pair.connected) {
            pair.connecting = false;
        } else if (open && stations.get(a).greets(b)) {
            pair.connecting = false;
            pair.connected = true;
            pair.epoch++;
            // This also informs an end that did not notice the disconnection.
            tell(a, b, lane, true);
            tell(b, a, lane, true);
        } else {
            scheduler.after(50_000 + random.nextInt(250_000), () -> tryConnect(a, b, lane));
        }
    }

    private void tell(int node, int peer, int lane, boolean made) {
        SimLink inbound = links[peer][node];
        long at = Math.max(scheduler.now() + 100 + random.nextInt(400), inbound.lastNotice[lane] + 1);
        inbound.lastNotice[lane] = at;
        scheduler.at(at, () -> {
            if (stations.get(node).running()) {
                stations.get(node).connection(peer, lane, made);
            }
        });
    }

    /**
     * Sends a frame between two nodes, given by index, on the connection that {@code lane} selects. The frame must not
     * be modified afterwards.
     *
     * <p>Returns false without sending if too many frames are already in flight on that connection. Otherwise returns
     * true, even if a fault drops the frame.
     */
    public boolean send(int from, int to, int lane, byte[] frame) {
        framesSent++;
        SimLink link = links[from][to];
        if (!pairs[lane][from][to].connected || link.cut) {
            counts.add("frames into a cut or broken link");
            return true;
        }
        for (Filter filter : filters) {
            if (!filter.passes(from, to, frame)) {
                counts.add("frames dropped by script");
                return true;
            }
        }
        if (link.streams[lane].underWay >= weather.capacity()) {
            counts.add("frames beyond the capacity");
            return false;
        }
        if (draw(weather.lossPermille())) {
            counts.add("frames lost");
            return true;
        }
        dispatch(from, to, lane, frame);
        // Calls and their replies are never duplicated, as on TCP. A definite failure relies on that.
        if (lane == CONTROL && draw(weather.doublePermille())) {
            counts.add("frames doubled");
            dispatch(from, to, lane, frame);
        }
        return true;
    }

    /** Returns how many frames were sent. */
    public long framesSent() {
        return framesSent;
    }

    private boolean draw(int permille) {
        return permille > 0 && random.nextInt(1_000) < permille;
    }

    private void dispatch(int from, int to, int lane, byte[] frame) {
        SimLink link = links[from][to];
        SimLink.Stream stream = link.streams[lane];
        long delay = weather.delayMin() + random.nextLong(weather.delaySpread() + 1);
        if (draw(weather.tailPermille())) {
            delay *= 10;
        }
        long begins = scheduler.now();
        if (link.bytesPerMilli > 0) {
            begins = Math.max(begins, stream.freeAt) + frame.length * 1_000L / link.bytesPerMilli;
            stream.freeAt = begins;
            counts.add("frames through a narrow link");
        }
        long arrival = Math.max(begins + delay + link.extraDelay, link.lastNotice[lane] + 1);
        if (link.cloggedUntil > arrival) {
            arrival = link.cloggedUntil + random.nextInt(100);
            counts.add("frames held up in a clogged link");
        }
        if (weather.ordered()) {
            arrival = Math.max(arrival, stream.lastArrival + 1);
        } else if (arrival < stream.lastArrival) {
            counts.add("frames reordered");
        }
        stream.lastArrival = Math.max(stream.lastArrival, arrival);
        stream.underWay++;
        int epoch = pairs[lane][from][to].epoch;
        scheduler.at(arrival, () -> {
            stream.underWay--;
            arrive(from, to, lane, frame, epoch);
        });
    }

    private void arrive(int from, int to, int lane, byte[] frame, int epoch) {
        SimLink link = links[from][to];
        Station station = stations.get(to);
        if (pairs[lane][from][to].epoch == epoch && !link.cut && station.running()) {
            station.frame(from, lane, frame);
            return;
        }
        counts.add("frames dropped under way");
        if (!link.cut && station.running() && random.nextBoolean()) {
            counts.add("frames cut short by a reset");
            station.partial(lane, Arrays.copyOf(frame, random.nextInt(frame.length)));
        }
    }

    @Override
    public String toString() {
        return "cuts "
                + Arrays.toString(Arrays.stream(links)
                        .map(row -> Arrays.stream(row)
                                .map(link -> link.cut ? "x" : ".")
                                .toList())
                        .toArray());
    }
}
