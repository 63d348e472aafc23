package io.muster.node.release;

import io.muster.Administration.ReleaseStatus;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.NodeCodes;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.remote.ReplicaReads;
import io.muster.node.state.ReleaseView;
import io.muster.release.Preparation;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.Trial;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the releases of one group whether this node is ready, why writes wait, and what operators are told.
 * Readiness paces a rolling restart: a new node stays unready until its trial has passed, and while a switch is due.
 * Thread-safe.
 */
final class ReleaseHealth {

    private static final long STALLED_NANOS = Duration.ofSeconds(2).toNanos();

    private final ReleasedGroup group;
    private final ActiveOutline outline;
    private final TailReplay replay;
    private final ReplicaCheck comparison;
    private final TrialAge age;
    private final ReleaseLabels labels;
    private final LastingStandby standby;
    private final Supplier<@Nullable String> obstacle;

    // Whether this process has once met the readiness conditions of a rollout. If so, a later switch leaves it ready.
    private volatile boolean admitted;
    // Whether this node was ready while the first release could not open, as when other members lacked {@code
    // muster.release}. If so, it stays ready when that release opens.
    private volatile boolean early;
    private volatile boolean stalled;
    // The active release that the agent has last seen, and until when the peers may still be finishing a switch.
    private volatile long seenActive;
    private volatile long switchSettlesAt;

    ReleaseHealth(
            ReleasedGroup group,
            Supplier<@Nullable String> obstacle,
            ActiveOutline outline,
            TailReplay replay,
            ReleaseLabels labels) {
        this.group = group;
        this.outline = outline;
        this.replay = replay;
        this.comparison = new ReplicaCheck(group);
        this.age = new TrialAge(group);
        this.labels = labels;
        this.standby = new LastingStandby(group, labels);
        this.obstacle = obstacle;
        this.switchSettlesAt = group.now();
    }

    /** Records whether the pending switch is stalled, which only the agent knows, and updates {@code admitted}. */
    void update(ReleaseView view, long stalledNanos) {
        stalled = stalledNanos > STALLED_NANOS;
        if (isSwitching(view)) {
            switchSettlesAt = group.now() + STALLED_NANOS;
        }
        seenActive = view.ledger().active();
        age.update(view);
        standby.update(view);
        if (!admitted && view.ledger().active() != 0 && whyNotAdmitted(view) == null) {
            admitted = true;
        }
    }

    private boolean isSwitching(ReleaseView view) {
        return view.ledger().pending() != null
                ? !stalled
                : seenActive != 0 && view.ledger().active() != seenActive;
    }

    TrialAge age() {
        return age;
    }

    ReplicaCheck comparison() {
        return comparison;
    }

    boolean needsTrial(ReleaseView view) {
        return !view.runsActiveRelease() && (!admitted || group.desired(view) == group.own());
    }

    /**
     * Returns whether this standby needs no further trial. A switch that needs an approval anyway gets none, because
     * the snapshot for it could pause the writes of the last replica.
     */
    private boolean hasTried(ReleaseView view) {
        Trial trial = view.trial();
        return trial != null
                && (age.isCurrent(view, trial) || (pausesTooLong(view) && group.desired(view) == group.own()));
    }

    /** Returns the least index of the state that the trial must use. */
    long trialIndex(ReleaseView view) {
        return hasTried(view) ? 0 : age.leastIndex();
    }

    private boolean pausesTooLong(ReleaseView view) {
        return pause(view).compareTo(group.node().config().calls().writeTimeout()) > 0;
    }

    /** Returns why this standby's release cannot take over the state, or null if it can or needs no trial. */
    @Nullable
    String problem(ReleaseView view) {
        Trial trial = view.trial();
        if (!needsTrial(view)) {
            return null;
        }
        String problem = outline.misread(view);
        if (problem == null && trial != null) {
            problem = group.problemOf(trial, view);
        }
        // Conflicts matter only while a replica runs: otherwise no call is made between the two builds.
        return problem != null
                        || trial == null
                        || admitted
                        || group.activePeers().isEmpty()
                ? problem
                : outline.conflict(view, trial.pause().bytes() < ReplicaReads.COPY_BYTES_MAX / 2);
    }

