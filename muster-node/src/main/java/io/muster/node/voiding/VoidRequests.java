package io.muster.node.voiding;

import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import io.muster.node.call.Request;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.Capture;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.ReleasedState;
import io.muster.node.state.SnapshotMarks;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the requests between nodes about one write. A request is a sequence of MessagePack values: the name
 * of the group, the step, the index, term and time of the write, and the directory id that the log has for the
 * receiver.
 */
final class VoidRequests {

    static final String TOPIC = "muster.void";

    /** What a member is asked to do. The names are sent. Each step but the last is answered with a {@link Standing}. */
    enum Step {
        ASK,
        /** Promises, if the member has failed and is certain. */
        PROMISE,
        /** Promises, unless this process has applied the write. */
        GIVE_UP,
        /** Gives up, and voids the write as leader without asking the others. */
        FORCE,
        /** Answers with the header of a snapshot that includes the index, or with nothing. */
        SNAPSHOT
    }

    private VoidRequests() {}

    static CompletableFuture<byte[]> send(
            GuardedGroup group, MemberInfo member, Step step, EntryId write, long millis, Duration timeout) {
        Packer out = new Packer();
        out.string(group.name());
        out.string(step.name());
        for (long number : new long[] {write.index(), write.term(), millis, member.directoryId()}) {
            out.integer(number);
        }
        FailedWrites.Node node = group.node();
        return node.host().system().withCallbacks(() -> node.requests()
                .send(member.id(), TOPIC, out.toByteArray(), timeout));
    }

    /** Answers a request whose group name has been read. */
    static CompletableFuture<byte[]> answer(GuardedGroup group, Unpacker in, FailedWrites owner) {
        Step step = Step.valueOf(in.string());
        EntryId write = new EntryId(in.integer(), in.integer());
        if (step == Step.SNAPSHOT) {
            return snapshot(group, write.index());
        }
        boolean ownsHistory = ownsHistory(group, in.integer(), in.integer(), owner.startedMillis());
        Standing.Kind kind = standing(group, write, ownsHistory);
        boolean promises = kind == Standing.Kind.PROMISED
                || (step == Step.PROMISE ? kind == Standing.Kind.FAILED : kind != Standing.Kind.VOIDED);
        // Promising again makes sure that the promise is durable before it is reported.
        if (step != Step.ASK && promises && group.promise(write)) {
            kind = Standing.Kind.PROMISED;
            owner.onPromise(group, write, step == Step.FORCE);
        } else if (step != Step.ASK) {
            kind = standing(group, write, ownsHistory);
        }
        Entry current = current(group.gate());
        long term = current != null && current.index() == write.index() ? current.term() : 0;
        return CompletableFuture.completedFuture(new Standing(kind, term).encode());
    }

    /** Returns whether this node still has the data with which it was a member when the write was appended. */
    private static boolean ownsHistory(GuardedGroup group, long millis, long directoryId, long startedMillis) {
        PeerAdmission admission = group.node().ports().peerAdmission();
        if (!admission.hasStorage()) {
            return millis >= startedMillis;
        }
        return !admission.identity().isQuarantined()
                && (directoryId == 0 ? !admission.wasQuarantined() : admission.bootstraps(group.id(), directoryId));
    }

    private static @Nullable Entry current(ApplyGate gate) {
        ApplyGate.Stop stop = gate.stop();
        return stop == null ? gate.running() : stop.entry();
    }

    private static Standing.Kind standing(GuardedGroup group, EntryId write, boolean ownsHistory) {
        ApplyGate gate = group.gate();
        if (gate.decision(write.index()) != null) {
            return Standing.Kind.VOIDED;
        }
        boolean standby = ReleasedState.isStandby(group.state());
        if (gate.isVisible(write.index())) {
            return standby || group.state().isDiverged() ? Standing.Kind.UNCERTAIN : Standing.Kind.APPLIED;
        }
        if (gate.isPromised(write)) {
            return Standing.Kind.PROMISED;
        }
        ApplyGate.Stop stop = gate.stop();
        if (stop == null
                ? standby && group.state().applied() >= write.index()
                : stop.entry().index() == write.index()) {
            return ownsHistory && gate.wasNeverVisible(write) ? Standing.Kind.FAILED : Standing.Kind.UNCERTAIN;
        }
        Entry running = gate.running();
        return running != null && running.index() == write.index() ? Standing.Kind.RUNNING : Standing.Kind.BEHIND;
    }

    private static CompletableFuture<byte[]> snapshot(GuardedGroup group, long least) {
        GroupStateMachine state = group.state();
        if (state.isDirty() || state.isDiverged() || state.applied() < least) {
            return CompletableFuture.completedFuture(new byte[0]);
        }
        if (group.snapshotIndex() >= least) {
            return CompletableFuture.completedFuture(header(group));
        }
        Capture capture = new Capture();
        capture.at(Capture.CURRENT);
        if (!group.node().loop().requests().offer(new Request.Run(() -> group.local()
                .driver()
                .capture(capture)))) {
            capture.miss();
        }
        return capture.stored()
                .whenComplete((stored, failure) -> capture.release())
                .thenApply(stored -> header(group));
    }

    private static byte[] header(GuardedGroup group) {
        return SnapshotMarks.encode(group.newestSnapshot());
    }

    /** Returns the header in the answer to {@link Step#SNAPSHOT}, or null if it has none. */
    static @Nullable SnapshotMark mark(byte[] answer) {
        return SnapshotMarks.decode(answer);
    }
}
