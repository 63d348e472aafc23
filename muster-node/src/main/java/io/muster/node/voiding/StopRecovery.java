package io.muster.node.voiding;

import io.muster.ApplyHaltedException;
import io.muster.ClusterEvent;
import io.muster.apply.Envelope;
import io.muster.apply.VoidDecision;
import io.muster.apply.VoidEntry;
import io.muster.apply.WriteFailedException;
import io.muster.codes.NodeCodes;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.env.NodeLogger;
import io.muster.node.loop.VoidProposer;
import io.muster.node.resync.Resync;
import io.muster.node.standing.PeerStandings;
import io.muster.node.state.ApplyGate;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Status;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a group from one stop at a write, or from one write that does not return. Each step compares the group's
 * state with its log and with the other members. Confined to one {@code Repeater}.
 */
final class StopRecovery {

    static final String CODE = NodeCodes.GROUP_STOPPED;

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private static final long ALERT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long RETURN_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(5).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();
    private static final Duration WARNING = Duration.ofMinutes(10);

    private final GuardedGroup group;
    private final Entry entry;
    private final ApplyGate.@Nullable Stop stop;
    private final @Nullable VoidDecision missed;
    private final String detail;
    private final boolean endless;
    private final Runnable wake;
    private final long since;
    private final LogScan scan;
    private final Rebuilder rebuilder;
    private final Resync resync;
    private final Agreement agreement;

    // A second scan that finds the write's repetitions. It starts once the write is in {@code RepeatedWrites}.
    private @Nullable LogScan repeats;
    private @Nullable VoidDecision decision;
    private long restoring;
    private long endsAt;
    private boolean alerted;

    /**
     * Begins the recovery.
     *
     * @param stop why the group has stopped at the entry, or null if the entry is still running
     */
    StopRecovery(GuardedGroup group, Entry entry, ApplyGate.@Nullable Stop stop, Runnable wake) {

        this.group = group;
        this.entry = entry;
        this.stop = stop;
        this.wake = wake;
        this.since = stop == null ? group.now() : stop.since();

        this.endsAt = since;
        WriteFailedException failure = stop == null ? null : stop.failure();
        this.missed = failure == null ? null : failure.missed();
        boolean explained = failure != null && (failure.getCause() != null || missed != null);
        this.endless = stop == null || (failure != null && !explained);
        this.detail = failure != null && explained ? failure.detail() : group.describe(entry) + symptom(stop);
        this.scan = stop == null
                ? new LogScan(
                        group,
                        entry.index(),
                        entry.index(),
                        group.local().status().membership().encode())
                : new LogScan(group, entry.index(), stop.applied(), stop.members());
        this.rebuilder = new Rebuilder(group);
        this.resync = new Resync(group);
        this.agreement = new Agreement(group, entry.id(), millis(), scan, wake);
        if (failure != null) {
            group.node().metrics().stopped();
            LOG.log(Level.ERROR, headline(), failure.getCause());
        }
        if (missed == null && (failure != null || stop == null)) {
            store("failed", () -> group.noteFailure(entry.id()));
        }
    }

    private static String symptom(ApplyGate.@Nullable Stop stop) {
        if (stop == null) {
            return " does not return";
        }
        WriteFailedException failure = stop.failure();
        return failure != null && failure.detail().equals(ApplyGate.ENDED_PROCESSES)
                ? " has ended two processes, whose JVM exits when its heap is full"
                : failure == null ? " was given up" : " did not return, and was given up";
    }

    private String headline() {
        return CODE + " group " + group.name() + " has stopped at index " + entry.index() + ": " + detail;
    }

    private static void store(String what, Runnable record) {
        try {
            record.run();
        } catch (UncheckedIOException e) {
            LOG.log(Level.WARNING, NodeCodes.LOG_FAILED + " cannot record the " + what + " write: " + e.getMessage());
        }
    }

    /**
     * Returns whether this recovery still applies: the group is in the same stop, or is still running the same entry.
     */
    @SuppressWarnings("ReferenceEquality") // Each stop is one object, also if it is at the same entry.
    boolean isCurrent() {
        Entry running = group.gate().running();
        return group.gate().stop() == stop && (stop != null || (running != null && running.index() == entry.index()));
    }

