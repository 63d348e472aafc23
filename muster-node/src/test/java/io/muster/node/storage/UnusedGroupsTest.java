package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Journal;
import io.muster.node.fixture.LogLines;
import io.muster.spi.CommandHandler;
import io.muster.spi.Storage;
import io.muster.testing.scale.Timeouts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data that remains when a release drops or renames a group. */
@Tag("deep")
class UnusedGroupsTest {
    private static final int WRITES = 400;

    @TempDir
    Path directory;

    private MusterNode start(String retired, String... groups) {
        Map<String, String> keys = new TreeMap<>(Map.of(
                "muster.preset", "testing",
                "muster.node.id", "n1",
                "muster.node.port", "0",
                "muster.data.dir", directory.toString(),
                "muster.log.segment-size", "32KiB",
                "muster.limits.command-size", "1KiB",
                "muster.snapshot.entries", "20",
                "muster.compaction.retain-entries", "5",
                "muster.groups.retired", retired));
        Map<String, CommandHandler> handlers = new TreeMap<>();
        for (String group : groups) {
            handlers.put(group, new Journal());
        }
        return MusterNode.start(MusterConfig.read(keys::get, keys.keySet()).orThrow(), handlers, 0, Storage.STANDARD);
    }

    /** Writes to a group and returns its new number of lines. */
    private static int write(MusterNode node, String group) {
        byte[] count = {};
        for (int i = 0; i < WRITES; i++) {
            count = node.group(group)
                    .call(new byte[500], WriteOptions.of(Timeouts.seconds(10)))
                    .bytes();
        }
        return Integer.parseInt(new String(count, StandardCharsets.UTF_8));
    }

    private static long gone(MusterNode node) {
        return node.metrics().getOrDefault("muster_log_segments_gone_total", 0L);
    }

    @Test
    void dataOfAnUnusedGroupBlocksCompactionUntilTheGroupIsConfiguredForDeletion() {
        try (MusterNode node = start("", "a", "b")) {
            write(node, "a");
            write(node, "b");
        }
        try (LogLines lines = new LogLines();
                MusterNode node = start("", "a")) {
            assertEquals(1, lines.with("MUSTER-0206").size());
            write(node, "a");
            long before = gone(node);
            write(node, "a");
            assertEquals(before, gone(node), "only what lies before the last entries of the other");
        }
        try (MusterNode node = start("b, long-ago", "a")) {
            write(node, "a");
            Await.until("old segments go", () -> gone(node) > 0);
        }
        try (MusterNode node = start("", "a", "b")) {
            assertEquals(WRITES, write(node, "b"), "it begins anew");
            assertEquals(5 * WRITES, write(node, "a"));
        }
    }

    @Test
    void invalidListOfGroupsToDeleteFailsStartupWithoutDeletingAnyData() {
        try (MusterNode node = start("", "a", "b")) {
            write(node, "a");
        }
        assertThrows(DeploymentRejectedException.class, () -> start("a, b", "b").close());
        try (MusterNode node = start("", "a", "b")) {
            assertEquals(2 * WRITES, write(node, "a"));
        }
    }

    @Test
    void startFailsIfAGroupConfiguredForDeletionIsStillUsedByTheApplication() {
        DeploymentRejectedException refused = assertThrows(
                DeploymentRejectedException.class, () -> start("a", "a").close());
        assertTrue(String.valueOf(refused.getMessage()).contains("muster.groups.retired"), refused::toString);
    }
}
