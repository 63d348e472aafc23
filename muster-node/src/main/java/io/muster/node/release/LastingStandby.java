package io.muster.node.release;

import io.muster.codes.NodeCodes;
import io.muster.node.state.ReleaseView;
import io.muster.release.ReleaseLedger;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Warns of members that stay on standby although no rollout makes progress. The {@code ReleaseAgent} calls {@link
 * #update}; any thread may call {@link #warning}.
 */
final class LastingStandby {
    private static final Duration LASTING = Duration.ofMinutes(1);

    private final ReleasedGroup group;
    private final ReleaseLabels labels;
    // The index at which a member or the group last changed its release, and when this node saw that.
    private long changed = -1;
    private long changedAt;
    // That index once the change is old enough, and otherwise -1.
    private volatile long lasting = -1;

    LastingStandby(ReleasedGroup group, ReleaseLabels labels) {
        this.group = group;
        this.labels = labels;
    }

    private static long lastChange(ReleaseLedger ledger) {
        return ledger.announcements().values().stream()
                .mapToLong(ReleaseLedger.Announcement::since)
                .reduce(ledger.opened(), Math::max);
    }

    void update(ReleaseView view) {
        long last = lastChange(view.ledger());
        if (last != changed) {
            changed = last;
            changedAt = group.now();
        }
        lasting = group.now() - changedAt >= LASTING.toNanos() ? last : -1;
    }

    @Nullable
    String warning(ReleaseView view) {
        ReleaseLedger ledger = view.ledger();
        List<Long> holders = group.holders(view);
        List<Long> standbys = holders.stream()
                .filter(key -> ledger.releaseOf(key) != ledger.active())
                .toList();
        if (standbys.isEmpty() || !view.announced() || group.desired(view) != ledger.active()) {
            return null;
        }
        // A rollout leaves most voters on standby only while a switch is due, so that needs no time to count.
        Predicate<Long> votes = view.members().electorate().voters()::contains;
        boolean most = 2 * standbys.stream().filter(votes).count()
                > holders.stream().filter(votes).count();
        if (!most && lasting != lastChange(ledger)) {
            return null;
        }
        String files = labels.differences(
                ledger.active(), standbys.stream().map(ledger::releaseOf).toList());
        // The files come last, because only administrators see what follows a path.
        return NodeCodes.LASTING_STANDBY + " only " + (holders.size() - standbys.size()) + " of " + holders.size()
                + " members can apply writes, with release " + labels.describe(ledger.active()) + ". On standby: "
                + standbys.stream()
                        .map(key -> ReleasedGroup.nameOf(view, key))
                        .sorted()
                        .collect(Collectors.joining(", "))
                + ". Run one build on all nodes. Keep the files of a single node off the class path, or, for beans,"
                + " list them in muster.node.local"
                + (files.isEmpty() ? "" : ". The builds differ in " + files);
    }
}