    /**
     * Returns whether the switch to this node's release is prepared by copying the large maps while writes continue.
     */
    boolean prepares(ReleaseView view) {
        Trial trial = view.trial();
        return trial != null
                && trial.pause().precopyBytes() > group.tasks().chunkBytes()
                && !view.precopyFails()
                && outline.isKnown(view);
    }

    /** Returns whether this node knows enough for {@link #pause} to predict the pause of a switch. */
    boolean predicts(ReleaseView view) {
        return needsTrial(view)
                && hasTried(view)
                && outline.isSettled(view)
                && !group.activePeers().isEmpty();
    }

    /** Returns how long the switch to this node's release is expected to pause writes. */
    Duration pause(ReleaseView view) {
        Trial trial = view.trial();
        Trial.Pause pause = trial == null ? Trial.Pause.UNKNOWN : trial.pause();
        return Duration.ofNanos(prepares(view) ? pause.nanos() : pause.wholeNanos())
                .plusNanos(KeyCut.isPossible(view) ? 0 : pause.keyNanos());
    }

    /** Returns whether this standby should begin a switch to its release. */
    boolean maySeal(ReleaseView view) {
        if (group.desired(view) != group.own() || !outline.isSettled(view) || problem(view) != null) {
            return false;
        }
        // Without a replica, needs no trial or approval: no caller is served anyway, and loading the base is the trial.
        return group.activePeers().isEmpty()
                || (hasTried(view)
                        && awaitsApproval(view) == null
                        && !group.isDisputed()
                        && comparison.hasPassed(view));
    }

    /** Returns why the switch to this node's release needs an operator's approval, or null. */
    @Nullable
    String awaitsApproval(ReleaseView view) {
        return !pausesTooLong(view) || view.ledger().isApproved(group.own())
                ? null
                : NodeCodes.SWITCH_WAITS + " the switch to release " + ReleaseLedger.name(group.own())
                        + " may pause writes for "
                        + pause(view).toMillis()
                        + " ms, longer than muster.write.timeout: run 'muster release switch' to"
                        + " begin it";
    }

    @Nullable
    String unready(boolean quorum) {
        ReleaseView view = group.view();
        if (view.ledger().active() == 0) {
            if (obstacle.get() != null) {
                early = true;
            }
            if (!group.asksForReleases() || obstacle.get() != null) {
                return idleMigration(group);
            }
            return early || !quorum ? null : NodeCodes.STANDBY + " the first release is opening" + lastAbort(view);
        }
        if (view.runsActiveRelease() && (early || !quorum)) {
            return null;
        }
        if (!admitted) {
            return whyNotAdmitted(view);
        }
        // The nodes apply a switch at different times, so each may briefly see only standbys. Its calls then wait.
        boolean settling = isSwitching(view) || switchSettlesAt - group.now() > 0;
        return settling || view.runsActiveRelease() || !group.activePeers().isEmpty() ? null : noActivePeer(view);
    }

    /** Returns the error for a build with a migration in a group without releases, or null if it has no migration. */
    static @Nullable String idleMigration(ReleasedGroup group) {
        String migration = group.state().release().code().migration();
        return migration == null
                ? null
                : DeploymentErrors.MIGRATION + " " + migration
                        + ": is a @Migrate that would never run, because this cluster has no"
                        + " releases. Turn releases on first, in a deployment without the migration";
    }

