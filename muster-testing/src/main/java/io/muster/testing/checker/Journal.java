package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Write;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks what one node has asked its storage to write and how much of that is durable, as an issued and a durable copy
 * of the log and hard state. It survives crashes of the node, so it knows what a restart must recover.
 */
public final class Journal {
    private enum Kind {
        ADD,
        CUT,
        HARDEN,
        START
    }

    private record Change(long sequence, Kind kind, long value, long hash, HardState state) {}

    private Ledger issued = new Ledger();
    private HardState issuedState = HardState.INITIAL;
    private Ledger durable = new Ledger();
    private HardState durableState = HardState.INITIAL;
    private final Deque<Change> pending = new ArrayDeque<>();
    private final Ledger committed;
    // The durable log as it was before the simulation wiped or rolled back the node's data directory. The node may have
    // acknowledged these entries.
    private Ledger lost = new Ledger();
    // The hashes of durable entries that were later truncated or replaced by a snapshot.
    private final Set<Long> givenUp = new HashSet<>();
    private long cuts;

    /**
     * Creates an empty record of one replica's storage writes. When the replica installs a snapshot, the entries that
     * it never received are filled in from {@code committed}, the log that its group has committed.
     */
    public Journal(CommittedLog committed) {
        this(committed.log());
    }

    private Journal(Ledger committed) {
        this.committed = committed;
    }

    /** Returns the highest index that any node of the group has reported as committed. */
    public long committed() {
        return committed.last();
    }

    /** Returns a live view of the log, including writes that are not durable yet. */
    public Ledger issued() {
        return issued;
    }

    /** Returns a live view of the durable part of the log. */
    public Ledger durable() {
        return durable;
    }

    /** Returns the newest term and vote, durable or not. */
    public HardState issuedState() {
        return issuedState;
    }

    /** Returns the durable term and vote. */
    public HardState durableState() {
        return durableState;
    }

    /** Returns how often conflicting entries were truncated from the end of the durable log. */
    public long cuts() {
        return cuts;
    }

    /** Returns whether all writes up to a sequence number are durable. */
    boolean holds(long sequence) {
        return pending.isEmpty() || pending.peekFirst().sequence > sequence;
    }

    /** Records the replica's next write as issued but not yet durable. */
    public void issue(Write write) {
        switch (write) {
            case Write.Append append -> {
                for (int i = 0; i < append.entries().size(); i++) {
                    Entry entry = append.entries().get(i);
                    if (entry.index() != issued.last() + 1) {
                        throw new InvariantViolation("S3", "entry " + entry.id() + " after " + issued.last());
                    }
                    long hash = Ledger.chain(issued.hashAt(issued.last()), entry);
                    issued.add(entry.term(), hash);
                    pending.addLast(new Change(write.sequence(), Kind.ADD, entry.term(), hash, HardState.INITIAL));
                }
            }
            case Write.SaveHardState save -> {
                issuedState = save.state();
                pending.addLast(new Change(write.sequence(), Kind.HARDEN, 0, 0, save.state()));
            }
            case Write.TruncateSuffix truncate -> {
                issued.truncate(truncate.from());
                pending.addLast(new Change(write.sequence(), Kind.CUT, truncate.from(), 0, HardState.INITIAL));
            }
            case Write.CompactPrefix compact -> {
                EntryId base = compact.base();
                issued.startAt(base, committed);
                pending.addLast(new Change(write.sequence(), Kind.START, base.index(), base.term(), HardState.INITIAL));
            }
        }
    }

    /** Records that all writes up to a sequence number were fsynced. */
    public void forced(long sequence) {
        while (!pending.isEmpty() && pending.peekFirst().sequence <= sequence) {
            apply(pending.removeFirst());
        }
    }

    private void apply(Change change) {
        switch (change.kind) {
            case ADD -> durable.add(change.value, change.hash);
            case CUT -> {
                giveUp(change.value);
                durable.truncate(change.value);
                cuts++;
            }
            case HARDEN -> durableState = change.state;
            case START -> {
                if (durable.termAt(change.value) != change.hash) {
                    giveUp(durable.base() + 1);
                }
                durable.startAt(new EntryId(change.value, change.hash), committed);
            }
        }
    }

    private void giveUp(long from) {
        for (long index = from; index <= durable.last(); index++) {
            givenUp.add(durable.hashAt(index));
        }
    }

    /**
     * Returns whether the node once durably stored the entries of {@code other} up to {@code index} and later discarded
     * them, by truncating its log or installing a snapshot.
     */
    boolean gaveUp(Ledger other, long index) {
        return givenUp.contains(other.hashAt(index));
    }

    /** Returns an independent copy. */
    public Journal copy() {
        Journal copy = new Journal(committed);
        copy.become(this);
        return copy;
    }

    /**
     * Returns whether the node has durably stored the entries of {@code other} up to the index. Entries that the node
     * lost when the simulation wiped or rolled back its disk also count. The node may have acknowledged them before the
     * loss, and the leader may rightly act on that acknowledgement.
     */
    boolean held(Ledger other, long index) {
        return durable.agrees(other, index) || lost.agrees(other, index);
    }

    /**
     * Replaces the log, term, vote and pending writes that this journal tracks with copies of those in {@code other}.
     * Called when the simulation wipes or rolls back the data directory of a stopped node.
     */
    public void become(Journal other) {
        lost = durable.last() == 0 ? lost : durable;
        durable = other.durable.copy();
        durableState = other.durableState;
        issued = other.issued.copy();
        issuedState = other.issuedState;
        pending.clear();
        pending.addAll(other.pending);
    }

    /**
     * Accepts a log as durable without checking it against earlier writes. Called when disaster recovery has rewritten
     * the node's storage while the node was down.
     *
     * @param found the log found in the node's storage
     * @param state the term and vote found in the node's storage
     */
    public void adopt(Ledger found, HardState state) {
        durable = found.copy();
        durableState = state;
        pending.clear();
    }

    /**
     * Checks the log and hard state that a node has read from its disk after a restart. They must equal what was
     * durable before the crash, plus some prefix of the writes that were still pending.
     */
    public void recovered(String node, Ledger found, HardState state) {
        String before = text(durable, durableState);
        int possible = pending.size();
        while (!same(found, state)) {
            if (pending.isEmpty()) {
                throw new InvariantViolation(
                        "S12",
                        "restart of " + node + " found " + text(found, state) + ", durable before the crash was "
                                + before
                                + " and no prefix of the " + possible
                                + " writes in flight produces that state; all of them together give "
                                + text(durable, durableState));
            }
            apply(pending.removeFirst());
        }
        pending.clear();
        issued = durable.copy();
        issuedState = durableState;
    }

    private boolean same(Ledger found, HardState state) {
        return found.base() == durable.base()
                && found.last() == durable.last()
                && found.agrees(durable, durable.last())
                && state.term() == durableState.term()
                && state.votedFor() == durableState.votedFor();
    }

    private static String text(Ledger log, HardState state) {
        return "log after " + log.base() + " up to " + log.idAt(log.last()) + " hash "
                + Long.toHexString(log.hashAt(log.last())) + " with " + state;
    }
}
