package io.muster.node.voiding;

import io.muster.ApplyHaltedException;
import io.muster.apply.VoidDecision;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.VoidEntry;
import io.muster.codes.NodeCodes;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.loop.VoidProposer;
import io.muster.node.resync.Resync;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Status;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Learns the fate of one write at which this replica waits, and has it voided if the members agree. Each step compares
 * the group's state with its log and with the other members. The subclasses act on the resulting {@link StopStage}.
 * Confined to one {@code Repeater}.
 */
abstract sealed class StopRecovery permits RunningWrite, StoppedWrite {
    static final String CODE = NodeCodes.GROUP_STOPPED;
    static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private static final long ALERT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long HALT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(5).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();
    private static final Duration WARNING = Duration.ofMinutes(10);

    final GuardedGroup group;
    final Entry entry;
    final Runnable wake;
    final Agreement agreement;

    @Nullable
    VoidDecision decision;

    private final String detail;
    private final long since;
    private final LogScan scan;
    private final Resync resync;
    // A second scan that finds the write's repetitions. It starts once the write is in {@code RepeatedWrites}.
    private @Nullable LogScan repeats;
    private long hopefulAt;
    private boolean alerted;

    /** Begins the recovery. {@code detail} names the write and what has happened to it. */
    StopRecovery(GuardedGroup group, Entry entry, String detail, long since, LogScan scan, Runnable wake) {
        this.group = group;
        this.entry = entry;
        this.detail = detail;
        this.since = since;
        this.scan = scan;
        this.wake = wake;
        this.hopefulAt = since;
        this.resync = new Resync(group);
        this.agreement = new Agreement(group, entry.id(), millis(), scan, wake);
    }

    /** Returns whether the group is still in the same stop, or is still running the same entry. */
    abstract boolean isCurrent();

    abstract StopStage.Run run();

    /** Does what a state requires of this replica. */
    abstract void act(StopStage stage);

    /** Publishes the reason for the wait. {@code alerts} is true once, when the wait has become long. */
    abstract void report(String text, long lasted, boolean alerts);

    /** Keeps writes like this one, which is being voided, from stopping the group again. */
    abstract void refuseRepeats(String reason, long delayMillis);

    /** Returns whether this replica needs another's state even if the write is voided. */
    boolean lacksState() {
        return false;
    }

    /** Returns why the last rebuild has failed, or null. */
    @Nullable
    String rebuildProblem() {
        return null;
    }

    private StopStage stage() {
        return StopStage.of(run(), decision != null, !donors().isEmpty(), rebuildProblem() != null);
    }