    private @Nullable String whyNotAdmitted(ReleaseView view) {
        if (view.runsActiveRelease()) {
            return view.confirmed()
                    ? null
                    : NodeCodes.STANDBY + " this node has not confirmed that its release is active yet";
        }
        String waits = waitsFor(view);
        if (waits != null) {
            return waits;
        }
        if (group.activePeers().isEmpty()) {
            return noActivePeer(view);
        }
        Trial trial = view.trial();
        boolean checked = trial != null && (!needsTrial(view) || group.room().hasChecked(trial));
        if (!checked || !hasTried(view) || !view.announced() || !outline.isSettled(view)) {
            return NodeCodes.STANDBY
                    + " this node runs another release, and has not finished its trial with the group's state";
        }
        if (!comparison.hasPassed(view)) {
            return NodeCodes.STANDBY + " this node runs another release, and waits until the replicas are compared";
        }
        long desired = group.desired(view);
        // Does not wait for a release that has failed its trial, because the rollout that replaces it must go on.
        boolean failed = view.ledger().announcements().values().stream()
                .anyMatch(each -> each.release() == desired
                        && desired != group.own()
                        && !each.problem().isEmpty());
        return (failed || desired == view.ledger().active()) && view.ledger().pending() == null
                ? null
                : NodeCodes.STANDBY + " the group is switching to release " + ReleaseLedger.name(desired)
                        + lastAbort(view);
    }

    /** Returns why a standby without a replica serves nothing. Unless a switch is due, that needs an operator. */
    String noActivePeer(ReleaseView view) {
        long active = view.ledger().active();
        String text = NodeCodes.STANDBY + " this node is on standby, and reaches no node of the active release "
                + labels.describe(active);
        return group.desired(view) != active
                ? text
                : text + ". Start that build, with the same files, on any voter. If it is lost, deploy one new build"
                        + " on all remaining voters";
    }

    private static String lastAbort(ReleaseView view) {
        String reason = view.ledger().abortReason();
        return reason.isEmpty() ? "" : "; the last switch was aborted, " + reason;
    }

    /** Returns what keeps a switch from beginning or ending until an operator acts, or null. */
    @Nullable
    String waitsFor(ReleaseView view) {
        ReleaseLedger ledger = view.ledger();
        Switch pending = ledger.pending();
        boolean served = view.runsActiveRelease() || !group.activePeers().isEmpty();
        if (pending != null) {
            if (stalled && view.missingKeys() != 0) {
                return NodeCodes.SWITCH_WAITS
                        + " this node fetches the idempotency keys of the switch, which are in the snapshots of"
                        + " a majority. If members are down, start them";
            }
            if (!stalled || ledger.stage().hasBase() || replay.isUnderWay()) {
                return null;
            }
            return group.isDisputed() ? disputed() : served ? null : withoutBase(ledger, pending);
        }
        if (needsTrial(view) && group.isDisputed()) {
            return disputed();
        }
        String own = problem(view);
        if (own != null) {
            return failedTrial(group.own(), group.node().config().node().id(), own);
        }
        return served && needsTrial(view) && group.desired(view) == group.own() ? awaitsApproval(view) : null;
    }

    private String disputed() {
        return NodeCodes.SWITCH_WAITS + " the rollout waits, because replicas have differed. "
                + DivergenceDetector.remedy(group.name());
    }

    private String withoutBase(ReleaseLedger ledger, Switch pending) {
        String reason = replay.obstacle();
        return NodeCodes.SWITCH_WAITS + " the switch to release " + labels.describe(pending.target())
                + " waits for a node of release " + labels.describe(ledger.active())
                + ", because no snapshot here or on a reachable member covers its writes up to index "
                + pending.lastCommand() + (reason == null ? "" : ", and " + reason)
                + ". " + previousBuildRemedy()
                + ". 'muster release force' shows what a replay with the new code would lose";
    }

    /** Tells the operator how to let the previous build save its last writes. */
    String previousBuildRemedy() {
        return outline.isTooOldToRoll()
                ? "Start the previous build on all nodes, because its Muster cannot run beside this one. Then stop"
                        + " all nodes gracefully, and start this build again"
                : "Start the previous build on one node, as 'kubectl rollout undo' does, with more heap if it ran out";
    }

    private String failedTrial(long release, String node, String problem) {
        return NodeCodes.TRIAL_FAILED + " release " + labels.describe(release) + " on node '" + node
                + "' cannot take the state: " + problem;
    }

