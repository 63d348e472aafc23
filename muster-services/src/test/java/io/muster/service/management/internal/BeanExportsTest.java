package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.codec.Codecs;
import io.muster.codec.state.ObjectState;
import io.muster.codec.view.StateObject;
import io.muster.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BeanExportsTest {
    static final class Notes {
        /** Mutable elements are written during the capture. */
        final List<List<String>> lines = new ArrayList<>();
    }

    private long now;
    private final Notes notes = new Notes();
    private final StateObject bean =
            new StateObject("Notes", ObjectState.find(new Codecs(), Notes.class, field -> true, ""), notes, List::of);
    private final Path directory;
    private final BeanExports exports;

    BeanExportsTest(@TempDir Path directory) {
        this.directory = directory;
        exports = new BeanExports(
                (Host) Proxy.newProxyInstance(
                        Host.class.getClassLoader(), new Class<?>[] {Host.class}, (host, nanoTime, none) -> now),
                directory,
                bytes -> false);
    }

    @Test
    void theFileIsInTheDataDirectory() throws IOException {
        notes.lines.add(List.of("x".repeat(2 * ExportSpool.MEMORY_BYTES)));
        Files.delete(directory);
        String message = assertThrows(RuntimeException.class, this::capture).getMessage();
        assertTrue(message.contains(directory.toString()), message);
    }

    private ApiResponse capture() {
        return capture(Duration.ofNanos(1));
    }

    private ApiResponse capture(Duration timeout) {
        return exports.lines(false, timeout, export -> export.addBeans("default", List.of(bean), ""));
    }

    private static String body(ApiResponse response) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void whatExceedsTheMemoryComesBackFromTheFile() throws IOException {
        for (int i = 0; i < 5; i++) {
            notes.lines.add(List.of(Integer.toString(i).repeat(ExportSpool.MEMORY_BYTES / 4)));
        }
        List<Object> values = body(capture())
                .lines()
                .<Object>map(line -> ((Map<?, ?>) Json.parse(line)).get("value"))
                .filter(Objects::nonNull)
                .toList();
        assertTrue(values.equals(notes.lines));
    }

    @Test
    void aSecondExportIsRefusedUntilTheFirstEndsOrStalls() throws IOException {
        ApiResponse stalled = capture();
        assertEquals(429, assertThrows(Rejection.class, this::capture).status);
        now += BeanExports.STALL.toNanos();
        ApiResponse second = capture();
        assertThrows(IOException.class, () -> body(stalled));
        assertEquals(body(second), body(capture()));
    }

    @Test
    void aCaptureEndsAtItsDeadlineAndMakesRoomForTheNext() {
        notes.lines.add(List.of("late"));
        assertEquals(
                "MUSTER-0670",
                assertThrows(ServiceException.class, () -> capture(Duration.ofNanos(-1)))
                        .code());
        assertEquals(200, capture().status());
    }

    @Test
    void aCancelledExportSendsNoValues() {
        notes.lines.add(List.of("address"));
        ApiResponse running = capture();
        exports.cancel();
        assertThrows(IOException.class, () -> body(running));
        assertEquals(200, capture().status());
    }

    @Test
    void withoutADirectoryAnExportTakesOnlyFreeHeap() throws IOException {
        byte[] part = new byte[ExportSpool.MEMORY_BYTES];
        long[] free = {2L * part.length};
        try (ExportSpool spool = new ExportSpool(null, bytes -> bytes <= free[0], () -> false)) {
            for (int i = 0; i < 3; i++) {
                spool.write(part);
            }
            free[0] = part.length;
            String message =
                    assertThrows(IOException.class, () -> spool.write(part)).getMessage();
            assertEquals("it needs more than the free heap", message);
            assertEquals(3L * part.length, spool.read().transferTo(OutputStream.nullOutputStream()));
        }
    }
}
