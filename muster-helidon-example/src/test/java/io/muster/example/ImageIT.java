package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.example.LocalImage.Container;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the commands of the supplied Dockerfile with the memory limits of the supplied manifests. */
@Tag("deep")
@EnabledOnOs(OS.LINUX)
class ImageIT {
    /** What a JVM needs beside the heap, in MiB. {@link FullExampleIT} measures it. */
    private static final int BESIDE_HEAP = 250;

    private static final int BODY_MAX = 4 << 20;

    private static LocalImage image;

    @TempDir
    Path directory;

    @BeforeAll
    static void build(@TempDir Path app) throws IOException, InterruptedException {
        image = new LocalImage(Path.of("target", "muster-helidon-example.jar"), app);
    }

    @ParameterizedTest
    @MethodSource("io.muster.example.LocalImage#containers")
    void theJvmStartsAndHasRoomBesideItsHeap(Container container) throws Exception {
        Path log = directory.resolve("flags.log");
        Commands.require(directory, log, image.command(container, List.of("-XX:+PrintFlagsFinal", "--dry-run")));
        Matcher flag = Pattern.compile(" MaxHeapSize += (\\d+)").matcher(Files.readString(log));
        assertTrue(flag.find());
        long heap = Long.parseLong(flag.group(1)) >> 20;
        assertTrue(heap + BESIDE_HEAP <= container.mebibytes(), "a heap of " + heap + " MiB in " + container);
        container.options().forEach(option -> assertEquals(option, "-Xmx" + heap + "m"));
    }

    @Test
    void theSmallestContainerRefusesLargeBodiesAndContinues() throws IOException {
        Container smallest = Collections.min(LocalImage.containers(), Comparator.comparingInt(Container::mebibytes));
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(1, directory, image.nodeCommand(smallest))) {
            cluster.awaitReady();
            NodeProcess node = cluster.leader();
            String records = "{\"cents\":1,\"rows\":[" + "{\"n\":1},".repeat(BODY_MAX / 8 - 4) + "{}]}";
            assertEquals(202, put(node, "/orders/b", "{\"cents\":1,\"rows\":[{}]}", 1, false));
            assertEquals(400, put(node, "/orders/a", records, 1, false));
            for (boolean chunked : List.of(false, true)) {
                assertEquals(413, put(node, "/kv/a", "x".repeat(1 << 16), 5_000, chunked));
                assertEquals(200, put(node, "/kv/a", "x".repeat(1 << 16), BODY_MAX >> 16, chunked));
            }
            assertFalse(node.printed().contains("OutOfMemoryError"));
        }
    }

    /** Sends a repeated text, and returns the status. The JDK's client would lose an answer before the body's end. */
    private static int put(NodeProcess node, String path, String text, int times, boolean chunked) throws IOException {
        String head = "PUT " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\n"
                + (chunked ? "Transfer-Encoding: chunked" : "Content-Length: " + text.length() * times) + "\r\n\r\n";
        String part = chunked ? Integer.toHexString(text.length()) + "\r\n" + text + "\r\n" : text;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
            socket.setSoTimeout((int) Timeouts.minutes(1).toMillis());
            OutputStream out = socket.getOutputStream();
            Thread.startVirtualThread(() -> {
                try {
                    out.write(head.getBytes(StandardCharsets.UTF_8));
                    for (int i = 0; i < times; i++) {
                        out.write(part.getBytes(StandardCharsets.UTF_8));
                    }
                    out.write((chunked ? "0\r\n\r\n" : "").getBytes(StandardCharsets.UTF_8));
                } catch (IOException closed) {
                    // The server has answered without reading the rest.
                }
            });
            String status = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            return Integer.parseInt(status.split(" ", -1)[1]);
        }
    }
}
