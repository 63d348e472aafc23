package io.muster.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.node.storage.InitialVoters;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests when the leader n1 yields to a voter with a higher priority. */
class LeaderPriorityTest {
    private static final long N2 = NodeKey.of("n2");
    private static final long N3 = NodeKey.of("n3");
    private static final Membership THREE =
            InitialVoters.of(List.of("n1", "n2", "n3")).membership();
    private static final long ELECTION = Duration.ofMillis(500).toNanos();

    private final Map<Long, Integer> eager = new TreeMap<>();
    private long now = -3 * ELECTION;

    private LeaderPriority of(String preference, String priority) {
        Map<String, String> keys = Map.of(
                "muster.preset", "testing",
                "muster.node.id", "n1",
                "muster.election-timeout", "500ms",
                "muster.leadership.preference", preference,
                "muster.leadership.priority", priority);
        return new LeaderPriority(
                MusterConfig.read(keys::get, keys.keySet()).orThrow(), peer -> eager.getOrDefault(peer, 0));
    }

    private static Status leading(long term, long second, long third) {
        return leading(term, 9_000, second, third);
    }

    private static Status leading(long term, long last, long second, long third) {
        return new Status(
                Role.LEADER,
                term,
                NodeKey.of("n1"),
                last,
                last,
                last,
                last,
                last,
                0,
                THREE,
                1,
                THREE,
                0,
                0,
                Status.Backlog.NONE,
                List.of(
                        new Status.PeerStatus(N2, second, second + 1, 0, 0, false),
                        new Status.PeerStatus(N3, third, third + 1, 0, 0, false)));
    }

    /** Returns the first transfer target, and the number of election timeouts until it was chosen. */
    private Map.Entry<Long, Long> first(LeaderPriority leaderPriority, Status seen, int atMost) {
        for (long step = 0; step <= 10L * atMost; step++) {
            long due = leaderPriority.due(seen, now);
            now += ELECTION / 10;
            if (due != 0) {
                return Map.entry(due, step / 10);
            }
        }
        return Map.entry(0L, (long) atMost);
    }

    @Test
    void voterWithTheHighestPriorityIsChosenAsSuccessorAfterAWaitingPeriod() {
        eager.putAll(Map.of(N2, 2 + 7, N3, 2 + 8));
        assertEquals(Map.entry(N3, 4L), first(of("normal", "5"), leading(1, 9_000, 9_000), 20));
    }

    @Test
    void leaderDoesNotTransferLeadershipToAVoterOfEqualOrLowerPriority() {
        eager.putAll(Map.of(N2, 2 + 5, N3, 1));
        assertEquals(Map.entry(0L, 100L), first(of("normal", "5"), leading(1, 9_000, 9_000), 100));
    }

    @Test
    void leaderThatPrefersNotToLeadChoosesAWillingVoterAsItsSuccessor() {
        eager.putAll(Map.of(N2, 1, N3, 2));
        assertEquals(Map.entry(N3, 4L), first(of("reluctant", "0"), leading(1, 9_000, 9_000), 20));
    }

    @Test
    void laggingOrUnreachableVoterIsNotChosenAsTheNextLeader() {
        eager.putAll(Map.of(N2, 2 + 8, N3, 2 + 7));
        LeaderPriority leaderPriority = of("normal", "0");
        assertEquals(N3, first(leaderPriority, leading(1, 1_000, 9_000), 20).getKey());
        eager.remove(N3);
        assertEquals(0L, first(leaderPriority, leading(1, 1_000, 9_000), 100).getKey());
    }

    /** A voter with a full disk under light load is never far behind, but never catches up. */
    @Test
    void voterWhoseLogStopsAdvancingIsNotChosenAsTheNextLeader() {
        eager.put(N2, 2 + 8);
        LeaderPriority leaderPriority = of("normal", "0");
        for (int look = 0; look < 50; look++) {
            assertEquals(0, leaderPriority.due(leading(1, 9_000 + look, 9_000, 0), now));
            now += ELECTION;
        }
        for (int look = 1; look < LeaderPriority.CHECKS; look++) {
            assertEquals(0, leaderPriority.due(leading(1, 9_100 + look, 9_099 + look, 0), now), "one is on its way");
            now += ELECTION;
        }
        assertEquals(N2, leaderPriority.due(leading(1, 9_200, 9_150, 0), now));
    }

    @Test
    void newTermRestartsTheDelayBeforeATransferToAHigherPriorityVoter() {
        eager.put(N2, 2 + 1);
        LeaderPriority leaderPriority = of("normal", "0");
        assertEquals(0L, first(leaderPriority, leading(1, 9_000, 9_000), 3).getKey());
        assertEquals(Map.entry(N2, 4L), first(leaderPriority, leading(3, 9_000, 9_000), 20));
    }

    @Test
    void theDelayBetweenLeadershipTransfersDoublesAndResetsAfterALongQuietPeriod() {
        eager.put(N2, 2 + 1);
        LeaderPriority leaderPriority = of("normal", "0");
        long wait = 0;
        for (int term = 1; term < 12; term++) {
            long next =
                    first(leaderPriority, leading(term, 9_000, 9_000), 10_000).getValue();
            assertTrue(next >= Math.min(2 * wait, LeaderPriority.CHECKS_MAX - 1), next + " after " + wait);
            wait = next;
        }
        assertEquals(LeaderPriority.CHECKS_MAX - 1, wait);
        now += Duration.ofHours(2).toNanos();
        assertEquals(Map.entry(N2, 4L), first(leaderPriority, leading(99, 9_000, 9_000), 20));
    }
}
