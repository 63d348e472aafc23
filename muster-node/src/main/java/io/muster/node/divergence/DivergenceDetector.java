package io.muster.node.divergence;

import io.muster.ClusterEvent;
import io.muster.MusterConfig;
import io.muster.apply.Applied;
import io.muster.apply.BulkFormat;
import io.muster.apply.Envelope;
import io.muster.apply.ReplicatedState;
import io.muster.codec.PortableDigest;
import io.muster.duty.ConfinedTo;
import io.muster.node.env.NodeLogger;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Entry;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.quorum.VoterSet;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reports the differences that a {@link CheckpointExchange} finds, and repairs the replica if a majority of the voters
 * agrees against it.
 *
 * <p>Each replica judges for itself. After a rollout, a majority repairs nothing until all states have agreed; see
 * {@link BuildHistory}.
 */
@ConfinedTo("apply")
public final class DivergenceDetector {
    static final String CODE = "MUSTER-0608";

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final DivergenceContext context;
    private final ComparedState state;
    private final long release;
    private final CheckpointHistory history;
    private final StateDonor donor;
    private final long build;
    private final Rollout rollout;
    private final CheckpointExchange exchange;
    private final ReplayCheck replay;
    private final CurrentMembers current;

    private Payload encodedMembers = Payload.EMPTY;
    private Membership members = Membership.NONE;
    private @Nullable StateRepair repair;
    private @Nullable CompletableFuture<Boolean> adoption;
    private long lastTicked;
    private long term;
    private long logMillis;
    private volatile @Nullable Difference difference;
    private volatile boolean quarantined;

    public DivergenceDetector(DivergenceContext context, ComparedState state) {
        this.context = context;
        this.state = state;
        long self = NodeKey.of(context.config().node().id());
        this.release = state.handler().release();
        this.history = new CheckpointHistory(context, state);
        this.build = context.builds().build();
        this.rollout = new Rollout(context.builds(), self);
        this.exchange = new CheckpointExchange(context, history, rollout, self, release);
        this.replay = new ReplayCheck(context, history);
        this.current = new CurrentMembers(self);
        this.donor = new StateDonor(context, state, current);
    }

    /** Describes how this replica differs from its peers, or returns null if it does not. Thread-safe. */
    public @Nullable String difference() {
        Difference known = difference;
        return known == null ? null : known.text();
    }

    /** Returns the writes that different builds may have applied differently, if replicas differ. Thread-safe. */
    public List<String> forkedWrites() {
        Difference known = difference;
        return known == null ? List.of() : Objects.requireNonNullElse(known.forked(), List.of());
    }

    /**
     * Returns whether this replica must not serve reads, because it differs from the majority or, after a rollout, from
     * the leader. Thread-safe.
     */
    public boolean isQuarantined() {
        return quarantined || (difference != null && repairs() && rollout.contradicts(context.leader()));
    }

    /** Returns the check of commands that are replayed by changed code. */
    public ReplayCheck replay() {
        return replay;
    }

    public SnapshotWarnings snapshots() {
        return history.snapshots();
    }

    public CurrentMembers currentMembers() {
        return current;
    }

    /** Returns the record of stored values that this build has left out, or null if the group has none. */
    public @Nullable DiscardedValues discarded() {
        return context.discarded();
    }

    private boolean repairs() {
        return context.config().divergence() == MusterConfig.Divergence.REPAIR;
    }

    /**
     * Records the result of an entry that was just applied, for comparison with other replicas. During a repair, keeps
     * the entry instead, to apply it again to the downloaded state.
     */
    public void onApplied(Entry entry, Applied outcome, ReplicatedState applied) {
        term = entry.term();
        logMillis = applied.logMillis();
        recordRelease();
        replay.onApplied(entry.index(), applied.lastCommand(), applied.historyHash());
        if (repair != null) {
            repair.onApplied(entry);
        } else if (state.isComparable()) {
            long result = applied.resultHash();
            String method = applied.lastCommand();
            boolean compared = hasPeers();
            rollout.onApplied(method);
            long portable = build == 0 || result == 0 || !compared ? 0 : portableHash(entry, outcome.result());
            publish(history.add(result, portable, method, logMillis, compared));
        }
    }

    private static long portableHash(Entry entry, byte[] result) {
        return Envelope.isBulk(entry.payload().asBuffer())
                ? BulkFormat.portableDigest(result)
                : PortableDigest.ofResult(result);
    }

