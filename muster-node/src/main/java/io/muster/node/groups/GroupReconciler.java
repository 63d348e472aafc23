package io.muster.node.groups;

import io.muster.ClusterEvent;
import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.GroupLifetime;
import io.muster.node.client.Watches;
import io.muster.node.clock.TickClock;
import io.muster.node.peer.MemberInfo;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.WitnessState;
import io.muster.node.storage.InitialEntries;
import io.muster.node.storage.LogTask;
import io.muster.node.storage.NodeStorage;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Status;
import io.muster.raft.Write;
import io.muster.spi.CommandHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the created groups of this node so that they match the {@link GroupCatalog}.
 *
 * <p>It compares the running groups with the catalog, so it does not matter whether a change arrives as an entry, with
 * a snapshot, or during downtime.
 */
@ConfinedTo("loop")
public final class GroupReconciler {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    /**
     * The maximum number of groups that are started in one pass. Groups start on the event loop, so starting too many
     * at once would delay Raft heartbeats.
     */
    private static final int BATCH = 64;

    /**
     * Tracks this node's replica of a group created at run time, from the opening of its log to the deletion of its
     * data.
     */
    private static final class CreatedGroup {
        private final String name;
        private final int id;
        private final String kind;
        private final GroupLifetime lifetime;
        /** The running group; null while it is being opened, or if it cannot run on this node. */
        private @Nullable LocalGroup localGroup;

        private boolean opened;
        private boolean ending;
        private boolean forgotten;
        /** The id of the newest configuration entry that this node has seen in the group. */
        private EntryId configured;

        private Payload members;
        /**
         * The earliest time at which this node may next tell the {@link GroupCatalog} that its replica of this group
         * has stopped. Used only after the group has been deleted.
         */
        private long reportAt;

        private CreatedGroup(String name, GroupCatalog.Listed entry) {
            this.name = name;
            this.id = entry.id();
            this.kind = entry.kind();
            this.lifetime = new GroupLifetime(name);
            this.configured = new EntryId(entry.index(), entry.term());
            this.members = Payload.wrap(entry.members());
        }

        private void saw(EntryId at, Payload configuration) {
            configured = at;
            members = configuration;
        }
    }

    /**
     * A group whose log has been read and which now waits to be started. If its state machine could not be created,
     * {@code handler} is null and {@code problem} says why.
     */
    private record Ready(CreatedGroup created, @Nullable CommandHandler handler, String problem, Restored restored) {}

    private final GroupFactory factory;
    private final NodeAccess node;
    private final GroupTable table;
    private final GroupCatalog catalog;
    private final LocalGroup catalogGroup;
    private final NodeStorage storage;
    private final Map<String, Supplier<CommandHandler>> kinds;
    private final TreeMap<Integer, CreatedGroup> createdGroups = new TreeMap<>();
    private final Queue<Ready> ready = new ConcurrentLinkedQueue<>();
    // The ids of the dynamically created groups whose data was found on disk at startup. The set is cleared at the
    // first comparison with the catalog, which deletes the data of the groups that no longer exist.
    private final Set<Integer> stored;
    private final long timeoutNanos;

    private boolean more;
    private long seen = -1;

    /** Creates a reconciler, which starts no group until {@link #tick} is called. */
    public GroupReconciler(
            GroupFactory factory, GroupTable table, NodeStorage storage, Map<String, Supplier<CommandHandler>> kinds) {
        this.factory = factory;
        this.node = factory.node();
        this.table = table;
        this.catalog = table.catalog();
        this.catalogGroup = table.catalogGroup();
        this.storage = storage;
        this.kinds = kinds;
        this.stored = new TreeSet<>(storage.log().groups());
        stored.addAll(storage.snapshots().groups());
        stored.removeIf(id -> id >= 0);
        this.timeoutNanos = factory.config().timing().electionTimeout().toNanos();
    }

    /**
     * Starts this node's replicas of newly created groups and stops those of deleted groups. Called on every tick, once
     * a quorum has confirmed the catalog. With a stale catalog this node could vote in a group that has ended.
     */
    public void tick(long now) {
        table.known();
        for (int i = ready.size(); i > 0; i--) {
            begin(Objects.requireNonNull(ready.poll()));
        }
        long version = catalog.version();
        if (version != seen || more) {
            seen = version;
            compare(now);
        }
        List<CreatedGroup> gone = new ArrayList<>();
        for (CreatedGroup created : createdGroups.values()) {
            if (created.ending && ended(created, now)) {
                gone.add(created);
            }
        }
        gone.forEach(created -> createdGroups.remove(created.id));
    }

