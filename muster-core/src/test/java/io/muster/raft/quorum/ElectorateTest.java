package io.muster.raft.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectorateTest {
    private static final int NODES = 5;

    /** Returns the set of the nodes whose bits are set. */
    private static VoterSet set(int bits) {
        List<Long> keys = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            if ((bits >> i & 1) == 1) {
                keys.add(i + 1L);
            }
        }
        return keys.isEmpty()
                ? VoterSet.NONE
                : VoterSet.of(keys.stream().mapToLong(Long::longValue).toArray());
    }

    private static boolean decide(Electorate electorate, int bits) {
        return electorate.decidedBy(key -> (bits >> (key - 1) & 1) == 1);
    }

    private static boolean block(Electorate electorate, int bits) {
        return electorate.blockedBy(key -> (bits >> (key - 1) & 1) == 1);
    }

    /** S18: checks exhaustively that the quorums of consecutive configurations intersect. */
    @Test
    void everyJointQuorumIntersectsEveryQuorumOfTheOldAndOfTheNewVoters() {
        int pairs = 0;
        for (int from = 1; from < 1 << NODES; from++) {
            for (int to = 1; to < 1 << NODES; to++) {
                Electorate before = Electorate.of(set(from));
                Electorate during = Electorate.joint(set(to), set(from));
                Electorate after = Electorate.of(set(to));
                for (int some = 1; some < 1 << NODES; some++) {
                    int others = ((1 << NODES) - 1) & ~some;
                    // If any two quorums were disjoint, some set and its complement would both be quorums.
                    assertFalse(decide(before, some) && decide(during, others));
                    assertFalse(decide(during, some) && decide(during, others));
                    assertFalse(decide(during, some) && decide(after, others));
                    // A set that blocks one configuration also blocks the adjacent ones.
                    assertFalse(block(before, some) && (decide(before, others) || decide(during, others)));
                    assertFalse(block(during, some) && (decide(before, others) || decide(during, others)));
                    assertFalse(block(after, some) && (decide(during, others) || decide(after, others)));
                    pairs++;
                }
            }
        }
        assertEquals(31 * 31 * 31, pairs);
    }

    @Test
    void aJointConfigurationCommitsOnlyWhatBothMajoritiesHold() {
        long[] reached = {0, 9, 9, 9, 2, 2};
        Electorate joint = Electorate.joint(VoterSet.of(1, 2, 3), VoterSet.of(3, 4, 5));
        assertEquals(2, joint.reached(key -> reached[(int) key]));
        assertEquals(9, Electorate.of(VoterSet.of(1, 2, 3)).reached(key -> reached[(int) key]));
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), joint.keys());
    }

    @Test
    void anEmptyElectorateHasNoQuorum() {
        assertFalse(Electorate.of(VoterSet.NONE).decidedBy(key -> true));
        assertFalse(Electorate.of(VoterSet.NONE).blockedBy(key -> true));
        assertFalse(Electorate.of(VoterSet.NONE).contains(1));
        assertTrue(Electorate.of(VoterSet.of(1)).decidedBy(key -> true));
    }
}
