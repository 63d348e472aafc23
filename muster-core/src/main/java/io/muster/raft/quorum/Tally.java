package io.muster.raft.quorum;

import java.util.TreeMap;

/** Counts the votes of one election round. Only voters count, each once. Not thread-safe. */
public final class Tally {
    private final Electorate electorate;
    private final TreeMap<Long, Boolean> answers = new TreeMap<>();

    /**
     * Starts an empty count.
     *
     * @param electorate who may vote
     */
    public Tally(Electorate electorate) {
        this.electorate = electorate;
    }

    /**
     * Counts the answer of a voter; its first answer stands, others are ignored, and so are nodes that do not vote.
     *
     * @param voter node key
     * @param granted its answer
     */
    public void count(long voter, boolean granted) {
        if (electorate.contains(voter)) {
            answers.putIfAbsent(voter, granted);
        }
    }

    /**
     * Whether a majority has granted.
     *
     * @return true once the election is won
     */
    public boolean won() {
        return electorate.decidedBy(voter -> answers.getOrDefault(voter, false));
    }

    /**
     * Whether a majority can no longer be reached.
     *
     * @return true once too many have refused
     */
    public boolean lost() {
        return !electorate.decidedBy(voter -> answers.getOrDefault(voter, true));
    }
}
