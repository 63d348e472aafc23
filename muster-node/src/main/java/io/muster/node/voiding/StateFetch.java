package io.muster.node.voiding;

import io.muster.duty.ExponentialBackoff;
import io.muster.node.peer.MemberInfo;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Downloads a snapshot of another replica into this node's store. Confined to its {@link StopRecovery}. */
final class StateFetch {

    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);
    private static final ExponentialBackoff RETRY =
            ExponentialBackoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(32));

    private final GuardedGroup group;
    private @Nullable CompletableFuture<byte[]> asked;
    private String donor = "";
    private int attempts;
    private long nextAt;

    StateFetch(GuardedGroup group) {
        this.group = group;
        this.nextAt = group.now();
    }

    /** Does what is due to get a snapshot that includes an index from one of the donors. */
    void step(List<String> donors, long least, Runnable wake) {
        CompletableFuture<byte[]> answer = asked;
        if (answer == null && group.now() - nextAt >= 0) {
            donor = donors.get(attempts % donors.size());
            asked = VoidRequests.send(
                    group, MemberInfo.of(donor), VoidRequests.Step.SNAPSHOT, new EntryId(least, 1), 0, ANSWER_TIMEOUT);
            var unused = asked.whenComplete((bytes, failure) -> wake.run());
        } else if (answer != null && answer.isDone()) {
            SnapshotMark mark = answer.isCompletedExceptionally() ? null : VoidRequests.mark(answer.resultNow());
            // The Raft replica keeps a snapshot without restoring it only if the log has committed its entries.
            if (mark != null && group.local().status().commit() < mark.last().index()) {
                return;
            }
            asked = null;
            nextAt = group.now() + RETRY.after(++attempts).toNanos();
            if (mark != null && mark.last().index() >= least) {
                group.node()
                        .loop()
                        .snapshotWorker()
                        .offer(SnapshotTask.Offered.from(NodeKey.of(donor), group.id(), mark));
            }
        }
    }
}
