package io.muster.raft;

import io.muster.raft.quorum.Electorate;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state that a replica keeps in every role: term, vote, log, commit index and clock. The roles change it through
 * methods that check its invariants. The rules common to all roles are in {@link Replica}.
 */
final class ReplicaState {
    /** The tick value for an event that has never happened. It lies far before every real tick. */
    static final long NEVER = Long.MIN_VALUE / 4;

    final ReplicaConfig config;
    /**
     * The number of ticks over which this node's Raft groups stagger their elections, so that they do not all hold one
     * at once.
     */
    final int spreadTicks;

    final LogTail log;
    final Configurations configurations;
    final Durability durability;
    final ApplyFeed feed;
    final SplitMix random;
    /** Peers whose connection is known to be broken. */
    final TreeSet<Long> unreachable = new TreeSet<>();
    /** The node keys of the peers from which this node has recently received a message. */
    final TreeSet<Long> heardPeers = new TreeSet<>();

    /** The tick until which each node has announced a pause. */
    final TreeMap<Long, Long> announcedPauses = new TreeMap<>();

    /**
     * The buffer for the actions that this replica requests, such as sending a message. The initial value is a
     * placeholder for the buffer that is passed to the first call of {@link Replica#step}.
     */
    Effects effects = new Effects();

    private boolean bound;
    private long now;
    private long term;
    private long votedFor;
    private long commit;
    private @Nullable SnapshotMark snapshot;
    private long savedCommit;
    private long commitSavedAt;
    private long termSequence;
    private boolean termUnsaved;
    /** Node key of the leader of this term, 0 if unknown. */
    long leader;
    /** Tick of the last message of the leader, {@link #NEVER} if none. */
    long leaderContact = NEVER;
    /** The tick until which the idle group goes without heartbeats; see {@link Quiescence}. */
    long quiescentUntil = NEVER;
    /**
     * The tick before which this replica grants no vote in any term, because a leader's lease relies on that promise.
     */
    private long withheldUntil = NEVER;
    /** The highest commit index announced by the leader of this term. */
    long leaderCommit;
    /** Highest commit index announced by any leader since this replica started. */
    long heardCommit;
    /**
     * Whether the newest membership lists this node with a data directory other than the one it has now, for example
     * because it lost its data. Such a replica must not start an election; see {@link Input.Disowned}.
     */
    boolean disowned;
    /** Number of upcoming election rounds that use a short timeout because the leader appears to be down. */
    int eagerRounds;
    /**
     * Whether this replica is a witness that may have to become leader. A witness stores the log but has no state
     * machine, so it normally starts no elections. This flag is set when a candidate's log turns out to be behind the
     * witness's log. It is cleared by the next message from a leader.
     */
    boolean needed;

    ReplicaState(ReplicaConfig config, Restored restored, int spreadTicks) {
        this.spreadTicks = spreadTicks;
        this.config = config;
        this.log = new LogTail(restored.terms(), config.limits().tailBytes());
        this.snapshot = restored.snapshot();
        EntryId covered = snapshot == null ? EntryId.ZERO : snapshot.last();
        Membership before = snapshot == null ? config.members() : Membership.decode(snapshot.members());
        this.configurations = new Configurations(before, covered, restored.configs());
        this.durability = new Durability(log.lastIndex());
        this.feed = new ApplyFeed(log, config.limits().applyBytes(), covered.index());
        this.random = new SplitMix(config.seed());
        HardState hard = restored.hardState();
        // If the log was lost but the snapshot survived, take the term from the snapshot. The driver and the peers are
        // responsible for detecting the lost votes.
        long proven = snapshot == null ? 0 : snapshot.last().term();
        this.termUnsaved = proven > hard.term();
        this.term = Math.max(proven, hard.term());
        this.votedFor = termUnsaved ? 0 : hard.votedFor();
        this.commit = Math.max(hard.commit(), covered.index());
        this.savedCommit = commit;
        Invariant.check(
                term >= log.last().term(),
                "F10",
                () -> "stored term " + term + " is below the last entry " + log.last());
        Invariant.check(
                log.base().index() <= covered.index(),
                "S13",
                () -> "the log starts after " + log.base() + ", but the newest snapshot ends at " + covered.index());
    }

