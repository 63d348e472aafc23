package io.muster.cdi.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.cdi.Container;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the data directories of whole applications as each release left them at an orderly stop: bean snapshots and a
 * created group.
 */
@Tag("slow")
class OldDirectoriesTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-1.zip",
                "2c77144/beans.zip",
                "f885d297/beans.zip",
                "674c547d/beans.zip",
                "4539715e/beans.zip",
                "775dac3b/beans.zip",
                "6b11f25f/beans.zip",
                "d479194e/beans.zip",
                "465c704d/beans.zip",
                "34d9aed3/beans.zip"
            })
    void snapshotsAndLogOpenWhole(String archive) throws IOException {
        Archives.unpack(archive, root);
        try (Container container = ReleasedData.beans(root)) {
            Map<Integer, ReleasedData.Item> expected = new TreeMap<>();
            IntStream.range(0, ReleasedData.WRITES).forEach(place -> expected.put(place, ReleasedData.item(place)));
            ReleasedData.Shelf shelf = container.get(ReleasedData.Shelf.class);
            assertEquals(expected, shelf.items());
            assertEquals(ReleasedData.WRITES + 1, shelf.put(-1, ReleasedData.item(0)));
        }
        try (MusterNode node = ReleasedData.groups(root)) {
            // Creating an existing group waits until it runs.
            Long total = node.administration()
                    .createGroup("tenant", "sum", ReleasedData.TIMEOUT)
                    .write(0, ReleasedData.TIMEOUT);
            assertEquals(ReleasedData.WRITES * (ReleasedData.WRITES + 1L) / 2, total);
            assertTrue(node.status("tenant").snapshotIndex() > 0);
        }
    }
}
