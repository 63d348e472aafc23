package io.muster.node.release;

import io.muster.node.state.ReleaseView;
import io.muster.question.Asked;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether one group may ask for the previous build. It may if it has writes after this node's snapshot, and
 * no reachable node runs its active release. That is assumed until the log or a member has shown otherwise. The {@code
 * ReleaseAgent} calls {@link #step}; any thread may call {@link #mayAsk}.
 */
final class ReplayNeed {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    private final ReleasedGroup group;
    private final boolean wasActive;
    private @Nullable Asked<byte[]> answer;
    private long asked;
    private long askAt;
    private int questions;

    /** A member that has named the active release as its own, or 0. */
    private volatile long replica;

    /** Creates the check. {@code wasActive} tells whether this node's release was active when the node last ran. */
    ReplayNeed(ReleasedGroup group, boolean wasActive) {
        this.group = group;
        this.wasActive = wasActive;
        this.askAt = group.now();
    }

    /** Asks the members, because the log shows the build of a member's last process until the next has announced. */
    void step(ReleaseView view, Runnable wake) {
        if (answer != null && answer.isDone()) {
            if (ReleaseRequests.release(answer) == view.ledger().active()) {
                replica = asked;
            } else if (ReleaseRequests.hasReplied(answer) && asked == replica) {
                replica = 0;
            }
            answer = null;
        }
        List<Long> peers = view.runsActiveRelease() ? List.of() : group.activePeers();
        replica = peers.contains(replica) ? replica : 0;
        if (answer == null
                && !peers.isEmpty()
                && (group.now() - askAt >= 0 || (replica == 0 && !peers.contains(asked)))) {
            asked = replica != 0 ? replica : peers.get(Math.floorMod(questions++, peers.size()));
            askAt = group.now() + PAUSE_NANOS;
            answer = ReleaseRequests.askRelease(group, ReleasedGroup.nameOf(view, asked), 0, TIMEOUT);
            answer.onAnswer(_ -> wake.run());
        }
    }

    boolean mayAsk() {
        ReleaseView view = group.view();
        if (view.runsActiveRelease()) {
            return !wasActive && (group.state().isReplaying() || (group.state().applied() == 0 && isLedByStandby()));
        }
        long serving = replica;
        return (serving == 0 || !group.node().alive(serving))
                && (!view.announced()
                        || group.local().status().snapshot() < group.state().lastCommand());
    }

    /** A new node has no log to judge by. A standby leads only while it finds no node of the active release. */
    private boolean isLedByStandby() {
        long leader = group.local().status().leader();
        return leader != 0 && group.state().peers().of(leader, group.now()).isStandby();
    }
}
