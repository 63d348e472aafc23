package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.node.call.RemoteCall;
import io.muster.node.membership.MembershipCoordinator;
import io.muster.node.write.ForwardedWriteReplies;
import io.muster.node.write.ProposalBatcher;
import io.muster.node.write.QueuedWrite;
import io.muster.node.write.WriteQueue;
import io.muster.raft.EntryKind;
import io.muster.raft.Refusal;
import io.muster.wire.Call;
import java.util.concurrent.TimeUnit;

/**
 * Adds the writes that peers forward to the leader's batch of proposals, or refuses them. Forwarded membership changes
 * go to the {@code MembershipCoordinator}.
 */
@ConfinedTo("loop")
record ForwardedWrites(
        LeadershipTracker leadership,
        MembershipCoordinator coordinator,
        ProposalBatcher proposals,
        WriteQueue queue,
        ForwardedWriteReplies answers) {
    private static final int WAITING_MAX = 65_536;

    void receive(RemoteCall call, Call.Propose propose, long now) {
        if (propose.entryKind() != EntryKind.COMMAND.code() || !leadership.leads() || queue.admits(now)) {
            proceed(call, propose, now);
        } else {
            long deadline = now + TimeUnit.MILLISECONDS.toNanos(propose.timeoutMillis());
            queue.add(
                    new QueuedWrite(
                            null,
                            propose.payload(),
                            deadline,
                            at -> proceed(call, propose, at),
                            (refusal, _) -> answers.refuse(call, refusal)),
                    now);
        }
    }

    private void proceed(RemoteCall call, Call.Propose propose, long now) {
        if (propose.entryKind() == EntryKind.CONFIG.code()) {
            coordinator.received(call, propose.payload());
        } else if (!leadership.leads()) {
            answers.refuse(call, new Refusal.NotLeader(leadership.leader()));
        } else if (proposals.waiting() >= WAITING_MAX) {
            answers.refuse(call, new Refusal.Overloaded("proposals of the leader"));
        } else if (!answers.declined(call, propose, now)) {
            String mistake = proposals.propose(call, propose);
            if (mistake != null) {
                answers.reject(call, mistake);
            }
        }
    }
}
