package io.muster.node.voiding;

import io.muster.apply.Envelope;
import io.muster.node.call.Request;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.MemberInfo;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.SnapshotMark;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One group whose writes can be voided, with the parts of the node that this needs. Thread-safe. */
record GuardedGroup(LocalGroup local, ApplyGate gate, FailedWrites.Node node, PromiseFile promises) {

    private static final int PAGE_BYTES = 1 << 20;

    String name() {
        return local.handle().name();
    }

    int id() {
        return local.driver().id();
    }

    GroupStateMachine state() {
        return local.state();
    }

    long now() {
        return node.host().nanoTime();
    }

    long self() {
        return node.ports().self();
    }

    boolean leads() {
        return local.status().role() == Role.LEADER;
    }

    /** Runs a task on the event loop, or drops it if the loop's queue is full. */
    void onLoop(Runnable task) {
        node.loop().requests().offer(new Request.Run(task));
    }

    /** Tells the applier to go on, after restoring the snapshot {@code mark} if that is not null. */
    void resume(@Nullable SnapshotMark mark, boolean saves) {
        node.loop().applier(id()).offer(new ApplyTask.Resume(id(), state(), mark, saves));
    }

    @Nullable
    SnapshotMark newestSnapshot() {
        List<SnapshotMark> marks = node.snapshots().marks(id());
        return marks.isEmpty() ? null : marks.getFirst();
    }

    long snapshotIndex() {
        SnapshotMark mark = newestSnapshot();
        return mark == null ? 0 : mark.last().index();
    }

    /** Promises durably never to make a write visible. Returns false if this process has made it visible. */
    boolean promise(EntryId write) {
        boolean promised = gate.promise(write);
        if (promised) {
            promises.add(new PromiseFile.Note(id(), write, true), snapshotIndex());
        }
        return promised;
    }

    /** Returns the members that keep state, learners included. */
    List<MemberInfo> holders(Membership members) {
        return members.members().stream()
                .filter(each -> !node.ports().peerAdmission().peerRegistry().witness(each.key(), MemberInfo.of(each)))
                .map(MemberInfo::of)
                .toList();
    }

    /** Reads the first page of a range of durable entries. The page is empty if the log no longer has them. */
    CompletableFuture<List<Entry>> read(long first, long last) {
        CompletableFuture<List<Entry>> page = new CompletableFuture<>();
        boolean queued = node.loop().requests().offer(new Request.Run(() -> local.driver()
                .log()
                .query(log -> page.complete(
                        log.groups().contains(id())
                                        && log.restored(id()).terms().base().index() < first
                                ? log.read(id(), first, last, PAGE_BYTES)
                                : List.of()))));
        return queued ? page : CompletableFuture.completedFuture(List.of());
    }

    /** Returns the name of an entry's write, or of its first one. */
    String describe(Entry entry) {
        try {
            return entry.kind() == EntryKind.COMMAND
                    ? state().handler()
                            .describe(
                                    Envelope.commands(entry.payload().toArray()).getFirst())
                    : "the entry";
        } catch (RuntimeException e) {
            return "a malformed command";
        }
    }
}