    /**
     * Discards all recorded hashes, known differences and any running repair, because a snapshot has replaced the
     * state.
     */
    public void onRestored(long logMillis) {
        this.logMillis = logMillis;
        history.restart(logMillis);
        exchange.forgetDifferences();
        rollout.forgetStates();
        replay.onRestored();
        repair = null;
        endAdoption(false);
        quarantined = false;
        difference = null;
    }

    /**
     * Sends this replica's latest hashes to a peer that has just connected. The peer may have missed them while it was
     * disconnected.
     */
    public void onConnected(long peer) {
        CheckpointHistory.Own latest = history.latest();
        if (latest != null && repair == null && state.isComparable()) {
            exchange.send(peer, latest.checkpoint());
        }
    }

    /**
     * Handles a peer's {@link PeerMessage}: a report of its state hashes, a request for this replica's state, or a
     * chunk of its state. Returns true if the message completed the repair of this replica's diverged state.
     */
    public boolean onMessage(long peer, Payload payload) {
        if (!state.isComparable()) {
            return false;
        }
        StateRepair running = repair;
        switch (PeerMessage.decode(payload)) {
            case PeerMessage.Report report -> onReport(peer, report);
            case PeerMessage.Ask ask -> {
                if (running == null && ask.release() == release && members().member(peer) != null) {
                    donor.onAsk(peer, ask);
                }
            }
            case PeerMessage.Chunk chunk -> {
                if (running != null) {
                    running.onChunk(peer, chunk);
                    return advance(running);
                }
            }
            case null -> LOG.log(Level.DEBUG, "ignored an unknown divergence message");
        }
        return false;
    }

    /**
     * Does the periodic work, about once a second. If this replica has diverged and is being repaired, continues the
     * download of a healthy peer's state. Otherwise, if the group is idle, hashes the state and sends the hash to the
     * peers. Returns true if this call has completed a repair.
     *
     * @param groups the number of groups whose entries are applied on the same thread
     */
    public boolean tick(int groups) {
        DiscardedValues discarded = discarded();
        if (discarded != null) {
            discarded.tick();
        }
        if (!state.isComparable()) {
            return false;
        }
        recordRelease();
        if (rollout.update(members())) {
            history.hurry();
        }
        history.pace(groups, difference != null || rollout.awaitsComparison());
        donor.tick(context.now());
        history.inspectIfDue();
        StateRepair running = repair;
        if (running != null) {
            running.tick();
            if (!running.hasFailed()) {
                return advance(running);
            }
            LOG.log(
                    Level.ERROR,
                    () -> CODE + " group " + context.group() + " could not fetch the state of another replica and stays"
                            + " unready; if this repeats, restart this node with an empty data directory");
            abandonRepair();
        }
        if (lastTicked == state.lastIndex() && hasPeers()) {
            // A repetition during a rollout or an adoption would report differences that are about to end.
            publish(history.takeIdle(!rollout.isUnsettled()));
        }
        lastTicked = state.lastIndex();
        return false;
    }

    private void abandonRepair() {
        if (repair != null) {
            repair = null;
            history.restart(logMillis);
        }
        endAdoption(false);
    }

    private void endAdoption(boolean installed) {
        CompletableFuture<Boolean> ended = adoption;
        adoption = null;
        if (ended != null) {
            ended.complete(installed);
        }
    }

    /**
     * Returns a number that is equal on replicas that can exchange their states, or 0 if this one has none to offer.
     */
    public long buildOfState() {
        boolean usable = state.isComparable() && state.handler().unsavable() == null;
        return usable ? ((31 * release + build) << 1) | 1 : 0;
    }

    /** Ends a running repair and starts no other until all states agree, because an operator is choosing the state. */
    public void suspendRepair() {
        abandonRepair();
        rollout.unsettle();
    }

    /** Fetches and installs a peer's state. The future completes with whether that has succeeded. */
    public CompletableFuture<Boolean> adopt(long peer) {
        suspendRepair();
        CompletableFuture<Boolean> installed = new CompletableFuture<>();
        adoption = installed;
        repair = new StateRepair(context, state, List.of(peer));
        repair.start();
        return installed;
    }

    /** Withdraws all reports of differences, because every replica has installed the chosen state. */
    public void onAdopted() {
        exchange.forgetReports();
        onRestored(logMillis);
        replay.dismiss();
    }

