package io.muster.node.groups;

import io.muster.Host;
import io.muster.Requests;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.RemoteCall;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.Capture;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.ReleasedState;
import io.muster.raft.Entry;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.SnapshotMark;
import io.muster.wire.Call;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives code that runs outside the event loop and the applier access to one group. Thread-safe. */
public class GroupAccess {
    private static final int PAGE_BYTES = 1 << 20;

    private final LocalGroup local;
    private final NodeAccess access;

    public GroupAccess(LocalGroup local, NodeAccess access) {
        this.local = local;
        this.access = access;
    }

    public LocalGroup local() {
        return local;
    }

    public NodeAccess access() {
        return access;
    }

    public NodePorts node() {
        return access.ports();
    }

    public Host host() {
        return access.host();
    }

    public Requests requests() {
        return access.requests();
    }

    public String name() {
        return local.handle().name();
    }

    public int id() {
        return local.driver().id();
    }

    public GroupStateMachine state() {
        return local.state();
    }

    /** Returns the name and the label of the active release, or null if the group cannot have releases. */
    public @Nullable String activeRelease() {
        return state() instanceof ReleasedState released ? released.describeActive() : null;
    }

    public long now() {
        return host().nanoTime();
    }

    public boolean leads() {
        return local.status().role() == Role.LEADER;
    }

    /** Returns the standing of a member, which may be this node. */
    public ReplicaStanding standingOf(long member) {
        return member == node().self() ? state().standing() : state().peers().of(member, now());
    }

    /** Returns the members that keep state, learners included. */
    public List<MemberInfo> holders(Membership members) {
        return members.members().stream()
                .filter(each -> keepsState(each.key(), MemberInfo.of(each)))
                .map(MemberInfo::of)
                .toList();
    }

    private boolean keepsState(long key, MemberInfo member) {
        return !node().peerAdmission().peerRegistry().witness(key, member);
    }

    /**
     * Returns the node keys of the other reachable members that keep state and whose standing matches, leader first.
     */
    public List<Long> peers(Predicate<ReplicaStanding> standing) {
        PublishedStatus seen = local.driver().published();
        long leader =
                seen.remote() == null ? seen.status().leader() : seen.remote().leader();
        return seen.members().members().stream()
                .filter(each -> keepsState(each.key(), MemberInfo.of(each)))
                .map(each -> each.key())
                .filter(key -> key != node().self() && node().alive(key) && standing.test(standingOf(key)))
                .sorted(Comparator.comparing((Long key) -> key != leader).thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Returns the node ids for the given node keys, omitting nodes that are not members. */
    public List<String> names(List<Long> keys) {
        Membership members = local.driver().published().members();
        return keys.stream()
                .map(members::member)
                .filter(Objects::nonNull)
                .map(member -> MemberInfo.of(member).id())
                .toList();
    }

    /** Returns the ids of the members to send a read to: those that serve, or else those that may do so soon. */
    public List<String> readers() {
        List<Long> serving = peers(ReplicaStanding::serves);
        return names(serving.isEmpty() ? peers(each -> !each.isStandby()) : serving);
    }

    /** Returns the id of the replica that answers in place of this one during a dispute, if it is reachable. */
    public List<String> answering() {
        long key = state().defersTo();
        return names(peers(each -> !each.isStandby()).contains(key) ? List.of(key) : List.of());
    }

    /** Runs a task on the event loop. Returns false if the loop's queue is full, which drops the task. */
    public boolean onLoop(Runnable task) {
        return access.loop().requests().offer(new LoopRequest.Run(task));
    }

    /** Runs a task on the applier, also while the group is stopped. Returns false if the node is stopping. */
    public boolean onApplier(Runnable task) {
        return access.loop().applier(id()).offer(new ApplyTask.Run(id(), state(), _ -> task.run()));
    }

    /** Returns whether the applier is in one of this group's writes. */
    public boolean isRunningWrite() {
        ApplyGate gate = state().gate();
        return gate != null && gate.running() != null;
    }

    /** See {@link ApplyGate#preempt}. */
    public boolean preemptWrite(Runnable task) {
        ApplyGate gate = state().gate();
        return gate != null && gate.preempt(task);
    }

    /** Tells the applier to go on, after restoring the snapshot {@code mark} if that is not null. */
    public void resume(@Nullable SnapshotMark mark, boolean saves) {
        access.loop().applier(id()).offer(new ApplyTask.Resume(id(), state(), mark, saves));
    }

    /** Sends an entry that no caller awaits to the leader. It may be lost, so the caller repeats it as needed. */
    public void propose(byte[] envelope) {
        Call.Propose call = RemoteCall.unanswered(id(), envelope);
        onLoop(() -> {
            long leader = local.status().leader();
            if (leader == node().self()) {
                local.driver().received(leader, call);
            } else if (leader != 0) {
                node().send(leader, call);
            }
        });
    }

    /** Reads the first page of a range of durable entries. The page is empty if the log no longer has them. */
    public CompletableFuture<List<Entry>> read(long first, long last) {
        CompletableFuture<List<Entry>> page = new CompletableFuture<>();
        boolean queued = onLoop(() -> local.driver()
                .log()
                .query(log -> page.complete(
                        log.groups().contains(id())
                                        && log.restored(id()).terms().base().index() < first
                                ? log.read(id(), first, last, PAGE_BYTES)
                                : List.of())));
        return queued ? page : CompletableFuture.completedFuture(List.of());
    }

    public @Nullable SnapshotMark newestSnapshot() {
        List<SnapshotMark> marks = access.snapshots().marks(id());
        return marks.isEmpty() ? null : marks.getFirst();
    }

    /** Returns the index of the newest stored snapshot, or 0. */
    public long snapshotIndex() {
        SnapshotMark mark = newestSnapshot();
        return mark == null ? 0 : mark.last().index();
    }

    /** Asks the applier for a snapshot of this replica. The future completes when the snapshot is stored or skipped. */
    public CompletableFuture<Boolean> takeSnapshot() {
        Capture capture = new Capture();
        capture.at(Capture.CURRENT);
        if (!onLoop(() -> local.driver().capture(capture))) {
            capture.miss();
        }
        return capture.stored().whenComplete((_, _) -> capture.release());
    }
}
