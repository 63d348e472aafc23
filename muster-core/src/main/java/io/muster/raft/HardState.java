package io.muster.raft;

/**
 * The persistent state of a voter (Raft thesis, figure 3.1): its term, its vote and a hint of the commit index. The
 * hint only saves work after a restart. It may be behind the true commit index, but never ahead.
 *
 * @param term current term, 0 before the first election
 * @param votedFor node key of the candidate that got the vote of this term, 0 if none
 * @param commit highest index known to be committed when this was written
 */
public record HardState(long term, long votedFor, long commit) {
    /** The persistent state of a new node: term 0, no vote and commit index 0. */
    public static final HardState INITIAL = new HardState(0, 0, 0);

    /** Checks that term and commit are not negative. */
    public HardState {
        if (term < 0 || commit < 0) {
            throw new IllegalArgumentException("negative hard state: term=" + term + " commit=" + commit);
        }
    }
}
