package io.muster.node.release;

import io.muster.duty.ExponentialBackoff;
import io.muster.node.env.NodeLogger;
import io.muster.node.state.ReleaseView;
import io.muster.node.state.ReleasedState;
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
 * Proposes this node's part in the switches of one group. Each step compares the applied log with what the node runs.
 * Safety depends on no timing here, because the replicas check each entry when they apply it.
 */
final class ReleaseAgent implements ReleasedState.Observer {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private static final Duration BUSY = Duration.ofMillis(50);
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final long RESEND_NANOS = Duration.ofMillis(250).toNanos();
    private static final long PATIENCE_MILLIS_MIN = 4_000;
    private static final ExponentialBackoff BACKOFF =
            ExponentialBackoff.doubling(Duration.ofSeconds(2), Duration.ofSeconds(64));

    private record Proposed(ReleaseEntry entry, long leader, long at) {}

    private final ReleasedGroup group;
    private final boolean enabled;
    private final long process;
    private final @Nullable StopRecord stopRecord;
    private final BooleanSupplier ended;
    private final Activation activation;
    private final Donor donor;
    private final SnapshotKeeper snapshots;
    private final ReleaseHealth health;
    private final ReleaseLog log;
    private final Repeater repeater;
    private final AtomicBoolean started = new AtomicBoolean();
    private final Map<Class<?>, Proposed> proposed = new HashMap<>();

    // The switch and the end of the previous one as of the last step, and when either last changed.
    private @Nullable Switch seen;
    private long seenResolved;
    private long changedAt;

    /**
     * Creates an agent that starts with {@link #start}, or when the log has a release entry.
     *
     * @param enabled whether this node has the key
     * @param process identifies this start of the node
     * @param stopRecord what this node last applied as a replica of another release, if that is known
     * @param ended tells whether the node is stopping or has halted
     */
    ReleaseAgent(
            ReleasedGroup group,
            boolean enabled,
            long process,
            @Nullable StopRecord stopRecord,
            BooleanSupplier ended) {
        this.group = group;
        this.enabled = enabled;
        this.process = process;
        this.stopRecord = stopRecord;
        this.ended = ended;
        this.activation = new Activation(group);
        this.donor = new Donor(group, process);
        this.snapshots = new SnapshotKeeper(group);
        this.health = new ReleaseHealth(group, enabled, activation::obstacle);
        this.log = new ReleaseLog(group, health);
        this.repeater = group.host().system().repeater("muster-release-" + group.name());
        this.changedAt = group.now();
    }

    ReleasedGroup group() {
        return group;
    }

    ReleaseHealth health() {
        return health;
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

    private Optional<Duration> run() {
        if (ended.getAsBoolean()) {
            return Optional.empty();
        }
        try {
            return Optional.of(step(group.view()) ? BUSY : IDLE);
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "MUSTER-0612 a step of the releases of group " + group.name() + " failed", e);
            return Optional.of(IDLE);
        }
    }

    /** Does what is due, and returns whether to look again soon. */
    private boolean step(ReleaseView view) {
        ReleaseLedger ledger = view.ledger();
        Switch pending = ledger.pending();
        if (!Objects.equals(pending, seen) || ledger.resolved() != seenResolved) {
            seen = pending;
            seenResolved = ledger.resolved();
            changedAt = group.now();
            // The leader should move as soon as a switch ends.
            group.onLoop(group.local().driver()::checkStanding);
        }
        health.update(view, pending == null ? 0 : group.now() - changedAt);
        log.update(view);
        if (group.state().isReplaying() || view.members().member(group.node().self()) == null) {
            return true;
        }
        boolean busy = !ledger.isEmpty() && announce(view);
        if (pending != null) {
            advance(view, pending);
            return true;
        }
        donor.clear();
        if (!ledger.isEmpty()) {
            busy |= snapshots.step(view, health.needsTrial(view), this::wake);
        }
        if (ledger.active() == 0) {
            if (enabled && activation.survey(view)) {
                seal(view, 0);
            }
            return busy || (enabled && activation.obstacle() == null);
        }
        if (!view.replica()) {
            standBy(view);
        }
        return busy || !view.replica();
    }

    private void propose(ReleaseEntry entry) {
        Proposed last = proposed.get(entry.getClass());
        long leader = group.local().status().leader();
        if (last == null
                || !last.entry.equals(entry)
                || last.leader != leader
                || group.now() - last.at >= RESEND_NANOS) {
            proposed.put(entry.getClass(), new Proposed(entry, leader, group.now()));
            group.propose(entry);
        }
    }

    /** Proposes this node's announcement, and returns false if the log has it already. */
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
        if (view.announced() && health.maySeal(view)) {
            Trial trial = view.trial();
            seal(view, trial == null ? 0 : trial.nanos());
        }
    }

    private void seal(ReleaseView view, long loadNanos) {
        long aborts = view.ledger().aborts();
        if (aborts == 0 || group.now() - changedAt >= BACKOFF.after(aborts).toNanos()) {
            // A switch that ran out of time gets more of it.
            long patience = (PATIENCE_MILLIS_MIN + 4 * loadNanos / 1_000_000) << Math.min(aborts, 4);
            propose(new ReleaseEntry.Seal(view.ledger().resolved(), group.own(), patience));
        }
    }

    private void advance(ReleaseView view, Switch pending) {
        ReleaseLedger ledger = view.ledger();
        long stalled = group.now() - changedAt;
        Trial base = view.base();
        String problem = base == null ? null : base.problem(ledger.acceptsLossBy(group.own()));
        if (problem != null) {
            abort(pending, problem);
        } else if (base != null) {
            propose(new ReleaseEntry.Open(pending.seal()));
        } else if (ledger.active() != 0 && group.desired(view) != pending.target()) {
            abort(pending, "most voters no longer run it");
        } else if (view.replica()
                && stalled > Duration.ofMillis(pending.patienceMillis()).toNanos()) {
            // Only a replica gives up, because only a replica could serve afterwards.
            abort(pending, "it made no progress for " + pending.patienceMillis() + " ms");
        } else {
            report(view, pending);
            donor.step(view, pending, stalled, this::wake);
        }
    }

    private void abort(Switch pending, String why) {
        propose(new ReleaseEntry.Abort(
                pending.seal(), ReleaseEntry.text("release " + ReleaseLedger.name(pending.target()) + ": " + why)));
    }

    private void report(ReleaseView view, Switch pending) {
        long self = group.node().self();
        // A quarantined directory may be an old copy, whose record is outdated.
        if (stopRecord != null
                && stopRecord.opened() == view.ledger().opened()
                && !pending.reports().containsKey(self)
                && !group.node().peerAdmission().identity().isQuarantined()) {
            propose(new ReleaseEntry.Report(pending.seal(), self, stopRecord.lastCommand()));
        }
    }
}
