package io.muster.testing.checker;

import io.muster.raft.EntryId;
import java.util.Arrays;

/**
 * The cluster-wide committed log: the longest log that any node has reported as committed, with the term of the leader
 * that first committed each index. Checkers compare nodes against it.
 */
public final class CommittedLog {
    private static final long NO_LEADER = Long.MAX_VALUE;

    private final Ledger log = new Ledger();
    private long[] committedIn = new long[256];

    /** Creates an empty log. */
    public CommittedLog() {}

    /** Returns the terms and hashes of the committed entries. */
    public Ledger log() {
        return log;
    }

    /** Returns the index and term of the last committed entry. */
    public EntryId last() {
        return log.idAt(log.last());
    }

    /**
     * Replaces the committed log after disaster recovery, which rebuilds the cluster from a backup or from one node's
     * data.
     *
     * @param recovered the log of the recovered node, all of which is committed
     * @param term the first term of the new cluster
     */
    public void replace(Ledger recovered, long term) {
        log.truncate(1);
        extend(recovered, recovered.last(), term);
    }

    /**
     * Copies the newly committed entries, up to index {@code commit}, from a node's log to this log. The calling code
     * must already have checked that the two logs agree on the earlier entries.
     */
    void extend(Ledger from, long commit, long leaderTerm) {
        long old = log.last();
        for (long index = old + 1; index <= commit; index++) {
            log.add(from.termAt(index), from.hashAt(index));
        }
        if (committedIn.length <= log.last()) {
            committedIn = Arrays.copyOf(committedIn, (int) Math.max(log.last() + 1, committedIn.length * 2L));
        }
        if (log.last() > old) {
            Arrays.fill(committedIn, (int) old + 1, (int) log.last() + 1, NO_LEADER);
        }
        for (long index = commit; leaderTerm > 0 && index > 0 && committedIn[(int) index] > leaderTerm; index--) {
            committedIn[(int) index] = leaderTerm;
        }
    }

    /** Returns the highest log index that was committed in a term before {@code term}, or 0 if there is none. */
    long committedBefore(long term) {
        long index = log.last();
        while (index > 0 && committedIn[(int) index] >= term) {
            index--;
        }
        return index;
    }
}
