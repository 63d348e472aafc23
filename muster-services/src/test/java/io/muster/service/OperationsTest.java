package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.ClusterEvent;
import io.muster.service.internal.Waits;
import io.muster.service.schedule.Schedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compaction, events, metrics and backup targets on simulated nodes. */
@Tag("slow")
class OperationsTest {
    private static final String GROUP = "muster-locks";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final List<ClusterEvent> events = new CopyOnWriteArrayList<>();

    @AutoClose
    private ServiceCluster cluster;

    private void start(Map<String, String> keys, Consumer<Services> onStart) {
        cluster = new ServiceCluster(
                1,
                keys,
                onStart.andThen(services -> services.node().listen(events::add)),
                Service.LOCKS,
                Service.COLLECTIONS);
        cluster.sim().runFor(Duration.ofSeconds(5));
    }

    private Administration admin(String id) {
        return cluster.on(id).node().administration();
    }

    private long sum(String metric) {
        return cluster.sim().ids().stream()
                .filter(cluster.sim()::isRunning)
                .mapToLong(id -> cluster.on(id).node().metrics().getOrDefault(metric, 0L))
                .sum();
    }

    private <T> List<T> events(Class<T> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Test
    void aLaggingMemberCatchesUpFromACompressedSnapshotAfterCompaction() throws Exception {
        start(Map.of("muster.snapshot.compression", "3"), services -> {});
        String leader = cluster.sim().leader(GROUP);
        String absent = cluster.other(leader);
        String lag = "muster_raft_peer_lag_entries{peer=\"" + absent + "\"}";
        cluster.sim().crash(absent);
        for (int i = 0; i < 5; i++) {
            cluster.on(leader).locks().lock("export").acquire(LIMIT).close();
        }
        assertTrue(sum(lag) >= 5);
        Administration.LogPage before = admin(leader).log(GROUP, 1, 1000, LIMIT);
        assertEquals(before.lastIndex(), before.entries().size());
        assertEquals(
                "{\"members\":{\"n1\":\"VOTER\",\"n2\":\"VOTER\",\"n3\":\"VOTER\"}}",
                before.entries().getFirst().json());
        assertTrue(before.entries().toString().contains("export"), before::toString);

        admin(cluster.other(leader, absent)).compact(GROUP, LIMIT);
        long first = admin(leader).compact(GROUP, LIMIT);
        assertTrue(first > before.commitIndex());
        assertEquals(first, admin(leader).log(GROUP, 1, 10, LIMIT).firstIndex());
        cluster.sim().restart(absent);
        cluster.sim().runUntil("it has caught up", LIMIT, () -> sum(lag) == 0);
        assertEquals(
                absent, events(ClusterEvent.SnapshotReceived.class).getFirst().node());
        assertEquals(
                first - 1, events(ClusterEvent.SnapshotTaken.class).getLast().index());
        cluster.sim().crash(leader);
        cluster.sim().restart(leader);
        cluster.sim().converge();
    }

    @Test
    void logAndStateNeedNoQuorum() {
        start(Map.of(), services -> {});
        cluster.sim().partition("n1");
        cluster.sim().runFor(ServiceCluster.TTL);
        Administration.LogPage tail = admin("n1").log(GROUP, 0, 1, LIMIT);
        assertEquals(
                List.of(tail.lastIndex()),
                tail.entries().stream().map(Administration.LogEntry::index).toList());
        assertEquals(
                List.of(), admin("n1").log(GROUP, Long.MAX_VALUE, 1000, LIMIT).entries());
        assertEquals(
                "{\"counters.token\":0}",
                admin("n1").state(GROUP, "counters.token", 1, LIMIT).json());
        assertThrows(IllegalArgumentException.class, () -> admin("n1").log(GROUP, -1, 1, LIMIT));
        assertThrows(IllegalArgumentException.class, () -> admin("n1").state(GROUP, "", 1001, LIMIT));
    }

    @Test
    void anEventOfTheApplicationIsLocalAndBounded() {
        start(Map.of(), services -> {});
        assertThrows(IllegalArgumentException.class, () -> admin("n2").publishEvent("two words", Map.of()));
        assertThrows(
                IllegalArgumentException.class, () -> admin("n2").publishEvent("big", Map.of("a", "x".repeat(4096))));
        admin("n2").publishEvent("stock.low", Map.of("a", "x".repeat(4095)));
        cluster.sim().runFor(ServiceCluster.T);
        assertEquals(
                List.of("n2"),
                events(ClusterEvent.Custom.class).stream()
                        .map(ClusterEvent::node)
                        .toList());
    }

    @Test
    void theMetricsOfTasksAndTimersMove() {
        AtomicInteger starts = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        start(Map.of(), services -> {
            services.singletons().register("indexer", context -> {
                failFirst(starts);
                context.sleep(Duration.ofDays(1));
            });
            services.schedules().register("report", Schedule.every(Duration.ofSeconds(2)), run -> failFirst(runs));
        });
        String pending = "muster_timers_pending{group=\"muster-data\"}";
        cluster.on("n1").collections().map("cache", String.class, String.class).put("a", "b", Duration.ofSeconds(5));
        cluster.sim().runUntil("all replicas have the timer", LIMIT, () -> sum(pending) == 3);
        cluster.sim().runUntil("it has fired", LIMIT, () -> sum(pending) == 0 && sum("muster_timer_ticks_total") > 0);
        cluster.sim().runUntil("two runs", LIMIT, () -> sum("muster_schedule_runs_total{outcome=\"ok\"}") >= 2);
        assertEquals(1, sum("muster_schedule_runs_total{outcome=\"failed\"}"));
        assertEquals(2, sum("muster_singleton_starts_total"));
        assertEquals(1, sum("muster_singleton_failures_total"));
        assertEquals(1, sum("muster_singletons_running"));
    }

    private static void failFirst(AtomicInteger calls) {
        if (calls.incrementAndGet() == 1) {
            throw new IllegalStateException("planted");
        }
    }

    @Test
    void aTargetThatHangsOrFailsDoesNotAffectTheOthers() {
        List<Long> sizes = new ArrayList<>();
        AtomicInteger hanging = new AtomicInteger();
        start(
                Map.of(
                        "muster.backup.cron",
                        "0 2 1 1 *",
                        "muster.backup.directory",
                        directory.toString(),
                        "muster.backup.target-timeout",
                        "2s"),
                services -> {
                    services.addBackupTarget((file, backup) -> {
                        hanging.incrementAndGet();
                        Waits.doneUninterruptibly(
                                services.node().host(), new CompletableFuture<>(), Duration.ofDays(1));
                    });
                    services.addBackupTarget((file, backup) -> {
                        throw new NoClassDefFoundError("secret");
                    });
                    services.addBackupTarget((file, backup) -> sizes.add(Files.size(file) - backup.bytes()));
                });
        String first = failedRun(1);
        assertTrue(first.contains("1 did not return") && first.contains("2 failed with java.lang.NoClassDef"), first);
        assertFalse(first.contains("secret"));
        assertTrue(failedRun(2).contains("has not returned from an earlier backup"));
        assertEquals(1, hanging.get());
        assertEquals(List.of(0L, 0L), sizes);
        assertEquals(
                Map.of("code", "MUSTER-0755"),
                events(ClusterEvent.Custom.class).getFirst().fields());
    }

    private String failedRun(int number) {
        cluster.on("n1").schedules().trigger("muster-backup");
        cluster.sim()
                .runUntil(
                        "the run fails", LIMIT, () -> sum("muster_schedule_runs_total{outcome=\"failed\"}") == number);
        return cluster.on("n1").schedules().records("muster-backup").getLast().detail();
    }
}
