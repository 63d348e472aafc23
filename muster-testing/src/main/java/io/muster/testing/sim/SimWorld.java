package io.muster.testing.sim;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.node.storage.GroupIds;
import io.muster.spi.CommandHandler;
import io.muster.testing.checker.Checkers;
import io.muster.testing.checker.CommittedLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The root object of one simulation, created from a seed. Two worlds with the same seed and scenario produce the same
 * events.
 */
@SuppressWarnings("EnumOrdinal") // The ordinal only indexes a private array and is never stored.
public final class SimWorld {
    private final SimOptions options;
    private final long seed;
    private final SplittableRandom root;
    private final SimScheduler scheduler;
    private final Counts counts = new Counts();
    private final long[] hits = new long[Failpoint.values().length];
    private final Trace trace;
    private final SimNetwork network;
    private final FaultAtlas atlas;
    private final List<SimGroup> groups = new ArrayList<>();
    private final List<SimNode> nodes = new ArrayList<>();
    private final long[] keys;
    // Parsed at the first start, because a node that a test configures itself needs none.
    private final Map<Integer, MusterConfig> configs = new TreeMap<>();
    private final Map<Integer, SimGroup> created = new TreeMap<>();
    // The generations that the catalog or a mark has begun, by group id and first term.
    private final Map<Integer, TreeMap<Long, SimGroup>> successors = new TreeMap<>();
    private boolean asksPeers;
    private Map<String, Supplier<CommandHandler>> kinds = Map.of();
    private final BlockingWrites blockingWrites = new BlockingWrites();
    private boolean comparesReplicas = Boolean.getBoolean("muster.sim.divergence");

    /** Off by default, because it would change what each seed of an application's tests does. */
    boolean skipsIdleTicks;

    private boolean calm;

    /** Creates the nodes without starting them. {@code states} creates their state machines at each start. */
    public SimWorld(long seed, SimOptions options, SimState.Factory states) {
        this.seed = seed;
        this.options = options;
        root = new SplittableRandom(seed);
        scheduler = new SimScheduler(root.split());
        trace = new Trace(options.nodes());
        keys = new long[options.nodes()];
        network = new SimNetwork(options.nodes(), scheduler, root.split(), counts, trace);
        atlas = new FaultAtlas(options.nodes(), counts);
        for (int i = 0; i < options.groups(); i++) {
            groups.add(new SimGroup(i == 0 ? MusterNode.DEFAULT_GROUP : "group-" + i));
        }
        for (int i = 0; i < options.nodes(); i++) {
            SimNode node = new SimNode(this, i, states);
            nodes.add(node);
            keys[i] = node.key();
            network.join(new SimPort(node));
            trace.name(node.key(), node.name());
        }
    }

    /** Returns the seed of this simulation. */
    public long seed() {
        return seed;
    }

    /** Returns a new, independent random source derived from the seed. */
    public SplittableRandom random() {
        return root.split();
    }

    /** Returns the cluster parameters. */
    public SimOptions options() {
        return options;
    }

    /** Returns the event scheduler. */
    public SimScheduler scheduler() {
        return scheduler;
    }

    /** Returns the counters of how often each kind of event, such as a lost frame, occurred in this simulation. */
    public Counts counts() {
        return counts;
    }

    /**
     * Adds the counters of the failpoints, the network and the nodes to {@link #counts}, and returns the totals. Call
     * this once, at the end of the simulation.
     */
    public Counts settle() {
        for (Failpoint place : Failpoint.values()) {
            counts.add(place.hits(), hits[place.ordinal()]);
            hits[place.ordinal()] = 0;
        }
        counts.add("frames sent", network.framesSent());
        nodes.forEach(SimNode::settle);
        return counts;
    }

    void hit(Failpoint place) {
        hits[place.ordinal()]++;
    }

    /** Returns the event trace. */
    public Trace trace() {
        return trace;
    }

    /** Adds a cluster-wide event to the failure report. */
    public void note(String what) {
        trace.network(scheduler.now(), what);
    }

    /** Adds an event of one node to the failure report. */
    public void note(SimNode node, String what) {
        trace.note(scheduler.now(), node.index(), what);
    }

    /** Returns the network. */
    public SimNetwork network() {
        return network;
    }

    /** Returns the control for writes that take virtual time or never return. */
    public BlockingWrites blockingWrites() {
        return blockingWrites;
    }

    /** Turns on the divergence detector of each node that starts from now on. */
    public void compareReplicas() {
        comparesReplicas = true;
    }

    boolean comparesReplicas() {
        return comparesReplicas;
    }

    /** Returns the record of damaged and wiped disks. */
    public FaultAtlas atlas() {
        return atlas;
    }

    /** Returns the Raft groups that the nodes declare at startup, excluding those created at run time. */
    public List<SimGroup> groups() {
        return groups;
    }

