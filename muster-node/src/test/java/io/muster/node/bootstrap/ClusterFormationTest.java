package io.muster.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus.Phase;
import io.muster.DeploymentRejectedException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Entry;
import io.muster.raft.Membership;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterFormationTest extends WithCluster {
    private static final WriteOptions SHORT = WriteOptions.of(Duration.ofMillis(400));

    @Test
    void peersListedWithoutNodeIdsFormAClusterOnlyWhenAllHaveAnswered() {
        cluster = Cluster.of(directory, 3).bare();
        Cluster.Member first = cluster.start(0);
        cluster.start(1);
        NotReadyException waiting = assertThrows(NotReadyException.class, () -> first.write("too early"));
        assertEquals(Phase.STARTING, waiting.phase());
        assertFalse(first.status().ready());
        assertEquals(Phase.STARTING, first.status().phase());

        cluster.start(2);
        cluster.leader();
        Await.until("the first one takes part", () -> first.status().ready());
        assertEquals(1, first.write("x"));
        assertEquals(
                List.of("n1", "n2", "n3"),
                first.status().members().stream().map(io.muster.Member::id).toList());

        // The voters are now in the log, so a node that restarts alone has no quorum.
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        Cluster.Member alone = cluster.start(0);
        assertThrows(NoQuorumException.class, () -> alone.write("y", SHORT));
        cluster.start(1);
        assertEquals(2, alone.write("y"));
    }

    @Test
    void nodeDoesNotBecomeLeaderIfDnsReturnsNoAddresses() {
        cluster = Cluster.of(directory, 1)
                .with("muster.discovery.dns", "nobody.invalid")
                .with("muster.tls.mode", "off")
                .with("muster.bootstrap.expect", "3");
        Cluster.Member node = cluster.start(0);
        NotReadyException refused = assertThrows(NotReadyException.class, () -> node.write("x", SHORT));
        assertEquals(Outcome.DEFINITE, refused.outcome());
        assertEquals(0, node.leadingTerm());
        assertThrows(NoQuorumException.class, () -> node.node().awaitLeader(Cluster.GROUP, Duration.ofMillis(300)));
    }

    @Test
    void nodeUsingDiscoveryWithoutAnExpectedVoterCountReportsWhyNoClusterForms() {
        cluster = Cluster.of(directory, 1).with("muster.discovery.file", "/nowhere/peers");
        Cluster.Member node = cluster.start(0);
        Await.until("it says so", () -> node.reason().contains("MUSTER-1506 no node"));
    }

    @Test
    void restartedNodeStillNeedsAQuorumIfDiscoveryFindsNoPeers() {
        cluster = Cluster.started(directory, 3);
        cluster.leader().write("x");
        cluster.converge();
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        cluster.with("muster.discovery.dns", "nobody.invalid")
                .with("muster.tls.mode", "off")
                .with("muster.bootstrap.expect", "3")
                .with("muster.peers", "");
        Cluster.Member alone = cluster.start(0);
        MusterException refused = assertThrows(MusterException.class, () -> alone.write("y", SHORT));
        assertEquals(Outcome.DEFINITE, refused.outcome());
        assertTrue(
                alone.reason().startsWith("MUSTER-0102"), () -> alone.status().toString());
    }

    @Test
    void editingThePeerListAfterBootstrapDoesNotChangeTheVoters() {
        cluster = Cluster.started(directory, 3);
        cluster.leader().write("x");
        // The first entry has only ids; the leader adds the addresses after all members have connected.
        Await.until(
                "the log of n1 has all addresses",
                () -> cluster.running().stream().anyMatch(this::hasToldAddresses));
        cluster.converge();
        cluster.stop(0);
        cluster.with("muster.peers", "");
        String refusal = assertThrows(DeploymentRejectedException.class, () -> cluster.start(0))
                .getMessage();
        assertTrue(refusal.contains("also has the members [n2, n3]"), refusal);
        cluster.with("muster.peers", "n1=" + cluster.address(0) + ",n2=" + cluster.address(1));
        Cluster.Member edited = cluster.start(0);
        assertEquals(3, edited.status().members().size());
        assertEquals(2, edited.write("y"), "the log says where the others are");
    }

    private boolean hasToldAddresses(Cluster.Member sender) {
        Entry sent = sender.gate().configuration;
        return sent != null
                && cluster.get(0).status().appliedIndex() >= sent.index()
                && Membership.decode(sent.payload()).members().stream()
                        .noneMatch(member -> MemberInfo.of(member).address().isEmpty());
    }
}
