package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.testing.scale.Timeouts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class CompactionTest extends WithCluster {
    private void write(int from, int to) {
        Cluster.Member leader = cluster.leader();
        for (int i = from; i <= to; i++) {
            assertEquals(i, leader.write("line " + i));
        }
    }

    private static long snapshot(Cluster.Member member) {
        return member.status().snapshotIndex();
    }

    private Cluster often(int nodes) {
        return Cluster.of(directory, nodes)
                .with("muster.snapshot.entries", "40")
                .with("muster.compaction.retain-entries", "5");
    }

    @Test
    void restartRestoresTheSnapshotAndReplaysOnlyLaterEntries() {
        cluster = often(1);
        cluster.start(0);
        write(1, 100);
        Await.until("there is a snapshot", () -> snapshot(cluster.get(0)) > 60);
        cluster.stop(0);
        Cluster.Member again = cluster.start(0);
        assertEquals(100, again.read().size());
        assertEquals(101, again.write("line 101"));
        assertTrue(again.journal().applied() < 60, "the log was applied from its beginning");
    }

    @Test
    void followerBehindTheCompactedLogCatchesUpFromASnapshotAndLaterEntries() {
        cluster = often(3);
        cluster.startFirst(3);
        write(1, 10);
        cluster.converge();
        int away = cluster.indexOf(cluster.others(cluster.leader()).get(0));
        cluster.stop(away);
        write(11, 200);
        Await.until("the log of the leader begins later", () -> snapshot(cluster.leader()) > 100);
        Await.until(
                "no later snapshot is due",
                () -> cluster.running().stream().allMatch(each -> each.status().lastIndex() - snapshot(each) < 40));
        Cluster.Member back = cluster.start(away);
        Await.until("it is ready", () -> back.status().ready());
        assertEquals(200, back.local().size(), "a ready node has caught up");
        cluster.converge();
        assertTrue(back.journal().applied() < 150, "it was sent the whole log");
        assertEquals(1, back.node().metrics().get("muster_snapshot_installs_total"));
        Map<String, Long> leader = cluster.leader().node().metrics();
        assertTrue(leader.getOrDefault("muster_snapshot_total{outcome=\"taken\"}", 0L) > 1, leader.toString());
        assertTrue(leader.getOrDefault("muster_snapshot_bytes_total", 0L) > 0, leader.toString());
        assertTrue(leader.getOrDefault("muster_snapshot_index{group=\"default\"}", 0L) > 100, leader.toString());
        cluster.stop(away);
        cluster.start(away);
        cluster.converge();
    }

    private long taken() {
        return cluster.get(0).node().metrics().getOrDefault("muster_snapshot_total{outcome=\"taken\"}", 0L);
    }

    private void writeUntil(String key, String value, int chars, int snapshots) {
        cluster = Cluster.of(directory, 1).with(key, value);
        cluster.start(0);
        String line = "x".repeat(chars);
        Await.until(snapshots + " snapshots", () -> {
            cluster.leader().write(line);
            return taken() >= snapshots;
        });
    }

    @Test
    void snapshotIsTakenOnceTheLogHasGrownByTheConfiguredNumberOfBytes() {
        writeUntil("muster.snapshot.bytes", "64KiB", 16 << 10, 1);
        assertTrue(cluster.get(0).status().lastIndex() < 20, "after 64 KiB");
    }

    /** The first snapshot is due after 16 MiB. With the default ratio the second would need 64 MiB. */
    @Test
    void aSnapshotIsTakenWhenTheLogHasOutgrownTheState() {
        writeUntil("muster.snapshot.log-ratio", "1", 60_000, 2);
        assertTrue(cluster.get(0).status().lastIndex() < 1_000, "after as many bytes as the state has");
    }

    /** Guards against: an idle group rounds the snapshot interval up to a minute. */
    @Test
    void singleWriteCausesASnapshotOnceTheSnapshotIntervalHasPassed() {
        cluster = Cluster.of(directory, 1).with("muster.snapshot.interval", "1s");
        cluster.start(0);
        cluster.leader().write("the only one");
        Await.until("there is a snapshot", () -> taken() > 0);
    }

    /** A thousand entries are retained for followers, which at one write per hour would pin the log for weeks. */
    @Test
    void rarelyWrittenGroupDoesNotPreventDeletionOfSharedLogSegments() {
        cluster = Cluster.of(directory, 1)
                .twoGroups()
                .with("muster.limits.command-size", "128KiB")
                .with("muster.log.segment-size", "4MiB")
                .with("muster.snapshot.bytes", "64KiB");
        cluster.start(0);
        Cluster.Member leader = cluster.leader();
        Await.until("the other group leads too", () -> leader.node().leadingTerm(Cluster.SECOND) > 0);
        String line = "x".repeat(60_000);
        Await.until("segments go", () -> {
            for (int i = 0; i < 20; i++) {
                leader.write(line);
            }
            leader.node()
                    .group(Cluster.SECOND)
                    .submit(new byte[] {'y'}, WriteOptions.of(Timeouts.seconds(30)))
                    .join();
            return leader.node().metrics().getOrDefault("muster_log_segments_gone_total", 0L) > 1;
        });
    }

    /** The new group takes its members from the other groups, whose configurations are only in snapshots. */
    @Test
    void groupAddedAtARestartElectsALeaderEvenIfTheNodesLogWasCompacted() {
        cluster = often(1);
        cluster.start(0);
        write(1, 100);
        Await.until("there is a snapshot", () -> snapshot(cluster.get(0)) > 60);
        cluster.stop(0);
        cluster.moreGroups(List.of("later")).start(0);
        Await.until("it has a leader", () -> cluster.get(0).node().leadingTerm("later") > 0);
    }

    @Test
    void inMemoryLogIsCompacted() {
        cluster = often(1).with("muster.data.dir", "memory:");
        cluster.start(0);
        write(1, 100);
        Await.until("there is a snapshot", () -> snapshot(cluster.get(0)) > 60);
        write(101, 110);
        assertEquals(110, cluster.get(0).read().size());
    }
}
