package io.muster.node.release;

import io.muster.codes.NodeCodes;
import io.muster.node.state.ReleaseView;
import io.muster.node.telemetry.NodeLogger;
import io.muster.release.Preparation;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.Trial;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Logs each change in the releases of one group once. Confined to the {@code ReleaseAgent}. */
final class ReleaseLog {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final ReleasedGroup group;
    private final ReleaseHealth health;
    private final ReleaseLabels labels;
    private long seal;
    private long sealedAt;
    private long resolved;
    private long preparation;
    private long tried = -1;
    private @Nullable String warning;

    ReleaseLog(ReleasedGroup group, ReleaseHealth health, ReleaseLabels labels) {
        this.labels = labels;
        this.group = group;
        this.health = health;
    }

    void update(ReleaseView view) {
        ReleaseLedger ledger = view.ledger();
        if (group.state().isReplaying()) {
            return;
        }
        if (ledger.resolved() != resolved) {
            resolved = ledger.resolved();
            logOutcome(view);
            seal = 0;
        }
        logPreparation(view);
        Switch pending = ledger.pending();
        if (pending != null && pending.seal() != seal) {
            seal = pending.seal();
            sealedAt = group.now();
            LOG.log(
                    Level.INFO,
                    "group " + group.name() + " pauses its writes at index " + seal + " to switch to release "
                            + ReleaseLedger.name(pending.target()));
        }
        String current = health.warning();
        if (current != null && !Objects.equals(current, warning)) {
            LOG.log(Level.WARNING, current + " (group " + group.name() + ")");
        }
        warning = current;
    }

    private void logPreparation(ReleaseView view) {
        Trial trial = view.trial();
        if (trial != null && trial.index() != tried && trial.failure() == null && health.predicts(view)) {
            tried = trial.index();
            LOG.log(
                    Level.INFO,
                    "release " + ReleaseLedger.name(group.own()) + " has loaded the state of group " + group.name()
                            + " in " + trial.nanos() / 1_000_000 + " ms, and predicts a pause of "
                            + health.pause(view).toMillis() + " ms");
        }
        Preparation open = view.ledger().preparation();
        if (open != null && open.index() != preparation) {
            preparation = open.index();
            LOG.log(
                    Level.INFO,
                    "group " + group.name() + " copies its large maps for release " + ReleaseLedger.name(open.target())
                            + " while writes continue");
        }
    }

    private void logOutcome(ReleaseView view) {
        ReleaseLedger ledger = view.ledger();
        String pause = seal == 0 ? "" : " after a pause of " + (group.now() - sealedAt) / 1_000_000 + " ms";
        if (ledger.opened() != resolved) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.SWITCH_WAITS + " group " + group.name() + " has aborted a switch" + pause + ", "
                            + ledger.abortReason());
        }
        if (ledger.active() != 0) {
            String role = view.runsActiveRelease()
                    ? "this node applies its writes"
                    : "this node runs release " + labels.describe(group.own()) + " and is on standby";
            LOG.log(
                    Level.INFO,
                    "release " + labels.describe(ledger.active()) + " of group " + group.name() + " opened at index "
                            + ledger.opened() + (ledger.opened() == resolved ? pause : "") + "; " + role);
        }
    }
}
