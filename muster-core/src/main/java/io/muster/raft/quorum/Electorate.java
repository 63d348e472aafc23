package io.muster.raft.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The immutable set of voters that decides in a group, including the outgoing voters during joint consensus. A joint
 * decision needs a majority of each set, so the quorums of the old and new members always intersect (Raft thesis,
 * section 4.3).
 */
public final class Electorate {
    private final VoterSet voters;
    private final VoterSet outgoing;

    private Electorate(VoterSet voters, VoterSet outgoing) {
        this.voters = voters;
        this.outgoing = outgoing;
    }

    /**
     * One set of voters decides.
     *
     * @param voters who votes
     * @return the electorate
     */
    public static Electorate of(VoterSet voters) {
        return new Electorate(voters, VoterSet.NONE);
    }

    /**
     * Two sets decide together.
     *
     * @param voters who votes after the change
     * @param outgoing who voted before it; {@link VoterSet#NONE} if no change is under way
     * @return the electorate
     */
    public static Electorate joint(VoterSet voters, VoterSet outgoing) {
        return new Electorate(voters, outgoing);
    }

    /**
     * Who votes, and goes on to vote after the change if there is one.
     *
     * @return the voters
     */
    public VoterSet voters() {
        return voters;
    }

    /**
     * Who voted before the change that is under way, and does until its end.
     *
     * @return nobody if there is none
     */
    public VoterSet outgoing() {
        return outgoing;
    }

    /**
     * Whether a change of the voters is under way.
     *
     * @return true while two sets decide
     */
    public boolean joint() {
        return outgoing.size() > 0;
    }

    /**
     * Whether the answer of a node matters.
     *
     * @param key node key
     * @return true if it is in one of the sets
     */
    public boolean contains(long key) {
        return voters.contains(key) || outgoing.contains(key);
    }

    /**
     * Everybody whose answer matters.
     *
     * @return their keys in ascending order, each once
     */
    public List<Long> keys() {
        if (!joint()) {
            return voters.keys();
        }
        TreeSet<Long> keys = new TreeSet<>(voters.keys());
        keys.addAll(outgoing.keys());
        return new ArrayList<>(keys);
    }

    /**
     * Whether those who fulfil a condition can decide.
     *
     * @param agrees tells of a voter whether it does
     * @return true if they are a majority of each set
     */
    public boolean decidedBy(LongPredicate agrees) {
        return missing(voters, agrees) <= 0 && (!joint() || missing(outgoing, agrees) <= 0);
    }

    /**
     * Whether those who fulfil a condition can keep all others from deciding.
     *
     * @param refuses tells of a voter whether it does
     * @return true if neither set has a majority without them, since somebody may know one of the two only; false if
     *     nobody votes
     */
    public boolean blockedBy(LongPredicate refuses) {
        LongPredicate others = refuses.negate();
        return voters.size() > 0 && missing(voters, others) > 0 && (!joint() || missing(outgoing, others) > 0);
    }

    /** How many more of a set are needed for a majority. */
    private static int missing(VoterSet set, LongPredicate agrees) {
        int missing = set.majority();
        for (int i = 0; i < set.size(); i++) {
            missing -= agrees.test(set.key(i)) ? 1 : 0;
        }
        return missing;
    }

    /**
     * The highest value that a majority of each set has reached: the heart of commit and of read confirmation.
     *
     * @param valueOf what a voter has reached
     * @return the value
     */
    public long reached(LongUnaryOperator valueOf) {
        long now = reached(voters, valueOf);
        return joint() ? Math.min(now, reached(outgoing, valueOf)) : now;
    }

    /**
     * Whether one node can decide by itself.
     *
     * @param key node key
     * @return true if there is no other voter
     */
    public boolean isOnly(long key) {
        return isOnly(voters, key) && (!joint() || isOnly(outgoing, key));
    }

    private static boolean isOnly(VoterSet set, long key) {
        return set.size() == 1 && set.key(0) == key;
    }

    private static long reached(VoterSet set, LongUnaryOperator valueOf) {
        long[] values = new long[set.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = valueOf.applyAsLong(set.key(i));
        }
        return Majority.reached(values);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Electorate that && voters.equals(that.voters) && outgoing.equals(that.outgoing);
    }

    @Override
    public int hashCode() {
        return 31 * voters.hashCode() + outgoing.hashCode();
    }

    @Override
    public String toString() {
        return joint() ? voters + " with " + outgoing : voters.toString();
    }
}
