package io.muster.node.groups;

import io.muster.GroupException;
import io.muster.MusterConfig;
import io.muster.apply.entry.Envelope;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.NodeSessions;
import io.muster.node.client.GroupHandle;
import io.muster.node.client.GroupReads;
import io.muster.node.client.RunningGroupView;
import io.muster.node.client.StatusView;
import io.muster.node.client.Watches;
import io.muster.node.clock.TickClock;
import io.muster.node.loop.GroupContext;
import io.muster.node.loop.GroupDriver;
import io.muster.node.loop.NodeLoop;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.storage.GroupIds;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Membership;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.ReplicationLimits;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.spi.CommandHandler;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Creates the components of one group, before the event loop starts or on it.
 *
 * @param declared the number of static groups, without the catalog
 */
public record GroupFactory(
        NodeAccess node,
        StateFactory states,
        int declared,
        TickClock clock,
        CallLimiter admission,
        RandomGenerator random,
        StatusView view) {
    /** The factor by which a witness waits longer than other voters before it campaigns in the catalog. */
    private static final int WITNESS_PATIENCE = 3;

    private static final long SHARE_BYTES_MIN = 64 << 10;

    MusterConfig config() {
        return node.ports().config();
    }

    /**
     * Creates this node's components for one Raft group, including its state machine and replica. The caller must add
     * the group to the event loop.
     */
    public LocalGroup make(
            String name, int id, CommandHandler handler, Restored restored, GroupLifetime lifetime, Watches waiting) {
        NodeLoop loop = node.loop();
        NodeEnvironment environment = node.environment();
        AtomicReference<@Nullable GroupDriver> made = new AtomicReference<>();
        GroupStateMachine state = states.make(name, id, handler, restored, waiting, () -> {
            GroupDriver driver = made.get();
            return driver == null ? 0 : driver.published().status().leader();
        });
        ReplicaConfig replicaConfig = replicaConfig(id);
        GroupContext groupContext = new GroupContext(
                id,
                name,
                state,
                new NodeSessions(random),
                lifetime,
                id == GroupIds.CATALOG ? node.ports().ofCatalog() : node.ports(),
                environment);
        var start = new GroupDriver.Start(
                replicaConfig, restored, random.nextLong() >>> 2, clock.spreadTicks(id < 0 ? 0 : declared));
        GroupDriver driver =
                new GroupDriver(groupContext, start, node.events(), node.host().groupTimes(), loop);
        made.set(driver);
        if (!config().client() && driver.placement().placed()) {
            state.rememberInitial();
        }
        restore(id, state, restored.snapshot());
        CallLimiter slots = id == GroupIds.CATALOG ? admission.ofCatalog() : admission;
        GroupReads reads = new GroupReads(groupContext, driver.readLeases(), slots, loop.requests(), () -> {
            GroupException gone = driver.placement().holds()
                    ? lifetime.gone(null)
                    : driver.placement().notHere();
            return gone != null
                    ? gone
                    : node.health().localReadRefusal(driver.published().recovered());
        });
        var replica = new GroupHandle.LocalReplica(driver.proposals(), driver.placement()::holds, () -> {
            GroupException gone = lifetime.gone(null);
            if (gone != null) {
                throw gone;
            }
            return view.status(name, driver.published(), state, environment.nanoTime());
        });
        GroupHandle handle =
                new GroupHandle(groupContext, handler, slots, loop.requests(), reads, replica, node.host());
        waiting.setView(new RunningGroupView(driver, state, view, environment));
        return new LocalGroup(driver, state, handle, waiting);
    }

    /**
     * Queues a task that loads the stored snapshot, if there is one, into the state machine before any entry is
     * applied.
     */
    private void restore(int id, GroupStateMachine state, @Nullable SnapshotMark snapshot) {
        if (snapshot != null) {
            node.loop().applier(id).offer(new ApplyTask.Restore(id, state, snapshot));
        }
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
        // A witness has the catalog's state, and may have to give it to a voter that is behind. It then hands over.
        boolean keepsState = config().membership().witness() && group == GroupIds.CATALOG;
        return new ReplicaConfig(
                node.ports().self(),
                group,
                Membership.NONE,
                clock.timing(
                        config().timing(),
                        keepsState ? WITNESS_PATIENCE : config().leadership().patience()),
                node.environment().limits(limits),
                random.nextLong(),
                config().membership().witness() && !keepsState);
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
