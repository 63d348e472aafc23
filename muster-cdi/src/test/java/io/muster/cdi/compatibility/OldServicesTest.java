package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static io.muster.cdi.compatibility.ServicesRecorder.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.MusterNode;
import io.muster.cdi.Container;
import io.muster.cdi.compatibility.ReleasedCode.Account;
import io.muster.cdi.compatibility.ReleasedCode.Job;
import io.muster.cdi.compatibility.ReleasedCode.Note;
import io.muster.cdi.compatibility.ReleasedStream.Sold;
import io.muster.service.Services;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.entity.Entities;
import io.muster.service.entity.StoredMessage;
import io.muster.service.lock.Held;
import io.muster.service.lock.LockStatus;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TopicMessage;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.BackupCheck;
import io.muster.testing.BackupReport;
import io.muster.testing.process.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens the data of all services as {@link ServicesRecorder} wrote it with a release, and finishes the open work. The
 * clock starts shortly after the recording, and then jumps past the recorded timers.
 */
@Tag("slow")
@Isolated("sets the clock of every node in the JVM")
class OldServicesTest {
    private final ReleasedCode code = new ReleasedCode(false);
    private final ReleasedLevel3 level3 = new ReleasedLevel3(false);
    private final ReleasedLevel4 level4 = new ReleasedLevel4(false);
    private final Properties facts = new Properties();
    private Services node;

    @TempDir
    Path root;

    @BeforeEach
    void setClock() {
        ShiftedClock.set(START.plus(Duration.ofMinutes(5)));
    }

    @AfterEach
    void resetClock() {
        ShiftedClock.reset();
    }

