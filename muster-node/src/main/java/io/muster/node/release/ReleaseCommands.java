package io.muster.node.release;

import io.muster.ServiceException;
import io.muster.ServiceException.Reason;
import io.muster.codes.NodeCodes;
import io.muster.internal.Interruptions;
import io.muster.node.call.LockedSection;
import io.muster.node.state.ReleaseTasks;
import io.muster.node.state.ReleaseView;
import io.muster.node.state.ReplayFindings;
import io.muster.raft.Payload;
import io.muster.release.ReleaseEntry;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.Trial;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Runs one operator command that lets a waiting release switch proceed. Runs on the caller's thread. */
public final class ReleaseCommands {

    private static final Duration POLL = Duration.ofMillis(10);
    private static final int RESEND_POLLS = 25;

    private final ReleaseAgent agent;
    private final ReleasedGroup group;
    private final long deadline;

    ReleaseCommands(ReleaseAgent agent, Duration timeout) {
        LockedSection.forbid("an administration call");
        this.agent = agent;
        this.group = agent.group();
        this.deadline = group.now() + timeout.toNanos();
    }

    /** Returns the id of a reachable node of the active release, from which this standby can borrow a snapshot. */
    public String snapshotSource() {
        await(
                "no node of the active release could be reached",
                () -> {},
                () -> !group.readers().isEmpty());
        return group.readers().stream().findFirst().orElseGet(this::snapshotSource);
    }

    /** Waits until this standby stores a snapshot that covers all commands that it has seen committed. */
    public void fetchSnapshot() {
        fetchSnapshot(group.state().lastCommand());
    }

    /** Makes this standby fetch a snapshot that includes an index. */
    public void fetchSnapshot(long index) {
        agent.snapshots().want(index);
        await("no snapshot was fetched from a replica", agent::wake, () -> group.snapshotIndex() >= index);
    }

    /** Approves the switch that is due, so that it begins however long it is expected to pause writes. */
    public void approve() {
        ReleaseView view = group.view();
        long target = group.desired(view);
        if (view.ledger().active() == 0 || target == view.ledger().active()) {
            throw refused("no switch is due. One becomes due when at most half of the voters run the active release");
        }
        await("the approval was not logged", () -> group.propose(new ReleaseEntry.Approve(target)), () -> {
            ReleaseLedger ledger = group.view().ledger();
            return ledger.isApproved(target) || ledger.active() == target;
        });
    }

    /** Accepts the losses that {@link #force} has listed, or else those for which a release has failed its trial. */
    public void acceptLoss() {
        Switch pending = group.view().ledger().pending();
        if (pending != null && agent.consent().accept(pending.seal())) {
            return;
        }
        long target = group.view().ledger().announcements().values().stream()
                .filter(each -> each.problem().startsWith(Trial.LOSS))
                .max(Comparator.comparingLong(ReleaseLedger.Announcement::since))
                .orElseThrow(() -> refused("no release has failed its trial because it would lose values, and"
                        + " 'muster release force' has listed no loss on this node"))
                .release();
        List<String> before = group.view().ledger().consents(target);
        Set<Long> terms = new HashSet<>();
        Runnable propose = () -> {
            // A second entry could accept a list that a node has announced in answer to the first.
            var status = group.local().status();
            if (terms.add(status.term()) || status.applied() >= status.commit()) {
                group.propose(new ReleaseEntry.AcceptLoss(target));
            }
        };
        await("the consent was not logged", propose, () -> {
            ReleaseLedger ledger = group.view().ledger();
            return (ledger.acceptsLossBy(target) && !ledger.consents(target).equals(before))
                    || ledger.active() == target;
        });
    }

    /**
     * Ends a switch that has no base, by applying the commands after this node's snapshot with this node's code.
     * Returns what that replay has found.
     */
    public SortedMap<String, Long> force(boolean dryRun) {
        ReleaseView view = group.view();
        Switch pending = view.ledger().pending();
        if (pending == null || view.runsActiveRelease() || !group.activePeers().isEmpty()) {
            throw refused(Objects.requireNonNullElse(
                    agent.health().waitsFor(view),
                    "no switch waits for a node of the active release"
                            + (view.runsActiveRelease() || !group.activePeers().isEmpty()
                                    ? ""
                                    : ". " + agent.health().noActivePeer(view))));
        }
        if (pending.target() != group.own()) {
            throw refused(
                    "call a node that runs the next release, " + agent.labels().describe(pending.target()));
        }
        PassedEntries tail = new PassedEntries(group, view, pending);
        try {
            await("the log was not read", () -> {}, () -> tail.read(() -> {}));
        } catch (IllegalStateException e) {
            throw refused(String.valueOf(e.getMessage()));
        }
        Predicate<ReplayFindings> wanted = found -> !dryRun && agent.consent().covers(pending.seal(), found.losses());
        ReleaseTasks.Replayed replayed = result(
                "the writes were not replayed",
                group.tasks()
                        .replay(tail.input(agent.outline(), view), agent.keys().cut(), true, wanted, _ -> {}));
        List<String> losses = replayed.findings().losses();
        agent.consent().onListed(pending.seal(), losses);
        if (!dryRun) {
            List<Payload> base = replayed.base();
            if (base == null) {
                throw refused("the replay would contradict what callers were told, with " + String.join(", ", losses)
                        + ". " + agent.health().previousBuildRemedy()
                        + ". Alternatively, run 'muster release accept-loss' on this node and repeat this command");
            }
            agent.donor().offer(pending.seal(), base);
            await(
                    "the switch had not ended",
                    agent::wake,
                    () -> group.view().ledger().resolved() > pending.seal());
            if (group.view().ledger().opened() < pending.seal()) {
                throw refused("the switch was aborted, " + group.view().ledger().abortReason());
            }
        }
        return replayed.findings().calls();
    }

    private <T> T result(String what, CompletableFuture<T> future) {
        await(what, () -> {}, future::isDone);
        if (future.isCompletedExceptionally()) {
            throw refused(what + ": " + future.exceptionNow().getMessage());
        }
        return future.resultNow();
    }

    private void await(String what, Runnable action, BooleanSupplier done) {
        for (int polls = 0; !done.getAsBoolean(); polls++) {
            if (deadline - group.now() <= 0) {
                throw new ServiceException(
                        NodeCodes.RELEASE_COMMAND_REFUSED,
                        Reason.UNKNOWN,
                        "group '" + group.name() + "': " + what + " in time. Look at its status");
            }
            if (polls % RESEND_POLLS == 0) {
                action.run();
            }
            try {
                group.host().sleep(POLL);
            } catch (InterruptedException e) {
                throw Interruptions.whileAwaiting("a release");
            }
        }
    }

    private ServiceException refused(String why) {
        return refused(group.name(), why);
    }

    static ServiceException refused(String group, String why) {
        return new ServiceException(
                NodeCodes.RELEASE_COMMAND_REFUSED, Reason.CONFLICT, "group '" + group + "': " + why);
    }
}