    @Nullable
    String warning() {
        ReleaseView view = group.view();
        if (view.ledger().active() == 0) {
            String found = obstacle.get();
            if (found != null && group.asksForReleases()) {
                return NodeCodes.RELEASES_NOT_IN_FORCE + " muster.release is not in force yet, because " + found
                        + ". Until all members run this build with releases on, do not change a write";
            }
            return view.ledger().aborts() == 0
                    ? null
                    : NodeCodes.RELEASES_NOT_IN_FORCE + " no release has opened yet" + lastAbort(view);
        }
        String waits = waitsFor(view);
        if (waits != null) {
            return waits;
        }
        return view.ledger().announcements().entrySet().stream()
                .filter(each -> !each.getValue().problem().isEmpty())
                .map(each -> failedTrial(
                        each.getValue().release(),
                        ReleasedGroup.nameOf(view, each.getKey()),
                        each.getValue().problem()))
                .findFirst()
                .orElse(standby.warning(view));
    }

    /**
     * Returns why writes must wait, or null. Runs for every write on the leader, so the usual case only reads fields.
     */
    @Nullable
    String whyWritesWait() {
        ReleaseView view = group.view();
        ReleaseLedger ledger = view.ledger();
        if (ledger.pending() != null || !view.runsActiveRelease()) {
            String waits = waitsFor(view);
            if (waits != null) {
                return waits;
            }
            if (ledger.pending() == null && group.activePeers().isEmpty()) {
                return noActivePeer(view);
            }
            return NodeCodes.STANDBY + " "
                    + (ledger.pending() != null
                            ? "the group is switching to another release"
                            : "the leader is on standby, and has not found a node of the active release to lead");
        }
        boolean asks = group.asksForReleases();
        if (!asks && ledger.isEmpty()) {
            return null;
        }
        if (group.state().isReplaying()) {
            return NodeCodes.STANDBY + " the leader is replaying its log, and does not know the active release yet";
        }
        return ledger.active() == 0 && asks && group.state().lastCommand() == 0 && obstacle.get() == null
                ? NodeCodes.STANDBY + " the first release is opening" + lastAbort(view)
                : null;
    }

    /** Returns the status, or null if {@code muster.release} is off and the log has no release entry. */
    @Nullable
    ReleaseStatus status() {
        ReleaseView view = group.view();
        ReleaseLedger ledger = view.ledger();
        if (!group.asksForReleases() && ledger.isEmpty()) {
            return null;
        }
        Switch pending = ledger.pending();
        long next = pending == null ? group.desired(view) : pending.target();
        List<ReleaseStatus.Node> nodes = group.holders(view).stream()
                .map(key -> node(view, key))
                .sorted(Comparator.comparing(ReleaseStatus.Node::id))
                .toList();
        return new ReleaseStatus(
                group.name(),
                ledger.active() == 0 ? null : ReleaseLedger.name(ledger.active()),
                ledger.opened(),
                next == ledger.active() ? null : ReleaseLedger.name(next),
                progress(ledger),
                warning(),
                nodes);
    }

    private ReleaseStatus.Node node(ReleaseView view, long key) {
        ReleaseLedger ledger = view.ledger();
        ReleaseLedger.Announcement logged = ledger.announcements().get(key);
        long release = key == group.node().self() ? group.own() : logged == null ? 0 : logged.release();
        return new ReleaseStatus.Node(
                ReleasedGroup.nameOf(view, key),
                release == 0 ? null : ReleaseLedger.name(release),
                ledger.active() != 0 && release != 0 && release != ledger.active(),
                logged == null || logged.problem().isEmpty() ? null : logged.problem());
    }

    private static @Nullable String progress(ReleaseLedger ledger) {
        Switch pending = ledger.pending();
        Preparation preparation = ledger.preparation();
        if (pending != null) {
            return progress(pending.base());
        }
        return preparation == null ? null : progress(preparation.precopy()) + " while writes continue";
    }

    private static String progress(Switch.Base base) {
        if (base.attempt() == 0) {
            return "waiting for the state";
        }
        return base.isComplete()
                ? "loading the state"
                : "copying the state, " + base.received() + " of " + base.total() + " bytes";
    }
}
