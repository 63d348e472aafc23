package io.muster.node.release;

import io.muster.Host;
import io.muster.Requests;
import io.muster.apply.Envelope;
import io.muster.node.call.RemoteCall;
import io.muster.node.call.Request;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.Capture;
import io.muster.node.state.ReleaseTasks;
import io.muster.node.state.ReleaseView;
import io.muster.node.state.ReleasedState;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.SnapshotMark;
import io.muster.release.ReleaseEntry;
import io.muster.wire.Call;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One group that can switch between releases, with the parts of the node that a switch needs. Thread-safe. */
record ReleasedGroup(
        LocalGroup local, ReleaseTasks tasks, NodePorts node, NodeLoop loop, Requests requests, Host host) {

    String name() {
        return local.handle().name();
    }

    int id() {
        return tasks.group();
    }

    ReleasedState state() {
        return tasks.state();
    }

    ReleaseView view() {
        return state().view();
    }

    /** Returns the release that this node runs. */
    long own() {
        return state().release().id();
    }

    long now() {
        return host.nanoTime();
    }

    boolean leads() {
        return local.status().role() == Role.LEADER;
    }

    /** Runs a task on the event loop, or drops it if the loop's queue is full. */
    void onLoop(Runnable task) {
        loop.requests().offer(new Request.Run(task));
    }

    /** Sends an entry to the leader. It may be lost, so the caller repeats it until the log shows it. */
    void propose(ReleaseEntry entry) {
        Call.Propose call = RemoteCall.unanswered(id(), Envelope.release(entry));
        onLoop(() -> {
            long leader = local.status().leader();
            if (leader == node.self()) {
                local.driver().received(leader, call);
            } else if (leader != 0) {
                node.send(leader, call);
            }
        });
    }

    /** Returns the members that keep state, learners included. */
    List<Long> holders(ReleaseView view) {
        return view.members().members().stream()
                .filter(member -> !node.peerAdmission().peerRegistry().witness(member.key(), MemberInfo.of(member)))
                .map(Membership.Member::key)
                .toList();
    }

    /** Returns the release that should be active. */
    long desired(ReleaseView view) {
        return view.ledger()
                .desired(holders(view).stream()
                        .filter(view.members().electorate().voters()::contains)
                        .toList());
    }

    /** Returns the other reachable members that run the active release, the leader first. */
    List<Long> replicas(ReleaseView view) {
        long leader = local.status().leader();
        return holders(view).stream()
                .filter(key -> key != node.self() && node.alive(key))
                .filter(key -> view.ledger().releaseOf(key) == view.ledger().active())
                .sorted(Comparator.comparing((Long key) -> key != leader).thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    static String nameOf(ReleaseView view, long key) {
        Membership.Member member = view.members().member(key);
        return member == null
                ? "#" + Long.toHexString(key)
                : MemberInfo.of(member).id();
    }

    @Nullable
    SnapshotMark newestSnapshot() {
        List<SnapshotMark> marks = tasks.store().marks(id());
        return marks.isEmpty() ? null : marks.getFirst();
    }

    long snapshotIndex() {
        SnapshotMark mark = newestSnapshot();
        return mark == null ? 0 : mark.last().index();
    }

    /** Asks the applier for a snapshot of this replica. The future completes when that is stored or was left out. */
    CompletableFuture<Boolean> takeSnapshot() {
        Capture capture = new Capture();
        capture.at(Capture.CURRENT);
        if (!loop.requests().offer(new Request.Run(() -> local.driver().capture(capture)))) {
            capture.miss();
        }
        return capture.stored().whenComplete((stored, failure) -> capture.release());
    }
}
