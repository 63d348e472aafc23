package io.muster.node.divergence;

import io.muster.ClusterEvent;
import io.muster.MusterConfig;
import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.BulkFormat;
import io.muster.apply.entry.Envelope;
import io.muster.codec.PortableDigest;
import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.MemberInfo;
import io.muster.node.standing.ReplicaStanding.Verdict;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Entry;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the differences that a {@link CheckpointExchange} finds, and requests a {@link Repair} if a majority of
 * the replicas agrees against this one.
 *
 * <p>Each replica judges for itself. After a rollout, a majority repairs nothing until all states have agreed; see
 * {@link ReplicaBuilds}.
 */
@ConfinedTo("apply")
public final class DivergenceDetector extends Comparison {
    /** See {@link #buildOfState}. */
    public static final long ANY_BUILD = 2;

    static final String CODE = NodeCodes.DIVERGED;

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final DivergenceContext context;
    private final ComparedState state;
    private final long release;
    private final CheckpointHistory history;
    private final long build;
    private final Rollout rollout;
    private final Dispute dispute;
    private final AnsweringReplica answering;
    private final CheckpointExchange exchange;
    private final ReplayCheck replay;
    private final Majorities majorities;
    private final ComparisonRounds rounds;
    private final long self;
    private final List<CheckpointHistory.Own> unpublished = new ArrayList<>();

    private Payload encodedMembers = Payload.EMPTY;
    private volatile Membership members = Membership.NONE;

    private long lastTicked;
    private boolean atMarker;
    private boolean takesTurns;
    private long term;
    private long logMillis;
    private volatile @Nullable Difference difference;
    private volatile @Nullable Repair repair;

    public DivergenceDetector(DivergenceContext context, ComparedState state) {
        this.context = context;
        this.state = state;
        this.self = NodeKey.of(context.config().node().id());
        this.release = state.handler().release();
        this.history = new CheckpointHistory(context, state);
        this.build = context.builds().build();
        this.rollout = new Rollout(context.builds(), state, self);
        this.dispute = new Dispute(context.builds(), state, rollout, self);
        this.answering = new AnsweringReplica(context.builds());
        this.exchange = new CheckpointExchange(context, history, rollout, dispute, self, release);
        this.replay = new ReplayCheck(context, history);
        this.majorities = new Majorities(dispute, this::members);
        this.rounds = new ComparisonRounds(build != 0, context.now());
    }

    /** Describes how this replica differs from its peers, or returns null if it does not. Thread-safe. */
    @Override
    public @Nullable String difference() {
        Difference known = difference;
        Repair wanted = repair;
        if (known == null && !isDisputed()) {
            return null;
        }
        String text = known == null
                ? CODE + " group " + context.group() + " has differed from another replica"
                : known.text();
        if (wanted != null && !wanted.isStalled()) {
            return text + ". This node is taking the state of " + donorOf(wanted);
        }
        if (wanted != null && wanted.isChosen()) {
            return text + ". The chosen replica has not given its state. If it is on standby, start the previous build"
                    + " there. To choose again, run: " + adoptCommand(context.group());
        }
        Membership.Member only = members.member(answeringKey());
        String answers = only == null ? "" : "Only node " + MemberInfo.of(only).id() + " answers calls. ";
        return isDisputed() ? text + ". " + answers + remedy(context.group()) : text;
    }

    /** Returns the key of the replica that answers during the dispute, or 0. Thread-safe. */
    private long answeringKey() {
        PeerMessage.Answering recorded = context.builds().answering();
        return recorded == null || !repairs() ? 0 : recorded.key();
    }

    /** Returns the key of another replica that answers in place of this one during a dispute, or 0. Thread-safe. */
    @Override
    public long defersTo() {
        long key = answeringKey();
        return key == self ? 0 : key;
    }

    private boolean chooseAnswering() {
        if (!isDisputed()) {
            return false;
        }
        // Large states are compared while leadership moves on, and the next turn may still find a majority.
        boolean compared = !takesTurns || rounds.partners().stream().allMatch(dispute::takesSide);
        return answering.choose(term, leads() && compared ? self : 0, context.now());
    }

    private void announceAnswering() {
        PeerMessage.Answering recorded = context.builds().answering();
        if (recorded != null && repairs()) {
            sendToPeers(recorded);
        }
    }

