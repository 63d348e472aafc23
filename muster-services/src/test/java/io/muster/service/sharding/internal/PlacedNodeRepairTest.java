package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StorageException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PlacedNodeRepairTest {
    /** An offset in the first batch of a log segment, which later batches prove to have been durable. */
    private static final int FIRST_BATCH = 4096 + 100;

    @Test
    void aDamagedNodeWaitsForARepairByItsPeersOnlyWithoutPlacement(@TempDir Path directory) throws IOException {
        try (Services services = Services.start(node(directory, true), Service.ENTITIES)) {
            PlacedCluster.Ledger ledger = PlacedCluster.register(services).get("a");
            for (int i = 0; i < 5; i++) {
                ledger.add("item-" + i);
            }
        }
        damageLog(directory);

        // The node needs a peer to consider a repair. This one never answers.
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            StorageException refusal = assertThrows(
                    StorageException.class,
                    () -> withPeer(node(directory, true), silent).close());
            assertEquals(StorageException.Reason.CORRUPT, refusal.reason());

            try (MusterNode waiting = withPeer(node(directory, false), silent)) {
                String reason =
                        String.valueOf(waiting.glance(MusterNode.DEFAULT_GROUP).reason());
                assertTrue(reason.contains("gets its data from the others"), reason);
            }
        }
    }

    private static MusterNode.Builder node(Path directory, boolean placement) {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory)
                .handler(MusterNode.DEFAULT_GROUP, CommandHandler.NONE)
                .property("muster.shards", "1")
                .property("muster.write.timeout", "30s")
                .property("muster.placement.enabled", Boolean.toString(placement));
    }

    private static MusterNode withPeer(MusterNode.Builder builder, ServerSocket peer) {
        return builder.property("muster.bootstrap.join", "true")
                .peers("n2=127.0.0.1:" + peer.getLocalPort())
                .serviceGroups(config ->
                        Services.prepare(config, List.of(Service.ENTITIES)).handlers())
                .start();
    }

    private static void damageLog(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("log"))) {
            Path segment = files.sorted().findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(segment);
            bytes[FIRST_BATCH] ^= 4;
            Files.write(segment, bytes);
        }
    }
}
