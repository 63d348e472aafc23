package io.muster.service.topic.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ApplyContext;
import io.muster.DataDirectory;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.WriteOptions;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.topic.TopicMessage;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes resume before the snapshots of a backup are taken, so the relay can overtake the snapshot of its group. */
@Tag("slow")
class ChangeStreamBackupTest {
    private static final Duration WAIT = Timeouts.seconds(30);

    @TempDir
    Path directory;

    private final CompletableFuture<Boolean> freezing = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayFreeze = new CompletableFuture<>();

    /** Publishes the first byte of each command, and delays its snapshots until the test allows them. */
    private final class SlowHandler implements CommandHandler {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            context.publish("event " + command[0]);
            return command;
        }

        @Override
        public @Nullable String unsavable() {
            return null;
        }

        @Override
        public StateWriter freeze() {
            freezing.complete(true);
            mayFreeze.orTimeout(Timeouts.scale(30), SECONDS).join();
            return this::save;
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    private BacklogHandler source() {
        return new BacklogHandler(
                new SlowHandler(), List.of(new ChangeFeed("events", String.class, MessageType.of(String.class))));
    }

    private static Services start(String data, BacklogHandler source) {
        return Services.start(
                MusterNode.builder()
                        .preset(Preset.TESTING)
                        .nodeId("n1")
                        .port(0)
                        .property("muster.data.dir", data)
                        .handler(MusterNode.DEFAULT_GROUP, source),
                Service.TOPICS);
    }

    private static void write(Services services, int number) {
        services.node().group(MusterNode.DEFAULT_GROUP).call(new byte[] {(byte) number}, WriteOptions.of(WAIT));
    }

    private static void relayAll(Services services, BacklogHandler source) {
        ((TopicModule) services.topics()).relay(MusterNode.DEFAULT_GROUP, source);
        Await.until("the outbox is empty", WAIT, () -> source.backlog().bytes() == 0);
    }

    @Test
    void aBackupHoldsAnEventThatIsRelayedBetweenTheCutAndTheSnapshot() throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        BacklogHandler source = source();
        try (Services services = start("memory:", source)) {
            write(services, 1);
            var written =
                    CompletableFuture.supplyAsync(() -> services.backup(backup, WAIT), Thread::startVirtualThread);
            freezing.get(Timeouts.scale(30), SECONDS);
            relayAll(services, source);
            mayFreeze.complete(true);
            written.get(Timeouts.scale(30), SECONDS);
            Await.until(
                    "the event is released", WAIT, () -> source.backlog().copy().isEmpty());
        }

        DataDirectory.at(directory).restore(new ByteArrayInputStream(backup.toByteArray()));
        BacklogHandler restored = source();
        try (Services services = start(directory.toString(), restored)) {
            write(services, 2);
            relayAll(services, restored);
            assertEquals(
                    List.of("event 1", "event 2"),
                    services.topics().durable("events", String.class).read(0, 10).stream()
                            .map(TopicMessage::value)
                            .toList());
        }
    }
}
