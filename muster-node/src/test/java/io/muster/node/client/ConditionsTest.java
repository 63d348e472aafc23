package io.muster.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Conditions;
import io.muster.Member;
import io.muster.NotReadyException;
import io.muster.WriteOptions;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Conditions of three nodes, one of which dies and comes back; the details are in {@link WatchesTest}. */
@Tag("slow")
class ConditionsTest extends WithCluster {
    @BeforeEach
    void prepare() {
        cluster = Cluster.of(directory, 3);
    }

    private static Conditions when(Cluster.Member member) {
        return member.node().when(Cluster.GROUP);
    }

    private static <T> T soon(CompletableFuture<T> met) throws Exception {
        return met.get(Cluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Test
    void waitersAreNotifiedWhenTheLeaderCrashesIsReplacedAndRestarts() throws Exception {
        Cluster.Member first = cluster.start(0);
        CompletableFuture<String> elected = when(first).leaderElected();
        assertTrue(soon(when(first).offline()).startsWith("MUSTER-"));
        cluster.start(1);
        cluster.start(2);
        Cluster.Member old = cluster.leader();
        assertTrue(soon(elected).startsWith("n"));
        assertEquals(old.leadingTerm(), soon(when(old).isLeader()));
        Cluster.Member other = cluster.others(old).get(0);
        assertEquals(old.id(), soon(when(other).isFollower()));
        assertEquals(other.id(), soon(when(other).online()));
        assertThrows(IllegalArgumentException.class, () -> when(other).member(""), "not later, in the loop");
        assertEquals(old.id(), soon(when(other).member(old.id()).online()));

        CompletableFuture<String> changed = when(other).leaderChanged();
        CompletableFuture<String> gone = when(other).member(old.id()).offline();
        CompletableFuture<String> failed = when(old).offline();
        CompletableFuture<String> inVain = when(old).leaderIs("nobody");
        int place = cluster.indexOf(old);
        cluster.kill(place);
        assertEquals(old.id(), soon(gone));
        assertEquals(cluster.leader().id(), soon(changed));
        assertTrue(soon(failed).startsWith("MUSTER-"));
        ExecutionException ended = assertThrows(ExecutionException.class, () -> soon(inVain));
        assertInstanceOf(NotReadyException.class, ended.getCause());

        CompletableFuture<String> back = when(other).member(old.id()).online();
        assertEquals(old.id(), soon(when(cluster.start(place)).online()));
        assertEquals(old.id(), soon(back));
    }

    @Test
    void waitingForAMemberCountEndsWhenACrashOrRestartChangesTheCount() throws Exception {
        Cluster.Member first = cluster.formed(3).start(0);
        Conditions.Count voters = when(first).members(Member::voter);
        CompletableFuture<List<Member>> all = voters.atLeast(3);
        assertEquals(List.of("n1"), ids(voters.fewerThan(3)), "this node counts, and is alone");
        cluster.start(1);
        cluster.start(2);
        assertEquals(List.of("n1", "n2", "n3"), ids(all));
        for (int round = 0; round < 2; round++) {
            CompletableFuture<List<Member>> fewer = voters.fewerThan(3);
            assertFalse(fewer.isDone());
            cluster.kill(2);
            assertEquals(List.of("n1", "n2"), ids(fewer));
            CompletableFuture<List<Member>> again = voters.atLeast(3);
            assertFalse(again.isDone());
            cluster.start(2);
            assertEquals(List.of("n1", "n2", "n3"), ids(again));
        }
    }

    @Test
    void waitForALabelledMemberCompletesWhenAMemberRestartsWithThatLabel() throws Exception {
        cluster.formed(3).with("muster.node.labels", "zone-a,disk=ssd");
        Cluster.Member first = cluster.start(0);
        cluster.with("muster.node.labels", "zone-b");
        cluster.start(1);
        Conditions when = when(first);
        assertEquals(List.of("n1"), ids(when.members(labelled("disk=ssd")).atLeast(1)));
        assertEquals(List.of("n2"), ids(when.members(labelled("zone-b")).atLeast(1)));
        CompletableFuture<List<Member>> changed =
                when.members(labelled("zone-c")).atLeast(1);
        cluster.kill(1);
        cluster.with("muster.node.labels", "zone-c");
        cluster.start(1);
        assertEquals(List.of("n2"), ids(changed));
        assertEquals(List.of(), ids(when.members(labelled("zone-b")).fewerThan(1)));
    }

    private static Predicate<Member> labelled(String label) {
        return member -> member.labels().contains(label);
    }

    private static List<String> ids(CompletableFuture<List<Member>> met) throws Exception {
        return soon(met).stream().map(Member::id).toList();
    }

    @Test
    void followersCanWaitForALogIndexToBeCommittedOrApplied() throws Exception {
        cluster.startFirst(3);
        Cluster.Member leader = cluster.leader();
        leader.write("before");
        long next = leader.status().commitIndex() + 1;
        CompletableFuture<Long> applied =
                when(cluster.others(leader).get(0)).applied().reaches(next);
        CompletableFuture<Long> committed =
                when(cluster.others(leader).get(1)).committed().reaches(next);
        leader.node()
                .group(Cluster.GROUP)
                .submit("after".getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT))
                .get();
        assertTrue(soon(applied) >= next);
        assertTrue(soon(committed) >= next);
    }
}
