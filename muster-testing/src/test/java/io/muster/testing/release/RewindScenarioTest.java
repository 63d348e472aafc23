package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandResult;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.inspect.History;
import io.muster.inspect.Rewindable;
import io.muster.log.LogDevice;
import io.muster.spi.CommandHandler;
import io.muster.testing.sim.SimDisk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rewound state equals the state that was live at its index. */
@Tag("slow")
class RewindScenarioTest {
    private static final String GROUP = JournalCluster.GROUP;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration COPIED = Duration.ofSeconds(3);

    /** The live state after each write, by index. */
    private final NavigableMap<Long, Journal.Position> live = new TreeMap<>(Map.of(0L, new Journal.Position(0, 0)));

    private JournalCluster cluster;
    private int padding;
    private long next = 1_000_001;

    private void start(long seed, int padding, String retention, int entries) {
        cluster = new JournalCluster(
                seed,
                3,
                padding,
                Map.of(
                        "muster.history.retention",
                        retention,
                        "muster.snapshot.entries",
                        "" + entries,
                        "muster.limits.command-size",
                        padding == 0 ? "1KiB" : "64KiB",
                        "muster.compaction.retain-entries",
                        "0",
                        "muster.release",
                        seed % 2 == 0 ? "off" : "auto"));
        this.padding = padding;
        cluster.awaitReady();
        cluster.sim.runFor(COPIED);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private History history(String id) {
        return cluster.replicas(id).history();
    }

    private long write(int count, String key) {
        for (int i = 0; i < count; i++) {
            next += 2;
            CommandResult result = submit(next, key == null ? null : key + next);
            live.put(result.index(), Journal.Position.decode(result.bytes()));
            cluster.sim.runFor(Duration.ofMillis(20));
        }
        return live.lastKey();
    }

    private CommandResult submit(long write, String key) {
        return cluster.sim.await(cluster.sim
                .node("n1")
                .group(GROUP)
                .submit(Journal.command(write), new WriteOptions(TIMEOUT, null, key, true)));
    }

    private Journal.Position rewind(String id, long index, Instant time) {
        Rewindable code = new Rewindable() {
            @Override
            public void withCopy(Consumer<CommandHandler> use) {
                use.accept(new Journal(cluster.build(id), padding));
            }
        };
        return history(id).rewind(GROUP, code, index, time, TIMEOUT, past -> ((Journal) past.handler()).position());
    }

    private void assertRewinds(String id, long index) {
        assertEquals(live.floorEntry(index).getValue(), rewind(id, index, null), id + " at " + index);
    }

    private void assertRefused(String id, long index, String text) {
        String message = assertThrows(ServiceException.class, () -> rewind(id, index, null))
                .getMessage();
        assertTrue(message.contains(text), message);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void randomIndexesAcrossSnapshotsVoidsAndCrashes(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        start(seed, seed % 3 == 0 ? 20_000 : 0, "1h", 25);
        List<Long> indexes = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            write(random.nextInt(10, 50), "key");
            submit(next, "key" + next);
            indexes.add(
                    cluster.sim.node(cluster.sim.leader(GROUP)).glance(GROUP).lastIndex() + 1);
            var voided = cluster.submit("n1", cluster.overflowingOn(id -> true), null);
            cluster.await("the void", voided::isCompletedExceptionally);
            cluster.awaitReady();
            write(random.nextInt(1, 20), null);
            String victim = cluster.sim.ids().get(random.nextInt(3));
            if (random.nextBoolean()) {
                cluster.sim.crash(victim);
            } else {
                cluster.sim.stop(victim);
            }
            cluster.sim.restart(victim);
            cluster.awaitReady();
        }
        cluster.sim.runFor(COPIED);
        assertTrue(cluster.sim.node("n1").glance(GROUP).snapshotIndex() > 100);
        random.longs(30, live.higherKey(0L), live.lastKey() + 1).forEach(indexes::add);
        int gaps = 0;
        for (long index : indexes) {
            int refusals = 0;
            for (String id : cluster.sim.ids()) {
                try {
                    assertRewinds(id, index);
                } catch (ServiceException gap) {
                    // A member that has caught up from a snapshot never had the entries before it.
                    assertTrue(gap.getMessage().contains("has not retained"), gap::getMessage);
                    refusals++;
                }
            }
            assertTrue(refusals < 3, "no member has index " + index);
            gaps += refusals;
        }
        System.out.println("seed " + seed + ": " + (3 * indexes.size() - gaps) + " equal states, " + gaps + " in gaps");
    }

    @Test
    void aTimeSelectsTheLastWriteBeforeItUntilTheRetentionHasPassed() {
        start(2, 0, "1m", 25);
        long old = write(40, null);
        cluster.sim.runFor(COPIED);
        Instant then = cluster.sim.node("n1").host().clock().instant();
        cluster.sim.runFor(COPIED);
        write(60, null);
        cluster.sim.runFor(Duration.ofSeconds(50));
        assertEquals(live.get(old), rewind("n2", 0, then));
        long recent = write(10, null);
        write(60, null);
        cluster.sim.runFor(Duration.ofSeconds(20));
        assertRefused("n2", old, "its history begins at index");
        assertRewinds("n2", recent);
        History.Span span = history("n2").spans(TIMEOUT).getFirst();
        assertEquals(live.floorEntry(span.earliestIndex()).getValue(), rewind("n2", 0, span.earliestTime()));
        assertRefused("n2", span.earliestIndex() - 1, "has not retained");
        assertRefused("n2", 10_000, "ends at index");
    }

    @Test
    void theDefaultReachesBackToTheSnapshotAndWritesNoFile() {
        start(2, 0, "0s", 25);
        write(60, null);
        long snapshot = cluster.sim.node("n1").glance(GROUP).snapshotIndex();
        assertRewinds("n1", snapshot + 1);
        assertRefused("n1", snapshot - 1, "muster.history.retention");
        assertEquals(List.of(), disk().list("history"));
    }

    private SimDisk disk() {
        return cluster.sim.world().nodes().getFirst().disk();
    }

    @Test
    void anErasureEndsTheHistoryWhichThenBeginsAgain() {
        start(2, 0, "1h", 25);
        long old = write(10, null);
        long recent = write(50, null);
        cluster.sim.runFor(COPIED);
        assertRewinds("n1", old);
        cluster.sim.await(history("n1").erase());
        write(60, null);
        assertRefused("n1", old, "has not retained");
        assertRewinds("n1", recent);
    }

    @Test
    void damagedFilesAreRefusedAndHarmNoReplica() {
        start(2, 0, "1h", 25);
        write(150, null);
        cluster.sim.runFor(COPIED);
        for (String name : disk().list("history")) {
            try (LogDevice.File file = disk().open("history/" + name)) {
                file.write(file.size() - 9, ByteBuffer.wrap(new byte[] {1, 2, 3}));
            }
        }
        assertRefused("n1", 20, "e.past is damaged");
        assertRefused("n1", 120, "s.past is damaged");
        write(1, null);
        assertRewinds("n2", 120);
    }

    @Test
    void aRetryWhoseKeyTheSwitchLeftOutNeverRunsInARewind() {
        start(1, 0, "1h", 100_000);
        cluster.deploy("n3", Build.B);
        cluster.awaitReady();
        String key = "k".repeat(200);
        long first = next + 2;
        write(300, key);
        cluster.deploy("n2", Build.B);
        for (int i = 0; i < 5000 && !cluster.isActive("n1", Build.B); i++) {
            submit(first, key + first);
        }
        long recent = write(3, key);
        cluster.sim.runFor(COPIED);
        for (String id : List.of("n2", "n3")) {
            for (long index = cluster.status(id).openedIndex(); index < recent; index++) {
                try {
                    assertRewinds(id, index);
                } catch (ServiceException gap) {
                    assertTrue(gap.getMessage().contains("its history continues at"), gap::getMessage);
                }
            }
            assertRewinds(id, recent);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCompactionWaitsForTheHistory(boolean ofSwitch) {
        start(1, 0, "1h", 100_000);
        if (ofSwitch) {
            cluster.deploy("n1", Build.B);
            cluster.awaitReady();
            cluster.deploy("n2", Build.B);
            cluster.await("the switch", () -> cluster.isActive("n1", Build.B));
        }
        long recent = write(3, null);
        cluster.administration("n1").snapshot(GROUP, TIMEOUT);
        if (!ofSwitch) {
            cluster.administration("n1").compact(GROUP, TIMEOUT);
        }
        cluster.sim.runFor(COPIED);

        assertRewinds("n1", recent - 1);
        assertTrue(cluster.administration("n1").log(GROUP, 0, 1, TIMEOUT).firstIndex() > recent);
    }

    @Test
    void aPostponedCompactionCompletesInAnIdleGroup() {
        start(1, 0, "1h", 100_000);
        long recent = write(3, null);
        cluster.administration("n1").snapshot(GROUP, TIMEOUT);
        cluster.sim.runFor(COPIED);

        assertTrue(cluster.administration("n1").log(GROUP, 0, 1, TIMEOUT).firstIndex() > recent);
    }

    @Test
    void aCompactionDoesNotWaitForTheNextPollOfTheHistory() {
        start(1, 0, "1h", 100_000);
        for (int round = 0; round < 5; round++) {
            long recent = write(3, null);
            cluster.administration("n1").snapshot(GROUP, TIMEOUT);

            // The verb compacts all groups in turn, within one timeout.
            assertTrue(cluster.administration("n1").compact(GROUP, Duration.ofMillis(200)) > recent);
            assertRewinds("n1", recent - 1);
        }
    }

    @Test
    void aRetryIsNotRewoundWithoutTheSnapshotThatHasItsKey() {
        start(1, 0, "1h", 100_000);
        String key = "k".repeat(200);
        long first = next + 2;
        write(300, key);
        cluster.deploy("n1", Build.B);
        cluster.awaitReady();
        cluster.deploy("n2", Build.B);
        cluster.await("the switch", () -> cluster.isActive("n1", Build.B));
        submit(first, key + first);
        long retry = cluster.sim.node("n1").glance(GROUP).lastIndex();
        long recent = write(3, key);
        cluster.administration("n1").snapshot(GROUP, TIMEOUT);
        cluster.sim.runFor(COPIED);
        assertRewinds("n1", retry);
        cluster.sim.stop("n1");
        // The history leaves out most snapshots of a large state.
        disk().list("history").stream()
                .filter(name -> name.endsWith("-s.past"))
                .forEach(name -> disk().delete("history/" + name));
        cluster.sim.restart("n1");
        cluster.awaitReady();

        assertRewinds("n1", retry - 1);
        assertRefused("n1", retry, "its history continues at");
        assertRewinds("n1", recent);
    }

    @Test
    void aTimeOfAnotherReleaseNamesItAndAStandbyWithItRewinds() {
        start(1, 0, "1h", 100_000);
        long old = write(300, "k".repeat(200));
        long repeated = next - 500;
        cluster.rollOut(Build.B);
        cluster.await("the switch", () -> cluster.isActive("n1", Build.B));
        submit(repeated, "k".repeat(200) + repeated);
        long recent = write(5, "key");
        cluster.sim.runFor(COPIED);
        for (String id : cluster.sim.ids()) {
            assertRefused(id, old - 7, "needs release " + JournalCluster.name(Build.A));
            assertRewinds(id, recent);
        }
        // That node has stopped first and saved this state, so it runs no write of the other release.
        assertRewinds("n3", old);
        for (long index = cluster.status("n3").openedIndex(); index < recent; index++) {
            assertRewinds("n3", index);
        }
        cluster.deploy("n3", Build.A);
        cluster.awaitReady();
        assertRewinds("n3", old - 7);
        assertRefused("n3", recent - 1, "needs release " + JournalCluster.name(Build.B));
    }
}
