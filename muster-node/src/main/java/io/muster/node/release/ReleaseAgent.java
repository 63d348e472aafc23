package io.muster.node.release;

import io.muster.codec.type.FieldKeeping;
import io.muster.codes.NodeCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.node.state.ReleaseView;
import io.muster.node.state.ReleasedState;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Status;
import io.muster.release.Preparation;
import io.muster.release.ReleaseEntry;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.Trial;
import io.muster.spi.Repeater;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the log entries that this node contributes to the release switches of one group. Each step compares the
 * applied log with the release that this node runs. Safety does not depend on this agent's timing, because the replicas
 * check each entry when they apply it.
 */
final class ReleaseAgent implements ReleasedState.Observer {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private static final Duration BUSY = Duration.ofMillis(50);
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final long RESEND_NANOS = Duration.ofMillis(250).toNanos();
    private static final long RESEND_BEHIND_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long ABSENCE_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long PATIENCE_MILLIS_MIN = 4_000;
    private static final ExponentialBackoff BACKOFF =
            ExponentialBackoff.doubling(Duration.ofSeconds(2), Duration.ofSeconds(64));

    private record Proposed(ReleaseEntry entry, long leader, long at, long logEnd) {}

    private final ReleasedGroup group;
    private final long process;
    private final @Nullable StopRecord stopRecord;
    private final BooleanSupplier ended;
    private final ReleaseActivation activation;
    private final Donor donor;
    private final FirstStateDonor firstState;
    private final ActiveOutline outline;
    private final ReleaseLabels labels;
    private final SnapshotKeeper snapshots;
    private final KeyCut keys;
    private final KeyFetch keyFetch;
    private final ReleaseHealth health;
    private final ReleaseLog log;
    private final ReplayNeed replayNeed;
    private final ReplayConsent consent = new ReplayConsent();
    private final Repeater repeater;
    private final AtomicBoolean started = new AtomicBoolean();
    private final Map<Class<?>, Proposed> proposed = new HashMap<>();

    // The pending switch that the last step saw. The next fields hold its preparation and resolved index.
    private @Nullable Switch seen;
    private @Nullable Preparation seenPreparation;
    private long seenResolved;
    // The number of preparations that have ended without a switch since the last switch ended.
    private int abandoned;
    private long activePeerSeenAt;
    private long steppedAt;
    private long changedAt;
    private long unannouncedAt;

    /**
     * Creates an agent that starts with {@link #start}, or when the log has a release entry.
     *
     * @param process identifies this start of the node
     * @param stopRecord what this node last applied as a replica of another release, if that is known
     * @param ended tells whether the node is stopping or has halted
     */
    ReleaseAgent(
            ReleasedGroup group,
            OutlineFile outlines,
            long process,
            @Nullable StopRecord stopRecord,
            BooleanSupplier ended) {
        this.group = group;

        this.process = process;
        this.stopRecord = stopRecord;
        this.ended = ended;
        this.outline = new ActiveOutline(group, outlines);
        this.labels = new ReleaseLabels(group, outlines);
        TailReplay replay = new TailReplay(group, outline);
        this.snapshots = new SnapshotKeeper(group);
        this.keys = new KeyCut(group, snapshots);
        this.keyFetch = new KeyFetch(group);
        this.donor = new Donor(group, replay, keys, process);
        this.activation = new ReleaseActivation(group, donor);
        this.firstState = new FirstStateDonor(group, process);

        this.health = new ReleaseHealth(group, activation::obstacle, outline, replay, labels);
        this.replayNeed = new ReplayNeed(group, outlines.active(group.id()) == group.own());
        group.node().previousBuild().watch(group.name(), replayNeed::mayAsk);
        this.log = new ReleaseLog(group, health, labels);
        this.repeater = group.host().system().repeater("muster-release-" + group.name());
        this.changedAt = group.now();
        this.activePeerSeenAt = changedAt - ABSENCE_NANOS;
        this.steppedAt = changedAt;
        this.unannouncedAt = changedAt;
    }

    ReleasedGroup group() {
        return group;
    }

    ReleaseHealth health() {
        return health;
    }

    ReleaseLabels labels() {
        return labels;
    }

