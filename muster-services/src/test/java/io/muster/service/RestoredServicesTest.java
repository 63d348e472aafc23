package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.internal.NodeInternals;
import io.muster.service.collection.ReplicatedRef;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.lock.Held;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.internal.TopicModule;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes a real node back to an earlier state, and compares what outsiders see before and after. */
@Tag("deep")
class RestoredServicesTest {
    private static final Duration WAIT = Timeouts.seconds(30);
    private static final Schedule OFTEN = Schedule.every(Duration.ofMillis(100)).withMisfire(Misfire.ALL);

    @TempDir
    Path directory;

    private final ByteArrayOutputStream backup = new ByteArrayOutputStream();

    private record Seen(long offset, long version, long token) {}

    private record Ran(Instant time, int attempt) {}

    private Services start(String name, String afterRecovery) {
        if (backup.size() > 0) {
            DataDirectory.at(directory.resolve(name)).restore(new ByteArrayInputStream(backup.toByteArray()));
        }
        BacklogHandler source = EchoHandler.withStream();
        Services services = Services.start(
                MusterNode.builder()
                        .preset(Preset.TESTING)
                        .nodeId("n1")
                        .port(0)
                        .dataDirectory(directory.resolve(name))
                        .property("muster.scheduling.after-recovery", afterRecovery)
                        .handler(MusterNode.DEFAULT_GROUP, source),
                Service.COLLECTIONS,
                Service.TOPICS);
        ((TopicModule) services.topics()).relay(MusterNode.DEFAULT_GROUP, source);
        var _ = NodeInternals.of(services.node()).pause().resume();
        return services;
    }

    private static Seen write(Services services, char letter) throws Exception {
        ReplicatedRef<String> ref = services.collections().ref("flag", String.class);
        ref.set("on");
        assertTrue(ref.reaches(ref.version(), WAIT).get() >= ref.version());
        CompletableFuture<Long> offset = new CompletableFuture<>();
        EchoHandler.write(services, letter, 1);
        Subscription consumer = services.topics()
                .durable(EchoHandler.TOPIC, String.class)
                .consume("mail", message -> {
                    assertEquals(0, message.missed());
                    if (message.value().charAt(0) == letter) {
                        offset.complete(message.offset());
                    }
                });
        try (consumer;
                Held held = services.locks().lock("export").acquire(WAIT)) {
            return new Seen(offset.get(Timeouts.scale(30), TimeUnit.SECONDS), ref.version(), held.token());
        }
    }

    private static List<Ran> runUntilNow(Services services) throws Exception {
        Instant until = services.node().host().clock().instant().plusMillis(500);
        List<Ran> runs = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        AutoCloseable registration = services.schedules().register("job", OFTEN, run -> {
            runs.add(new Ran(run.scheduledTime(), run.attempt()));
            if (run.scheduledTime().isAfter(until)) {
                done.complete(true);
            }
        });
        try (registration) {
            done.get(Timeouts.scale(30), TimeUnit.SECONDS);
        }
        return runs;
    }

    @Test
    void numbersGrowWhenOneBackupIsRestoredTwice() throws Exception {
        Seen before;
        try (Services services = start("old", "skip")) {
            write(services, 'a');
            services.backup(backup, WAIT);
            write(services, 'b');
            before = write(services, 'c');
        }
        for (char letter : new char[] {'d', 'e'}) {
            try (Services services = start("new-" + letter, "skip")) {
                Seen after = write(services, letter);
                assertGrown(before, after);
                before = after;
            }
        }
    }

    @Test
    void occurrencesSinceTheBackupAreSkippedUnlessTheOperatorAsksForThem() throws Exception {
        List<Ran> lost;
        try (Services services = start("old", "skip")) {
            runUntilNow(services);
            services.backup(backup, WAIT);
            lost = runUntilNow(services);
        }
        try (Services services = start("skipping", "skip")) {
            assertTrue(runUntilNow(services).getFirst().time.isAfter(lost.getLast().time));
            RunRecord skipped = services.schedules().records("job").stream()
                    .filter(record -> record.outcome() == RunRecord.Outcome.SKIPPED)
                    .findFirst()
                    .orElseThrow();
            assertEquals(lost.getFirst().time, skipped.from());
            assertTrue(skipped.detail().contains("recovered"), skipped::detail);
        }
        try (Services services = start("running", "run")) {
            assertEquals(new Ran(lost.getFirst().time, 4), runUntilNow(services).getFirst());
        }
    }

    @Test
    void numbersGrowAfterANewClusterIsForcedFromASurvivorThatLags() throws Exception {
        try (Services services = start("old", "skip")) {
            write(services, 'a');
        }
        try (Stream<Path> files = Files.walk(directory.resolve("old"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        directory
                                .resolve("survivor")
                                .resolve(directory.resolve("old").relativize(file)));
            }
        }
        Seen before;
        try (Services services = start("old", "skip")) {
            write(services, 'b');
            before = write(services, 'c');
        }

        DataDirectory.at(directory.resolve("survivor")).unsafeNewCluster("n1 goes on alone");

        try (Services services = start("survivor", "skip")) {
            assertGrown(before, write(services, 'd'));
        }
    }

    private static void assertGrown(Seen before, Seen after) {
        assertTrue(
                after.offset > before.offset && after.version > before.version && after.token > before.token,
                before + ", then " + after);
    }
}
