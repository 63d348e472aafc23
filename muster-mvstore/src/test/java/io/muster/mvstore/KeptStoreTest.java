package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("deep")
class KeptStoreTest {
    private static final Duration LIMIT = Timeouts.seconds(60);

    @TempDir
    Path directory;

    private MusterNode.Builder builder() {
        return MusterNode.builder()
                .preset(Preset.DEVELOPMENT)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.shards", "1")
                .property("muster.workflow.store", "mvstore");
    }

    private Services start() {
        Services services = Services.start(builder(), Service.WORKFLOWS);
        Receipt.register(services);
        return services;
    }

    private String resultAfterRestart() throws Exception {
        try (Services services = start()) {
            return services.workflows().handle(Receipt.class, "k").join(LIMIT);
        }
    }

    @Test
    void anOwnerOfTheNodeCanKeepTheStoreBeforeItsJvmEnds() throws Exception {
        AtomicReference<Services> prepared = new AtomicReference<>();
        MusterNode.Builder builder = builder().serviceGroups(config -> {
            prepared.set(Services.prepare(config, List.of(Service.WORKFLOWS)));
            return prepared.get().handlers();
        });
        try (MusterNode node = builder.start();
                Services services = prepared.get()) {
            services.attach(node);
            Receipt.register(services);
            services.workflows().execute(Receipt.class, "k", 7, LIMIT);
        }
        prepared.get().close();
        assertTrue(Files.exists(directory.resolve("blobs-kept.mv")));
        assertEquals(Receipt.text(7), resultAfterRestart());
    }

    @Test
    void aRestartReusesTheStoreUntilItProvesDamaged() throws Exception {
        try (Services services = start()) {
            services.workflows().execute(Receipt.class, "k", 7, LIMIT);
        }
        assertEquals(Receipt.text(7), resultAfterRestart());

        Path kept = directory.resolve("blobs-kept.mv");
        // With a valid checksum, only the use of the body shows that it was reused.
        FileChecksum.removeOrClear(kept);
        try (MVStore store = MVStore.open(kept.toString())) {
            var bodies = store.openMap("muster-shard-0", MvFile.BY_NUMBER);
            assertEquals(List.of(1L), List.copyOf(bodies.keySet()));
            bodies.put(1L, new byte[] {1});
        }
        FileChecksum.append(kept);
        assertThrows(IllegalStateException.class, this::resultAfterRestart);
        assertFalse(Files.exists(kept));
        assertEquals(Receipt.text(7), resultAfterRestart());
    }
}
