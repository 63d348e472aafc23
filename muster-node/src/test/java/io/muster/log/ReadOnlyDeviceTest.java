package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadOnlyDeviceTest {
    @Test
    void filesCanBeReadButNotModified(@TempDir Path directory) throws IOException {
        byte[] content = {1, 2, 3};
        Files.write(directory.resolve("file"), content);
        LogDevice device = new ReadOnlyDevice(directory);
        assertThrows(UnsupportedOperationException.class, () -> device.create("other", 1));
        assertThrows(UnsupportedOperationException.class, () -> device.rename("file", "other"));
        device.delete("file");
        device.forceDirectory("");
        try (LogDevice.File file = device.open("file")) {
            assertThrows(UnsupportedOperationException.class, () -> file.write(0, ByteBuffer.allocate(1)));
            assertThrows(UnsupportedOperationException.class, file::force);
            ByteBuffer read = ByteBuffer.allocate(3);
            assertEquals(3, file.read(0, read));
            assertArrayEquals(content, read.array());
            assertEquals(3, file.size());
        }
        assertTrue(device.exists("file"));
        assertEquals(List.of("file"), device.list(""));
    }
}
