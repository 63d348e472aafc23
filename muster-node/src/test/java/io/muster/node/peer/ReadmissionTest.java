package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Member;
import io.muster.NoQuorumException;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.SegmentsApart;
import io.muster.node.fixture.WithCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class ReadmissionTest extends WithCluster {
    private static boolean votes(Cluster.Member seenBy, String id) {
        return seenBy.status().members().stream()
                .anyMatch(member -> member.id().equals(id) && member.role() == Member.Role.VOTER);
    }

    private void awaitBack(int i, int lines) {
        Cluster.Member back = cluster.get(i);
        Await.until("it is ready", () -> back.status().ready());
        Await.until("it votes", () -> votes(back, back.id()));
        assertEquals(lines, back.read().size());
        cluster.converge();
    }

    /** Returns the index of a follower. */
    private int follower() {
        return cluster.indexOf(cluster.others(cluster.leader()).get(0));
    }

    @Test
    void wipedNodeRejoinsTheClusterAutomatically() {
        cluster = Cluster.started(directory, 3);
        cluster.leader().write("one");
        cluster.converge();
        int wiped = follower();
        cluster.stop(wiped);
        Directories.wipe(cluster.data(wiped));
        cluster.leader().write("two");
        cluster.start(wiped);
        awaitBack(wiped, 2);
        cluster.stop(cluster.indexOf(cluster.leader()));
        assertEquals(3, cluster.get(wiped).write("three"), "its vote counts again");
    }

    @Test
    void wipedNodeDoesNotElectALeaderThatLacksAcknowledgedEntries() {
        cluster = Cluster.started(directory, 3);
        Cluster.Member leader = cluster.leader();
        leader.write("one");
        cluster.awaitContact();
        cluster.converge();
        int late = follower();
        int wiped = 3 - late - cluster.indexOf(leader);
        cluster.stop(late);
        leader.write("two");
        int old = cluster.indexOf(leader);
        cluster.stop(old);
        cluster.stop(wiped);
        Directories.wipe(cluster.data(wiped));

        Cluster.Member empty = cluster.start(wiped);
        Cluster.Member behind = cluster.start(late);
        Await.until("it knows why", () -> empty.reason().startsWith("MUSTER-0604"));
        assertThrows(NoQuorumException.class, () -> behind.node().awaitLeader(Cluster.GROUP, Duration.ofSeconds(3)));
        assertEquals(0, empty.leadingTerm() + behind.leadingTerm());

        cluster.start(old);
        awaitBack(wiped, 2);
        assertEquals(List.of("one", "two"), behind.read());
    }

    @Test
    void nodeRestoredFromAnOldDiskCopyIsDetectedAndRejoinsTheCluster() {
        cluster = Cluster.started(directory, 3);
        cluster.leader().write("one");
        cluster.converge();
        int old = follower();
        cluster.stop(old);
        Path backup = directory.resolve("backup");
        Directories.copy(cluster.data(old), backup);
        cluster.start(old);
        cluster.leader().write("two");
        cluster.converge();
        cluster.stop(old);
        Directories.wipe(cluster.data(old));
        Directories.copy(backup, cluster.data(old));
        // With another node stopped, no readmission can happen before the test has seen the quarantine.
        int third = 3 - old - cluster.indexOf(cluster.leader());
        cluster.stop(third);

        cluster.start(old);
        Await.until("it knows why", () -> cluster.get(old).reason().startsWith("MUSTER-0604"));
        cluster.start(third);
        awaitBack(old, 2);
    }

    private void writeUntilSnapshot(Cluster.Member leader) {
        for (int i = 0; i < 60; i++) {
            leader.write("line " + i);
        }
        Await.until(
                "all have a snapshot",
                () -> cluster.running().stream().allMatch(each -> each.status().snapshotIndex() > 0));
    }

    @Test
    void nodeThatLostItsCustomLogButKeptItsSnapshotsRejoinsTheCluster() {
        cluster = Cluster.of(directory, 3).with("muster.snapshot.entries", "40");
        cluster.storage = new SegmentsApart();
        cluster.startFirst(3);
        writeUntilSnapshot(cluster.leader());
        cluster.awaitContact();
        cluster.converge();
        int lost = follower();
        cluster.stop(lost);
        Directories.wipe(cluster.data(lost).resolve(SegmentsApart.DIRECTORY));
        cluster.leader().write("more");
        cluster.start(lost);
        awaitBack(lost, 61);
        assertTrue(cluster.get(lost).status().term() > 1);
    }

    /** The new group has an empty log, and its name sorts before that of the default group. */
    @Test
    void groupAddedAtARestartIsNotMistakenForDataLoss() {
        cluster = Cluster.started(directory, 3);
        cluster.leader().write("one");
        cluster.awaitContact();
        cluster.converge();
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        cluster.moreGroups(List.of("accounts"));
        cluster.startFirst(3);
        assertEquals(2, cluster.leader().write("two"));
        for (Cluster.Member each : cluster.running()) {
            Await.until(
                    "it is ready",
                    () -> each.status().ready()
                            && each.node().status("accounts").ready());
        }
    }

    @Test
    void inMemoryNodesSurviveARollingRestart() {
        cluster = Cluster.of(directory, 3).with("muster.data.dir", "memory:");
        cluster.startFirst(3);
        cluster.leader().write("one");
        cluster.converge();
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
            cluster.start(i);
            awaitBack(i, 1);
        }
    }

    @Test
    void twoInMemoryNodesThatRestartTogetherGetTheStateOfTheThird() {
        cluster = Cluster.of(directory, 3).with("muster.data.dir", "memory:");
        cluster.startFirst(3);
        cluster.leader().write("one");
        cluster.moreGroups(List.of("accounts"));
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
            cluster.start(i);
            awaitBack(i, 1);
        }
        awaitAccounts();
        cluster.stop(0);
        cluster.stop(1);

        cluster.start(0);
        cluster.start(1);

        awaitAccounts();
        awaitBack(0, 1);
        awaitBack(1, 1);
    }

    private void awaitAccounts() {
        for (Cluster.Member each : cluster.running()) {
            Await.until(
                    "the added group has a leader",
                    () -> each.node().status("accounts").ready()
                            && each.node().status("accounts").leaderId() != null);
        }
    }

    @Test
    void twoInMemoryNodesKeepTheStateWhenOneRestarts() {
        cluster = Cluster.of(directory, 2).with("muster.data.dir", "memory:");
        cluster.start(0);
        cluster.start(1);
        cluster.leader().write("one");
        cluster.converge();
        cluster.stop(1);
        cluster.start(1);
        awaitBack(1, 1);
        assertTrue(cluster.get(0).status().ready());
        assertFalse(cluster.get(0).read().isEmpty());
    }
}
