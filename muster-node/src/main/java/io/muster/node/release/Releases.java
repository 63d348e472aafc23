package io.muster.node.release;

import io.muster.Administration.ReleaseStatus;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codes.NodeCodes;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.peer.NodePorts;
import io.muster.node.remote.RemoteGroup;
import io.muster.node.state.OutcomeFile;
import io.muster.node.state.ReleaseTasks;
import io.muster.node.state.ReleasedState;
import io.muster.node.storage.NodeStorage;
import io.muster.node.telemetry.NodeLogger;
import io.muster.release.ReleaseKey;
import io.muster.spi.CommandHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates, starts and stops a {@code ReleaseAgent} for each group of this node that can switch between releases. */
public final class Releases {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int CHUNK_BYTES_MAX = 256 << 10;
    private static final int CHUNK_HEADER_BYTES = 128;

    private final Map<String, ReleaseAgent> agents = new TreeMap<>();
    private final NodeStorage storage;
    private final NodeAccess access;
    private final LongSupplier directoryId;
    private final OutlineFile outlines;
    private final ReleaseKey key;
    private final boolean durable;

    /** Prepares the agents. Must be called before the node's threads start. */
    public Releases(Map<String, LocalGroup> groups, NodeAccess access, NodeStorage storage, OutlineFile outlines) {
        NodePorts node = access.ports();
        this.storage = storage;
        this.access = access;
        this.directoryId = () -> node.peerAdmission().peerRegistry().directoryId(node.self());
        this.outlines = outlines;
        this.key = ReleaseKey.of(node.config());
        this.durable = node.config().storage().dataDirectory() != null;
        // Identifies this process. A node without storage has no incarnation, but has a new directory id at each start.
        long process = storage.metadata().metadata().incarnation()
                ^ storage.metadata().metadata().directoryId();
        groups.forEach((name, local) -> {
            if (local.state() instanceof ReleasedState state) {
                requireNameOfCode(name, state);
                int id = local.driver().id();
                ReleaseTasks tasks = new ReleaseTasks(
                        id, state, access.loop().applier(id), storage.snapshots(), chunkBytes(node.config()));
                OutcomeFile outcomes = new OutcomeFile(storage.files(), id);
                if (durable) {
                    state.recordIn(outcomes);
                }
                agents.put(name, connect(new ReleasedGroup(local, access, tasks, outcomes, key.enabled()), process));
            }
        });
        outlines.save();
        if (key.enabled() && !node.config().client()) {
            advise(groups, node.config());
        }
    }

    private void requireNameOfCode(String group, ReleasedState state) {
        String unreadable =
                key.enabled() && key.text().isEmpty() ? state.release().code().unreadable() : null;
        if (unreadable != null) {
            throw new DeploymentRejectedException(List.of(NodeCodes.RELEASES_NOT_IN_FORCE
                    + " muster.release cannot name the code of group " + group + ", because the class file of "
                    + unreadable + " cannot be read, or its archive cannot be listed."
                    + " Set the key to the version of your build"));
        }
    }

    /** Returns where a group's reads go while this node is on standby, or null if the group has no releases. */
    public @Nullable RemoteGroup asStandby(String group) {
        ReleaseAgent agent = agents.get(group);
        return agent == null ? null : new StandbyGroup(agent.group(), agent.health());
    }

    /**
     * Answers a peer's request about a group's releases. The caller has already read the operation and the group id.
     */
    public CompletableFuture<byte[]> answer(int id, Unpacker in) {
        return agents.values().stream()
                .filter(agent -> agent.group().id() == id)
                .findFirst()
                .map(agent -> ReleaseRequests.answer(agent, outlines, in))
                .orElseThrow(() -> new IllegalArgumentException("this node has no such group with releases"));
    }

    private static int chunkBytes(MusterConfig config) {
        return (int) Math.min(
                Math.min(CHUNK_BYTES_MAX, config.limits().inflightBytes() / 4),
                config.limits().commandSize() - CHUNK_HEADER_BYTES);
    }

    private ReleaseAgent connect(ReleasedGroup group, long process) {
        String migration =
                group.asksForReleases() || outlines.active(group.id()) != 0 ? null : ReleaseHealth.idleMigration(group);
        if (migration != null) {
            throw new DeploymentRejectedException(List.of(migration));
        }
        byte[] outline = outlines.get(group.id(), OutlineFile.LAST_BUILD);
        if (outline != null) {
            outlines.put(group.id(), group.own(), outline);
        }
        StopRecord record = StopRecord.recover(storage.files(), group, directoryId.getAsLong());
        ReleaseAgent agent = new ReleaseAgent(
                group, outlines, process, record, () -> access.health().isStopping() || access.hasEnded());
        group.state().observe(agent, group.node().self(), process);

        // Computes the release id now. That reads the application's files, which the event loop must never do.
        group.own();
        return agent;
    }

    private void advise(Map<String, LocalGroup> groups, MusterConfig config) {
        groups.forEach((name, local) -> {
            boolean ofApplication =
                    !name.startsWith("muster-") && !local.state().handler().equals(CommandHandler.NONE);
            if (ofApplication
                    && !agents.containsKey(name)
                    && !config.membership().witness()) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.RELEASES_NOT_IN_FORCE + " muster.release does not cover group " + name
                                + ", whose state machine has no"
                                + " codeVersion(): add one, or never change what its commands do");
            }
        });
    }

    /** Starts the agents that ask for releases. The others start when their log has a release entry. */
    public void start() {
        agents.values().stream()
                .filter(agent -> agent.group().asksForReleases())
                .forEach(ReleaseAgent::start);
    }

    /**
     * Proposes to abort each switch preparation that prevents this node's final snapshot. Returns false if there is
     * none.
     */
    public boolean endPreparations() {
        return agents.values().stream()
                        .filter(agent -> agent.group().view().runsActiveRelease() && agent.endPreparation())
                        .count()
                > 0;
    }

    /** Wakes the agents, so that they notice that the node is stopping and end. */
    public void stop() {
        agents.values().forEach(ReleaseAgent::wake);
        agents.values().forEach(agent -> agent.group().outcomes().close());
    }

    /**
     * Takes the final snapshots after the node's threads have ended. Gives up at the monotonic time {@code deadline}.
     */
    public void saveAtStop(long deadline) {
        for (ReleaseAgent agent : agents.values()) {
            if (durable
                    && (agent.group().asksForReleases() || agent.group().state().hasActiveRelease())) {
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
                    group, "it has no active release on this node. Remove muster.release=off, and call no witness");
        }
        return new ReleaseCommands(agent, timeout);
    }
}
