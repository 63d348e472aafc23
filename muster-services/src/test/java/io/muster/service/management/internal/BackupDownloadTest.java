package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Backup;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.backup.internal.BackupDownload;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BackupDownloadTest {
    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.COLLECTIONS);

    private final AtomicBoolean busy = new AtomicBoolean();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    @BeforeEach
    void storeTwoChunks() {
        Map<String, String> map = cluster.on("n1").collections().map("map", String.class, String.class);
        for (String key : new String[] {"a", "b", "c"}) {
            map.put(key, key.repeat(30_000));
        }
    }

    private ApiResponse start() {
        return ClusterRoutes.backup(cluster.on("n1").node(), "", Duration.ofSeconds(10), busy);
    }

    /** Downloads a backup, and needs some time for each chunk. */
    private CompletableFuture<Boolean> download(Duration perChunk) {
        ApiResponse response = start();
        return cluster.fork("n1", () -> {
            response.body().writeTo(new OutputStream() {
                @Override
                public void write(int value) {
                    received.write(value);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    try {
                        cluster.on("n1").node().host().sleep(perChunk);
                    } catch (InterruptedException e) {
                        throw new IOException(e);
                    }
                    received.write(bytes, offset, length);
                }
            });
            return true;
        });
    }

    @Test
    void aDownloadWithoutProgressForAMinuteGivesUpItsSlot() {
        CompletableFuture<Boolean> stalled = download(Duration.ofSeconds(65));
        cluster.sim().runFor(Duration.ofSeconds(59));
        assertThrows(Rejection.class, this::start);
        cluster.sim().runFor(Duration.ofSeconds(2));
        assertFalse(busy.get());

        cluster.sim().runFor(Duration.ofSeconds(5));
        assertTrue(stalled.isCompletedExceptionally(), "the response must not end like a complete one");
    }

    @Test
    void aSlowDownloadMayTakeLongerThanAMinute() {
        CompletableFuture<Boolean> slow = download(Duration.ofSeconds(35));
        cluster.sim().runUntil("the download", Duration.ofMinutes(5), slow::isDone);

        assertTrue(slow.join() && cluster.sim().now().compareTo(BackupDownload.STALL) > 0);
        assertEquals(
                received.size(),
                Backup.verify(new ByteArrayInputStream(received.toByteArray())).bytes());
    }
}
