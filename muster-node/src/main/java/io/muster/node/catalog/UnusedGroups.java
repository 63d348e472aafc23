package io.muster.node.catalog;

import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.log.LogStore;
import io.muster.node.groups.ClusterRecord;
import io.muster.node.groups.NodeAccess;
import io.muster.node.groups.StaticGroup;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.WitnessState;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.LogTask;
import io.muster.node.storage.NodeStorage;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.HardState;
import io.muster.raft.Membership;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The static groups that have data on this node, and that its build lacks.
 *
 * <p>Their data is kept for a rollback, and keeps the shared log from being truncated. It is deleted when the catalog
 * has retired its generation. Only the first term of the successor stays, which tells a later start to forget the
 * group's other files.
 */
public final class UnusedGroups {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final NodeAccess node;
    private final LogStore log;
    private final Map<Integer, StoredGroup> groups = new ConcurrentSkipListMap<>();
    private final Set<Integer> deleting = new HashSet<>();

    /** Finds the groups that are stored, but not among those that run. Must run before the log thread starts. */
    public UnusedGroups(NodeAccess node, NodeStorage storage, Collection<Integer> running) {
        this.node = node;
        this.log = storage.log();
        for (int id : log.groups()) {
            if (id > 0 && !running.contains(id)) {
                Restored found = log.restored(id);
                Membership first = found.configs().isEmpty()
                        ? Membership.NONE
                        : Membership.decode(found.configs().getFirst().payload());
                groups.put(
                        id,
                        StoredGroup.of(
                                id, found.hardState().term(), found.terms().lastIndex(), first));
            }
        }
        // A crash in a deletion can leave only snapshots.
        for (int id : storage.snapshots().groups()) {
            if (id > 0 && !running.contains(id) && log.restored(id).terms().lastIndex() == 0) {
                storage.snapshots()
                        .marks(id)
                        .forEach(mark ->
                                groups.put(id, new StoredGroup(id, mark.last().term(), StoredGroup.Stage.LED, 0)));
            }
        }
        List<Integer> retired = node.ports().config().storage().retired().stream()
                .map(GroupIds::idOf)
                .toList();
        long kept = groups.keySet().stream()
                .filter(id -> hasData(id) && !retired.contains(id))
                .count();
        if (kept > 0) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.GROUP_WITHOUT_BEANS + " the log holds " + kept
                            + " groups that no bean of this application is in. Nothing"
                            + " that was written after their last entries is ever deleted, until the disk is full:"
                            + " restore their beans, or name the groups in muster.groups.retired of all members");
        }
    }

    /** Returns what is stored of the groups. Thread-safe. */
    Collection<StoredGroup> stored() {
        return groups.values();
    }

    boolean hasData(int id) {
        StoredGroup group = groups.get(id);
        return group != null
                && group.stage() != StoredGroup.Stage.RETIRED
                && group.stage() != StoredGroup.Stage.UNKNOWN;
    }

    /** Begins to delete the generations that are over. Returns false if that must be repeated. */
    @ConfinedTo("loop")
    boolean follow(ClusterRecord cluster) {
        for (StoredGroup own : groups.values()) {
            StaticGroup listed = cluster.groups().get(own.id());
            if (listed != null
                    && hasData(own.id())
                    && Generation.compare(own.term(), listed.term()) < 0
                    && !deleting.contains(own.id())) {
                if (!delete(listed)) {
                    return false;
                }
                deleting.add(own.id());
            }
        }
        return true;
    }

    /** The snapshots go last, because a compacted log depends on them. */
    private boolean delete(StaticGroup group) {
        int id = group.id();
        Runnable emptyLog = () -> {
            log.forget(id);
            log.write(List.of(new Write.SaveHardState(id, 0, new HardState(group.term(), 0, 0))));
        };
        Runnable done = () -> {
            groups.put(id, new StoredGroup(id, group.term(), StoredGroup.Stage.RETIRED, 0));
            LOG.log(Level.INFO, "group ''{0}'' is retired; its data is deleted", group.name());
        };
        Runnable then = () -> node.loop().applier(id).offer(new ApplyTask.Forget(id, new WitnessState(""), done));
        return node.loop().log().offer(new LogTask.Change(emptyLog, then));
    }
}
