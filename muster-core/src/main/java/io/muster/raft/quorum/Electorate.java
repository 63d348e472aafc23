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
 *
 * @param voters the voters; during joint consensus, those of the new configuration
 * @param outgoing the voters of the old configuration during joint consensus, otherwise an empty set
 */
public record Electorate(VoterSet voters, VoterSet outgoing) {

    /** Returns an electorate with a single set of voters. */
    public static Electorate of(VoterSet voters) {
        return new Electorate(voters, VoterSet.NONE);
    }

    /** Returns an electorate of new and outgoing voters. It is not joint if {@code outgoing} is empty. */
    public static Electorate joint(VoterSet voters, VoterSet outgoing) {
        return new Electorate(voters, outgoing);
    }

    /** Returns whether joint consensus is in progress. */
    public boolean joint() {
        return outgoing.size() > 0;
    }

    /** Returns whether the node is a voter, counting the outgoing voters during joint consensus. */
    public boolean contains(long key) {
        return voters.contains(key) || outgoing.contains(key);
    }

    /**
     * Returns the distinct node keys of all voters in ascending order, including outgoing ones during joint consensus.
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
     * Returns whether the voters that match the predicate form a majority. During joint consensus they must form one
     * among both the old and the new voters.
     */
    public boolean decidedBy(LongPredicate agrees) {
        return missing(voters, agrees) <= 0 && (!joint() || missing(outgoing, agrees) <= 0);
    }

    /**
     * Returns whether the voters that match {@code refuses} are enough to prevent a majority. During joint consensus
     * they must prevent a majority of the old voters and also a majority of the new voters. Blocking one set is not
     * enough, because some nodes may know only the other set. Returns false if there are no voters.
     */
    public boolean blockedBy(LongPredicate refuses) {
        LongPredicate others = refuses.negate();
        return voters.size() > 0 && missing(voters, others) > 0 && (!joint() || missing(outgoing, others) > 0);
    }

    /** Returns how many more voters of the set must agree to form a majority. */
    private static int missing(VoterSet set, LongPredicate agrees) {
        int missing = set.majority();
        for (int i = 0; i < set.size(); i++) {
            missing -= agrees.test(set.key(i)) ? 1 : 0;
        }
        return missing;
    }

    /**
     * Returns the highest value, such as a match index or heartbeat round, that a majority of the voters has reached.
     * During joint consensus, majorities of both the old and the new voters must have reached it.
     */
    public long reached(LongUnaryOperator valueOf) {
        long now = reached(voters, valueOf);
        return joint() ? Math.min(now, reached(outgoing, valueOf)) : now;
    }

    /** Returns whether the node is the only voter. */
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
    public String toString() {
        return joint() ? voters + " with " + outgoing : voters.toString();
    }
}
