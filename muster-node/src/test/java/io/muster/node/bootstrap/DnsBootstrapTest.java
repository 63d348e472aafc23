package io.muster.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.transport.Loopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@ScaledTimeout(seconds = 120)
@Tag("deep")
class DnsBootstrapTest extends WithCluster {
    private volatile List<String> records = List.of();
    private final AtomicInteger asked = new AtomicInteger();

    @BeforeAll
    static void needsSeveralAddresses() {
        Loopback.assume(2, 3, 4, 9, 77);
    }

    private List<InetAddress> resolve(String name) throws UnknownHostException {
        asked.incrementAndGet();
        if (records.isEmpty()) {
            throw new UnknownHostException(name + " has no address");
        }
        return addresses(records);
    }

    private static List<InetAddress> addresses(List<String> literals) throws UnknownHostException {
        List<InetAddress> addresses = new ArrayList<>();
        for (String literal : literals) {
            addresses.addAll(List.of(InetAddress.getAllByName(literal)));
        }
        return addresses;
    }

    private void start() {
        cluster = Cluster.of(directory, 3).byName(this::resolve);
        cluster.startFirst(3);
    }

    private static String address(Cluster.Member seenBy, String id) {
        return seenBy.status().members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow()
                .address();
    }

    @Test
    void dnsNameFormsAClusterAndFindsAMemberThatHasMoved() {
        start();
        Await.until("the name server was asked", () -> asked.get() >= 3);
        assertEquals(0, cluster.get(0).leadingTerm());
        records = List.of("127.0.0.3", "127.0.0.1", "127.0.0.2");
        cluster.leader().write("one");
        Await.until(
                "all take part",
                () -> cluster.running().stream()
                        .allMatch(member -> member.status().ready()));
        cluster.converge();

        cluster.stop(2);
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.9");
        cluster.move(2, "127.0.0.9");
        cluster.start(2);
        cluster.leader().write("two");
        cluster.converge();
        assertEquals(List.of("one", "two"), cluster.get(2).read());
        for (int i = 0; i < 2; i++) {
            Cluster.Member other = cluster.get(i);
            Await.until("the new address is known", () -> address(other, "n3").startsWith("127.0.0.9:"));
        }
    }

    @Test
    void nodesFormAClusterFromADiscoveryFileWrittenAfterTheyStarted() throws IOException {
        Path file = directory.resolve("peers.txt");
        cluster = Cluster.of(directory, 3)
                .with("muster.peers", "")
                .with("muster.discovery.file", file.toString())
                .with("muster.discovery.poll-interval", "200ms")
                .with("muster.bootstrap.expect", "3");
        cluster.startFirst(3);
        Await.until("it says what is missing", () -> cluster.get(0).reason().contains(file + " does not exist"));
        Files.writeString(file, "# all\n" + cluster.address(0) + "\n" + cluster.address(1) + "," + cluster.address(2));
        cluster.leader().write("one");
        cluster.converge();
        cluster.running().forEach(node -> assertEquals(List.of("one"), node.local(), node.id()));
    }

    @Test
    void nodeAddedToDnsAfterBootstrapJoinsTheExistingCluster() {
        cluster = Cluster.of(directory, 4).byName(this::resolve).with("muster.bootstrap.expect", "3");
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
        cluster.startFirst(3);
        cluster.leader().write("one");
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4");
        Cluster.Member fourth = cluster.start(3);
        cluster.awaitVoters(4);
        assertEquals(List.of("one"), fourth.read());
    }

    /** Otherwise each node would pick the peers that answered first, and two clusters could form. */
    @Test
    void noClusterFormsWhileDnsListsMoreNodesThanExpected() {
        cluster = Cluster.of(directory, 4)
                .byName(this::resolve)
                .with("muster.bootstrap.expect", "3")
                // Gives the fourth node time to start before its address counts as stale.
                .with("muster.election-timeout", "4s");
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4");
        cluster.startFirst(3);
        Await.until("all say whom they wait for", this::allWaitForTheFourth);
        int before = asked.get();
        Await.until("each has looked around some more", () -> asked.get() >= before + 12);
        assertTrue(allWaitForTheFourth(), "they are enough, and found nothing yet");
        cluster.start(3);
        Await.until(
                "all say that they are too many",
                () -> cluster.running().stream()
                        .allMatch(member -> member.reason().contains("too many to bootstrap")));
        cluster.stop(3);
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
        cluster.leader().write("one");
        cluster.converge();
    }

