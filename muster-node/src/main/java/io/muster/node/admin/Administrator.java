package io.muster.node.admin;

import io.muster.Administration;
import io.muster.Backup;
import io.muster.Group;
import io.muster.Member;
import io.muster.MemberChange;
import io.muster.inspect.Erasure;
import io.muster.inspect.History;
import io.muster.inspect.ReplicaAccess;
import io.muster.node.backup.BackupCall;
import io.muster.node.backup.OnlineBackup;
import io.muster.node.backup.RemoteSnapshots;
import io.muster.node.components.NodeComponents;
import io.muster.node.events.EventHub;
import io.muster.node.release.ReleaseCommands;
import io.muster.node.resync.StateAdoption;
import io.muster.node.voiding.FailedWrites;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.ObjLongConsumer;

/** Implements {@link Administration} by passing each operation to the class that does it, on the caller's thread. */
public final class Administrator implements Administration, Erasure {
    private final NodeComponents parts;
    private final GroupRegistrar registrar;
    private final ShardMover mover;
    private final MembershipRequests members;
    private final RemoteSnapshots snapshots;
    private final OperationalEvents events;
    private final StateAdoption adoption;
    private final FailedWrites failedWrites;

    private final ReplicaAccess replicas;

    public Administrator(
            NodeComponents parts,
            MembershipRequests members,
            RemoteSnapshots snapshots,
            EventHub hub,
            History history,
            StateAdoption adoption,
            FailedWrites failedWrites) {
        this.replicas = new LocalReplicas(parts, history);
        this.mover = members.mover();
        this.adoption = adoption;
        this.failedWrites = failedWrites;
        this.members = members;
        this.snapshots = snapshots;
        this.parts = parts;
        this.registrar = new GroupRegistrar(parts);
        this.events = new OperationalEvents(parts, hub);
        parts.context().metrics().observe(events);
    }

    @Override
    public Group createGroup(String name, String kind, Duration timeout) {
        parts.requireMember();
        return registrar.create(name, kind, timeout);
    }

    @Override
    public Set<String> labels() {
        return parts.view().labels().own();
    }

    @Override
    public void setLabels(Collection<String> labels) {
        parts.view().labels().setOwn(Member.checkLabels(labels));
    }

    @Override
    public void snapshot(String group, Duration timeout) {
        new OnlineBackup(new BackupCall(parts, timeout), snapshots).snapshot(group);
    }

    @Override
    public void adoptState(String group, String id, Duration timeout) {
        parts.requireMember();
        adoption.adopt(group, id, timeout);
    }

    @Override
    public void voidWrite(String group, long index, Duration timeout) {
        parts.requireMember();
        failedWrites.voidWrite(group, index, timeout);
    }

    @Override
    public Optional<ReleaseStatus> release(String group) {
        parts.table().require(group);
        return parts.releases().status(group);
    }

    private ReleaseCommands releaseCommands(String group, Duration timeout) {
        parts.requireMember();
        parts.table().require(group);
        return parts.releases().commands(group, timeout);
    }

    @Override
    public void switchRelease(String group, Duration timeout) {
        releaseCommands(group, timeout).approve();
    }

    @Override
    public void acceptLoss(String group, Duration timeout) {
        releaseCommands(group, timeout).acceptLoss();
    }

    @Override
    public SortedMap<String, Long> forceRelease(String group, boolean dryRun, Duration timeout) {
        return releaseCommands(group, timeout).force(dryRun);
    }

    @Override
    public Backup backup(OutputStream out, Duration timeout) {
        return backup(out, "", timeout);
    }

    @Override
    public Backup backup(OutputStream out, String description, Duration timeout) {
        return new OnlineBackup(new BackupCall(parts, timeout), snapshots).write(out, description, members::backupId);
    }

    @Override
    public long compact(String group, Duration timeout) {
        BackupCall call = new BackupCall(parts, timeout);
        new OnlineBackup(call, snapshots).snapshot(group);
        return new ReplicaInspection(call, group).compact();
    }

    @Override
    public List<Holder> erase(Duration timeout, ObjLongConsumer<String> awaitVoters) {
        return new LocalErasure(new BackupCall(parts, timeout), snapshots, replicas.history(), awaitVoters).run();
    }

    @Override
    public LogPage log(String group, long from, int limit, Duration timeout) {
        return new ReplicaInspection(new BackupCall(parts, timeout), group).log(from, limit);
    }

    @Override
    public StateExcerpt state(String group, String prefix, int limit, Duration timeout) {
        return new ReplicaInspection(new BackupCall(parts, timeout), group).state(prefix, limit);
    }

    /** Returns the access to the replicas of this node. */
    public ReplicaAccess replicas() {
        return replicas;
    }

    @Override
    public void publishEvent(String name, Map<String, String> fields) {
        events.custom(name, fields);
    }

    @Override
    public void place(String group, Set<String> nodes, Duration timeout) {
        parts.requireMember();
        mover.place(group, nodes, timeout);
    }

    @Override
    public void deleteGroup(String name, Duration timeout) {
        parts.requireMember();
        registrar.delete(name, timeout);
    }

    @Override
    public void change(List<MemberChange> changes, Duration timeout) {
        members.change(changes, timeout);
    }

    @Override
    public void replace(String old, String id, String address, Duration timeout) {
        members.replace(old, id, address, timeout);
    }

    @Override
    public void transfer(String group, String id, Duration timeout) {
        members.transfer(group, id, timeout);
    }

    @Override
    public void stepDown(String group, Duration timeout) {
        members.stepDown(group, timeout);
    }
}
