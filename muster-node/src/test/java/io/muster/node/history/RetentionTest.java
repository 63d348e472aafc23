package io.muster.node.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.inspect.History;
import io.muster.inspect.Rewindable;
import io.muster.internal.NodeInternals;
import io.muster.log.LogDevice;
import io.muster.node.fixture.Await;
import io.muster.spi.CommandHandler;
import io.muster.spi.Storage;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history of a real node, on a disk whose size the test sets. */
@Tag("slow")
class RetentionTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final String GROUP = MusterNode.DEFAULT_GROUP;
    private static final long CAPACITY = 4 << 20;

    @TempDir
    Path directory;

    private volatile long free = CAPACITY;
    private volatile boolean unwritable;

    public static final class Count implements StateMachine<String, Long> {
        private final transient String version;
        private long total;

        Count(String version) {
            this.version = version;
        }

        @Override
        public Long apply(String command, ApplyContext context) {
            total++;
            return context.index();
        }

        @Override
        public String codeVersion() {
            return version;
        }
    }

    private MusterNode start(String version, String retention) {
        Storage small = new Storage() {
            @Override
            public LogDevice files(LogDevice standard) {
                return (LogDevice) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {LogDevice.class}, (proxy, method, arguments) -> {
                            if (unwritable
                                    && method.getName().equals("rename")
                                    && arguments[0].toString().startsWith("history")) {
                                throw new UncheckedIOException(new IOException("permission denied"));
                            }
                            try {
                                return switch (method.getName()) {
                                    case "capacity" -> CAPACITY;
                                    case "room" -> free;
                                    default -> method.invoke(standard, arguments);
                                };
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
            }
        };
        MusterNode.Builder builder = MusterNode.builder()
                .group(GROUP, new Count(version))
                .storage(small)
                .property("muster.preset", "testing")
                .property("muster.node.id", "n1")
                .property("muster.node.host", "127.0.0.1")
                .property("muster.node.port", "0")
                .property("muster.release", "off")
                .property("muster.data.dir", directory.toString())
                .property("muster.log.segment-size", "64KiB")
                .property("muster.limits.command-size", "8KiB")
                .property("muster.snapshot.entries", "50");
        return (retention.isEmpty() ? builder : builder.property("muster.history.retention", retention)).start();
    }

    private static long write(MusterNode node, int count) {
        long index = 0;
        for (int i = 0; i < count; i++) {
            index = node.group(GROUP)
                    .call(TypedStateMachine.of(new Count("")).encode("x".repeat(5000)), WriteOptions.of(TIMEOUT))
                    .index();
        }
        return index;
    }

    private static History history(MusterNode node) {
        return NodeInternals.of(node).replicas().history();
    }

    private static long totalAt(MusterNode node, long index) {
        Count copy = new Count("");
        Rewindable code = new Rewindable() {
            @Override
            public void withCopy(Consumer<CommandHandler> use) {
                use.accept(TypedStateMachine.of(copy));
            }
        };
        return history(node).rewind(GROUP, code, index, null, TIMEOUT, past -> copy.total);
    }

    private long bytes() {
        return Stream.ofNullable(directory.resolve("history").toFile().listFiles())
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .sum();
    }

    @Test
    void theHistoryKeepsItsBoundAndYieldsToTheLog() {
        try (MusterNode node = start("1", "1h")) {
            write(node, 1);
            Await.until("the first file", () -> bytes() > 0);
            write(node, 500);
            Await.until(
                    "the warning",
                    () -> history(node).spans(TIMEOUT).getFirst().shortened().contains("only 1 MiB"));
            Await.until("a quarter of the disk", () -> bytes() <= CAPACITY / 4);
            free = CAPACITY / 10;
            Await.until("an empty history", () -> bytes() == 0);
            write(node, 60);
            free = CAPACITY;
            Await.until("a new history", () -> bytes() > 0);
            long index = write(node, 1);
            write(node, 60);
            assertEquals(562, totalAt(node, index));
        }
        start("1", "0s").close();
        assertEquals(0, bytes());
    }

    /** Returns the index of a third write that only the files of the history still hold. */
    private long retainThirdWrite() {
        try (MusterNode node = start("1", "1h")) {
            write(node, 2);
            long index = write(node, 1);
            write(node, 3);
            node.administration().snapshot(GROUP, TIMEOUT);
            assertTrue(node.administration().compact(GROUP, TIMEOUT) > index);
            return index;
        }
    }

    @Test
    void aStartWithoutThePropertyKeepsTheHistoryAndSaysSo() {
        long index = retainThirdWrite();
        try (MusterNode node = start("1", "")) {
            assertEquals(3, totalAt(node, index));
            Await.until(
                    "the warning",
                    () -> history(node).spans(TIMEOUT).getFirst().shortened().contains("is not set"));
            write(node, 60);
        }
        try (MusterNode node = start("1", "1h")) {
            assertEquals(3, totalAt(node, index));
            assertEquals(67, totalAt(node, write(node, 1)));
        }
    }

    @Test
    void aHistoryWithoutThePropertyYieldsToTheLog() {
        retainThirdWrite();
        try (MusterNode node = start("1", "")) {
            write(node, 1);
            assertTrue(bytes() > 0);
            free = CAPACITY / 10;
            Await.until("an empty history", () -> bytes() == 0);
        }
    }

    @Test
    void anErasureDeletesAHistoryWithoutTheProperty() {
        retainThirdWrite();
        try (MusterNode node = start("1", "")) {
            assertTrue(bytes() > 0);
            assertTrue(history(node).erase().join());
            assertEquals(0, bytes());
        }
    }

    @Test
    void aHistoryThatCannotBeWrittenLetsTheLogBeCompacted() {
        try (MusterNode node = start("1", "1h")) {
            write(node, 1);
            Await.until(
                    "the first file",
                    () -> Stream.ofNullable(
                                    directory.resolve("history").toFile().list())
                            .flatMap(Stream::of)
                            .anyMatch(name -> name.endsWith("-e.past")));
            unwritable = true;
            long index = write(node, 3);
            node.administration().snapshot(GROUP, TIMEOUT);

            assertTrue(node.administration().compact(GROUP, TIMEOUT) > index);
        }
    }

    @Test
    void withoutReleasesAMomentOfAnotherBuildIsRefusedToo() {
        long old;
        try (MusterNode node = start("1", "1h")) {
            old = write(node, 3);
        }
        try (MusterNode node = start("2", "1h")) {
            assertEquals(4, totalAt(node, write(node, 1)));
            String message = assertThrows(ServiceException.class, () -> totalAt(node, old))
                    .getMessage();
            assertTrue(message.contains("needs build "), message);
        }
    }

    @Test
    void aStartDeletesOnlyMustersFiles() throws IOException {
        Path history = directory.resolve("history");
        start("1", "0s").close();
        Files.createDirectories(history);
        for (String name : List.of("orders.csv", "orders.tmp", "orders.past", "ab-0-state.tmp")) {
            Files.createFile(history.resolve(name));
        }
        start("1", "0s").close();
        assertEquals(
                Set.of("orders.csv", "orders.tmp", "orders.past"),
                Set.of(history.toFile().list()));
    }

    @Test
    void aDamagedLogIsRefusedAndHaltsNoNode() throws IOException {
        try (MusterNode node = start("1", "0s")) {
            long index = write(node, 3);
            for (File segment : directory.resolve("log").toFile().listFiles((parent, name) -> name.endsWith(".seg"))) {
                int at = Files.readString(segment.toPath(), StandardCharsets.ISO_8859_1)
                        .indexOf("xxxxxxxx");
                if (at >= 0) {
                    try (RandomAccessFile file = new RandomAccessFile(segment, "rw")) {
                        file.seek(at);
                        file.write('y');
                    }
                }
            }
            String message = assertThrows(ServiceException.class, () -> totalAt(node, index))
                    .getMessage();
            assertTrue(message.contains("cannot read its log"), message);
            assertEquals(List.of(), history(node).spans(TIMEOUT));
            assertTrue(write(node, 1) > index);
        }
    }
}