    /** Returns the longest log of the first group that any node has reported as committed. */
    public CommittedLog committed() {
        return groups.getFirst().committed();
    }

    /** Returns how many checks of invariants have run. */
    public long checks() {
        return groups.stream()
                .map(SimGroup::checkers)
                .mapToLong(Checkers::checks)
                .sum();
    }

    /**
     * Records that the fault injection phase is over. Each injected partition has a timer that restores all network
     * links. From now on these timers do nothing, so a node that the test isolates stays isolated.
     */
    public void calm() {
        calm = true;
    }

    /** Returns whether the fault phase has ended. */
    public boolean isCalm() {
        return calm;
    }

    /** Returns all nodes, ordered by index. */
    public List<SimNode> nodes() {
        return nodes;
    }

    /** Returns the node with the given zero-based index. */
    public SimNode node(int index) {
        return nodes.get(index);
    }

    /**
     * Advances simulated time with all nodes paused. Paused nodes process no ticks or heartbeats, so a long jump takes
     * no more real time than a short one.
     *
     * @param micros the amount of time
     */
    public void jump(long micros) {
        long end = scheduler.now() + micros;
        nodes.stream().filter(node -> node.node() != null).forEach(node -> node.pause(micros));
        scheduler.runUntil(end);
    }

    /** Returns the zero-based index of the node that Raft messages identify by the number {@code key}. */
    int indexOf(long key) {
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] == key) {
                return i;
            }
        }
        throw new IllegalArgumentException("no node has the key " + key);
    }

    /**
     * Sets the factories that create the state machines of Raft groups created at run time. The map key is the name of
     * the group type. Call this before any node starts.
     */
    public void kinds(Map<String, Supplier<CommandHandler>> factories) {
        kinds = Map.copyOf(factories);
    }

    Map<String, Supplier<CommandHandler>> kinds() {
        return kinds;
    }

    /**
     * Marks a node's replicas as not yet initialized, because the node is starting. Covers only the Raft groups that
     * were created at run time.
     */
    void starting(int node) {
        createdReplicas(node).forEach(SimReplica::starting);
    }

    /**
     * Returns a node's replicas of the Raft groups that were created at run time, including groups that have since been
     * deleted.
     */
    Stream<SimReplica> createdReplicas(int node) {
        return created.keySet().stream().map(node(node)::replica);
    }

    /** Makes a node without data ask its peers before it forms a cluster, as in production. By default it does not. */
    public void askPeersAtStart() {
        asksPeers = true;
    }

    /** Returns whether nodes ask their peers, in which case a test may also list the peers of each. */
    public boolean asksPeers() {
        return asksPeers;
    }

    /** Gives a group whose first entry has a later term its own checkers, which demand one such entry. */
    void begins(int id, long term) {
        successors.computeIfAbsent(id, _ -> new TreeMap<>()).computeIfAbsent(term, _ -> {
            SimGroup group = new SimGroup("group #" + Integer.toHexString(id) + " from term " + term);
            nodes.forEach(node -> group.join(new SimReplica(node, group)));
            return group;
        });
    }

    /** Returns the generation of a group to which a term belongs, or null for the first. */
    @Nullable
    SimGroup successor(int id, long term) {
        Map.Entry<Long, SimGroup> found =
                successors.containsKey(id) ? successors.get(id).floorEntry(term) : null;
        return found == null ? null : found.getValue();
    }

    /** Prepares the checkers of the static groups and the catalog for a disaster recovery. */
    void rewind() {
        groups.forEach(SimGroup::rewind);
        created(GroupIds.CATALOG).rewind();
        successors.values().forEach(generations -> generations.values().forEach(SimGroup::rewind));
    }

    /**
     * Returns the simulator's record of a Raft group that the cluster created at run time. The record is made when the
     * group id is first seen.
     */
    SimGroup created(int id) {
        return created.computeIfAbsent(id, _ -> {
            SimGroup group = new SimGroup("group #" + Integer.toHexString(id));
            nodes.forEach(node -> group.join(new SimReplica(node, group)));
            return group;
        });
    }

    /** Configures a node to join the cluster instead of bootstrapping it. */
    void joins(SimNode node) {
        configs.put(node.index(), SimConfig.of(options, node.name(), true));
    }

    MusterConfig config(SimNode node) {
        return configs.computeIfAbsent(node.index(), _ -> SimConfig.of(options, node.name(), false));
    }

    /** Adds the named Raft groups to the simulation and to all of its nodes. Groups that already exist are skipped. */
    void found(Collection<String> names) {
        List<String> known = groups.stream().map(SimGroup::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                SimGroup group = new SimGroup(name);
                groups.add(group);
                nodes.forEach(node -> node.join(group));
            }
        }
    }

    void logAs(@Nullable SimNode node) {
        SimLogging.logAs(node);
    }
}
