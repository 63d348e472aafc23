package io.muster.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.read.SessionToken;
import io.muster.read.SessionTokenException;
import io.muster.read.StaleReadException;
import io.muster.testing.scale.Timeouts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests every consistency level on real nodes. The simulator covers reads under faults. */
@Tag("slow")
class ReadLevelsTest extends WithCluster {
    private static final Duration SHORT = Duration.ofMillis(300);

    @BeforeEach
    void start() {
        cluster = Cluster.started(directory, 3);
    }

    private static Group group(Cluster.Member member) {
        return member.node().group(Cluster.GROUP);
    }

    private static long metric(Cluster.Member member, String name) {
        return member.node().metrics().getOrDefault(name, -1L);
    }

    @Test
    void everyMemberServesReadsAtEveryConsistencyLevel() {
        cluster.leader().write("x");
        ClientSession session = ClientSession.begin();
        for (Cluster.Member member : cluster.running()) {
            List<ReadOptions> all = List.of(
                    ReadOptions.of(Consistency.LINEARIZABLE, Cluster.TIMEOUT),
                    ReadOptions.of(Consistency.LEASE, Cluster.TIMEOUT),
                    ReadOptions.of(Consistency.SESSION, Cluster.TIMEOUT),
                    ReadOptions.bounded(Duration.ofSeconds(5), Cluster.TIMEOUT),
                    ReadOptions.of(Consistency.LOCAL, Cluster.TIMEOUT));
            for (ReadOptions options : all) {
                List<String> seen = group(member).in(session).read(options, member.journal()::lines);
                assertEquals(List.of("x"), seen, () -> member.id() + " at " + options);
            }
        }
    }

    @Test
    void leaseReadsOnTheLeaderRarelyNeedToContactAQuorum() {
        Cluster.Member leader = cluster.leader();
        leader.write("x");
        ReadOptions byLease = ReadOptions.of(Consistency.LEASE, Cluster.TIMEOUT);
        for (int i = 0; i < 20_000; i++) {
            assertEquals(
                    1,
                    group(leader)
                            .<Integer>read(
                                    byLease, () -> leader.journal().lines().size()));
        }
        assertEquals(20_000, metric(leader, "muster_read_total{consistency=\"lease\"}"));
        // On a busy machine the event loop may renew the lease too late.
        long rounds = metric(leader, "muster_read_lease_fallback_total");
        assertTrue(rounds >= 1 && rounds < 2_000, rounds + " of 20000 reads asked the quorum");
    }

    @Test
    void sessionReadSeesTheSessionsEarlierWritesOnEveryMember() {
        ClientSession client = ClientSession.begin();
        for (int i = 1; i <= 200; i++) {
            Cluster.Member writer = cluster.get(i % 3);
            Cluster.Member reader = cluster.get((i + 1) % 3);
            group(writer)
                    .in(client)
                    .call(Integer.toString(i).getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT));
            // Another service continues the session from its text form.
            ClientSession elsewhere = ClientSession.begin();
            elsewhere.join(client.text());
            List<String> seen =
                    group(reader).in(elsewhere).read(Consistency.SESSION, Cluster.TIMEOUT, reader.journal()::lines);
            assertEquals(i, seen.size());
            assertTrue(elsewhere.index(Cluster.GROUP) >= client.index(Cluster.GROUP));
        }
    }

    @Test
    void everyNodeCanWaitUntilItHasAppliedTheLogIndexOfAWrite() throws Exception {
        for (int i = 1; i <= 100; i++) {
            long index = group(cluster.leader())
                    .call("x".getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT))
                    .index();
            for (Cluster.Member member : cluster.running()) {
                group(member).whenApplied(index, Cluster.TIMEOUT).get(Timeouts.scale(30), TimeUnit.SECONDS);
                assertEquals(i, member.local().size());
            }
        }
    }

    @Test
    void boundedAndSessionReadsFailAsStaleOnAMemberThatIsCutOffFromTheCluster() {
        Cluster.Member leader = cluster.leader();
        Cluster.Member alone = cluster.others(leader).get(0);
        ClientSession client = ClientSession.begin();
        ReadOptions bounded = ReadOptions.bounded(Duration.ofSeconds(1), SHORT);
        ReadOptions longWait = ReadOptions.bounded(Duration.ofSeconds(1), Cluster.TIMEOUT);
        assertEquals(List.of(), group(alone).read(longWait, alone.journal()::lines));
        alone.gate().cut = true;
        group(leader).in(client).call("x".getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT));
        StaleReadException behind = assertThrows(
                StaleReadException.class,
                () -> group(alone).in(client).read(Consistency.SESSION, SHORT, alone.journal()::lines));
        assertEquals(client.index(Cluster.GROUP), behind.index());
        Await.until("its last answer is too old", () -> {
            try {
                return !group(alone).read(bounded, alone.journal()::lines).isEmpty();
            } catch (StaleReadException old) {
                return old.age().orElseThrow().compareTo(Duration.ofSeconds(1)) >= 0;
            }
        });
        assertEquals(List.of(), alone.local());
    }

    @Test
    void aClientSessionFromAnotherClusterIsRejected() {
        Cluster.Member leader = cluster.leader();
        ClientSession client = ClientSession.begin();
        client.saw(new SessionToken(new UUID(1, 2), Cluster.GROUP, 1));
        SessionTokenException refused =
                assertThrows(SessionTokenException.class, () -> group(leader).in(client));
        assertTrue(refused.getMessage().contains("to cluster 00000000-0000-0001-0000-000000000002"));
    }
}