    @ParameterizedTest
    @CsvSource({
        "f885d297/log.zip, false",
        "f885d297/snapshots.zip, true",
        "674c547d/log.zip, false",
        "674c547d/snapshots.zip, true",
        "674c547d/compressed.zip, true",
        "4539715e/log.zip, false",
        "4539715e/snapshots.zip, true",
        "4539715e/compressed.zip, true",
        "775dac3b/log.zip, false",
        "775dac3b/snapshots.zip, true",
        "775dac3b/compressed.zip, true",
        "6b11f25f/log.zip, false",
        "6b11f25f/snapshots.zip, true",
        "6b11f25f/compressed.zip, true",
        "d479194e/log.zip, false",
        "d479194e/snapshots.zip, true",
        "d479194e/compressed.zip, true",
        "465c704d/log.zip, false",
        "465c704d/snapshots.zip, true",
        "465c704d/compressed.zip, true",
        "34d9aed3/log.zip, false",
        "34d9aed3/snapshots.zip, true",
        "34d9aed3/compressed.zip, true"
    })
    void aClusterFinishesTheWorkInItsDirectories(String archive, boolean snapshots) throws Exception {
        unpack(archive);
        try (ReleasedCluster cluster = new ReleasedCluster(root, ReleasedCluster.NODES, Map.of())) {
            cluster.awaitLeaders();
            awaitEqual(facts.getProperty("placement"), cluster::placement);
            for (Services each : cluster.nodes()) {
                MusterNode member = each.node();
                // Each node lacks one shard.
                awaitEqual(
                        snapshots ? member.groups().size() - 1L : 0L,
                        () -> member.groups().stream()
                                .filter(group -> member.status(group).snapshotIndex() > 0)
                                .count());
            }
            finish(cluster, false);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "f885d297/backup.zip",
        "674c547d/backup.zip",
        "674c547d/encrypted-backup.zip",
        "4539715e/backup.zip",
        "4539715e/encrypted-backup.zip",
        "775dac3b/backup.zip",
        "775dac3b/encrypted-backup.zip",
        "6b11f25f/backup.zip",
        "6b11f25f/encrypted-backup.zip",
        "d479194e/backup.zip",
        "d479194e/encrypted-backup.zip",
        "465c704d/backup.zip",
        "465c704d/encrypted-backup.zip",
        "34d9aed3/backup.zip",
        "34d9aed3/encrypted-backup.zip"
    })
    void aRestoredNodeFinishesTheWorkInItsBackup(String archive) throws Exception {
        unpack(archive);
        try (InputStream in = Files.newInputStream(root.resolve(ServicesRecorder.BACKUP))) {
            DataDirectory.at(root.resolve("n1")).restore(in);
        }
        Path keys = root.resolve(ServicesRecorder.KEYS);
        Map<String, String> properties =
                Files.exists(keys) ? Map.of("muster.backup.key-file", keys.toString()) : Map.of();
        try (ReleasedCluster cluster = new ReleasedCluster(root, 1, properties)) {
            cluster.awaitLeaders();
            assertEquals(List.of(), new CopyResumption(cluster.first().node()).resumeAll(TIMEOUT));
            finish(cluster, true);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "f885d297/backup.zip",
        "674c547d/backup.zip",
        "4539715e/backup.zip",
        "775dac3b/backup.zip",
        "6b11f25f/backup.zip",
        "d479194e/backup.zip",
        "465c704d/backup.zip",
        "34d9aed3/backup.zip"
    })
    void theTestKitLoadsEveryServiceOfABackup(String archive) throws IOException {
        unpack(archive);
        // Its factory would start a real node instead of the simulated one.
        ShiftedClock.reset();
        BackupReport report = BackupCheck.of(root.resolve(ServicesRecorder.BACKUP))
                .beans(ReleasedStream.Reader.class)
                .run();
        assertTrue(report.executions() > 0, report::toString);
        assertTrue(report.problems().stream().noneMatch(line -> line.startsWith("group 'muster-")), report::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "f885d297/log.zip",
        "f885d297/snapshots.zip",
        "674c547d/log.zip",
        "674c547d/snapshots.zip",
        "4539715e/log.zip",
        "4539715e/snapshots.zip",
        "775dac3b/log.zip",
        "775dac3b/snapshots.zip",
        "6b11f25f/log.zip",
        "6b11f25f/snapshots.zip",
        "d479194e/log.zip",
        "d479194e/snapshots.zip",
        "465c704d/log.zip",
        "465c704d/snapshots.zip",
        "34d9aed3/log.zip",
        "34d9aed3/snapshots.zip"
    })
    void aChangeStreamDeliversEachWaitingEventOnce(String archive) throws IOException {
        unpack(archive);
        try (Container container = ReleasedStream.start(root)) {
            DurableTopic<Sold> sales = container.get(ReleasedStream.Reader.class).sales;
            assertTrue(sales.status().nextOffset() < ReleasedStream.EVENTS, "events wait for the topic");
            sales.retain(Retention.DEFAULT);
            container.get(ReleasedStream.Till.class).sell(null);
            awaitEqual(
                    LongStream.rangeClosed(1, ReleasedStream.EVENTS + 1)
                            .mapToObj(Sold::new)
                            .toList(),
                    () -> sales.read(0, 100).stream().map(TopicMessage::value).toList());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "4539715e/log.zip",
        "4539715e/snapshots.zip",
        "775dac3b/log.zip",
        "775dac3b/snapshots.zip",
        "6b11f25f/log.zip",
        "6b11f25f/snapshots.zip",
        "d479194e/log.zip",
        "d479194e/snapshots.zip",
        "465c704d/log.zip",
        "465c704d/snapshots.zip",
        "34d9aed3/log.zip",
        "34d9aed3/snapshots.zip"
    })
    void aFullShardKeepsTheSameResultsAndReceipts(String archive) throws IOException {
        unpack(archive);
        try (ReleasedFullShard shard = new ReleasedFullShard(root)) {
            String pages = shard.pages();
            assertEquals(facts.get("pages"), pages);
            assertTrue(pages.contains("receipt") && !pages.endsWith("receipt"), pages);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "775dac3b/log.zip",
        "775dac3b/snapshots.zip",
        "6b11f25f/log.zip",
        "6b11f25f/snapshots.zip",
        "d479194e/log.zip",
        "d479194e/snapshots.zip",
        "465c704d/log.zip",
        "465c704d/snapshots.zip",
        "34d9aed3/log.zip",
        "34d9aed3/snapshots.zip"
    })
    void anOldFailureCanBeRepairedAndADroppedOneStaysListed(String archive) throws Exception {
        unpack(archive);
        try (ReleasedLevel5 shard = new ReleasedLevel5(root, false)) {
            shard.finish();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "775dac3b/log.zip",
        "775dac3b/snapshots.zip",
        "6b11f25f/log.zip",
        "6b11f25f/snapshots.zip",
        "d479194e/log.zip",
        "d479194e/snapshots.zip",
        "465c704d/log.zip",
        "465c704d/snapshots.zip",
        "34d9aed3/log.zip",
        "34d9aed3/snapshots.zip"
    })
    void anOldFailureKeepsItsTimeAndItsRetention(String archive) throws Exception {
        unpack(archive);
        try (ReleasedLevel5 shard = new ReleasedLevel5(root, false)) {
            shard.expire();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "6b11f25f/log.zip",
        "6b11f25f/snapshots.zip",
        "d479194e/log.zip",
        "d479194e/snapshots.zip",
        "465c704d/log.zip",
        "465c704d/snapshots.zip",
        "34d9aed3/log.zip",
        "34d9aed3/snapshots.zip"
    })
    void aFollowUpRunsAndARejectionExpires(String archive) throws IOException {
        unpack(archive);
        try (ReleasedLevel6 shard = new ReleasedLevel6(root, false)) {
            shard.finish();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "d479194e/club-log.zip",
        "d479194e/club-snapshots.zip",
        "465c704d/club-log.zip",
        "465c704d/club-snapshots.zip",
        "34d9aed3/club-log.zip",
        "34d9aed3/club-snapshots.zip"
    })
    void workFromWritesHappensOnceAndKeepsItsRandomValues(String archive) throws Exception {
        unpack(archive);
        try (ReleasedClub club = new ReleasedClub(root)) {
            club.finishWork(facts);
        }
    }

