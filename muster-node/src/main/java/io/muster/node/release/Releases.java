package io.muster.node.release;

import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus.Phase;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.Requests;
import io.muster.codec.Unpacker;
import io.muster.node.env.NodeHealth;
import io.muster.node.env.NodeLogger;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.ReleaseTasks;
import io.muster.node.state.ReleasedState;
import io.muster.node.storage.NodeStorage;
import io.muster.release.ReleaseKey;
import io.muster.release.ReleaseLedger;
import io.muster.spi.CommandHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Connects the groups of a node that can switch between releases to their agents, and starts and stops these. */
public final class Releases {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int CHUNK_BYTES_MAX = 256 << 10;
    private static final int CHUNK_HEADER_BYTES = 128;

    private final Map<String, ReleaseAgent> agents = new TreeMap<>();
    private final NodeStorage storage;
    private final NodeHealth health;
    private final LongSupplier directoryId;
    private final boolean enabled;
    private final boolean durable;

    /** Prepares the agents. Must be called before the node's threads start. */
    public Releases(
            Map<String, LocalGroup> groups,
            NodePorts node,
            NodeLoop loop,
            NodeStorage storage,
            Requests requests,
            Host host,
            NodeHealth health) {
        this.storage = storage;
        this.health = health;
        this.directoryId = () -> node.peerAdmission().peerRegistry().directoryId(node.self());
        this.enabled = ReleaseKey.of(node.config()).enabled();
        this.durable = node.config().storage().dataDirectory() != null;
        // A node without storage has no incarnation, but has a new directory id at each start.
        long process = storage.metadata().metadata().incarnation()
                ^ storage.metadata().metadata().directoryId();
        Map<Integer, ReleasedGroup> byId = new TreeMap<>();
        Map<Integer, LocalGroup> readable = new TreeMap<>();
        Map<Integer, TurnAgent> turns = new TreeMap<>();
        groups.forEach((name, local) -> {
            ClientGroup remote = new ClientGroup(local, node, requests, host, health);
            StandbyReads standby = null;
            if (!name.startsWith("muster-") && node.config().client()) {
                local.handle().reads().routeWith(new StandbyReads(remote, this::hasEnded));
            } else if (!name.startsWith("muster-") && !local.state().none()) {
                readable.put(local.driver().id(), local);
            }
            if (local.state() instanceof ReleasedState state) {
                int id = local.driver().id();
                ReleaseTasks tasks =
                        new ReleaseTasks(id, state, loop.applier(id), storage.snapshots(), chunkBytes(node.config()));
                ReleasedGroup group = new ReleasedGroup(local, tasks, node, loop, requests, host);
                byId.put(id, group);
                readable.put(id, local);
                ReleaseAgent agent = connect(group, process);
                agents.put(name, agent);
                standby = new StandbyReads(new StandbyGroup(group, agent.health()), this::hasEnded);
            }
            if (readable.containsKey(local.driver().id())) {
                TurnAgent agent = new TurnAgent(remote, loop);
                agent.connect();
                turns.put(local.driver().id(), agent);
                StandbyReads others = new StandbyReads(remote, this::hasEnded);
                local.handle().reads().routeWith(new TurnReads(local.state(), agent, others, standby));
            }
        });
        if (!readable.isEmpty()) {
            ReplicaReads reads = new ReplicaReads(host, node.config(), readable, loop);
            requests.serve(ReleaseRequests.TOPIC, new ReleaseRequests(byId, readable, reads, enabled)::answer);
            requests.serve(TurnPeers.TOPIC, request -> answerTurn(turns, new Unpacker(request)));
        }
        if (!node.config().client()) {
            advise(groups, node.config());
        }
    }

    private static CompletableFuture<byte[]> answerTurn(Map<Integer, TurnAgent> turns, Unpacker in) {
        TurnAgent agent = turns.get(in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE));
        return CompletableFuture.completedFuture(agent == null ? new byte[0] : agent.answer(in));
    }

    private static int chunkBytes(MusterConfig config) {
        return (int) Math.min(
                Math.min(CHUNK_BYTES_MAX, config.limits().inflightBytes() / 4),
                config.limits().commandSize() - CHUNK_HEADER_BYTES);
    }

    private ReleaseAgent connect(ReleasedGroup group, long process) {
        StopRecord record = StopRecord.recover(storage.files(), group, directoryId.getAsLong());
        ReleaseAgent agent = new ReleaseAgent(group, enabled, process, record, () -> health.isStopping() || hasEnded());
        group.state().observe(agent, group.node().self(), process);

        group.local().driver().coordinator().placement().avoid(key -> {
            ReleaseLedger ledger = group.view().ledger();
            return ledger.active() != 0 && ledger.releaseOf(key) != ledger.active();
        });
        if (enabled) {
            // Reads the class files here, so that the event loop never does.
            group.own();
        }
        return agent;
    }

    private boolean hasEnded() {
        return health.failure() != null || health.phase() == Phase.STOPPED;
    }

    private void advise(Map<String, LocalGroup> groups, MusterConfig config) {
        if (!enabled && !agents.isEmpty()) {
            LOG.log(Level.INFO, "set muster.release=auto, so that a deployment may change or delete a write");
        }
        groups.forEach((name, local) -> {
            boolean ofApplication =
                    !name.startsWith("muster-") && !local.state().handler().equals(CommandHandler.NONE);
            if (enabled
                    && ofApplication
                    && !agents.containsKey(name)
                    && !config.membership().witness()) {
                LOG.log(
                        Level.WARNING,
                        "MUSTER-0613 muster.release does not cover group " + name + ", whose state machine has no"
                                + " codeVersion(): add one, or never change what its commands do");
            }
        });
    }

    /** Starts the agents of a node with the key. The others start when their log has a release entry. */
    public void start() {
        if (enabled) {
            agents.values().forEach(ReleaseAgent::start);
        }
    }

    /** Ends the agents of a node that is stopping. */
    public void stop() {
        agents.values().forEach(ReleaseAgent::wake);
    }

    /** Saves the replicas of a node whose threads have ended, unless the monotonic time {@code deadline} passes. */
    public void saveAtStop(long deadline) {
        for (ReleaseAgent agent : agents.values()) {
            if (durable && (enabled || agent.group().state().hasActiveRelease())) {
                StopSnapshot.take(agent.group(), storage.files(), directoryId.getAsLong(), deadline);
            }
        }
    }

    public Optional<ReleaseStatus> status(String group) {
        return Optional.ofNullable(agents.get(group))
                .map(agent -> agent.health().status());
    }

    /** Begins an operator's command for a group. */
    public ReleaseCommands commands(String group, Duration timeout) {
        ReleaseAgent agent = agents.get(group);
        if (agent == null || !agent.group().state().hasActiveRelease()) {
            throw ReleaseCommands.refused(
                    group, "it has no active release on this node. Set muster.release=auto, and call no witness");
        }
        return new ReleaseCommands(agent, timeout);
    }
}
