package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.node.call.AppliedCall;
import io.muster.node.call.RemoteCall;
import io.muster.node.call.Waiter;
import io.muster.node.call.WriteCall;
import io.muster.node.write.ForwardedWriteReplies;
import io.muster.node.write.WriteRouter;
import io.muster.raft.Refusal;

/** Passes the outcome of a proposal to the local caller or the peer that waits for it. */
@ConfinedTo("loop")
record WriteOutcomes(WriteRouter calls, ForwardedWriteReplies answers) {

    void applied(AppliedCall settled, long now) {
        switch (settled.waiter()) {
            case WriteCall call -> calls.applied(call, settled.result(), now);
            case RemoteCall call -> answers.applied(call, settled.result());
        }
    }

    void lost(Waiter waiter, long now) {
        switch (waiter) {
            case WriteCall call -> calls.lost(call, now);
            case RemoteCall call -> answers.lost(call);
        }
    }

    void refused(Waiter waiter, Refusal refusal, long now) {
        switch (waiter) {
            case WriteCall call -> calls.refused(call, refusal, now);
            case RemoteCall call -> answers.refuse(call, refusal);
        }
    }
}