    @ParameterizedTest
    @CsvSource({"d479194e/club-snapshots.zip", "465c704d/club-snapshots.zip", "34d9aed3/club-snapshots.zip"})
    void aRetainedHistoryIsListedAndRewound(String archive) throws Exception {
        unpack(archive);
        try (ReleasedClub club = new ReleasedClub(root)) {
            club.checkHistory(facts);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "d479194e/budget-log.zip, 1GiB",
        "d479194e/budget-log.zip, 16MiB",
        "d479194e/budget-snapshots.zip, 16MiB",
        "465c704d/budget-log.zip, 1GiB",
        "465c704d/budget-log.zip, 16MiB",
        "465c704d/budget-snapshots.zip, 16MiB"
    })
    void aFullBudgetKeepsTheSameDataInTheSameHeapAndInALargerOne(String archive, String heap) throws IOException {
        unpack(archive);
        try (ReleasedBudget budget = new ReleasedBudget(root, heap)) {
            assertEquals(facts, budget.contents());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "465c704d/level8-log.zip",
        "465c704d/level8-snapshots.zip",
        "465c704d/level8-stopped.zip",
        "34d9aed3/level8-log.zip",
        "34d9aed3/level8-snapshots.zip",
        "34d9aed3/level8-stopped.zip"
    })
    void movedJobsSharedCausesAndInterruptedRunsAreKept(String archive) throws Exception {
        unpack(archive);
        try (ReleasedLevel8 data = new ReleasedLevel8(root, false)) {
            data.finish(facts);
        }
    }

    @ParameterizedTest
    @CsvSource({"34d9aed3/level9-log.zip", "34d9aed3/level9-snapshots.zip", "34d9aed3/level9-stopped.zip"})
    void loadsCountsAndFailureJobsAreKept(String archive) throws IOException {
        unpack(archive);
        try (ReleasedLevel9 data = new ReleasedLevel9(root)) {
            data.finish();
        }
    }

    @ParameterizedTest
    @CsvSource({"34d9aed3/format7-log.zip", "34d9aed3/format7-stopped.zip"})
    void aGroupThatHasReturnedKeepsItsGenerationAndItsReceipts(String archive) throws IOException {
        unpack(archive);
        ReleasedFormat7.checkGroups(root);
    }

    @ParameterizedTest
    @CsvSource("34d9aed3/kept-fields.zip")
    void theFieldsThatARollbackHasKeptReturn(String archive) throws IOException {
        unpack(archive);
        ReleasedFormat7.checkKeptFields(root);
    }

    private void unpack(String archive) throws IOException {
        Archives.unpack(archive, root);
        try (InputStream in = Files.newInputStream(root.resolve(ServicesRecorder.FACTS))) {
            facts.load(in);
        }
    }

