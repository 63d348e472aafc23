package io.muster.raft;

import io.muster.raft.quorum.Electorate;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state that a replica keeps in every role: term, vote, log, commit index and clock. The roles change it through
 * methods that check its invariants. The rules common to all roles are in {@link Replica}.
 */
final class ReplicaState {
    /** A tick long before any other. */
    static final long NEVER = Long.MIN_VALUE / 4;

    final ReplicaConfig config;
    /** The period over which the elections of all groups of this node are spread. */
    final int spreadTicks;

    final LogTail log;
    final Configurations configurations;
    final Durability durability;
    final ApplyFeed feed;
    final SplitMix random;
    /** Peers whose connection is known to be broken. */
    final TreeSet<Long> unreachable = new TreeSet<>();
    /** Peers whose node says something all the time. */
    final TreeSet<Long> speaking = new TreeSet<>();

    /** Where this step puts what it asks for: the driver's buffer from the first step on. */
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
    /** Until this tick the group is silent, and the nodes tell whether its members live; see {@link Quiescence}. */
    long restUntil = NEVER;
    /** No vote leaves before this tick, whatever the term: a lease of a leader is built on that. */
    private long withheldUntil = NEVER;
    /** Highest commit index told by a leader of this term. */
    long leaderCommit;
    /** Highest commit index that any leader has told in this life. */
    long heardCommit;
    /** Whether the newest configuration means another node by this id. */
    boolean disowned;
    /** How many of the next election rounds are short because there is evidence that no leader lives. */
    int eagerRounds;
    /** On a witness: whether somebody who lacks entries of its log has asked for a vote since a leader was heard. */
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
        // a log that was lost beside its snapshot knows no term; that the node has lost its votes too is for its driver
        // to notice, and for its peers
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

    /** A replica and its effects belong together: what is held back there depends on this replica's writes. */
    void bind(Effects buffer) {
        if (bound && buffer != effects) {
            throw new IllegalArgumentException("every step of a replica must use the same Effects instance");
        }
        bound = true;
        effects = buffer;
    }

    /** Who they are now: by the newest configuration in the log, committed or not. */
    Membership members() {
        return configurations.latest();
    }

    Electorate electorate() {
        return configurations.latest().electorate();
    }

    /** Whether this replica has a vote. */
    boolean votes() {
        return electorate().contains(config.self());
    }

    /**
     * Whether this replica may ask for votes. One that loses its vote still may, until it knows that the change is
     * committed: it can be the only one whose log lets anybody win (thesis, section 4.2.2). A witness may only if
     * that is so: nobody with a state can lead then before it has got entries from here.
     */
    boolean mayStand() {
        boolean wants = config.witness() ? needed : config.timing().patience() > 0;
        // a node that comes anew reads old configurations again; in one of them its id may have had the only vote
        boolean lacks = decidesAlone() && heardCommit > log.lastIndex();
        return wants
                && !lacks
                && !disowned
                && (votes() || configurations.at(commit).electorate().contains(config.self()));
    }

    /** Whether this replica is the only voter. */
    boolean decidesAlone() {
        return electorate().isOnly(config.self());
    }

    /** Whether the commit index stands in the term of this replica: only then is it known to be the newest one. */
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

    /** Number of the write that made the current term and vote durable; later commit hints do not matter. */
    long termSequence() {
        return termSequence;
    }

    void tick(long tick) {
        now = Math.max(now, tick);
        if (now >= due()) {
            saveHardState();
        }
    }

    /** When the commit index is to be saved. */
    long due() {
        return commit > savedCommit ? commitSavedAt + config.timing().electionTicks() / 3 : Long.MAX_VALUE;
    }

    /** Enters a later term without a vote. */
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

    /** Gives the vote of this term away; it can be given once. */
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