    /** Otherwise two unlisted nodes could each count themselves and form separate clusters. */
    @Test
    void nodeThatDnsDoesNotListDoesNotBootstrap() {
        cluster = Cluster.of(directory, 2).byName(this::resolve).with("muster.bootstrap.expect", "1");
        Cluster.Member first = cluster.start(0);
        records = List.of("127.0.0.2");
        cluster.start(1);
        assertEquals("n2", cluster.leader().id());
        Await.until("it has joined the other one", () -> first.status().ready());
        assertEquals(2, first.status().members().size());
    }

    private boolean allWaitForTheFourth() {
        return cluster.running().stream()
                .allMatch(member -> member.reason().contains("3 nodes have answered")
                        && member.reason().contains("waiting for an answer from [127.0.0.4:"));
    }

    /** The address may be that of a former node, but also that of a member behind a firewall. */
    @Test
    void clusterFormsOnceDnsNoLongerListsAnAddressThatNeverAnswers() {
        cluster = Cluster.of(directory, 3).byName(this::resolve);
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.77");
        cluster.startFirst(3);
        Await.until(
                "they wait",
                () -> cluster.running().stream()
                        .allMatch(member -> member.reason().contains("waiting for an answer from [127.0.0.77:")));
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
        cluster.leader().write("one");
        cluster.converge();
        cluster.running().forEach(node -> assertEquals(List.of("one"), node.local(), node.id()));
    }

    @Test
    void learnerDoesNotCountAsAnInitialVoter() {
        cluster = Cluster.of(directory, 4).byName(this::resolve).with("muster.bootstrap.expect", "3");
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4");
        Cluster.Member learner = cluster.with("muster.role", "learner").start(3);
        cluster.with("muster.role", "voter");
        cluster.startFirst(3);
        cluster.leader().write("one");
        Await.until("it is ready", () -> learner.status().ready());
        assertEquals(
                List.of(
                        io.muster.Member.Role.VOTER,
                        io.muster.Member.Role.VOTER,
                        io.muster.Member.Role.VOTER,
                        io.muster.Member.Role.LEARNER),
                learner.status().members().stream().map(io.muster.Member::role).toList());
        assertEquals(List.of("one"), learner.read());
    }

    @Test
    void nodesWithDifferentClusterNamesReportTheMismatch() {
        cluster = Cluster.of(directory, 2).byName(this::resolve);
        records = List.of("127.0.0.1", "127.0.0.2");
        Cluster.Member first = cluster.start(0);
        Cluster.Member other = cluster.with("muster.cluster.name", "other").start(1);
        for (Cluster.Member each : List.of(first, other)) {
            Await.until(
                    "the reason names both",
                    () -> each.reason().contains("MUSTER-0314") && each.reason().contains("'other'"));
        }
    }

    @Test
    void dnsFailureKeepsTheKnownAddresses() {
        records = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
        start();
        cluster.leader().write("one");
        cluster.converge();
        records = List.of();
        int before = asked.get();
        Await.until("it was asked and failed", () -> asked.get() >= before + 6);
        Cluster.Member leader = cluster.leader();
        int other = cluster.indexOf(cluster.others(leader).get(0));
        cluster.stop(other);
        // DNS still fails for the running nodes, which keep the known addresses.
        cluster.resolver = name -> addresses(List.of("127.0.0.1", "127.0.0.2", "127.0.0.3"));
        cluster.start(other);
        leader.write("two");
        cluster.converge();
        assertEquals(List.of("one", "two"), cluster.get(other).local());
    }
}