    /**
     * Sets the buffer that receives this replica's effects, such as outgoing messages. Every call must pass the same
     * buffer. The buffer keeps messages that wait for a disk write, and those messages would be lost if the buffer were
     * replaced.
     */
    void bind(Effects buffer) {
        if (bound && buffer != effects) {
            throw new IllegalArgumentException("every step of a replica must use the same Effects instance");
        }
        bound = true;
        effects = buffer;
    }

    /** Returns the newest membership in the log, committed or not. */
    Membership members() {
        return configurations.latest();
    }

    Electorate electorate() {
        return configurations.latest().electorate();
    }

    /**
     * Returns whether this replica is a voter in the newest configuration. During joint consensus, both old and new
     * voters count.
     */
    boolean isLocalVoter() {
        return electorate().contains(config.self());
    }

    /**
     * Returns whether this replica may start an election.
     *
     * <p>A voter that is being removed may be the only node that can win. It may therefore start elections until it
     * knows that its removal is committed (Raft thesis, section 4.2.2). A witness is a voter without a state machine.
     * It may start an election only after it has seen a candidate whose log is behind its own.
     */
    boolean mayCampaign() {
        boolean wants = config.witness() ? needed : config.timing().patience() > 0;
        // A rejoining node replays old configurations, and may have been the only voter in one of them.
        boolean lacks = isSoleVoter() && heardCommit > log.lastIndex();
        return wants
                && !lacks
                && !disowned
                && (isLocalVoter() || configurations.at(commit).electorate().contains(config.self()));
    }

    /** Returns whether this replica is the only voter. */
    boolean isSoleVoter() {
        return electorate().isOnly(config.self());
    }

    /** Returns whether an entry of the current term is committed. Only then is the commit index known to be current. */
    boolean committedInTerm() {
        return log.termAt(commit) == term;
    }

    long now() {
        return now;
    }

    long term() {
        return term;
    }

    long votedFor() {
        return votedFor;
    }

    long commit() {
        return commit;
    }

    /**
     * Returns the sequence number of the storage write that saved the current term and vote. Later writes that only
     * update the saved commit index do not change this number.
     */
    long termSequence() {
        return termSequence;
    }

    void tick(long tick) {
        now = Math.max(now, tick);
        if (now >= due()) {
            saveHardState();
        }
    }

    /**
     * Returns the tick at which the commit index must next be written to storage, or {@code Long.MAX_VALUE} if the
     * stored value is up to date.
     */
    long due() {
        return commit > savedCommit ? commitSavedAt + config.timing().electionTicks() / 3 : Long.MAX_VALUE;
    }

    /** Advances to a later term, clears the vote and the known leader, and saves the new term. */
    void enterTerm(long newTerm) {
        Invariant.check(newTerm > term, "S12", () -> "new term " + newTerm + " is not above the current term " + term);
        term = newTerm;
        votedFor = 0;
        leader = 0;
        leaderCommit = 0;
        effects.forgetHeld();
        saveHardState();
        termSequence = effects.issued();
    }

    /** Casts the single vote of this term. */
    void vote(long candidate) {
        Invariant.check(
                votedFor == 0 || votedFor == candidate,
                "S12",
                () -> "vote in term " + term + " for " + candidate + " after a vote for " + votedFor);
        if (votedFor != candidate) {
            votedFor = candidate;
            saveHardState();
            termSequence = effects.issued();
        }
    }

    private void saveHardState() {
        long sequence = effects.nextSequence();
        effects.add(new Write.SaveHardState(config.group(), sequence, new HardState(term, votedFor, commit)));
        durability.issued(sequence, log.lastIndex(), now);
        savedCommit = commit;
        commitSavedAt = now;
    }

    /**
     * Completes this replica's recovery at startup. If a crash interrupted the installation of a snapshot from another
     * node, resets the log to start after that snapshot. If the snapshot raised the current term, saves the new term.
     */
    void begin() {
        if (snapshot != null && snapshotIndex() > log.base().index() && !log.containsEntry(snapshot.last())) {
            startLogAt(snapshot.last());
        }
        if (termUnsaved) {
            termUnsaved = false;
            saveHardState();
            termSequence = effects.issued();
        }
        commitTo(commit);
    }

