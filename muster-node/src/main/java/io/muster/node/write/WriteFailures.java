package io.muster.node.write;

import io.muster.CommandTimeoutException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.SessionExpiredException;
import io.muster.StorageException;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RefusalCode;
import io.muster.node.call.WriteCall;
import io.muster.node.peer.NodePorts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Chooses the exception that tells a caller why its write failed, and whether it may still take effect. */
@ConfinedTo("loop")
final class WriteFailures {
    private final NodePorts node;
    private final Duration election;
    // The last storage failure that a leader reported, or null.
    private @Nullable StorageException storageFailure;
    private long storageFailureOrder;

    WriteFailures(NodePorts node) {
        this.node = node;
        this.election = node.config().timing().electionTimeout();
    }

    /**
     * Remembers {@code refusal} if it reports a storage failure, such as a full disk. If a currently pending write
     * times out for lack of a leader, that failure is reported as the likely cause. {@code newestOrder} is the most
     * recent write's position in the order of arrival, {@link WriteCall#order}.
     */
    void onRefusal(MusterException refusal, long newestOrder) {
        if (refusal instanceof StorageException failure) {
            storageFailure = failure;
            storageFailureOrder = newestOrder;
        }
    }

    /**
     * Chooses the exception to report for a write that has timed out, and stores it in {@code call}.
     *
     * <p>{@code ahead} is the reason why the first write in the queue was refused. It is used if {@code call} only
     * waited behind that write. A known storage failure is reported instead of a missing leader, because full disks can
     * prevent an election.
     */
    void explain(WriteCall call, @Nullable MusterException ahead) {
        if (call.refusal == null && ahead != null) {
            // The refusal of the first waiting call also blocks those behind it.
            call.refusal = RefusalCode.copyFor(ahead, "an earlier call waits: ", call.id, election);
        }
        boolean leaderless = call.refusal == null
                || call.refusal instanceof NoQuorumException
                || call.refusal instanceof NotLeaderException;
        if (leaderless && storageFailure != null && call.order <= storageFailureOrder) {
            // Full disks make the leadership rotate, so the missing leader is only a symptom.
            call.refusal = RefusalCode.copyFor(
                    storageFailure, "no leader was reached in the end, and before that: ", call.id, election);
        } else if (leaderless && node.full(call.id, () -> Long.MAX_VALUE) instanceof StorageException own) {
            // Nodes that cannot store a vote elect no leader that could report the full disk.
            call.refusal = RefusalCode.copyFor(own, "no leader was reached, and on this node: ", call.id, election);
        }
    }

    /**
     * Returns the exception for a write that will not be retried. If the write may have reached a log, the exception
     * reports an unknown outcome.
     */
    MusterException finalFailure(WriteCall call) {
        if (call.ambiguous || call.underway) {
            String where = call.peer == 0 ? "" : " on " + node.nameOf(call.peer);
            return new CommandTimeoutException(
                    "the command may be in the log" + where + "; repeat it under the same id to learn more", call.id);
        }
        MusterException refusal = call.refusal;
        return refusal != null
                ? refusal
                : new NoQuorumException("the session of this node could not be opened in time", election, call.id);
    }

    static SessionExpiredException sessionExpired(WriteCall call) {
        return new SessionExpiredException(
                "the session of this command id is gone: check whether the command took effect before you repeat it",
                call.id);
    }
}
