package io.muster.node.release;

import io.muster.node.resync.Comparisons;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleaseView;
import io.muster.release.ReleaseLedger;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Has the replicas compare their states each time that a member announces a release. A rollout replaces one replica
 * after the other, so this is the last chance before one state becomes that of all. Confined to the {@code
 * ReleaseAgent}, except for {@link #hasPassed}.
 */
final class ReplicaCheck {
    private final ReleasedGroup group;
    private final Map<String, CompletableFuture<Boolean>> answers = new TreeMap<>();
    private @Nullable Map<Long, ReleaseLedger.Announcement> asked;
    private long index;
    private volatile @Nullable Map<Long, ReleaseLedger.Announcement> passed;

    ReplicaCheck(ReleasedGroup group) {
        this.group = group;
    }

    /** Returns whether the replicas have been compared since the last announcement, or there is nothing to compare. */
    boolean hasPassed(ReleaseView view) {
        return group.state().detector() == null
                || group.state().lastCommand() == 0
                || view.ledger().announcements().equals(passed)
                || group.peers(ReplicaStanding::isAvailable).size() < (view.runsActiveRelease() ? 1 : 2);
    }

    /** Asks each replica that has not confirmed its comparison yet. */
    void step(ReleaseView view) {
        if (hasPassed(view)) {
            return;
        }
        if (!view.ledger().announcements().equals(asked)) {
            asked = view.ledger().announcements();
            index = group.state().applied();
            answers.clear();
        }
        // The peers may agree with each other, and this replica's state may still become the base.
        boolean all = !view.runsActiveRelease() || Comparisons.isConfirmed(group, index);
        for (String replica : group.names(group.peers(ReplicaStanding::isAvailable))) {
            CompletableFuture<Boolean> answer = answers.get(replica);
            all &= answer != null && answer.getNow(false);
            if (answer == null || !answer.getNow(true)) {
                answers.put(replica, Comparisons.ask(group, replica, index));
            }
        }
        passed = all ? asked : null;
    }
}