    /**
     * Takes the next steps towards voiding the write or copying another replica's state. Returns the delay until the
     * next call.
     *
     * @param forcedIndex the index of the write that an operator has told this node to void, or 0
     */
    Duration step(long forcedIndex) {
        boolean forced = forcedIndex == entry.index();
        scan.step(wake);
        VoidDecision found = missed == null ? scan.decision() : missed;
        if (decision == null && found != null) {
            accept(found);
        }
        if (stop != null) {
            rebuilder.step(missed == null ? Long.MAX_VALUE : missed.content().first(), wake);
        }
        long pause = Math.clamp((group.now() - since) / 8, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        if (decision == null || rebuilder.hasFailed()) {
            agreement.step(pause);
        }
        List<Long> donors = donors();
        group.gate().overtaken(!donors.isEmpty());
        if (stop == null) {
            giveUpIfOverdue(!donors.isEmpty());
            awaitReturn(decision != null || !donors.isEmpty());
        } else {
            takeState(donors);
        }
        if (decision == null && donors.isEmpty() && restoring == 0 && agreement.isInCharge()) {
            propose(forced ? new Agreement.Terms(0, List.of()) : agreement.reached(), forced);
        }
        report();
        long left = group.gate().nanosLeft();
        return Duration.ofNanos(left > 0 ? Math.min(pause, left) : pause);
    }

    private void accept(VoidDecision found) {
        if (missed == null) {
            recordRepeat(found.content().reason());
            // Stores a promise, so that after a restart the write does not run before the entry that voids it has been
            // read.
            store("voided", () -> group.promise(entry.id()));
        }
        decision = found;
        group.gate().decide(found);
        group.resume(null, false);
        if (!group.gate().isReplayed(found.at())) {
            String text = CODE + " group " + group.name() + " has voided the write at index "
                    + found.content().first() + ": " + found.content().reason();
            LOG.log(Level.WARNING, text);
            group.gate().warn(text, WARNING);
        }
    }

    private void recordRepeat(String reason) {
        if (!group.gate().isReplayed(entry.id())) {
            group.gate()
                    .repeats()
                    .record(entry, reason, group.access().environment().clock().millis() - millis(), endless);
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
        return rebuilder.hasFailed() ? agreement.with(WriteState.Kind.APPLIED, WriteState.Kind.VOIDED) : List.of();
    }

    /**
     * Promises never to make a write visible if it has run too long. Does not do so if this node may already have
     * answered the write and no other replica has applied it.
     */
    private void giveUpIfOverdue(boolean appliedElsewhere) {
        if (group.gate().nanosLeft() <= 0 && (appliedElsewhere || isCertain())) {
            store("overdue", () -> group.promise(entry.id()));
        }
    }

    private boolean isCertain() {
        return group.isCertain(entry.id(), millis(), scan.ownDirectoryId());
    }

    /** Interrupts a write that was given up. If it goes on, only a restart frees the applier. */
    private void awaitReturn(boolean resolved) {
        group.gate().interrupt(entry.id());
        if (!resolved || !group.gate().isPromised(entry.id())) {
            endsAt = group.now();
        } else if (group.now() - endsAt >= RETURN_NANOS) {
            halt("it ignores interrupts");
        }
    }

    private void halt(String why) {
        group.access()
                .halt()
                .accept(new ApplyHaltedException(entry.index(), detail + ", and " + why + ". Restart this node", null));
    }

    private void takeState(List<Long> donors) {
        long least = decision == null ? entry.index() : decision.at().index();
        SnapshotMark newest = group.newestSnapshot();
        long index = newest == null ? 0 : newest.last().index();
        boolean dirty = group.gate().isDirty();
        if (index >= least || (dirty && missed == null && index > group.state().applied())) {
            if (index > restoring) {
                restoring = index;
                group.resume(newest, false);
                String text = headline() + ". It takes the state of another replica at index " + index;
                LOG.log(Level.WARNING, text);
                group.gate().warn(text, WARNING);
            }
        } else if (dirty && group.state().handler().unsavable() != null) {
            if (decision == null && donors.isEmpty()) {
                endsAt = group.now();
            } else if (group.now() - endsAt >= RETURN_NANOS) {
                halt("this process cannot rebuild the state: "
                        + group.state().handler().unsavable());
            }
        } else if (!donors.isEmpty()
                && (decision != null || scan.hasReached(group.local().status().term()))) {
            // Waits for the scan to reach the current term. Until then, the donor may be a member that was absent when
            // the write was voided.
            resync.step(donors, least, wake);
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

    private void report() {
        long lasted = group.now() - since;
        if (lasted < PeerStandings.GRACE.toNanos() && stop != null) {
            return;
        }
        String text = headline() + ". " + outlook();
        group.gate().unready(text);
        if (stop == null) {
            group.gate().warn(text, Duration.ofSeconds(1));
        }
        if (!alerted && lasted >= ALERT_NANOS) {
            alerted = true;
            LOG.log(Level.ERROR, text);
            if (stop != null) {
                String self = group.node().config().node().id();
                group.access()
                        .events()
                        .publish(new ClusterEvent.ApplyHalted(
                                group.name(), group.local().status().term(), self, text));
            }
        }
    }

    private String outlook() {
        if (decision != null && rebuilder.problem() != null) {
            return "The write is voided, but the state cannot be rebuilt: " + rebuilder.problem()
                    + ". Unless another replica has it, restart this node with the cause removed";
        }
        List<Long> donors = donors();
        if (!donors.isEmpty() && stop == null) {
            return "Another replica has applied it. This node takes that state unless the write returns within"
                    + " muster.apply.timeout";
        }
        if (!donors.isEmpty()) {
            return donors.stream().allMatch(key -> group.standingOf(key).isDisputed())
                    ? "It needs the state of " + group.names(donors) + ". " + DivergenceDetector.remedy(group.name())
                    : "It takes the state of " + String.join(" or ", group.names(donors));
        }
        if (decision != null) {
            return "The write is voided, and the state is being rebuilt";
        }
        String command = "run: muster void --group " + group.name() + " --index " + entry.index();
        boolean patient = group.gate().nanosLeft() > 0 && !group.gate().isPromised(entry.id()) && isCertain();
        if (stop == null && patient) {
            return "It is voided unless it returns on a replica within muster.apply.timeout. To end it now, " + command;
        }
        String obstacles = agreement.obstacles();
        return obstacles.isEmpty()
                ? "The leader will void the write"
                : "The write may have been answered: " + obstacles
                        + ". Start the missing members, or restart with the cause removed. To drop the write, "
                        + command;
    }
}
