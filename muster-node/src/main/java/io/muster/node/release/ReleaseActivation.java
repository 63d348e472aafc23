package io.muster.node.release;

import io.muster.node.state.ReleaseView;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the first release of a group may open. Versions of Muster that do not serve {@link ReleaseRequests}
 * halt at a release entry. All members that keep state must therefore have {@code muster.release} enabled, and must run
 * the code that has applied the commands so far.
 *
 * <p>A group that has never had a command does not wait for equal code. If the group is also new to this node, it does
 * not wait for absent members either. A new cluster thus has releases from its first write.
 */
final class ReleaseActivation {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    private final ReleasedGroup group;
    private final Map<Long, CompletableFuture<byte[]>> answers = new TreeMap<>();
    private boolean asking;
    private boolean possible;
    private long askAt;
    private volatile @Nullable String obstacle;

    ReleaseActivation(ReleasedGroup group) {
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
        if (asking && answers.values().stream().allMatch(CompletableFuture::isDone)) {
            asking = false;
            judge(view);
            askAt = group.now() + (obstacle == null ? 0 : PAUSE_NANOS);
        }
        return possible && knowsEnough();
    }

    private void judge(ReleaseView view) {
        boolean unused = group.state().lastCommand() == 0;
        // Waits while the replicas differ: the first switch copies one replica's state to all, and it may be the wrong
        // one.
        String found = group.state().divergence() == null ? null : "the replicas differ";
        possible = true;
        for (Map.Entry<Long, CompletableFuture<byte[]>> each : answers.entrySet()) {
            String member = "member '" + ReleasedGroup.nameOf(view, each.getKey()) + "' ";
            CompletableFuture<byte[]> answer = each.getValue();
            if (answer.isCompletedExceptionally() && !ReleaseRequests.isDeclined(answer)) {
                // A member that is alive but has not answered yet may run a version without releases.
                possible &= !group.node().alive(each.getKey());
                found = unused && (group.state().startedEmpty() || !group.hasKey())
                        ? found
                        : member + "cannot be reached";
            } else if (answer.isCompletedExceptionally() || ReleaseRequests.release(answer.resultNow()) == 0) {
                found = member + "runs without the key";
            } else if (!unused && ReleaseRequests.release(answer.resultNow()) != group.own()) {
                found = member + "runs other code";
            }
        }
        possible &= found == null;
        obstacle = found;
    }

    /**
     * Returns whether this node may rely on its survey. Without {@code muster.release}, it must know that the group has
     * never had a command, and only a leader that has applied its whole log knows that.
     */
    private boolean knowsEnough() {
        return group.hasKey()
                || (group.leads()
                        && group.state().term() == group.local().status().term());
    }
}
