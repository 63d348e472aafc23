package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.WriteOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a group does when a write reaches its time limit or cannot be decoded, one rule at a time. */
@Tag("slow")
class TimeLimitScenarioTest {
    private TallyCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    private CompletableFuture<Long> startSlowWrite(int onLeader, int onFollowers) {
        cluster = new TallyCluster(3, Map.of());
        cluster.writeSeconds.putAll(Map.of("n1", onLeader, "n2", onFollowers, "n3", onFollowers));
        return cluster.add("n1", 100);
    }

    @Test
    void aWriteThatReturnsAfterItsVoidIsNotAnswered() {
        assertEquals("MUSTER-0404", failureOf(startSlowWrite(32, 32)).code());
        assertEquals(2, cluster.sim.await(cluster.add("n2", 1)));
    }

    private MusterException failureOf(CompletableFuture<?> call) {
        return cluster.failure(call);
    }

    @Test
    void replicasBeyondTheLimitFinishAWriteThatALostLeaderHasAnswered() {
        CompletableFuture<Long> call = startSlowWrite(20, 33);
        assertEquals(101, cluster.sim.await(call));
        assertEquals("n1", cluster.sim.leader(TallyCluster.GROUP));
        cluster.sim.crash("n1");
        assertEquals(102, cluster.sim.await(cluster.add("n2", 1)));
    }

    @Test
    void aWriteThatWasEndedForADonorRunsAgainWhenTheDonorIsLost() {
        CompletableFuture<Long> call = startSlowWrite(20, 33);
        // The leader can then write no snapshot for the others.
        cluster.sim.world().node(0).disk().full(true);
        assertEquals(101, cluster.sim.await(call));
        cluster.run(11);
        cluster.sim.crash("n1");
        assertEquals(102, cluster.sim.await(cluster.add("n2", 1)));
        assertEquals(1, cluster.metric("n2", "muster_apply_stops_total"));
    }

    @Test
    void theNextProcessRunsAWriteThatHasTimedOut() {
        CompletableFuture<Long> call = startSlowWrite(20, 50);
        assertEquals(101, cluster.sim.await(call));
        assertEquals("n1", cluster.sim.leader(TallyCluster.GROUP));
        cluster.sim.crash("n1");
        cluster.run(40);
        assertTrue(cluster.status("n2").reason().contains("restart with the cause removed"));
        cluster.writeSeconds.put("n2", 2);
        cluster.sim.restart("n2");
        assertEquals(102, cluster.sim.await(cluster.add("n3", 1)));
    }

    @Test
    void aDigestDoesNotCountAgainstTheLimit() {
        cluster = new TallyCluster(3, Map.of("muster.apply.timeout", "2s"));
        cluster.load();
        cluster.digestSeconds = 4;
        cluster.run(15);
        assertEquals(0, cluster.failedCalls);
        assertEquals(0, cluster.metric("n1", "muster_apply_stops_total"));
    }

    @Test
    void aKeyAnswersARetryWhoseValueIsNowRejected() {
        cluster = new TallyCluster(3, Map.of());
        cluster.writeSeconds.putAll(Map.of("n1", 0, "n2", 0, "n3", 0));
        List<TallyCluster.Add> write = List.of(new TallyCluster.Add(new int[] {77}));
        WriteOptions keyed = WriteOptions.of(TallyCluster.TIMEOUT).withIdempotencyKey("order");
        var group = cluster.sim.node("n2").group(TallyCluster.GROUP);
        assertEquals(78L, group.<Long>writeAll(write, keyed).get(0));
        assertEquals("MUSTER-0404", failureOf(cluster.add("n2", -1)).code());
        // The caller still accepts the value, as an old client does.
        cluster.sim.world().scheduler().after(1, () -> TallyCluster.WITHDRAWN.add(77));
        try {
            assertEquals(78L, group.<Long>writeAll(write, keyed).get(0));
            assertEquals(79, cluster.sim.await(cluster.add("n2", 1)));
        } finally {
            TallyCluster.WITHDRAWN.remove(77);
        }
    }

    @Test
    void developmentHasNoLimit() {
        cluster = new TallyCluster(1, Map.of("muster.preset", "development"));
        cluster.writeSeconds.put("n1", 55);
        assertEquals(101, cluster.sim.await(cluster.add("n1", 100)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "off"})
    void aValueThatAllReplicasRejectFailsOnlyItsCall(String release) {
        cluster = new TallyCluster(3, Map.of("muster.release", release));
        var before = cluster.add("n2", 1);
        var rejected = cluster.add("n2", -1);
        var after = cluster.add("n2", 1);
        assertEquals("MUSTER-0404", failureOf(rejected).code());
        assertEquals(cluster.sim.await(before) + 1, cluster.sim.await(after));
        assertEquals("MUSTER-0405", failureOf(cluster.add("n2", -2)).code());
        assertEquals(4, cluster.sim.await(cluster.add("n2", 1)));
        cluster.run(1);
        assertEquals(3 * 4, cluster.runs, "no replica has rebuilt its state");
        assertEquals(0, cluster.metric("n1", "muster_apply_stops_total"));
    }
}
