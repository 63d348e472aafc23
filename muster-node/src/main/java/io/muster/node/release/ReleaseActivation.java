package io.muster.node.release;

import io.muster.codes.NodeCodes;
import io.muster.node.state.ReleaseView;
import io.muster.question.Asked;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the first release of a group may open. All members that keep state must ask for releases, and must
 * run the code that has applied the commands so far. None may have replayed them with changed code.
 *
 * <p>A group that has never had a command waits neither for equal code nor for absent members. A new cluster thus has
 * releases from its first write.
 */
final class ReleaseActivation {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();
    private static final String REPLAYED =
            "is replaying its log, or reports a replay by changed code (" + NodeCodes.REPLAYED_BY_CHANGED_CODE + ")";

    private final ReleasedGroup group;
    private final Donor donor;
    private final Map<Long, Asked<byte[]>> answers = new TreeMap<>();
    private boolean asking;
    private boolean possible;
    private boolean unused;
    private long askAt;
    private volatile @Nullable String obstacle;

    ReleaseActivation(ReleasedGroup group, Donor donor) {
        this.donor = donor;
        this.group = group;
        this.askAt = group.now();
    }

    /** Returns why the last survey of the members did not allow the first release, or null. Thread-safe. */
    @Nullable
    String obstacle() {
        return obstacle;
    }

    /**
     * Continues to ask the members for their releases. Returns whether the last complete survey allows the first
     * release.
     */
    boolean survey(ReleaseView view) {
        if (!asking && group.now() - askAt >= 0) {
            asking = true;
            answers.clear();
            for (long key : group.holders(view)) {
                if (key != group.node().self()) {
                    answers.put(key, ReleaseRequests.askRelease(group, ReleasedGroup.nameOf(view, key), 0, TIMEOUT));
                }
            }
        }
        if (asking && answers.values().stream().allMatch(Asked::isDone)) {
            asking = false;
            judge(view);
            askAt = group.now() + (obstacle == null ? 0 : PAUSE_NANOS);
        }
        return possible && knowsEnough();
    }

    private void judge(ReleaseView view) {
        unused = group.state().lastCommand() == 0;
        // Waits while the replicas differ: the first switch copies one replica's state to all, and it may be the wrong
        // one.
        String found = group.state().divergence() == null ? null : "the replicas differ";
        if (!unused && group.state().hasDoubtfulReplay()) {
            found = "this node " + REPLAYED;
        }
        // Each attempt would pause the writes in vain.
        if (donor.hasUnstorableState()) {
            found = "the state has a value that cannot be stored (replace it, and run 'muster snapshot')";
        }
        possible = true;
        for (Map.Entry<Long, Asked<byte[]>> each : answers.entrySet()) {
            String member = "member '" + ReleasedGroup.nameOf(view, each.getKey()) + "' ";
            long release = ReleaseRequests.release(each.getValue());
            if (!ReleaseRequests.hasReplied(each.getValue())) {
                // A member that is alive but has not answered yet may have turned releases off.
                possible &= !group.node().alive(each.getKey());
                found = unused ? found : member + "cannot be reached";
            } else if (release == 0) {
                found = member + "runs with releases off";
            } else if (!unused && release == ReleaseRequests.DOUBTFUL) {
                found = member + REPLAYED;
            } else if (!unused && release != group.own()) {
                found = member + "runs other code";
            }
        }
        if (found == null && !unused && !group.room().admitsFirstSwitch()) {
            found = "the heap has no room for two copies of the state (run 'muster snapshot', and then raise the heap"
                    + " of every member if this stays)";
        }
        possible &= found == null;
        obstacle = found;
    }

    /**
     * Returns whether this node may rely on its survey. If that assumes a group that has never had a command, only a
     * leader that has applied its whole log may.
     */
    private boolean knowsEnough() {
        return !unused
                || (group.leads()
                        && group.state().term() == group.local().status().term()
                        && group.state().lastCommand() == 0);
    }
}