    /** Returns whether each listed group has started on this node, or cannot run here. */
    public boolean isComplete() {
        return seen == catalog.version()
                && !more
                && createdGroups.values().stream().allMatch(created -> created.opened);
    }

    private void compare(long now) {
        more = false;
        Set<Integer> listed = new TreeSet<>();
        List<CreatedGroup> fresh = new ArrayList<>();
        Map<Integer, String> wanted = new TreeMap<>();
        for (Map.Entry<String, GroupCatalog.Listed> each : catalog.groups().entrySet()) {
            GroupCatalog.Listed entry = each.getValue();
            listed.add(entry.id());
            CreatedGroup created = createdGroups.get(entry.id());
            if (created == null && fresh.size() == BATCH) {
                more = true;
                continue;
            }
            if (created == null) {
                created = new CreatedGroup(each.getKey(), entry);
                createdGroups.put(entry.id(), created);
                fresh.add(created);
                if (!entry.deleted()) {
                    wanted.put(entry.id(), entry.kind());
                }
            }
            end(created, entry.deleted(), now);
        }
        createdGroups.values().forEach(created -> end(created, !listed.contains(created.id), now));
        stored.removeAll(listed);
        stored.forEach(this::forget);
        stored.clear();
        if (!fresh.isEmpty()) {
            node.environment().runFileTask("muster-groups", () -> open(fresh, wanted));
        }
    }

    private static void end(CreatedGroup created, boolean ends, long now) {
        if (ends && !created.ending) {
            created.ending = true;
            // Delay the report of the stop, because this node may have granted a lease just before it restarted.
            created.reportAt = now + TickClock.LEASE_PROMISE.toNanos();
        }
    }

    /**
     * Creates the state machine of each new group, which runs application code. Then asks the log thread to initialize
     * and read the groups' logs, after which the groups can start.
     */
    private void open(List<CreatedGroup> fresh, Map<Integer, String> wanted) {
        Map<Integer, CommandHandler> handlers = new TreeMap<>();
        Map<Integer, String> problems = new TreeMap<>();
        for (Map.Entry<Integer, String> each : wanted.entrySet()) {
            Supplier<CommandHandler> kind = kinds.get(each.getValue());
            if (kind == null) {
                problems.put(each.getKey(), "this build has no kind '" + each.getValue() + "', only " + kinds.keySet());
                continue;
            }
            try {
                CommandHandler made = kind.get();
                // Test digest() on this thread first, because a failure on the event loop would halt the node.
                long _ = made.digest();
                handlers.put(each.getKey(), made);
            } catch (Throwable e) {
                // No failure may keep the other groups of this batch from starting.
                LOG.log(Level.ERROR, "no state machine of kind '" + each.getValue() + "'", e);
                problems.put(each.getKey(), "no state machine of kind '" + each.getValue() + "' could be made: " + e);
            }
        }
        node.loop().log().offer(new LogTask.Open(() -> first(fresh, handlers), () -> {
            for (CreatedGroup created : fresh) {
                ready.add(new Ready(
                        created,
                        handlers.get(created.id),
                        problems.getOrDefault(created.id, ""),
                        storage.restored(created.id)));
            }
        }));
    }

    /**
     * Returns the log writes that store the initial configuration as entry 1 of each new group. All initial members of
     * a group write the same entry independently.
     *
     * <p>A group is skipped if this node joined later or has lost its data. The node then receives the entry from the
     * group's leader.
     */
    private List<Write> first(List<CreatedGroup> fresh, Map<Integer, CommandHandler> runs) {
        List<Write> batch = new ArrayList<>();
        for (CreatedGroup created : fresh) {
            Restored found = storage.restored(created.id);
            boolean unknown = found.terms().lastIndex() == 0 && found.snapshot() == null;
            if (runs.containsKey(created.id) && unknown && bootstraps(created)) {
                Entry entry = new Entry(1, 1, EntryKind.CONFIG, created.members);
                batch.addAll(InitialEntries.firstWrites(created.id, entry));
            }
        }
        return batch;
    }

    private boolean bootstraps(CreatedGroup created) {
        Membership.Member self =
                Membership.decode(created.members).member(node.ports().self());
        return self != null
                && node.ports()
                        .peerAdmission()
                        .bootstraps(created.id, MemberInfo.of(self).directoryId());
    }

