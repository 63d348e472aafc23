package io.muster.node.groups;

import io.muster.GroupException;
import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.apply.Envelope;
import io.muster.apply.ReplicatedState;
import io.muster.config.RuntimeKeys;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.NodeSessions;
import io.muster.node.client.GroupHandle;
import io.muster.node.client.GroupReads;
import io.muster.node.client.RunningGroupView;
import io.muster.node.client.StatusView;
import io.muster.node.client.Watches;
import io.muster.node.clock.TickClock;
import io.muster.node.divergence.BuildsFile;
import io.muster.node.divergence.DiscardedValues;
import io.muster.node.divergence.DivergenceContext;
import io.muster.node.divergence.ReplicaBuilds;
import io.muster.node.events.EventHub;
import io.muster.node.loop.GroupContext;
import io.muster.node.loop.GroupDriver;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.ReleasedState;
import io.muster.node.state.WitnessState;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.KeptSnapshots;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.ReplicationLimits;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseKey;
import io.muster.spi.CommandHandler;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Creates the components of one group, before the event loop starts or on it.
 *
 * @param declared the number of static groups
 */
public record GroupFactory(
        int declared,
        TickClock clock,
        CallLimiter admission,
        EventHub events,
        NodeEnvironment environment,
        RandomGenerator random,
        NodeHealth health,
        NodePorts node,
        NodeLoop loop,
        StatusView view,
        BuildsFile builds,
        KeptSnapshots kept,
        ApplyGate.Recovery recovery,
        NodeHost host) {
    private static final long SHARE_BYTES_MIN = 64 << 10;

    MusterConfig config() {
        return node.config();
    }

    /**
     * Creates this node's components for one Raft group, including its state machine and replica. The caller must add
     * the group to the event loop.
     */
    public LocalGroup make(
            String name, int id, CommandHandler handler, Restored restored, GroupLifetime lifetime, Watches waiting) {
        // A witness keeps the catalog's state, because it must know which groups exist.
        boolean stateless = config().membership().witness() && !name.equals(GroupIds.CATALOG_NAME);
        String unique = id < 0 ? name + ReplicatedState.SUFFIX + Integer.toHexString(id) : name;
        GroupStateMachine state =
                stateless ? new WitnessState(name) : replicaState(unique, id, handler, waiting, restored);
        if (!stateless && !config().client()) {
            open(name, id, state, restored.terms().last());
        }
        AtomicReference<@Nullable GroupDriver> made = new AtomicReference<>();
        if (!stateless && !config().client() && environment.comparesReplicas()) {
            state.compareWithPeers(divergenceContext(name, id, handler, restored, made));
        }
        traceApplies(name, state, restored.terms().lastIndex());
        GroupContext groupContext = new GroupContext(
                id,
                name,
                replicaConfig(id),
                restored,
                state,
                new NodeSessions(random),
                events,
                node,
                environment,
                random.nextLong() >>> 2,
                lifetime,
                clock.spreadTicks(id < 0 ? 0 : declared),
                host.groupTimes());
        GroupDriver driver = new GroupDriver(groupContext, loop);
        made.set(driver);
        if (!config().client() && driver.placement().placed()) {
            state.rememberInitial();
        }
        restore(id, state, restored.snapshot());
        GroupReads reads = new GroupReads(groupContext, driver.readLeases(), admission, loop.requests(), () -> {
            GroupException gone = driver.placement().holds()
                    ? lifetime.gone(null)
                    : driver.placement().notHere();
            return gone != null
                    ? gone
                    : health.localReadRefusal(driver.published().recovered());
        });
        var replica = new GroupHandle.LocalReplica(driver.proposals(), driver.placement()::holds, () -> {
            GroupException gone = lifetime.gone(null);
            if (gone != null) {
                throw gone;
            }
            return view.status(name, driver.published(), state, environment.nanoTime());
        });
        GroupHandle handle = new GroupHandle(groupContext, handler, admission, loop.requests(), reads, replica, host);
        waiting.setView(new RunningGroupView(driver, state, view, environment));
        return new LocalGroup(driver, state, handle, waiting);
    }

    private void traceApplies(String name, GroupStateMachine state, long replayed) {
        state.tracer()
                .traceWith(entry -> entry.index() <= replayed
                        ? null
                        : node.metrics().telemetry().startWrite("muster.apply", name, entry));
    }

    /** Tells the handler where the stored log ends, and gives an application group its {@code ApplyGate}. */
    private void open(String name, int id, GroupStateMachine state, EntryId stored) {
        CommandHandler handler = state.handler();
        handler.opened(stored.index(), stored.term());
        if (!name.startsWith("muster-")
                && (ApplicationBuild.of(handler) != null || ApplicationCode.of(handler) != null)) {
            boolean unlimited = config().preset() == Preset.DEVELOPMENT;
            state.guardWith(ApplyGate.open(
                    stored,
                    handler,
                    environment::nanoTime,
                    config().get(RuntimeKeys.APPLY_TIMEOUT)
                            .orElse(unlimited ? null : config().health().stuckAfter()),
                    gate -> recovery.open(name, id, gate)));
        }
    }

    private GroupStateMachine replicaState(
            String name, int id, CommandHandler handler, Watches waiting, Restored restored) {
        ApplicationCode code = id > 0 && !config().client() ? ApplicationCode.of(handler) : null;
        if (code == null) {
            return new GroupStateMachine(name, handler, waiting.notices());
        }
        LocalRelease release = new LocalRelease(code, ReleaseKey.of(config()).text(), environment::nanoTime);
        return new ReleasedState(
                name, handler, waiting.notices(), release, restored.terms().last());
    }

    /**
     * Queues a task that loads the stored snapshot, if there is one, into the state machine before any entry is
     * applied.
     */
    private void restore(int id, GroupStateMachine state, @Nullable SnapshotMark snapshot) {
        if (snapshot != null) {
            loop.applier(id).offer(new ApplyTask.Restore(id, state, snapshot));
        }
    }

    private DivergenceContext divergenceContext(
            String name,
            int id,
            CommandHandler handler,
            Restored restored,
            AtomicReference<@Nullable GroupDriver> driver) {
        return new DivergenceContext(
                name,
                config(),
                (peer, payload) -> loop.events().offer(new LoopEvent.ToPeer(id, peer, payload)),
                events,
                node.metrics(),
                environment::nanoTime,
                environment::stopwatch,
                () -> {
                    GroupDriver made = driver.get();
                    return made == null ? 0 : made.published().status().leader();
                },
                history(id, handler, restored),
                ApplicationBuild.of(handler) == null ? null : new DiscardedValues(name, id, kept),
                task -> host.system().start("muster-digest", task));
    }

    private ReplicaBuilds history(int id, CommandHandler handler, Restored restored) {
        ApplicationBuild build = ApplicationBuild.of(handler);
        if (build == null) {
            return ReplicaBuilds.none();
        }
        SnapshotMark snapshot = restored.snapshot();
        return builds.of(id)
                .start(
                        build.fingerprint().getAsLong(),
                        snapshot == null ? 0 : snapshot.last().index(),
                        restored.terms().lastIndex());
    }

    private ReplicaConfig replicaConfig(int group) {
        ReplicationLimits standard = ReplicationLimits.DEFAULT;
        long heap = Runtime.getRuntime().maxMemory() / 20;
        int groups = group < 0 ? config().limits().groups() : declared;
        ReplicationLimits limits = new ReplicationLimits(
                standard.appendBytes(),
                config().replication().maxInflight(),
                config().replication().maxBytes(),
                config().limits().inflightBytes(),
                share(standard.applyBytes(), heap, groups),
                share(standard.tailBytes(), heap, groups),
                config().limits().commandSize() + Envelope.OVERHEAD_MAX,
                config().limits().queue());
        return new ReplicaConfig(
                node.self(),
                group,
                Membership.NONE,
                clock.timing(config().timing(), config().leadership().patience()),
                environment.limits(limits),
                random.nextLong(),
                config().membership().witness());
    }

    /**
     * Returns how many bytes of log entries one group may keep in memory. The node's {@code budget} is divided equally
     * among the groups, raised to a fixed minimum, and capped at the default limit {@code standard}. Entries that do
     * not fit are read back from disk.
     */
    public static long share(long standard, long budget, int groups) {
        return Math.min(standard, Math.max(SHARE_BYTES_MIN, budget / groups));
    }
}
