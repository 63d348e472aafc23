package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.DataDirectory;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class MvBackupTest {
    private static final Duration TIMEOUT = Timeouts.seconds(20);

    /** Larger than two chunks of a snapshot. */
    static final class Pages implements StateMachine<Integer, Integer> {
        private final TreeMap<Integer, String> pages = new TreeMap<>();

        @Override
        public Integer apply(Integer count, ApplyContext context) {
            for (int i = 0; i < count; i++) {
                pages.put(pages.size(), "x".repeat(1000));
            }
            return pages.size();
        }

        @Override
        public void save(SnapshotOut out) {
            out.entries("pages", Integer.class, String.class, pages);
        }

        @Override
        public void load(SnapshotIn in) {
            pages.clear();
            in.entries("pages", Integer.class, String.class, pages);
        }
    }

    private static MusterNode start(Path data) {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .dataDirectory(data)
                .storage(new MvStorage())
                .group("default", new Pages())
                .start();
    }

    @Test
    void aBackupIsTakenFromAndRestoredIntoMvStore(@TempDir Path directory) throws IOException {
        Path file;
        try (MusterNode node = start(directory.resolve("old"))) {
            node.group("default").write(2500, TIMEOUT);
            file = node.administration().backup(directory.resolve("backups"), 1, TIMEOUT);
        }
        assertEquals(2_500_000, (double) Files.size(file), 50_000);
        try (InputStream in = Files.newInputStream(file)) {
            DataDirectory.at(directory.resolve("new")).restore(in);
        }
        try (MusterNode node = start(directory.resolve("new"))) {
            assertEquals(2501, node.group("default").<Integer>write(1, TIMEOUT));
        }
    }

    @Test
    void writesAndSnapshotsGoOnWhileABackupStreams(@TempDir Path directory) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (MusterNode node = start(directory.resolve("old"))) {
            node.group("default").write(2500, TIMEOUT);
            OutputStream slow = new FilterOutputStream(bytes) {
                @Override
                public void write(byte[] source, int offset, int length) {
                    node.group("default").write(1, TIMEOUT);
                    node.administration().snapshot("default", TIMEOUT);
                    bytes.write(source, offset, length);
                }
            };
            node.administration().backup(slow, TIMEOUT);
            assertTrue(node.group("default").<Integer>write(0, TIMEOUT) > 2502);
        }
        DataDirectory.at(directory.resolve("new")).restore(new ByteArrayInputStream(bytes.toByteArray()));
        try (MusterNode node = start(directory.resolve("new"))) {
            assertEquals(2500, node.group("default").<Integer>write(0, TIMEOUT));
        }
    }
}
