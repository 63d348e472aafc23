package io.muster.testing.sim;

import io.muster.raft.Effect;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The event trace: a hash over all events, which must be equal for two runs of a seed, and the last events of each node
 * for failure reports. Events are converted to text only for a report.
 */
public final class Trace {
    private static final int OF_EACH = 10;
    // The number of events kept per node, which must be a power of two.
    private static final int KEPT =
            2 * Integer.highestOneBit(Math.max(500, Integer.getInteger("muster.sim.shown", 150)));

    private static final class Ring {
        private final long[] times = new long[KEPT];
        private final long[] numbers = new long[KEPT];
        private final @Nullable Object[] events = new Object[KEPT];
        private int count;
    }

    private record Line(long time, long number, int node, String text) {}

    /** Observes the events recorded while a fault is injected. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Receives one trace event. {@code who} is a node name or {@code "network"}, and {@code what} describes the
         * event. {@code what} is an empty string if the call only reports that a fault has selected the node as its
         * target.
         */
        void heard(String who, Object what);
    }

    // The ring buffers of recent events: one per node, followed by one for the network and the faults.
    private final Ring[] rings;
    private final Map<Long, String> names = new TreeMap<>();
    private long number;
    private long hash = 0x2545F4914F6CDD1DL;
    private @Nullable Listener listener;

    /** Creates an empty trace for the given number of nodes. */
    public Trace(int nodes) {
        rings = new Ring[nodes + 1];
        for (int i = 0; i <= nodes; i++) {
            rings[i] = new Ring();
        }
    }

    /** Sets the name, such as {@code n1}, that reports show in place of the numeric node identifier {@code key}. */
    public void name(long key, String name) {
        names.put(key, name);
    }

    /**
     * Mixes a value into the hash that shows whether two runs of a seed behaved identically. The value must therefore
     * be the same in every run of that seed.
     */
    public void mix(long fact) {
        hash = (Long.rotateLeft(hash, 23) ^ fact) * 0x9E3779B97F4A7C15L;
    }

    /**
     * Mixes the type of an input that a replica has handled, and the replica's resulting status, into the trace hash.
     * That hash shows whether two runs of a seed behaved identically.
     */
    void step(long now, int node, Input input, Status status) {
        mix(now << 8 ^ (long) node << 4 ^ numberOf(input));
        mix(status.term() << 40 ^ status.commit() << 20 ^ status.last() << 2 ^ numberOf(status.role()));
        mix(status.applied() << 32 ^ status.durable());
    }

    private static int numberOf(Role role) {
        return switch (role) {
            case FOLLOWER -> 0;
            case CANDIDATE -> 1;
            case LEADER -> 2;
            case LEARNER -> 3;
            case WITNESS -> 4;
        };
    }

    private static int numberOf(Input input) {
        return switch (input) {
            case Input.Tick _ -> 1;
            case Input.Received _ -> 2;
            case Input.Proposed _ -> 3;
            case Input.ReadAsked _ -> 4;
            case Input.Persisted _ -> 5;
            case Input.Fetched _ -> 6;
            case Input.Applied _ -> 7;
            case Input.PeerUnreachable _ -> 8;
            case Input.PeerReachable _ -> 9;
            case Input.MembershipAsked _ -> 10;
            case Input.TransferAsked _ -> 11;
            case Input.SnapshotTaken _ -> 12;
            case Input.SnapshotFetched _ -> 13;
            case Input.PeerSilent _ -> 14;
            case Input.StoodStill _ -> 15;
            case Input.Disowned _ -> 16;
            case Input.PauseAnnounced _ -> 17;
        };
    }

    /** Returns the hash of all events so far. */
    public long hash() {
        return hash ^ hash >>> 29;
    }

    /**
     * Adds an event to the node's recent events, which are printed if the simulation fails. The event is an input or
     * output of a Raft replica, or a text. {@code node} is the index of the node.
     */
    public void note(long time, int node, Object event) {
        Ring ring = rings[node];
        int at = ring.count++ & (KEPT - 1);
        ring.times[at] = time;
        ring.numbers[at] = number++;
        ring.events[at] = event;
        Listener present = listener;
        if (present != null && !(event instanceof Input || event instanceof Effect)) {
            present.heard(heading(node), event);
        }
    }

    /** Adds an event to the recent network events, which are printed if the simulation fails. */
    void network(long time, Object event) {
        note(time, rings.length - 1, event);
    }

    /**
     * Tells the trace listener, if there is one, that the fault being injected targets the node with the given index.
     * Nothing is added to the trace.
     */
    public void mention(int node) {
        Listener present = listener;
        if (present != null) {
            present.heard(heading(node), "");
        }
    }

    /**
     * Sets the listener that is notified of trace events while a fault is being injected. Null removes the listener.
     */
    public void listen(@Nullable Listener next) {
        listener = next;
    }

    private String heading(int column) {
        return column == rings.length - 1 ? "network" : "n" + (column + 1);
    }

    /**
     * Returns a table of the last events in time order, with a column per node and one for the network and the faults.
     *
     * @param lines how many of the most recent events to show; the last few events of each node are shown even if they
     *     are older
     */
    public String columns(int lines) {
        List<Line> all = new ArrayList<>();
        for (int node = 0; node < rings.length; node++) {
            Ring ring = rings[node];
            for (int i = 0; i < Math.min(KEPT, ring.count); i++) {
                Object event = ring.events[i];
                if (event != null) {
                    all.add(new Line(ring.times[i], ring.numbers[i], node, text(event)));
                }
            }
        }
        all.sort(Comparator.comparingLong(Line::number));
        int width = Math.clamp(150 / (rings.length - 1), 24, 60);
        StringBuilder table = new StringBuilder(String.format("%12s", "ms"));
        for (int node = 0; node < rings.length; node++) {
            table.append(String.format(" | %-" + width + "s", heading(node)));
        }
        int[] left = new int[rings.length];
        all.forEach(line -> left[line.node]++);
        int from = all.size() - lines;
        for (int i = 0; i < all.size(); i++) {
            Line line = all.get(i);
            left[line.node]--;
            if (i < from && left[line.node] >= OF_EACH) {
                continue;
            }
            table.append(String.format("%n%12.3f", line.time / 1_000.0));
            table.append((" | " + " ".repeat(width)).repeat(line.node))
                    .append(" | ")
                    .append(named(line.text));
        }
        return table.toString();
    }

    /** Returns the text with each numeric node identifier replaced by the node's name, such as {@code n1}. */
    public String named(String text) {
        String shown = text;
        for (Map.Entry<Long, String> name : names.entrySet()) {
            shown = shown.replace(name.getKey().toString(), name.getValue());
        }
        return shown;
    }

    private static String text(Object event) {
        return switch (event) {
            case Input.Received received -> "< " + text(received.message());
            case Input.Proposed proposed -> "< propose " + proposed.proposals().size();
            case Input.Fetched fetched ->
                "< fetched " + fetched.entries().getFirst().id() + " x"
                        + fetched.entries().size();
            case Input input -> "< " + input;
            case Effect.Send send -> "> " + text(send.message());
            case Write.Append append ->
                "  write " + append.sequence() + ": "
                        + append.entries().getFirst().id() + " x"
                        + append.entries().size();
            case Effect.Apply apply -> "  apply to " + apply.entries().getLast().id();
            case Effect effect -> "  " + effect;
            default -> "# " + event;
        };
    }

    private static String text(Message message) {
        if (message instanceof Message.Append append) {
            return "Append " + append.from() + ">" + append.to() + " t" + append.term() + " r" + append.request()
                    + " prev " + append.prev().index() + ":" + append.prev().term() + " commit " + append.commit()
                    + " x"
                    + append.entries().size();
        }
        return message.toString();
    }
}
