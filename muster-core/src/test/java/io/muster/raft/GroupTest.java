package io.muster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Membership.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GroupTest {
    private static final List<Standing> STANDINGS = List.of(Standing.GONE, Standing.LEARNER, Standing.VOTER);

    @Test
    void aGroupElectsALeaderAndCommitsEntries() {
        ToyGroup group = new ToyGroup(3, 1);
        group.run(100);
        assertNotNull(group.leader());
        group.propose();
        group.run(30);
        assertTrue(group.committed() >= 2);
        assertTrue(group.allApplied());
    }

    @Test
    void aSingleVoterLeadsByItself() {
        ToyGroup group = new ToyGroup(1, 1);
        group.run(30);
        group.propose();
        group.run(30);
        assertEquals(2, group.committed());
    }

    @Test
    void anIsolatedFollowerKeepsItsTermAndDoesNotDeposeTheLeaderOnReconnecting() {
        ToyGroup group = new ToyGroup(3, 5);
        group.run(100);
        ToyNode leader = Objects.requireNonNull(group.leader());
        ToyNode follower =
                group.nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        long term = group.status(leader).term();
        group.isolate(follower, true);
        group.run(20_000);
        assertEquals(term, group.status(follower).term());
        group.isolate(follower, false);
        group.run(500);
        assertSame(leader, group.leader());
        assertEquals(term, group.status(leader).term());
    }

    @Test
    void aGroupWithShortTimeoutsKeepsOneLeaderAndReplacesItAfterACrash() {
        // 50 ms, 150 ms and jitter 1 in ticks of 10 ms
        ElectionTiming timing = new ElectionTiming(5, 15, 15);
        for (long seed = 0; seed < 50; seed++) {
            ToyGroup group = new ToyGroup(3, 0, seed, timing);
            group.run(100);
            ToyNode leader = Objects.requireNonNull(group.leader());
            long term = group.status(leader).term();
            group.run(5_000);
            assertSame(leader, group.leader(), "seed " + seed);
            assertEquals(term, group.status(leader).term(), "seed " + seed);
            group.crash(leader);
            int before = group.committed();
            group.run(300);
            group.propose();
            group.run(50);
            assertTrue(group.committed() > before + 1, "nobody took over, seed " + seed);
        }
    }

    @Test
    void logsNeverDivergeUnderRandomCrashesLossAndPartitions() {
        int committed = 0;
        for (long seed = 0; seed < 120; seed++) {
            ToyGroup group = new ToyGroup(seed % 3 == 0 ? 5 : 3, seed);
            for (int round = 0; round < 60; round++) {
                group.loss = group.random.nextInt(3) == 0 ? group.random.nextDouble() * 0.4 : 0;
                ToyNode victim = group.nodes.get(group.random.nextInt(group.nodes.size()));
                switch (group.random.nextInt(5)) {
                    case 0 -> group.crash(victim);
                    case 1 -> group.isolate(victim, true);
                    case 2 -> group.isolate(victim, false);
                    default -> group.nodes.forEach(group::start);
                }
                group.propose();
                group.run(1 + group.random.nextInt(60));
            }
            group.loss = 0;
            group.nodes.forEach(group::start);
            group.nodes.forEach(node -> group.isolate(node, false));
            int before = group.committed();
            group.run(1_000);
            group.propose();
            group.run(200);
            assertTrue(group.committed() > before, "no progress after the faults stopped, seed " + seed);
            assertTrue(group.allApplied(), "a node did not catch up, seed " + seed);
            committed += group.committed();
        }
        assertTrue(committed > 2_000, "the faults left no room for work: " + committed);
    }

    /** Runs 3 to 7 voters with learners, transfers and snapshots while nodes crash and links break. */
    @Test
    @Tag("deep")
    void logsNeverDivergeUnderMembershipChanges() {
        int committed = 0;
        int begun = 0;
        long first = Long.parseLong(System.getProperty("muster.test.seeds", "0").replaceFirst("\\D.*", ""));
        for (long seed = first; seed < first + 200; seed++) {
            ToyGroup group = new ToyGroup(3, 4, seed, Probe.TIMING);
            for (int round = 0; round < 80; round++) {
                group.loss = group.random.nextInt(3) == 0 ? group.random.nextDouble() * 0.4 : 0;
                ToyNode victim = group.nodes.get(group.random.nextInt(group.nodes.size()));
                switch (group.random.nextInt(10)) {
                    case 0 -> group.crash(victim);
                    case 1 -> group.isolate(victim, true);
                    case 2 -> group.isolate(victim, false);
                    case 3 -> group.transfer(group.random.nextInt(3) == 0 ? 0 : victim.key);
                    case 4, 5 -> group.change(randomChanges(group));
                    case 6 -> group.snapshot(victim);
                    default -> group.nodes.forEach(group::start);
                }
                group.propose();
                group.run(1 + group.random.nextInt(60));
            }
            group.loss = 0;
            group.nodes.forEach(group::start);
            group.nodes.forEach(node -> group.isolate(node, false));
            int before = group.committed();
            group.run(2_000);
            group.propose();
            group.run(300);
            assertTrue(group.committed() > before, "no progress after the faults stopped, seed " + seed);
            assertTrue(group.allApplied(), "a member did not catch up, seed " + seed + group);
            ToyNode leader = Objects.requireNonNull(group.leader());
            assertFalse(group.status(leader).membership().electorate().joint(), "L6, seed " + seed);
            committed += group.committed();
            begun += group.begun;
        }
        assertTrue(committed > 3_000, "the faults left no room for work: " + committed);
        assertTrue(begun > 700, "hardly any change has begun: " + begun);
    }

    private static List<Membership.Change> randomChanges(ToyGroup group) {
        List<Membership.Change> changes = new ArrayList<>();
        for (ToyNode node : group.nodes) {
            if (group.random.nextInt(4) == 0) {
                Standing standing = STANDINGS.get(group.random.nextInt(3));
                changes.add(new Membership.Change(node.key, standing, null));
            }
        }
        return changes;
    }
}
