package io.muster.node.release;

import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleaseView;
import io.muster.release.Trial;
import java.time.Duration;

/**
 * Decides whether a standby's trial has used a current state. That state must hold every command before this process
 * announced its release and, once the switch is due, every command before that. The {@code ReleaseAgent} calls {@link
 * #update}; any thread may call the other methods.
 */
final class TrialAge {
    private static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

    /** The last command at the time when the active release, or the need for a switch, last changed. */
    private record Mark(long opened, boolean due, long lastCommand, long at) {}

    private final ReleasedGroup group;
    private volatile Mark mark = new Mark(-1, false, 0, 0);

    TrialAge(ReleasedGroup group) {
        this.group = group;
    }

    void update(ReleaseView view) {
        if (view.announced() && !holds(mark, view)) {
            mark = new Mark(view.ledger().opened(), isDue(view), group.state().lastCommand(), group.now());
        }
    }

    private boolean isDue(ReleaseView view) {
        return group.desired(view) == group.own();
    }

    private boolean holds(Mark known, ReleaseView view) {
        return known.opened == view.ledger().opened() && known.due == isDue(view);
    }

    /** Returns the least index of a current state. */
    long leastIndex() {
        return mark.lastCommand;
    }

    /** Returns {@link #leastIndex}, or the last command if the switch has been due for long, as before an approval. */
    long recentIndex() {
        Mark known = mark;
        return known.due && group.now() - known.at < RECENT_NANOS
                ? known.lastCommand
                : group.state().lastCommand();
    }

    /** Returns whether the trial is current, or no replica could supply a later state. */
    boolean isCurrent(ReleaseView view, Trial trial) {
        Mark known = mark;
        return (holds(known, view) && trial.index() >= known.lastCommand)
                || view.ledger().preparation() != null
                || group.peers(each -> each.givesState() || each.kind() == ReplicaStanding.Kind.BLOCKED)
                        .isEmpty();
    }
}