    private void begin(Ready group) {
        CreatedGroup created = group.created;
        boolean taken = table.staticGroups().containsKey(created.name);
        if (!created.ending && !taken && table.all().containsKey(created.name)) {
            // Retries later: the previous group of this name is still stopping.
            ready.add(group);
            return;
        }
        created.opened = true;
        readConfiguration(created, group.restored);
        if (created.ending) {
            return;
        }
        String problem = taken ? "the application has a static group of that name" : group.problem;
        CommandHandler handler = group.handler;
        if (handler == null || taken) {
            LOG.log(
                    Level.ERROR,
                    () -> NodeCodes.NO_SUCH_GROUP + " group '" + created.name + "' does not run here: " + problem
                            + ". Until it does, or is deleted, it keeps the log of this node from shrinking");
            table.absent(created.name, created.id, problem);
            return;
        }
        Watches watches = new Watches(created.name, factory.config(), node.environment(), () -> "it begins");
        LocalGroup localGroup =
                factory.make(created.name, created.id, handler, group.restored, created.lifetime, watches);
        created.localGroup = localGroup;
        node.loop().add(localGroup.driver());
        table.add(created.name, localGroup);
        if (node.health().failure() != null) {
            // Close the watches here, because a concurrent node failure closed only those of the groups that existed
            // then.
            watches.close(node.health().refusal(null));
        }
        Status status = localGroup.driver().published().status();
        localGroup.meetPeers(node.ports());
        node.ports().membersChanged();
        node.events().publish(new ClusterEvent.GroupBegun(created.name, status.term(), self(), created.kind));
    }

    private String self() {
        return factory.config().node().id();
    }

    private static void readConfiguration(CreatedGroup created, Restored restored) {
        SnapshotMark snapshot = restored.snapshot();
        if (!restored.configs().isEmpty()) {
            Entry newest = restored.configs().getLast();
            created.saw(newest.id(), newest.payload());
        } else if (snapshot != null) {
            created.saw(snapshot.last(), snapshot.members());
        }
    }

    /**
     * Performs the next step in removing a deleted group: stopping its replica, reporting the stop to the cluster, or
     * deleting its data. Returns true once all steps are done and the group is gone from the replicated list of groups.
     */
    private boolean ended(CreatedGroup created, long now) {
        LocalGroup localGroup = created.localGroup;
        if (!created.opened) {
            return false;
        }
        if (localGroup != null && !created.lifetime.over()) {
            // The group stays for this iteration, so that queued calls are answered.
            created.lifetime.end();
            return false;
        }
        if (localGroup != null) {
            stop(created, localGroup);
            created.reportAt = now + TickClock.LEASE_PROMISE.toNanos();
        }
        GroupCatalog.Listed entry = catalog.groups().get(created.name);
        boolean listed = entry != null && entry.id() == created.id;
        if (entry != null && listed && !entry.left().contains(node.ports().self())) {
            if (created.reportAt - now <= 0) {
                created.reportAt = now + timeoutNanos;
                report(created);
            }
            return false;
        }
        if (!created.forgotten) {
            // The data is kept until the catalog has this node's report, which a restart must be able to repeat.
            created.forgotten = true;
            table.ended(created.name, created.id);
            forget(created.id);
        }
        return !listed;
    }

    private void report(CreatedGroup created) {
        GroupCatalog.Order order = new GroupCatalog.Left(
                created.name,
                created.id,
                node.ports().self(),
                created.configured.term(),
                created.configured.index(),
                created.members.toArray());
        // The result is ignored, because a lost report is repeated.
        var _ = catalogGroup.handle().writeAsync(order, Duration.ofNanos(timeoutNanos));
    }

    private void stop(CreatedGroup created, LocalGroup localGroup) {
        Status last = localGroup.driver().status();
        created.saw(localGroup.driver().configuration(), last.membership().encode());
        node.loop().remove(localGroup.driver());
        localGroup.driver().close(call -> GroupLifetime.deleted(created.name, call));
        table.remove(created.name);
        localGroup.watches().close(GroupLifetime.deleted(created.name, null));
        created.localGroup = null;
        node.ports().membersChanged();
        node.events().publish(new ClusterEvent.GroupDeleted(created.name, last.term(), self()));
    }

    /**
     * Deletes the log and then the snapshots of a group. In the opposite order, a crash could leave a compacted log
     * without the snapshot that it depends on.
     */
    private void forget(int id) {
        Runnable then = () -> node.loop().applier(id).offer(new ApplyTask.Forget(id, new WitnessState(""), null));
        node.loop().log().offer(new LogTask.Forget(id, then));
    }
}
