package io.muster.node.voiding;

import io.muster.ApplyHaltedException;
import io.muster.ClusterEvent;
import io.muster.apply.Envelope;
import io.muster.apply.VoidDecision;
import io.muster.apply.WriteFailedException;
import io.muster.node.env.NodeLogger;
import io.muster.node.state.ApplyGate;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Status;
import io.muster.wire.NodeKey;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ends one stop of a group, or the wait for one write that does not return. Each step compares the group with its log
 * and with the other members. Confined to one repeater.
 */
final class StopRecovery {

    static final String CODE = "MUSTER-0403";

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long UNREADY_NANOS = Duration.ofSeconds(2).toNanos();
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
    private final Runnable wake;
    private final long since;
    private final LogScan scan;
    private final Rebuilder rebuilder;
    private final StateFetch fetch;

    private @Nullable Survey survey;
    private @Nullable Survey answered;
    private boolean collectsPromises;
    private long surveyedConfiguration;
    private long promisedConfiguration;
    private long surveyAt;
    private @Nullable VoidProposal proposal;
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
        // The end of this stop may let the write run at which the group failed before.
        group.promises().eraseFailure(group.id());
        this.group = group;
        this.entry = entry;
        this.stop = stop;
        this.wake = wake;
        this.since = stop == null ? group.now() : stop.since();
        this.surveyAt = since;
        this.endsAt = since;
        WriteFailedException failure = stop == null ? null : stop.failure();
        this.missed = failure == null ? null : failure.missed();
        boolean explained = failure != null && (failure.getCause() != null || missed != null);
        this.detail = failure != null && explained ? failure.detail() : group.describe(entry) + symptom(stop);
        this.scan = stop == null
                ? new LogScan(
                        group,
                        entry.index(),
                        entry.index(),
                        group.local().status().membership().encode())
                : new LogScan(group, entry.index(), stop.applied(), stop.members());
        this.rebuilder = new Rebuilder(group);
        this.fetch = new StateFetch(group);
        if (failure != null) {
            group.node().ports().metrics().stopped();
            LOG.log(Level.ERROR, headline(), failure.getCause());
            recordFailure();
        }
    }

    private static String symptom(ApplyGate.@Nullable Stop stop) {
        if (stop == null) {
            return " does not return";
        }
        WriteFailedException failure = stop.failure();
        return failure != null && failure.detail().equals(ApplyGate.ENDED_PROCESSES)
                ? " has ended two processes, whose JVM exits when its heap is full"
                : " was given up";
    }

    private String headline() {
        return CODE + " group " + group.name() + " has stopped at index " + entry.index() + ": " + detail;
    }

    private void recordFailure() {
        try {
            if (missed == null && group.gate().wasNeverVisible(entry.id())) {
                group.promises().add(new PromiseFile.Note(group.id(), entry.id(), false), group.snapshotIndex());
            }
        } catch (UncheckedIOException e) {
            LOG.log(Level.WARNING, "MUSTER-0202 cannot record the failed write: " + e.getMessage());
        }
    }

    /** Returns whether the group is still at the entry, in the same way. */
    @SuppressWarnings("ReferenceEquality") // Each stop is one object, also if it is at the same entry.
    boolean isCurrent() {
        Entry running = group.gate().running();
        return group.gate().stop() == stop && (stop != null || (running != null && running.index() == entry.index()));
    }

    /**
     * Does what is due, and returns when to look again.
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
            survey(pause);
        }
        List<String> donors = donors();
        if (!donors.isEmpty() && decision == null) {
            handOver(donors);
        }
        if (stop == null) {
            awaitReturn(decision != null || !donors.isEmpty());
        } else {
            takeState(donors);
        }
        if (decision == null
                && donors.isEmpty()
                && restoring == 0
                && group.leads()
                && (forced || promisedConfiguration != 0)) {
            propose(forced);
        }
        report();
        return Duration.ofNanos(pause);
    }

    private void accept(VoidDecision found) {
        if (missed == null) {
            recordRepeat(found.content().reason());
            try {
                // After a restart, the write must not run before the entry that voids it has been read.
                group.promise(entry.id());
            } catch (UncheckedIOException e) {
                LOG.log(Level.WARNING, "MUSTER-0202 cannot record the voided write: " + e.getMessage());
            }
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
            group.gate().repeats().record(entry, reason, group.node().clock().millis() - millis());
        }
    }

    private long millis() {
        return entry.kind() == EntryKind.COMMAND ? Envelope.millis(entry.payload()) : 0;
    }

    private void survey(long pause) {
        Survey current = survey;
        if (current != null && current.isDone()) {
            answered = current;
            survey = null;
            surveyAt = group.now() + pause;
            if (collectsPromises) {
                promisedConfiguration = current.isUnanimous(Standing.Kind.PROMISED) ? surveyedConfiguration : 0;
            } else if (group.leads()
                    && stop != null
                    && promisedConfiguration != surveyedConfiguration
                    && current.isUnanimous(Standing.Kind.FAILED, Standing.Kind.PROMISED)) {
                ask(VoidRequests.Step.PROMISE);
            }
        } else if (current == null && group.now() - surveyAt >= 0) {
            ask(VoidRequests.Step.ASK);
        }
    }

    private void ask(VoidRequests.Step step) {
        long configuration = group.local().status().membershipIndex();
        surveyedConfiguration = scan.knowsConfiguration(configuration) ? configuration : 0;
        collectsPromises = step == VoidRequests.Step.PROMISE;
        survey = new Survey(group, scan.holders(), step, entry.id(), millis()).then(wake);
    }

    /** Returns the other members whose state this replica needs. */
    private List<String> donors() {
        if (decision != null && !rebuilder.hasFailed()) {
            return List.of();
        }
        Standing.Kind[] kinds = decision == null
                ? new Standing.Kind[] {Standing.Kind.APPLIED}
                : new Standing.Kind[] {Standing.Kind.APPLIED, Standing.Kind.VOIDED};
        return Stream.of(survey, answered)
                .filter(Objects::nonNull)
                .flatMap(each -> each.with(kinds).stream())
                .filter(id -> NodeKey.of(id) != group.self())
                .distinct()
                .toList();
    }

    /** Lets a replica lead that can answer the callers. */
    private void handOver(List<String> donors) {
        Status status = group.local().status();
        if (group.leads() && status.successor() == 0) {
            donors.stream()
                    .map(NodeKey::of)
                    .filter(status.membership().electorate()::contains)
                    .filter(group.node().ports().peerAdmission().peerRegistry()::mayLead)
                    .findFirst()
                    .ifPresent(key -> group.onLoop(() -> group.local().transferTo(key)));
        }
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
        group.node()
                .halt()
                .accept(new ApplyHaltedException(entry.index(), detail + ", and " + why + ". Restart this node", null));
    }

    private void takeState(List<String> donors) {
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
            // Until the scan is that far, the donor may be a member that was absent when the write was voided.
            fetch.step(donors, least, wake);
        }
    }

    private void propose(boolean forced) {
        String reason = forced ? detail + "; an operator has voided it" : detail;
        if (proposal == null) {
            recordRepeat(reason);
            proposal = new VoidProposal(group, scan.again());
        }
        proposal.step(reason + " at index " + entry.index(), forced ? 0 : promisedConfiguration, wake);
    }

    private void report() {
        long lasted = group.now() - since;
        if (lasted < UNREADY_NANOS && stop != null) {
            return;
        }
        String text = headline() + ". " + outlook();
        if (stop == null) {
            // The write may only be slow, and other checks decide when that makes the node unready.
            group.gate().warn(text, Duration.ofSeconds(1));
        } else {
            group.gate().unready(text);
        }
        if (!alerted && lasted >= ALERT_NANOS) {
            alerted = true;
            LOG.log(Level.ERROR, text);
            if (stop != null) {
                String self = group.node().ports().config().node().id();
                group.node()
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
        if (!donors().isEmpty() && stop != null) {
            return "It takes the state of " + donors().getFirst();
        }
        if (decision != null) {
            return "The write is voided, and the state is being rebuilt";
        }
        String obstacles = answered == null ? "" : answered.obstacles();
        if (obstacles.isEmpty() && stop != null) {
            return "The leader will void the write";
        }
        return (stop == null
                        ? "To end it"
                        : "The write may have been answered: " + obstacles
                                + ". Start the missing members, or restart with the cause removed. To drop the write")
                + ", run: muster void --group " + group.name() + " --index " + entry.index();
    }
}