    /**
     * Takes the next steps towards voiding the write or copying another replica's state. Returns the delay until the
     * next call.
     *
     * @param forcedIndex the index of the write that an operator has told this node to void, or 0
     */
    final Duration step(long forcedIndex) {
        boolean forced = forcedIndex == entry.index();
        scan.step(wake);
        VoidDecision found = scan.decision();
        if (decision == null && found != null) {
            recordRepeat(found.content().reason());
            // The promise keeps the next process from running the write before it has read the entry that voids it.
            store("voided", () -> group.promise(entry.id()));
            accept(found);
        }
        long lasted = group.now() - since;
        long pause = Math.clamp(lasted / 8, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        if (decision == null || lacksState()) {
            agreement.step(pause);
        }
        group.gate().overtaken(!donors().isEmpty());
        act(stage());
        if (decision == null && donors().isEmpty() && group.snapshotIndex() < entry.index() && agreement.isInCharge()) {
            propose(forced ? new Agreement.Terms(0, List.of()) : agreement.reached(), forced);
        }
        String text = headline() + ". " + outlook();
        boolean alerts = !alerted && lasted >= ALERT_NANOS;
        if (alerts) {
            alerted = true;
            LOG.log(Level.ERROR, text);
        }
        report(text, lasted, alerts);
        return Duration.ofNanos(pause);
    }

    final String headline() {
        return CODE + " group " + group.name() + " has stopped at index " + entry.index() + ": " + detail;
    }

    final void noteFailure() {
        store("failed", () -> group.noteFailure(entry.id()));
    }

    private static void store(String what, Runnable record) {
        try {
            record.run();
        } catch (UncheckedIOException e) {
            LOG.log(Level.WARNING, NodeCodes.LOG_FAILED + " cannot record the " + what + " write: " + e.getMessage());
        }
    }

    final void accept(VoidDecision found) {
        decision = found;
        group.gate().decide(found);
        group.resume(null, false);
        if (!group.gate().isReplayed(found.at())) {
            warn(CODE + " group " + group.name() + " has voided the write at index "
                    + found.content().first() + ": " + found.content().reason());
        }
    }

    final void warn(String text) {
        LOG.log(Level.WARNING, text);
        group.gate().warn(text, WARNING);
    }

    private void recordRepeat(String reason) {
        if (!group.gate().isReplayed(entry.id())) {
            refuseRepeats(reason, group.access().environment().clock().millis() - millis());
        }
    }

    private long millis() {
        return entry.kind() == EntryKind.COMMAND ? Envelope.millis(entry.payload()) : 0;
    }

    /** Returns the other members whose state this replica needs. */
    private List<Long> donors() {
        if (decision == null) {
            return agreement.with(WriteState.Kind.APPLIED);
        }
        return lacksState() ? agreement.with(WriteState.Kind.APPLIED, WriteState.Kind.VOIDED) : List.of();
    }

    /** Returns whether it is certain that this node has never answered the write. */
    final boolean isCertain() {
        return group.isCertain(entry.id(), millis(), scan.ownDirectoryId());
    }

    /** Returns the lowest index of a snapshot that ends the wait. */
    final long neededIndex() {
        return decision == null ? entry.index() : decision.at().index();
    }

    /** Continues to download the snapshot of a donor, if there is one. */
    final void fetch() {
        // Until the scan has reached the current term, the donor may be a member that was absent when the write was
        // voided.
        if (!donors().isEmpty()
                && (decision != null || scan.hasReached(group.local().status().term()))) {
            resync.step(donors(), neededIndex(), wake);
        }
    }

    /** Halts the node once only a restart could have helped for some seconds. */
    final void haltIf(boolean needsRestart, String why) {
        if (!needsRestart) {
            hopefulAt = group.now();
        } else if (group.now() - hopefulAt >= HALT_NANOS) {
            group.access()
                    .halt()
                    .accept(new ApplyHaltedException(
                            entry.index(), detail + ", and " + why + ". Restart this node", null));
        }
    }

    private void propose(Agreement.@Nullable Terms terms, boolean forced) {
        if (terms == null) {
            return;
        }
        String reason = forced ? detail + "; an operator has voided it" : detail;
        if (repeats == null) {
            recordRepeat(reason);
            repeats = scan.again();
        }
        repeats.step(wake);
        Status status = group.local().status();
        if (repeats.decision() == null && repeats.hasReached(status.term()) && repeats.hasCaughtUp()) {
            Payload envelope = Payload.wrap(
                    Envelope.voiding(new VoidEntry(repeats.withRepeats(), reason + " at index " + entry.index())));
            VoidRequests.propose(
                    group,
                    new VoidProposer.Proposal(
                            entry.id(), envelope, repeats.position(), terms.configuration(), terms.excused()));
        }
    }

    private String outlook() {
        List<Long> donors = donors();
        return switch (stage()) {
            case RUNNING -> whileRunning(!donors.isEmpty());
            case OVERDUE, UNDECIDED -> whileUndecided();
            case ABANDONED ->
                decision != null
                        ? "The write is voided, and has been interrupted"
                        : donors.isEmpty() ? whileUndecided() : whileOvertaken(donors);
            case OVERTAKEN ->
                rebuildProblem() == null || decision == null ? whileOvertaken(donors) : whileUnrebuildable();
            case VOIDED -> "The write is voided, and the state is being rebuilt";
            case UNREBUILDABLE -> whileUnrebuildable();
        };
    }

    private String whileRunning(boolean appliedElsewhere) {
        if (!group.gate().timer().isLimited()) {
            return "In development a write has no time limit. To end it, " + command();
        }
        if (appliedElsewhere) {
            return "Another replica has applied it. This node takes that state unless the write returns within"
                    + " muster.apply.timeout";
        }
        return isCertain()
                ? "It is voided unless it returns on a replica within muster.apply.timeout. To end it now, " + command()
                : whileUndecided();
    }

    private String whileOvertaken(List<Long> donors) {
        return donors.stream().allMatch(key -> group.standingOf(key).isDisputed())
                ? "It needs the state of " + group.names(donors) + ". " + DivergenceDetector.remedy(group.name())
                : "It takes the state of " + String.join(" or ", group.names(donors));
    }

    private String whileUnrebuildable() {
        return "The write is voided, but the state cannot be rebuilt: " + rebuildProblem()
                + ". Unless another replica has it, restart this node with the cause removed";
    }

    private String whileUndecided() {
        String obstacles = agreement.obstacles();
        return obstacles.isEmpty()
                ? "The leader will void the write"
                : "The write may have been answered: " + obstacles
                        + ". Start the missing members, or restart with the cause removed. To drop the write, "
                        + command();
    }

    private String command() {
        return "run: muster void --group " + group.name() + " --index " + entry.index();
    }
}
