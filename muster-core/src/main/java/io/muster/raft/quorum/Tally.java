package io.muster.raft.quorum;

import java.util.TreeMap;

/** Counts the votes of one election round. Only voters count, each once. Not thread-safe. */
public final class Tally {
    private final Electorate electorate;
    private final TreeMap<Long, Boolean> answers = new TreeMap<>();

    /** Starts counting the votes of one election round among the given voters. */
    public Tally(Electorate electorate) {
        this.electorate = electorate;
    }

    /** Counts a voter's first answer. Later answers and answers from non-voters are ignored. */
    public void count(long voter, boolean granted) {
        if (electorate.contains(voter)) {
            answers.putIfAbsent(voter, granted);
        }
    }

    /** Returns whether a majority has granted its vote. */
    public boolean won() {
        return electorate.decidedBy(voter -> answers.getOrDefault(voter, false));
    }
}