    private void sendToPeers(PeerMessage message) {
        members().members().stream()
                .filter(member -> member.key() != self)
                .forEach(member -> context.send(member.key(), message));
    }

    /** Returns what an operator must do about a dispute. */
    public static String remedy(String group) {
        return "No state is copied until it is known which is right. To choose one, run: " + adoptCommand(group);
    }

    private static String adoptCommand(String group) {
        return "muster adopt --group " + group + " --from NODE";
    }

    private static String donorOf(Repair repair) {
        return repair.isChosen() ? "the chosen replica" : "the majority";
    }

    /** Returns what the comparisons say of this replica's state. Thread-safe. */
    @Override
    public Verdict verdict() {
        return repair != null ? Verdict.REJECTED : isDisputed() ? Verdict.DISPUTED : Verdict.SOUND;
    }

    private boolean isDisputed() {
        return repair != null || (repairs() && dispute.isOpen());
    }

    /** Returns whether builds have differed without a release, and the states have yet to agree. Thread-safe. */
    public boolean isRollingOut() {
        return rollout.isUnsettled();
    }

    /** Returns whether automatic repair is enabled and not suspended by a rollout. Thread-safe. */
    public boolean isSettled() {
        return repairs() && !rollout.isUnsettled();
    }

    /** Returns the repair that this replica waits for, or null. Thread-safe. */
    public @Nullable Repair repair() {
        return repair;
    }

    /** Returns the lowest index at which a snapshot is certain not to hold the disputed state. Thread-safe. */
    public long undisputedFrom() {
        return context.builds().disputedUpTo() + 1;
    }

    /** Returns the writes that different builds may have applied differently, if replicas differ. Thread-safe. */
    public List<String> forkedWrites() {
        Difference known = difference;
        return known == null ? List.of() : Objects.requireNonNullElse(known.forked(), List.of());
    }

    /**
     * Returns whether this replica must not serve reads, because it differs from the majority or, after a rollout, from
     * the replica that answers. Thread-safe.
     */
    @Override
    public boolean isQuarantined() {
        return repair != null || (difference != null && repairs() && rollout.contradicts(this::reference));
    }

    private long reference() {
        long key = answeringKey();
        return key == 0 ? context.leader().getAsLong() : key;
    }

    /** Returns the check of commands that are replayed by changed code. */
    public ReplayCheck replay() {
        return replay;
    }

    public SnapshotWarnings snapshots() {
        return history.snapshots();
    }

    /** Returns the record of stored values that this build has left out, or null if the group has none. */
    @Override
    public @Nullable DiscardedValues discarded() {
        return context.discarded();
    }

    private boolean repairs() {
        return context.config().divergence() == MusterConfig.Divergence.REPAIR;
    }

    /** Records the result of an entry that was just applied, for comparison with other replicas. */
    @Override
    public void onApplied(Entry entry, Applied outcome, ReplicatedState applied) {
        term = entry.term();
        atMarker = Marker.is(entry);
        logMillis = applied.logMillis();
        recordRelease();
        replay.onApplied(entry.index(), applied.lastCommand(), applied.historyHash());
        if (repair == null && state.isComparable()) {
            long result = applied.resultHash();
            String method = applied.lastCommand();
            boolean compared = hasPeers();
            rollout.onApplied(method);
            long portable = build == 0 || result == 0 || !compared ? 0 : portableHash(entry, outcome.result());
            CheckpointHistory.Own own = history.add(result, portable, method, logMillis, compared);
            own = own == null && atMarker ? history.cut(compared, false) : own;
            if (own != null) {
                unpublished.add(own);
            }
        }
    }

    /**
     * Sends the checkpoints of a batch once it has taken effect. Those of a discarded batch would show false
     * differences.
     */
    @Override
    public void onBatchApplied() {
        for (int i = 0; i < unpublished.size() && repair == null; i++) {
            publish(unpublished.get(i));
        }
        unpublished.clear();
    }

    /** Returns the schedule of the comparisons that need a marker. Thread-safe. */
    public ComparisonRounds rounds() {
        return rounds;
    }

    /** See {@link ComparisonRounds#clears}. Thread-safe. */
    @Override
    public boolean clears(long index, long receiver) {
        return !repairs() || rounds.clears(index, receiver, context.now());
    }