    ActiveOutline outline() {
        return outline;
    }

    ReplayConsent consent() {
        return consent;
    }

    KeyCut keys() {
        return keys;
    }

    Donor donor() {
        return donor;
    }

    SnapshotKeeper snapshots() {
        return snapshots;
    }

    void start() {
        if (!started.getAndSet(true)) {
            repeater.start(this::run);
        }
    }

    void wake() {
        if (started.get()) {
            repeater.wake();
        }
    }

    @Override
    public void onChange() {
        if (!group.view().ledger().isEmpty()) {
            start();
        }
        wake();
    }

    @Override
    public @Nullable String unready(boolean quorum) {
        return health.unready(quorum);
    }

    @Override
    public @Nullable String warning() {
        return health.warning();
    }

    @Override
    public @Nullable String whyWritesWait() {
        return health.whyWritesWait();
    }

    @Override
    public String describe(long release) {
        return labels.describe(release);
    }

    @Override
    public boolean expectsFirstRelease() {
        return group.asksForReleases() && activation.obstacle() == null;
    }

    private Optional<Duration> run() {
        if (ended.getAsBoolean()) {
            group.outcomes().close();
            return Optional.empty();
        }
        try {
            return Optional.of(step(group.view()) ? BUSY : IDLE);
        } catch (RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.SWITCH_WAITS + " a step of the releases of group " + group.name() + " failed",
                    e);
            return Optional.of(IDLE);
        }
    }

    /** Proposes whatever the state of the releases requires next. Returns whether the next step should follow soon. */
    private boolean step(ReleaseView view) {
        ReleaseLedger ledger = view.ledger();
        Switch pending = ledger.pending();
        observe(ledger);
        observeReplicas();
        unannouncedAt = view.announced() ? unannouncedAt : group.now();
        if (health.needsTrial(view) && isKeepingSettled(view)) {
            group.room().update(view, keeping(view));
        }
        health.update(view, pending == null ? 0 : group.now() - changedAt);
        log.update(view);
        keys.update(view);
        keyFetch.step(view, this::wake);
        replayNeed.step(view, this::wake);
        if (group.state().isReplaying() || view.members().member(group.node().self()) == null) {
            return true;
        }
        outline.step(view, this::wake);
        labels.step(view, this::wake);
        boolean busy = !ledger.isEmpty() && announce(view);
        if (pending != null) {
            advance(view, pending);
            return true;
        }
        if (view.announced() && health.needsTrial(view)) {
            health.comparison().step(view);
        }
        Preparation preparation = ledger.preparation();
        if (preparation != null) {
            advance(view, preparation);
            return true;
        }
        donor.clear();
        firstState.clear();
        if (!ledger.isEmpty() || snapshots.isWanted()) {
            busy |= snapshots.step(view, health.needsTrial(view), health.trialIndex(view), this::wake);
        }
        if (ledger.active() == 0) {
            boolean asks = group.asksForReleases();
            if (asks && activation.survey(view)) {
                health.comparison().step(view);
                if (health.comparison().hasPassed(view) && areKeysStored(view)) {
                    seal(view);
                }
            }
            return busy || (asks && activation.obstacle() == null);
        }
        if (!view.runsActiveRelease()) {
            standBy(view);
        }
        return busy || !view.runsActiveRelease();
    }

    /** Records when the switch or its preparation last made progress. */
    private void observe(ReleaseLedger ledger) {
        if (Objects.equals(ledger.pending(), seen)
                && Objects.equals(ledger.preparation(), seenPreparation)
                && ledger.resolved() == seenResolved) {
            return;
        }
        boolean ends = seenPreparation != null && ledger.preparation() == null && ledger.pending() == null;
        abandoned = ledger.resolved() != seenResolved ? 0 : abandoned + (ends ? 1 : 0);
        if (seenPreparation != null && ledger.resolved() != seenResolved) {
            snapshots.onCopied(seenPreparation.precopy().total());
        }
        seen = ledger.pending();
        seenPreparation = ledger.preparation();
        seenResolved = ledger.resolved();
        changedAt = group.now();
        // Checks this node's standing at once, so that leadership moves as soon as a switch ends.
        group.onLoop(group.local().driver()::checkStanding);
    }

    private void observeReplicas() {
        long now = group.now();
        // Does not count a pause of this process as absence of the replicas: after a pause, every peer seems absent.
        activePeerSeenAt =
                group.activePeers().isEmpty() ? activePeerSeenAt + Math.max(0, now - steppedAt - IDLE.toNanos()) : now;
        steppedAt = now;
    }

    /**
     * Returns whether no replica has been reachable for {@code ABSENCE_NANOS}. A briefer absence must not start a
     * switch without a precopy, because writes would then pause while the whole state is copied.
     */
    private boolean areReplicasGone() {
        return steppedAt - activePeerSeenAt >= ABSENCE_NANOS;
    }

    private synchronized void propose(ReleaseEntry entry) {
        Proposed last = proposed.get(entry.getClass());
        Status status = group.local().status();
        long leader = status.leader();
        // A node that waits for a snapshot cannot see whether the leader took its entry. Frequent repetitions would
        // fill the log, and keep the group from the idle comparison that may release the snapshot.
        boolean behind = last != null && last.logEnd == status.last() && status.leaderCommit() > status.commit();
        if (last == null
                || !last.entry.equals(entry)
                || last.leader != leader
                || group.now() - last.at >= (behind ? RESEND_BEHIND_NANOS : RESEND_NANOS)) {
            proposed.put(entry.getClass(), new Proposed(entry, leader, group.now(), status.last()));
            group.propose(entry);
        }
    }

    /** Proposes the entry that announces this node's release. Returns false if the log has that entry already. */
    private boolean announce(ReleaseView view) {
        long self = group.node().self();
        String problem = ReleaseEntry.text(Objects.requireNonNullElse(health.problem(view), ""));
        ReleaseLedger.Announcement logged = view.ledger().announcements().get(self);
        if (logged != null
                && logged.incarnation() == process
                && logged.problem().equals(problem)) {
            return false;
        }
        propose(new ReleaseEntry.Announce(self, process, group.own(), problem));
        return true;
    }

    private void standBy(ReleaseView view) {
        // A brief absence of the replicas, as after a pause of this process, does not replace the approval.
        if (!view.announced() || !health.maySeal(view) || (health.awaitsApproval(view) != null && !areReplicasGone())) {
            return;
        }
        if (!isKeepingSettled(view)) {
            return;
        }
        if (!areReplicasGone() && !areKeysStored(view)) {
            return;
        }
        if (!health.prepares(view) || areReplicasGone()) {
            seal(view);
        } else if (!group.activePeers().isEmpty() && hasBackedOff(view.ledger().aborts() + abandoned)) {
            propose(new ReleaseEntry.Prepare(view.ledger().resolved(), group.own(), patience(view), keeping(view)));
        }
    }

    /** Returns what a switch to this node's release is to do with the fields that it lacks. */
    private FieldKeeping keeping(ReleaseView view) {
        if (!group.keepsFields(view)) {
            return FieldKeeping.NONE;
        }
        FieldKeeping omitting = outline.keeping(view);
        return omitting.omitted().isEmpty() || group.node().isUpgraded() ? omitting : FieldKeeping.ALL;
    }

    /** After a start, the members and the other groups need a moment to show that a switch may omit values. */
    private boolean isKeepingSettled(ReleaseView view) {
        return outline.isSettled(view)
                && (!group.keepsFields(view)
                        || keeping(view).equals(outline.keeping(view))
                        || group.now() - unannouncedAt >= ABSENCE_NANOS);
    }

    private boolean areKeysStored(ReleaseView view) {
        return keys.prepare(view, health.age().recentIndex(), Duration.ofMillis(patience(view)));
    }

    private void seal(ReleaseView view) {
        if (view.ledger().preparation() != null || hasBackedOff(view.ledger().aborts())) {
            propose(new ReleaseEntry.Seal(view.ledger().resolved(), group.own(), patience(view), keeping(view)));
        }
    }

    private boolean hasBackedOff(long failures) {
        return failures == 0
                || group.now() - changedAt >= BACKOFF.after(failures).toNanos();
    }

    /** Returns the milliseconds that a switch may go without progress. The time doubles after each failed attempt. */
    private long patience(ReleaseView view) {
        Trial trial = view.trial();
        long millis = PATIENCE_MILLIS_MIN + (trial == null ? 0 : 4 * trial.nanos() / 1_000_000);
        return millis << Math.min(view.ledger().aborts() + abandoned, 4);
    }

    private void advance(ReleaseView view, Preparation preparation) {
        long stalled = group.now() - changedAt;
        boolean own = !view.runsActiveRelease() && preparation.target() == group.own();
        boolean loaded = own && view.prepared() == preparation.index();
        if (group.desired(view) != preparation.target()
                || (loaded && view.precopyFails())
                || stalled
                        > Duration.ofMillis(preparation.patienceMillis()).toNanos()
                                * (view.runsActiveRelease() ? 1 : 2)) {
            endPreparation();
        } else if (own && (loaded || areReplicasGone()) && view.announced() && health.maySeal(view)) {
            seal(view);
        } else {
            donor.step(view, preparation, stalled, this::wake);
        }
    }

    /** Proposes to end the preparation, and returns false if there is none. Thread-safe. */
    boolean endPreparation() {
        ReleaseLedger ledger = group.view().ledger();
        Preparation preparation = ledger.preparation();
        if (preparation != null) {
            Switch pending = ledger.pending();
            propose(new ReleaseEntry.Abort(
                    pending == null ? preparation.index() : pending.seal(), "a node has stopped"));
        }
        return preparation != null;
    }

    private void advance(ReleaseView view, Switch pending) {
        ReleaseLedger ledger = view.ledger();
        long stalled = group.now() - changedAt;
        Trial loaded = view.base();
        Trial base = loaded == null ? null : group.state().release().unaccepted(loaded, ledger);
        // Only a node that knows what was accepted may open a release that loses values.
        boolean defers = ledger.hasUnknownConsent(group.own())
                && stalled <= Duration.ofMillis(pending.patienceMillis()).toNanos();
        String misread = pending.target() == group.own() ? outline.misread(view) : null;
        String problem = misread != null || base == null ? misread : base.problem(defers);
        if (problem != null) {
            abort(pending, problem);
        } else if (loaded != null && pending.keeping().keeps() && !loaded.canKeepFields()) {
            abort(pending, "it must begin again without keeping fields");
        } else if (view.missingKeys() != 0) {
            // Another node may have the keys, so it gets time to open the release.
            if (keyFetch.hasFailed()
                    && stalled > Duration.ofMillis(pending.patienceMillis()).toNanos() / 2) {
                abort(pending, KeyCut.MISMATCH);
            }
        } else if (base != null && base.losses().isEmpty() && outline.isSettled(view)) {
            propose(new ReleaseEntry.Open(pending.seal()));
        } else if (ledger.active() != 0 && group.desired(view) != pending.target()) {
            abort(pending, "most voters no longer run it");
        } else if (view.runsActiveRelease()
                && stalled > Duration.ofMillis(pending.patienceMillis()).toNanos()) {
            // Only a replica aborts a stalled switch, because only a replica could serve afterwards.
            abort(pending, "it made no progress for " + pending.patienceMillis() + " ms");
        } else {
            report(view, pending);
            if (ledger.active() != 0 && pending.target() == group.own() && outline.isSettled(view)) {
                firstState.step(pending, stalled);
            }
            donor.step(view, pending, stalled, this::wake);
        }
    }

    private void abort(Switch pending, String why) {
        propose(new ReleaseEntry.Abort(
                pending.seal(), ReleaseEntry.text("release " + ReleaseLedger.name(pending.target()) + ": " + why)));
    }

    private void report(ReleaseView view, Switch pending) {
        long self = group.node().self();
        // A quarantined node reports nothing: its directory may be an old copy with an outdated stop record.
        if (stopRecord != null
                && stopRecord.opened() == view.ledger().opened()
                && !pending.reports().containsKey(self)
                && !group.node().peerAdmission().identity().isQuarantined()) {
            propose(new ReleaseEntry.Report(pending.seal(), self, stopRecord.lastCommand()));
        }
    }
}