    long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.last().index();
    }

    /**
     * Returns the last entry and membership of the newest durable snapshot, and throws if there is no snapshot. One
     * always exists once the log has been compacted.
     */
    SnapshotMark snapshot() {
        if (snapshot == null) {
            throw new InvariantViolation("S13", "the log starts after " + log.base() + " and there is no snapshot");
        }
        return snapshot;
    }

    /**
     * Records a snapshot that this node has taken, and discards the log entries up to the index {@code from}, as far as
     * they are durable. May be called again for the same snapshot with a higher index, to keep fewer entries.
     */
    void compact(SnapshotMark taken, long from) {
        Invariant.check(
                taken.last().index() <= feed.applied(),
                "S13",
                () -> "snapshot ends at " + taken.last() + ", but entries are applied only up to " + feed.applied());
        if (taken.last().index() < snapshotIndex()) {
            return;
        }
        snapshot = taken;
        long base = Math.min(from, durability.durableIndex());
        if (base > log.base().index()) {
            configurations.forgetBefore(base);
            startLogAt(new EntryId(base, log.termAt(base)));
        }
    }

    /**
     * Records a downloaded snapshot as the newest one, without restoring the state machine from it. Storage keeps the
     * download in place of older snapshots, so this is the snapshot that followers must be offered from now on. Does
     * nothing unless the snapshot is newer than the current one and the log contains its last entry.
     */
    void hold(SnapshotMark fetched) {
        if (fetched.last().index() > snapshotIndex() && log.containsEntry(fetched.last())) {
            snapshot = fetched;
        }
    }

    /** Installs a fetched snapshot that ends after the commit index. */
    void install(SnapshotMark fetched) {
        EntryId last = fetched.last();
        snapshot = fetched;
        if (log.containsEntry(last)) {
            commitTo(last.index());
            return;
        }
        configurations.replaced(Membership.decode(fetched.members()), last);
        startLogAt(last);
        commit = last.index();
        feed.restore(commit);
        effects.add(new Effect.Restore(fetched));
        if (leader != 0) {
            // Acknowledge now. Otherwise a leader under load would keep offering newer snapshots.
            effects.sendWhenDurable(
                    new Message.AppendReply(config.group(), config.self(), leader, term, 0, true, commit, EntryId.ZERO),
                    effects.issued());
        }
    }

    private void startLogAt(EntryId base) {
        if (!log.containsEntry(base)) {
            // The divergent log is discarded. The snapshot makes everything up to its last entry durable.
            durability.replaced(base.index());
        }
        log.startAt(base);
        long sequence = effects.nextSequence();
        effects.add(new Write.CompactPrefix(config.group(), sequence, base));
        durability.issued(sequence, log.lastIndex(), now);
    }

    /** Appends entries in memory and asks for them to be stored. */
    void append(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            log.append(entry);
            configurations.appended(entry);
        }
        long sequence = effects.nextSequence();
        effects.add(new Write.Append(config.group(), sequence, entries));
        durability.issued(sequence, log.lastIndex(), now);
        log.trim(durability.durableIndex());
    }

    /** Truncates a suffix that conflicts with the leader's log. Committed entries are never removed (S14). */
    void truncate(long from) {
        Invariant.check(from > commit, "S14", () -> "truncation from " + from + " but committed up to " + commit);
        log.truncateFrom(from);
        configurations.truncated(from);
        long sequence = effects.nextSequence();
        effects.add(new Write.TruncateSuffix(config.group(), sequence, from, term));
        durability.truncated(from);
        durability.issued(sequence, log.lastIndex(), now);
    }

    void commitTo(long index) {
        if (index > commit) {
            Invariant.check(
                    index <= log.lastIndex(),
                    "S13",
                    () -> "commit index " + index + " is above the last index " + log.lastIndex());
            commit = index;
        }
        applyMore();
    }

    void persisted(long sequence) {
        durability.persisted(sequence);
        effects.persisted(sequence, durability.durableIndex());
        log.trim(durability.durableIndex());
        applyMore();
    }

    void fetchedToApply(List<Entry> entries) {
        feed.fetched(entries, applicable(), effects);
    }

    /** Records the applied index. No follower needs the entries up to {@code replicated} from this replica. */
    void applied(long index, long replicated) {
        feed.applied(index);
        log.release(Math.min(Math.min(index, replicated), durability.durableIndex()));
        applyMore();
    }

    private void applyMore() {
        feed.advance(applicable(), effects);
    }

    private long applicable() {
        return Math.min(commit, durability.durableIndex());
    }

    /**
     * Returns whether the leader was heard from so recently that vote requests must be refused (Raft thesis, section
     * 4.2.3).
     */
    boolean leaderIsFresh() {
        return leader != 0
                && (isQuiescent() || now - leaderContact < config.timing().electionTicks());
    }

    /** Returns whether heartbeats are suspended because the group is idle. */
    boolean isQuiescent() {
        return now < quiescentUntil;
    }

    /** Returns whether a peer has been reported unreachable or has not been heard from recently. */
    boolean isUnresponsive(long peer) {
        return unreachable.contains(peer) || !heardPeers.contains(peer);
    }

    /**
     * Starts a period in which this replica votes for no candidate, not even itself, because a leader's lease may rely
     * on that. Does nothing if this replica is the only voter.
     */
    void withholdVotes() {
        if (!isSoleVoter()) {
            withheldUntil = now + config.timing().bindingTicks();
        }
    }

    boolean withholdsVotes() {
        return now < withheldUntil;
    }

    /** Returns the first tick at which this replica may vote for any node, including itself. */
    long soonestVote() {
        return Math.max(now, withheldUntil);
    }

    /** Returns the number of ticks without quorum contact after which a leader steps down. */
    int stepDownTicks() {
        return config.timing().electionTicks() + spreadTicks;
    }

    /**
     * Returns the number of idle ticks after which the leader proposes to suspend heartbeats. The number is lower on a
     * node with many groups, because their heartbeats would overload the node.
     */
    int idleTicks() {
        return spreadTicks > 0
                ? config.timing().heartbeatTicks()
                : config.timing().electionTicks();
    }

    /** Returns a random election timeout. Each round uses a new one, so that split votes do not repeat. */
    int randomElectionTicks() {
        int wait = config.timing().electionTicks() + random.upTo(config.timing().jitterTicks());
        return wait * Math.max(1, config.timing().patience()) + spreadTicks;
    }

    /**
     * Returns how many ticks this replica waits before it starts an election when the group is known to have no leader.
     * Each voter waits for a different time, according to its rank. All voters compute the same ranking from the node
     * keys and the group id. This avoids split votes when thousands of groups lose their leaders at once.
     */
    int campaignDelayTicks() {
        int beat = config.timing().heartbeatTicks();
        long own = turn(config.self());
        int before = 0;
        for (long voter : electorate().voters().keys()) {
            before += !unreachable.contains(voter) && turn(voter) < own ? 1 : 0;
        }
        int spread = spreadTicks;
        // The same slot on every node, so that the order of the voters holds.
        int slot = (int) Long.remainderUnsigned(new SplitMix(config.group()).next(), spread + 1L);
        return 1 + slot + before * (Math.max(1, beat / 2) + spread) + random.upTo(Math.max(1, beat / 4));
    }

    private long turn(long voter) {
        return new SplitMix(voter ^ config.group()).next();
    }

    /** Returns the timeout of the next election round, which is short while the leader appears to be down. */
    int nextRoundTicks() {
        if (eagerRounds > 0) {
            eagerRounds--;
            int beat = config.timing().heartbeatTicks();
            return Math.max(1, beat / 2) + spreadTicks + random.upTo(beat);
        }
        return randomElectionTicks();
    }

    void announce(Role role) {
        effects.add(new Effect.Announce(role, term, leader));
    }

    /** Returns whether a node has announced a pause that has not ended. */
    boolean isPausing(long node) {
        return announcedPauses.getOrDefault(node, 0L) > now();
    }
}