    /** Sends the notice of a round. */
    public void announce(boolean urgent) {
        sendToPeers(new PeerMessage.Notice(urgent));
        onMessage(self, new PeerMessage.Notice(urgent).encode());
    }

    /** Returns how many of the entries may be applied before {@link #joinRound} must be called. */
    @Override
    public int untilRound(List<Entry> entries) {
        return rounds.isNoticed(context.now())
                ? (int) Math.min(
                        entries.size(),
                        1
                                + entries.stream()
                                        .takeWhile(entry -> !Marker.is(entry))
                                        .count())
                : entries.size();
    }

    /** Hashes the state if the last entry is the marker of a round in which this replica takes part. */
    public void joinRound() {
        if (atMarker
                && repair == null
                && state.isComparable()
                && rounds.isNoticed(context.now())
                && rounds.onMarker(leads(), isSettled() && majorities.isOutvoted())) {
            publish(history.takeForRound());
            updateRounds();
        }
        atMarker = false;
    }

    private boolean leads() {
        return context.leader().getAsLong() == self;
    }

    private void updateRounds() {
        ComparisonRounds.Size size = history.size();
        takesTurns = size.takesTurns();
        boolean free = !history.isPending();
        rounds.update(new ComparisonRounds.Facts(
                size,
                history.costNanos(),
                history.overdueNanos(),
                history.hasUnreportedResults(),
                free && (isDisputed() || rollout.awaitsComparison() || history.isRequested()),
                free ? exchange.differingPeers() : Set.of(),
                majorities.isOutvoted() ? Set.of() : dispute.withOtherResults(),
                rollout.otherBuilds()));
    }

    private static long portableHash(Entry entry, byte[] result) {
        return Envelope.isBulk(entry.payload()) ? BulkFormat.portableDigest(result) : PortableDigest.ofResult(result);
    }

    /** Discards all recorded hashes and known differences, because the state was loaded or rebuilt. */
    @Override
    public void onRestored(long logMillis) {
        this.logMillis = logMillis;
        history.restart(logMillis);
        exchange.forgetDifferences();
        rollout.forgetStates();
        replay.onRestored();
        dispute.forget();
        answering.forgetHeard();
        unpublished.clear();
        difference = null;
    }

    /**
     * Ends the dispute and the repair after another replica's snapshot or base at {@code index} has replaced the state.
     * Does nothing if the index is so low that it may hold the disputed state.
     */
    @Override
    public void onReplaced(long index) {
        Repair ended = repair;
        if (index < undisputedFrom()) {
            return;
        }
        context.builds().disputedAt(0);
        repair = null;
        if (ended != null) {
            context.metrics().divergenceRepaired();
            LOG.log(Level.INFO, "group " + context.group() + " has reinstalled the state of " + donorOf(ended));
            if (ended.isChosen()) {
                replay.dismiss();
            }
        }
    }

    /**
     * Sends this replica's latest hashes to a peer that has just connected. The peer may have missed them while it was
     * disconnected.
     */
    public void onConnected(long peer) {
        CheckpointHistory.Own latest = history.latest();
        if (latest != null && repair == null && state.isComparable()) {
            exchange.send(peer, latest.checkpoint());
            announceAnswering();
        }
    }

    /** Handles a peer's {@link PeerMessage}. */
    public void onMessage(long peer, Payload payload) {
        if (!state.isComparable() || repair != null) {
            return;
        }
        switch (PeerMessage.decode(payload)) {
            case PeerMessage.Report report -> onReport(peer, report);
            case PeerMessage.Notice notice -> {
                rounds.onNotice(notice.urgent(), context.now());
                updateRounds();
                state.hashing(takesTurns && !leads());
            }
            case PeerMessage.Answering theirs -> answering.onHeard(theirs, context.now());
            case null, default -> LOG.log(Level.DEBUG, "ignored an unknown divergence message");
        }
    }