    private void finish(ReleasedCluster cluster, boolean restored) throws Exception {
        node = cluster.first();
        cluster.awaitCatalog();
        int level = Integer.parseInt(facts.getProperty("level", "1"));
        if (level >= 3) {
            level3.checkStored(cluster);
        }
        checkLocks();
        checkCollections(node.collections());
        checkTopic(node.topics().durable("notes", Note.class), restored);
        ServicesRecorder.JOBS.forEach((key, state) -> {
            var info = node.workflows().execution("job", key).describe();
            assertEquals(List.of(key, state, facts.get("run." + key)), List.of(info.key(), info.state(), info.runId()));
        });
        assertEquals(List.of("ann"), accountsWith(StoredMessage.State.DELAYED));
        assertEquals(List.of("bob"), accountsWith(StoredMessage.State.DEAD));
        cluster.nodes().forEach(code::register);
        cluster.nodes().forEach(level3::register);
        cluster.nodes().forEach(level4::register);
        assertEquals(List.of(), node.workflows().verify());

        advanceTo(START.plus(Duration.ofHours(2)));
        code.registerSchedules(node);
        finishWorkflows();
        checkClosedWorkflows();
        finishEntities(ReleasedCode.accounts(node));
        checkSchedules(node.schedules(), restored);
        awaitEqual(
                Set.of("kept"),
                () -> Set.copyOf(
                        node.collections().map("map", String.class, Note.class).keySet()));
        awaitEqual(Set.of(3, 5), () -> Set.copyOf(node.collections().set("set", Integer.class)));
        checkEffects(restored);
        if (level >= 3) {
            level3.finish(node);
        }
        if (level >= 4) {
            level4.finish(node, facts);
        }
    }

    /** Log time follows only when a leader has heard the new time from the other voters. */
    private void advanceTo(Instant time) {
        ShiftedClock.set(time);
        Await.until("the log time of the schedules follows", TIMEOUT, () -> {
            Optional<Held> held = node.locks().lock("clock").tryAcquire();
            boolean follows = node.locks()
                    .holder("clock")
                    .filter(holder -> holder.since().isAfter(time))
                    .isPresent();
            held.ifPresent(Held::close);
            return follows;
        });
    }

    private void checkLocks() throws Exception {
        long token = Long.parseLong(facts.getProperty("token"));
        LockStatus door = node.locks().status("door").orElseThrow();
        assertEquals(
                List.of("n1 " + token),
                door.holders().stream()
                        .map(holder -> holder.node() + " " + holder.token())
                        .toList());
        assertEquals(1, door.waiters());
        LockStatus pool = node.locks().status("pool").orElseThrow();
        assertEquals(List.of(3, 2), List.of(pool.permits(), pool.holders().size()));
        // The first request of the restarted node ends its old lease.
        try (Held held = node.locks().lock("door").acquire(TIMEOUT)) {
            assertTrue(held.token() > token, held.token() + " after " + token);
        }
        assertEquals(Optional.empty(), node.locks().status("pool"));
    }

    private static void checkCollections(ReplicatedCollections all) {
        assertEquals(
                Map.of("kept", new Note("kept", 1), "brief", new Note("brief", 2)),
                Map.copyOf(all.map("map", String.class, Note.class)));
        assertEquals(Set.of(3, 5, 7), Set.copyOf(all.set("set", Integer.class)));
        all.list("list", String.class).add("d");
        assertEquals(List.of("a", "b", "c", "d"), List.copyOf(all.list("list", String.class)));
        var queue = all.priorityQueue("queue", String.class, Integer.class);
        queue.put("b-third", 4, 4);
        for (int value : List.of(2, 3, 4, 1)) {
            assertEquals(value, queue.pollMin().orElseThrow().value());
        }
        assertTrue(all.ref("ref", Note.class).compareAndSet(new Note("ref", 3), null));
        assertEquals("first", all.once("once", String.class).set("second"));
        assertEquals(40, all.counter("counter").add(40, "forty"), "the key still has its reply");
        assertEquals(42, all.counter("counter").increment());
    }

    @SuppressWarnings("try") // the consumer runs while its subscription is open
    private static void checkTopic(DurableTopic<Note> topic, boolean restored) {
        assertEquals(ServicesRecorder.RETENTION, topic.status().retention());
        assertEquals(new Note("read", 0), topic.read(0, 1).getFirst().value());
        long offset = topic.publish(new Note("new", 4));
        assertTrue(restored ? offset > Integer.MAX_VALUE : offset == 4, "the next offset is " + offset);
        List<Note> read = new CopyOnWriteArrayList<>();
        try (Subscription reader = topic.consume("reader", message -> read.add(message.value()))) {
            awaitEqual(List.of(new Note("unread", 2), new Note("unread", 3), new Note("new", 4)), () -> read);
        }
    }

