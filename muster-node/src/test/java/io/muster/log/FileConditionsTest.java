package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.platform.FileRetries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests file access without free descriptors, and from an interrupted thread. */
class FileConditionsTest {
    private final AtomicInteger attempts = new AtomicInteger();

    private FileRetries.Attempt<Integer> failingTwice(String reason) {
        return () -> {
            if (attempts.incrementAndGet() <= 2) {
                throw new FileSystemException("f", null, reason);
            }
            return attempts.get();
        };
    }

    @Test
    void openingAFileIsRetriedWhileDescriptorsAreExhausted() throws IOException {
        assertEquals(3, FileRetries.run(Path.of("f"), Duration.ofMinutes(1), failingTwice("Too many open files")));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "there any refusal may come from a virus scanner")
    void openingAFileFailsOnAPermanentErrorOrAfterTheRetryTimeout() {
        assertThrows(
                IOException.class,
                () -> FileRetries.run(Path.of("f"), Duration.ofMinutes(1), failingTwice("I/O error")));
        assertThrows(
                IOException.class,
                () -> FileRetries.run(Path.of("f"), Duration.ZERO, failingTwice("Too many open files")));
        assertEquals(2, attempts.get());
    }

    @Test
    void fileOperationsSucceedOnAnInterruptedThreadAndKeepItsInterruptFlag(@TempDir Path directory) {
        FileDevice device = new FileDevice(directory);
        Thread.currentThread().interrupt();
        try (LogDevice.File file = device.create("snap/a", 8)) {
            file.force();
            device.forceDirectory("snap");
            assertEquals(file.size(), file.read(0, ByteBuffer.allocate(8)));
        } finally {
            assertTrue(Thread.interrupted());
        }
    }
}
