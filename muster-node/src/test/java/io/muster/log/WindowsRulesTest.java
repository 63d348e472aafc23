package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Write;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the log and its device under the file rules of Windows, beside a virus scanner. */
class WindowsRulesTest {
    private final WindowsFileSystem windows = new WindowsFileSystem(2);

    @TempDir
    Path directory;

    private FileDevice device() {
        return new FileDevice(windows.wrap(directory.resolve("data")));
    }

    @Test
    void theLogKeepsItsEntriesWhileAScannerHoldsEveryFile() {
        try (SegmentedLog log = Logs.open(device())) {
            for (int i = 0; i < 20; i++) {
                log.prepare();
                log.write(List.of(new Write.Append(1, i, Logs.entries(10L * i + 1, 10L * i + 10, 1, 500))));
                log.force();
            }
        }
        assertTrue(windows.refusals > 4, windows.refusals + " refusals");
        try (SegmentedLog again = Logs.open(device())) {
            assertEquals(Logs.entries(1, 200, 1, 500), again.read(1, 1, 200, Long.MAX_VALUE));
        }
    }

    @Test
    void aHeldFileIsReplacedAndDeletedLater() {
        FileDevice device = device();
        device.create("snap/a", 1).close();
        device.create("snap/b", 2).close();
        device.rename("snap/a", "snap/b");
        assertEquals(List.of("b"), device.list("snap"));
        device.delete("snap/b");
        assertEquals(List.of(), device.list("snap"));
        assertEquals(4, windows.refusals);
    }

    @Test
    void aMissingFileIsReported() {
        String message = assertThrows(UncheckedIOException.class, () -> device().delete("gone"))
                .getMessage();
        assertTrue(message.endsWith("no such file"), message);
    }
}
