package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On real threads a replica can be locked for longer than a read waits. */
@Tag("slow")
class BusyReplicaTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final Executor THREADS = Thread::startVirtualThread;

    @TempDir
    Path directory;

    interface Oracle {
        @Rpc(persisted = true)
        int ask();
    }

    @Test
    void aCallerWaitsUntilItsOwnDeadline() throws Exception {
        CompletableFuture<Boolean> asked = new CompletableFuture<>();
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> unlock = new CompletableFuture<>();
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.shards", "1")
                .property("muster.read.timeout", "200ms");
        try (Services services = Services.start(node, Service.ENTITIES)) {
            Oracle oracle = services.entities()
                    .register(EntityType.<Oracle>builder("oracle", Oracle.class, self -> () -> {
                                asked.complete(true);
                                return answer.join();
                            })
                            .build())
                    .ref("1")
                    .timeout(TIMEOUT)
                    .client();
            CompletableFuture<Integer> call = CompletableFuture.supplyAsync(oracle::ask, THREADS);
            asked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            // The applier of the reply waits for this reader, and later readers wait for the applier.
            Group shard = services.node().group("muster-shard-0");
            THREADS.execute(() -> shard.read(Consistency.LOCAL, TIMEOUT, () -> answer.complete(42) && unlock.join()));
            try {
                assertThrows(TimeoutException.class, () -> call.get(1500, TimeUnit.MILLISECONDS));
            } finally {
                unlock.complete(true);
            }
            assertEquals(42, call.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
    }
}
