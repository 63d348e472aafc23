package io.muster.node.voiding;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.groups.GroupAccess;
import io.muster.node.loop.VoidProposer;
import io.muster.node.peer.MemberInfo;
import io.muster.node.resync.Comparisons;
import io.muster.node.resync.Resync;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ApplyGate;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the requests between nodes about one write. A request is a sequence of MessagePack values: the name
 * of the group, the step, the index, term and time of the write, and the directory id that the log has for the
 * receiver. {@link Step#APPEND} adds the rest of a {@link VoidProposer.Proposal}.
 */
final class VoidRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The requests to a member. They are sent by name. The first five are answered with a {@link WriteState}. */
    enum Step {
        ASK,
        /** End the write if it is running, without any promise. */
        ABANDON,
        /** Promise never to make the write visible, if the member has failed at it and certainly never applied it. */
        PROMISE,
        /** Promise never to make the write visible, unless this process has applied it. */
        GIVE_UP,
        /** Like {@code GIVE_UP}, and then have the write voided without asking the other members. */
        FORCE,
        /** Append the entry that voids the write, if the member leads. */
        APPEND,
        /** See {@link Resync}. */
        SNAPSHOT,
        /** See {@link Comparisons}. */
        COMPARE
    }

    private VoidRequests() {}

    static CompletableFuture<byte[]> send(
            GuardedGroup group, MemberInfo member, Step step, EntryId write, long millis) {
        return send(group, member.id(), request(group, step, write, millis, member.directoryId()));
    }

    private static Packer request(GuardedGroup group, Step step, EntryId write, long millis, long directoryId) {
        Packer out = new Packer();
        out.string(group.name());
        out.string(step.name());
        for (long number : new long[] {write.index(), write.term(), millis, directoryId}) {
            out.integer(number);
        }
        return out;
    }

    private static CompletableFuture<byte[]> send(GuardedGroup group, String node, Packer request) {
        return group.host()
                .system()
                .withCallbacks(() -> group.requests().send(node, Resync.TOPIC, request.toByteArray(), TIMEOUT));
    }

    /** Passes a proposal to the leader. Only the leader's own proposals can excuse members from promising. */
    static void propose(GuardedGroup group, VoidProposer.Proposal proposal) {
        if (group.leads() || !proposal.excused().isEmpty()) {
            group.onLoop(() -> group.local().driver().voids().propose(proposal));
            return;
        }
        Packer out = request(group, Step.APPEND, proposal.write(), 0, 0);
        out.binary(proposal.envelope().toArray());
        out.integer(proposal.read().index());
        out.integer(proposal.read().term());
        out.integer(proposal.configuration());
        for (String leader : group.names(List.of(group.local().status().leader()))) {
            var _ = send(group, leader, out);
        }
    }

    /**
     * Answers a request whose group name has been read.
     *
     * @param guarded the group, or null if it has no gate on this node
     */
    static CompletableFuture<byte[]> answer(
            GroupAccess group, @Nullable GuardedGroup guarded, Unpacker in, FailedWrites owner) {
        Step step = Step.valueOf(in.string());
        EntryId write = new EntryId(in.integer(), in.integer());
        long millis = in.integer();
        long directoryId = in.integer();
        if (step == Step.SNAPSHOT) {
            return Resync.answer(group, write.index());
        }
        if (step == Step.COMPARE) {
            return CompletableFuture.completedFuture(Comparisons.answer(group, write.index()));
        }
        WriteState answer = new WriteState(WriteState.Kind.BEHIND, 0);
        if (step == Step.APPEND) {
            VoidProposer.Proposal proposal = new VoidProposer.Proposal(
                    write, Payload.wrap(in.binary()), new EntryId(in.integer(), in.integer()), in.integer(), List.of());
            group.onLoop(() -> group.local().driver().voids().propose(proposal));
        } else if (guarded != null) {
            answer = run(guarded, step, write, () -> guarded.isCertain(write, millis, directoryId), owner);
        }
        return CompletableFuture.completedFuture(answer.encode());
    }

    private static WriteState run(
            GuardedGroup group, Step step, EntryId write, BooleanSupplier certain, FailedWrites owner) {
        WriteState.Kind kind = kindOf(group, write, certain);
        // Promising again makes sure that the promise is durable before it is reported.
        boolean promises = kind == WriteState.Kind.PROMISED
                || (step == Step.PROMISE ? kind == WriteState.Kind.FAILED : kind != WriteState.Kind.VOIDED);

        if (step == Step.ABANDON) {
            group.gate().abandon(write, ApplyGate.Cause.ABANDONED);
            owner.onGivenUp(group, write, false);
        } else if (step != Step.ASK && promises && group.promise(write)) {
            kind = WriteState.Kind.PROMISED;
            owner.onGivenUp(group, write, step == Step.FORCE);
        } else if (step != Step.ASK) {
            kind = kindOf(group, write, certain);
        }
        ApplyGate.Stop stop = group.gate().stop();
        Entry current = stop == null ? group.gate().running() : stop.entry();
        return new WriteState(
                kind,
                current != null && current.index() == write.index() ? current.term() : 0,
                kind == WriteState.Kind.RUNNING && group.gate().hasVoted(write) && certain.getAsBoolean());
    }

    private static WriteState.Kind kindOf(GuardedGroup group, EntryId write, BooleanSupplier certain) {
        ApplyGate gate = group.gate();
        if (gate.decision(write.index()) != null) {
            return WriteState.Kind.VOIDED;
        }
        ReplicaStanding own = group.state().standing();
        if (own.isStandby() && own.givesSnapshot() && group.snapshotIndex() >= write.index()) {
            return WriteState.Kind.APPLIED;
        }
        if (gate.isVisible(write.index())) {
            return own.isStandby() || own.differs() ? WriteState.Kind.UNCERTAIN : WriteState.Kind.APPLIED;
        }
        if (gate.isPromised(write)) {
            return WriteState.Kind.PROMISED;
        }
        ApplyGate.Stop stop = gate.stop();
        Entry running = gate.running();
        boolean runs = running != null && running.index() == write.index();
        boolean cannotApply = stop == null
                ? (runs && gate.isAbandoned())
                        || own.differs()
                        || (own.isStandby() && group.state().applied() >= write.index())
                : stop.entry().index() == write.index();
        if (cannotApply) {
            return certain.getAsBoolean() ? WriteState.Kind.FAILED : WriteState.Kind.UNCERTAIN;
        }
        return runs ? WriteState.Kind.RUNNING : WriteState.Kind.BEHIND;
    }
}