    /** The first step after a start. A snapshot that had been fetched may have come before the log heard of it. */
    void begin() {
        if (snapshot != null && snapshotIndex() > log.base().index() && !log.holds(snapshot.last())) {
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

    /** The newest durable snapshot; there is one whenever the log does not begin at 1. */
    SnapshotMark snapshot() {
        if (snapshot == null) {
            throw new InvariantViolation("S13", "the log starts after " + log.base() + " and there is no snapshot");
        }
        return snapshot;
    }

    /** A snapshot of the own state is durable: the log may begin at a base. The same one again may retain less. */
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
     * A snapshot of another node is durable here that tells nothing new. Those before it are gone, so this one is what
     * others can be given.
     */
    void hold(SnapshotMark fetched) {
        if (fetched.last().index() > snapshotIndex() && log.holds(fetched.last())) {
            snapshot = fetched;
        }
    }

    /** A snapshot of another node is durable here, and tells more than is known to be committed. */
    void install(SnapshotMark fetched) {
        EntryId last = fetched.last();
        snapshot = fetched;
        if (log.holds(last)) {
            commitTo(last.index());
            return;
        }
        configurations.replaced(Membership.decode(fetched.members()), last);
        startLogAt(last);
        commit = last.index();
        feed.restore(commit);
        effects.add(new Effect.Restore(fetched));
        if (leader != 0) {
            // else a leader under load hears of it only by offering the next one, and so for ever
            effects.sendWhenDurable(
                    new Message.AppendReply(config.group(), config.self(), leader, term, 0, true, commit, EntryId.ZERO),
                    effects.issued());
        }
    }

    private void startLogAt(EntryId base) {
        if (!log.holds(base)) {
            // another history goes; the snapshot is durable, so everything up to its end is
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

    /** Cuts a suffix that differs from the leader's log; what is committed never goes (S14). */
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

    void applied(long index) {
        feed.applied(index);
        applyMore();
    }

    private void applyMore() {
        feed.advance(applicable(), effects);
    }

    private long applicable() {
        return Math.min(commit, durability.durableIndex());
    }

    /** A live leader was heard so recently that no election should disturb it (thesis, section 4.2.3). */
    boolean leaderIsFresh() {
        return leader != 0 && (rests() || now - leaderContact < config.timing().electionTicks());
    }

    /** Whether the group is silent, as far as this replica knows. */
    boolean rests() {
        return now < restUntil;
    }

    /** Whether the node of a peer is out of contact, as far as is known. */
    boolean absent(long peer) {
        return unreachable.contains(peer) || !speaking.contains(peer);
    }

    /** Gives no vote for a while, also not to itself; a node that is alone has nobody to mislead. */
    void withholdVotes() {
        if (!decidesAlone()) {
            withheldUntil = now + config.timing().bindingTicks();
        }
    }

    boolean withholdsVotes() {
        return now < withheldUntil;
    }

    /** The first tick at which this replica may vote, for itself as well. */
    long soonestVote() {
        return Math.max(now, withheldUntil);
    }

    /** How long a leader goes on without a quorum. */
    int patientTicks() {
        return config.timing().electionTicks() + spreadTicks;
    }

    /** How long a group is unused before it quiesces. The heartbeats of very many groups would overload a node. */
    int idleTicks() {
        return spreadTicks > 0
                ? config.timing().heartbeatTicks()
                : config.timing().electionTicks();
    }

    /** Length of the next wait for a leader, drawn anew for every round so that split votes do not repeat. */
    int drawElectionTicks() {
        int wait = config.timing().electionTicks() + random.upTo(config.timing().jitterTicks());
        return wait * Math.max(1, config.timing().patience()) + spreadTicks;
    }

    /**
     * Length of the wait of somebody who knows that nobody leads. All know who goes first, and each group has an order
     * of its own: else those who miss the leader of thousands of groups at once would take the votes from each other.
     */
    int drawTurnTicks() {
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

    /** Length of the next election round: short while there is evidence that nobody leads. */
    int drawRoundTicks() {
        if (eagerRounds > 0) {
            eagerRounds--;
            int beat = config.timing().heartbeatTicks();
            return Math.max(1, beat / 2) + spreadTicks + random.upTo(beat);
        }
        return drawElectionTicks();
    }

    void announce(Role role) {
        effects.add(new Effect.Announce(role, term, leader));
    }
}