    /**
     * Does the periodic work, about once a second. If the group is idle, hashes the state and sends the hash to the
     * peers.
     *
     * @param groups the number of groups whose entries are applied on the same thread
     */
    public void tick(int groups) {
        DiscardedValues discarded = discarded();
        if (discarded != null) {
            discarded.tick();
        }
        if (!rounds.isNoticed(context.now())) {
            state.hashing(false);
        }
        if (!state.isComparable() || repair != null) {
            rounds.update(ComparisonRounds.Facts.NONE);
            return;
        }
        recordRelease();
        chooseAnswering();
        announceAnswering();
        if (rollout.update(members())) {
            history.hurry();
        }
        history.pace(groups, difference != null || isDisputed() || rollout.awaitsComparison());
        history.inspectIfDue();
        publish(history.takeFinished());
        if (repair == null && lastTicked == state.lastIndex() && hasPeers() && history.isIdleDigestDue()) {
            compareIdle();
        }
        lastTicked = state.lastIndex();
        if (hasPeers()) {
            updateRounds();
        }
    }

    private void compareIdle() {
        if (history.size() == ComparisonRounds.Size.LARGE) {
            // A write may arrive at any time, so the leader stays free if two others can compare.
            if (leads() && !rounds.isIrreplaceable()) {
                return;
            }
            state.hashing(!leads());
        }
        // Do not resend unchanged hashes during a rollout: they would report differences that are about to end.
        publish(history.takeIdle(!rollout.isUnsettled() || isDisputed()));
    }

    /**
     * Returns a number that is equal on replicas that can exchange their states. It is 0 if this one cannot be saved,
     * and {@link #ANY_BUILD} if the group has an active release, because its replicas then run the same writes.
     */
    public long buildOfState() {
        if (state.handler().unsavable() != null) {
            return 0;
        }
        return hasActiveRelease() ? ANY_BUILD : ((31 * release + build) << 1) | 1;
    }

    /**
     * Makes this replica apply nothing more until it has the state of another.
     *
     * @param chosen whether an operator has named the donor
     */
    public void repairFrom(List<Long> donors, boolean chosen) {
        dispute.open();
        answering.onRejected(donors.getFirst());
        // Request a digest, because the peers warn until they see an equal one, and an idle peer does not ask.
        history.requestDigest();
        repair = new Repair(donors, chosen);
    }

    /**
     * Ends the dispute, because an operator has chosen this replica's state. The peers' reports up to the index {@code
     * othersApplied} are ignored from now on.
     */
    public void onChosen(long othersApplied) {
        exchange.forgetReports(othersApplied);
        onRestored(logMillis);
        replay.dismiss();
        context.builds().disputedAt(0);
        repair = null;
    }

    /** Records in the {@link ReplicaBuilds} that the group has an active release, if it has. */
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
        if (exchange.onReport(peer, report, hasActiveRelease()) && own != null) {
            compare(own);
        }
        if (takesTurns
                && repair == null
                && (own == null || own.checkpoint().state() == null)
                && report.checkpoint().index() >= context.builds().disputedAt()) {
            exchange.compareIndirectly(report.checkpoint());
            difference = exchange.hasDifferences() ? difference : null;
            yieldTo(majorities.among(exchange.agreeingWith(report.checkpoint())));
        }
    }

    private void compare(CheckpointHistory.Own own) {
        Map<Long, Checkpoint> differing = exchange.compare(own);
        if (rollout.update(members())) {
            history.hurry();
        }
        if (repairs()) {
            dispute.judge(members(), takesTurns);
        }
        if (chooseAnswering()) {
            announceAnswering();
        }
        if (!exchange.agreeingWith(own.checkpoint()).isEmpty()) {
            rounds.onCleared(own.checkpoint().index(), context.now());
        }
        if (!differing.isEmpty()) {
            onDifference(own, differing);
        } else if (!exchange.hasDifferences()) {
            difference = null;
        }
    }

    private void onDifference(CheckpointHistory.Own own, Map<Long, Checkpoint> differing) {
        if (difference == null) {
            report(own, differing);
        }
        yieldTo(majorities.at(own.checkpoint(), differing, takesTurns));
    }

    private void yieldTo(List<Long> majority) {
        if (isSettled() && !majority.isEmpty() && state.handler().unsavable() == null) {
            LOG.log(
                    Level.ERROR,
                    () -> CODE + " group " + context.group() + " serves no reads on this node until it has reinstalled"
                            + " the state of the majority " + names(majority));
            repairFrom(majority, false);
        }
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
        return keys.stream().map(key -> nameOf(members(), key)).sorted().toList();
    }

    private static String nameOf(Membership all, long key) {
        Membership.Member member = all.member(key);
        return member == null ? "?" : MemberInfo.of(member).id();
    }
}
