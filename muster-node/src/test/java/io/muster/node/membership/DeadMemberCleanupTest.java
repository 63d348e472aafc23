package io.muster.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.node.storage.InitialVoters;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The leader n1 removes members after a minute without contact, but keeps three voters. */
class DeadMemberCleanupTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final Set<String> away = new HashSet<>();
    private final DeadMemberCleanup dead = of(Duration.ofMinutes(1));
    private long now = Long.MAX_VALUE - MINUTE;

    private DeadMemberCleanup of(Duration after) {
        return new DeadMemberCleanup(
                new MusterConfig.Autopilot(true, true, after, 3),
                NodeKey.of("n1"),
                key -> away.stream().noneMatch(id -> NodeKey.of(id) == key));
    }

    private static Membership voters(int count) {
        List<String> ids = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            ids.add("n" + i);
        }
        return InitialVoters.of(ids).membership();
    }

    private static Status leading(long term, Membership members) {
        return status(Role.LEADER, term, NodeKey.of("n1"), members);
    }

    private static Status status(Role role, long term, long leader, Membership members) {
        return new Status(
                role, term, leader, 9, 9, 9, 9, 9, 0, members, 1, members, 0, 0, Status.Backlog.NONE, List.of());
    }

    private List<Membership.Change> after(long nanos, long term, Membership members) {
        now += nanos;
        return dead.due(leading(term, members), now);
    }

    private static List<Membership.Change> removalOf(String id) {
        return List.of(new Membership.Change(NodeKey.of(id), Standing.GONE, null));
    }

    @Test
    void longestDisconnectedMemberIsRemovedFirst() {
        away.add("n3");
        assertEquals(List.of(), after(0, 1, voters(5)));
        away.add("n2");
        assertEquals(List.of(), after(MINUTE / 2, 1, voters(5)));
        assertEquals(removalOf("n3"), after(MINUTE / 2, 1, voters(5)));
        assertEquals(removalOf("n3"), after(MINUTE / 2, 1, voters(5)), "until it is gone");
    }

    @Test
    void memberThatReconnectsBeforeTheCleanupTimeoutIsNotRemoved() {
        away.add("n3");
        assertEquals(List.of(), after(0, 1, voters(5)));
        away.clear();
        assertEquals(List.of(), after(MINUTE / 2, 1, voters(5)));
        away.add("n3");
        assertEquals(List.of(), after(MINUTE / 2, 1, voters(5)));
        assertEquals(List.of(), after(MINUTE - 1, 1, voters(5)));
    }

    @Test
    void theTimeInWhichThisNodeWasCutOffDoesNotCount() {
        away.add("n3");
        dead.observe(status(Role.FOLLOWER, 1, 0, voters(5)), now);
        assertEquals(List.of(), after(10 * MINUTE, 3, voters(5)));
        assertEquals(removalOf("n3"), after(MINUTE, 3, voters(5)));
    }

    @Test
    void aNewTermDoesNotStartTheTimeAgain() {
        away.add("n3");
        assertEquals(List.of(), after(0, 1, voters(5)));
        assertEquals(removalOf("n3"), after(10 * MINUTE, 3, voters(5)));
    }

    @Test
    void atTheMinimumVoterCountDeadLearnersAreRemovedButDeadVotersAreKept() {
        away.add("n3");
        assertEquals(List.of(), after(0, 1, voters(3)));
        assertEquals(List.of(), after(MINUTE, 1, voters(3)));
        assertEquals(removalOf("n3"), after(1, 1, voters(4)));
        Membership learns = voters(3).with(List.of(new Membership.Change(NodeKey.of("n4"), Standing.LEARNER, null)));
        away.add("n4");
        assertEquals(List.of(), after(1, 1, learns));
        assertEquals(removalOf("n4"), after(MINUTE, 1, learns));
    }

    @Test
    void disabledCleanupRemovesNoMember() {
        away.add("n3");
        DeadMemberCleanup off = of(Duration.ZERO);
        Status seen = leading(1, voters(5));
        assertEquals(List.of(), off.due(seen, now));
        assertEquals(List.of(), off.due(seen, now + 1_000 * MINUTE));
    }
}