    private boolean advance(StateRepair running) {
        // Installing the state would otherwise end the adoption as failed.
        CompletableFuture<Boolean> waiting = adoption;
        adoption = null;
        boolean done = running.advance();
        adoption = waiting;
        if (done) {
            if (waiting != null) {
                exchange.forgetReports();
            }
            endAdoption(true);
            context.metrics().divergenceRepaired();
            LOG.log(
                    Level.INFO,
                    () -> "group " + context.group() + " has reinstalled the state of "
                            + (waiting == null ? "the majority" : "the chosen replica"));
        }
        return done;
    }

    /** Records in the {@link BuildHistory} that the group has an active release, if it has. */
    public void recordRelease() {
        if (state.hasActiveRelease()) {
            context.builds().released();
        }
    }

    private boolean hasActiveRelease() {
        return state.hasActiveRelease() || context.builds().isReleased();
    }

    private boolean hasPeers() {
        return members().members().size() > 1;
    }

    @SuppressWarnings("ReferenceEquality") // Runs for every entry; the payload changes only with the configuration.
    private Membership members() {
        if (state.members() != encodedMembers) {
            encodedMembers = state.members();
            members = Membership.decode(encodedMembers);
            exchange.retain(members);
        }
        return members;
    }

    private void publish(CheckpointHistory.@Nullable Own own) {
        if (own != null) {
            exchange.publish(own, members());
            compare(own);
        }
    }

    private void onReport(long peer, PeerMessage.Report report) {
        CheckpointHistory.Own own = history.at(report.checkpoint().index());
        if (exchange.onReport(peer, report, hasActiveRelease()) && own != null && repair == null) {
            compare(own);
        }
    }

    private void compare(CheckpointHistory.Own own) {
        Map<Long, Checkpoint> differing = exchange.compare(own);
        if (rollout.update(members())) {
            history.hurry();
        }
        if (!differing.isEmpty()) {
            onDifference(own, differing);
        } else if (!exchange.hasDifferences()) {
            quarantined = false;
            difference = null;
        }
    }

    private void onDifference(CheckpointHistory.Own own, Map<Long, Checkpoint> differing) {
        if (difference == null) {
            report(own, differing);
        }
        List<Long> majority = majority(own.checkpoint(), differing);
        if (repairs()
                && !rollout.isUnsettled()
                && !majority.isEmpty()
                && state.handler().unsavable() == null) {
            LOG.log(
                    Level.ERROR,
                    () -> CODE + " group " + context.group() + " serves no reads on this node until it has reinstalled"
                            + " the state of the majority " + names(majority));
            quarantined = true;
            // The peers warn until they see an equal digest, and an idle peer does not ask for one.
            history.requestDigest();
            repair = new StateRepair(context, state, majority);
            repair.start();
        }
    }

    /**
     * Returns the keys of the voters whose hashes match each other but differ from this replica's, provided that they
     * form a majority of all voters. Otherwise returns an empty list.
     */
    private List<Long> majority(Checkpoint mine, Map<Long, Checkpoint> differing) {
        VoterSet voters = members().electorate().voters();
        for (Checkpoint candidate : differing.values()) {
            List<Long> agreeing = differing.entrySet().stream()
                    .filter(each -> voters.contains(each.getKey()) && agreeAgainst(mine, candidate, each.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
            if (agreeing.size() >= voters.majority()) {
                return agreeing;
            }
        }
        return List.of();
    }

    private static boolean agreeAgainst(Checkpoint mine, Checkpoint one, Checkpoint other) {
        if (one.resultsDiffer(other) || one.stateDiffers(other)) {
            return false;
        }
        // A different result from an equal state leaves nothing to repair. Results decide only without a digest.
        boolean byResults = mine.lacksDigest() && mine.resultsDiffer(one) && one.from() == other.from();
        return byResults || (mine.stateDiffers(one) && one.stateAgrees(other));
    }

    private void report(CheckpointHistory.Own own, Map<Long, Checkpoint> differing) {
        Difference found =
                Difference.find(context.group(), names(differing.keySet()), own, differing.values(), rollout);
        difference = found;
        LOG.log(Level.ERROR, found.text());
        context.metrics().diverged();
        context.events()
                .publish(new ClusterEvent.Diverged(
                        context.group(),
                        term,
                        context.config().node().id(),
                        found.index(),
                        found.method(),
                        found.peers()));
    }

    private List<String> names(Collection<Long> keys) {
        return keys.stream()
                .map(members()::member)
                .map(member -> member == null ? "?" : MemberInfo.of(member).id())
                .sorted()
                .toList();
    }
}