    private WorkflowHandle<String> job(String key) {
        return node.workflows().handle(Job.class, key);
    }

    private void finishWorkflows() throws Exception {
        job("parked").resume();
        job("undoable").cancel();
        job("parent").signal("note", new Note("unread", 1), "first note");
        job("parent").signal("go", "go");
        job("continuing").signal("go", "again");
        assertEquals("worked", job("activity").join(TIMEOUT));
        assertEquals("worked", job("retrying").join(TIMEOUT));
        assertEquals("woke", job("sleeping").join(TIMEOUT));
        assertEquals("no signal", job("expiring").join(TIMEOUT));
        assertEquals("fixed", job("parked").join(TIMEOUT));
        assertEquals("done go12 [done, woke, no signal]", job("parent").join(TIMEOUT));
        assertEquals("again12", job("continuing").join(TIMEOUT));
        assertEquals(WorkflowState.CANCELLED, job("undoable").await(TIMEOUT).state());
    }

    private void checkClosedWorkflows() throws Exception {
        WorkflowHandle<String> again = node.workflows().start(Job.class, "completed", "completed");
        assertEquals(facts.get("run.completed"), again.runId());
        assertEquals("done", again.join(TIMEOUT));
        assertThrows(WorkflowFailedException.class, () -> job("failed").join(TIMEOUT));
        assertTrue(job("failed").describe().failure().contains("declined"));
        assertTrue(job("terminated").describe().failure().contains("by the operator"));
        assertEquals(
                List.of("Work.run OK", "Work.run OK"),
                job("failed").history().stream()
                        .map(step -> step.name() + " " + step.outcome())
                        .toList());
    }

    private List<String> accountsWith(StoredMessage.State state) {
        return node.entities().messages(state, "", 10).stream()
                .map(StoredMessage::entityId)
                .toList();
    }

    private void finishEntities(Entities<Account> accounts) throws InterruptedException {
        assertEquals(1, accounts.ref("ann").key("once").client().book("keyed"), "the key still has its reply");
        StoredMessage dead = accounts.deadLetters("bob").getFirst();
        assertEquals(List.of(List.of("poison"), 2), List.of(accounts.arguments(dead), dead.deliveries()));
        assertTrue(node.entities().requeue(dead.messageId()));
        awaitEqual(List.of("keyed", "second", "delayed"), accounts.get("ann")::entries);
        awaitEqual(List.of("after", "poison"), accounts.get("bob")::entries);
        awaitEqual(List.of("slow", "queued"), accounts.get("cy")::entries);
        for (String id : List.of("dan", "eve", "fay")) {
            awaitEqual(List.of("early", "late"), accounts.get(id)::entries);
        }
    }

    private static void checkSchedules(ClusterSchedules schedules, boolean restored) {
        awaitEqual(List.of("OK #1", "OK #1", "OK #1"), () -> outcomes(schedules, "hourly"));
        // The run may have ended after the backup.
        awaitEqual(List.of(restored ? "LOST #1" : "OK #2"), () -> outcomes(schedules, "interrupted"));
        assertTrue(schedules.list().stream().anyMatch(status -> status.name().equals("paused") && status.paused()));
    }

    private static List<String> outcomes(ClusterSchedules schedules, String name) {
        return schedules.records(name).stream()
                .map(run -> run.outcome() + " #" + run.attempt())
                .toList();
    }

    /** No step with a recorded outcome has run again, and each interrupted one has kept its identity. */
    private void checkEffects(boolean restored) {
        // A change of leader may repeat a call, so only the distinct ones count.
        assertEquals(
                Stream.of(
                                "activity #1",
                                "hourly 2026-01-01T01:00:00Z #1",
                                "hourly 2026-01-01T02:00:00Z #1",
                                "interrupted triggered #2",
                                "retrying #2",
                                "undo undoable #1")
                        .filter(effect -> !restored || !effect.startsWith("interrupted"))
                        .toList(),
                code.effects.stream().distinct().sorted().toList());
        for (String call : restored ? List.of("activity", "message") : List.of("activity", "message", "run")) {
            assertEquals(facts.get(call), code.keys.get(call), call);
        }
    }

    static <T> void awaitEqual(T expected, Supplier<T> actual) {
        try {
            Await.until("the value is " + expected, TIMEOUT, () -> expected.equals(actual.get()));
        } catch (AssertionError late) {
            assertEquals(expected, actual.get());
        }
    }
}
