package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node in a process of its own is restarted for as long as the handler of one message halts its JVM. */
@Tag("deep")
class HaltingHandlerTest {
    private static final int HALTED = 42;
    private static final Duration TIMEOUT = Timeouts.seconds(60);

    @TempDir
    Path directory;

    interface Worker {
        @Rpc(persisted = true)
        int handle(String item) throws InterruptedException;
    }

    @Test
    void theMessageIsSetAsideAndItsNeighboursAreNot() throws Exception {
        try (FreePort port = FreePort.lease()) {
            // One delivery by the leader that stored the message, then six inherited ones.
            for (int incarnation = 0; incarnation < 7; incarnation++) {
                assertEquals(HALTED, run(incarnation, port), this::output);
            }
            assertEquals(0, run(7, port), this::output);
        }
        assertTrue(output().contains("dead [a: 6 deliveries during which the JVM ended], handled 2 and 2"), output());
    }

    private int run(int incarnation, FreePort port) throws Exception {
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Node.class.getName(),
                        directory.resolve("data").toString(),
                        Integer.toString(port.number()),
                        Integer.toString(incarnation))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            assertTrue(node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), this::output);
            return node.exitValue();
        } finally {
            node.destroyForcibly();
        }
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** In the first four lives the neighbour is running when the JVM halts, so it becomes a suspect as well. */
    static final class Node {
        private static final CountDownLatch STORED = new CountDownLatch(1);
        private static final CountDownLatch NEIGHBOUR_RUNS = new CountDownLatch(1);

        private Node() {}

        public static void main(String[] arguments) throws InterruptedException {
            int incarnation = Integer.parseInt(arguments[2]);
            MusterNode.Builder builder = MusterNode.builder()
                    .nodeId("n1")
                    .host("127.0.0.1")
                    .port(Integer.parseInt(arguments[1]))
                    .peers("n1=127.0.0.1:" + arguments[1])
                    .dataDirectory(Path.of(arguments[0]))
                    .property("muster.tls.mode", "off")
                    .property("muster.shards", "1");
            try (Services services = Services.start(builder, Service.ENTITIES)) {
                Entities<Worker> workers = services.entities()
                        .register(EntityType.<Worker>builder(
                                        "worker", Worker.class, self -> item -> handle(self, item, incarnation))
                                .build());
                if (incarnation == 0) {
                    workers.ref("a").timeout(TIMEOUT).tell(worker -> worker.handle("poison"));
                    workers.ref("a").tell(worker -> worker.handle("behind"));
                    workers.ref("b").tell(worker -> worker.handle("neighbour"));
                }
                STORED.countDown();
                ClusterEntities all = services.entities();
                Await.until(
                        "empty inboxes",
                        TIMEOUT,
                        () -> all.messages(StoredMessage.State.QUEUED, "", 10).isEmpty());
                List<String> dead = all.messages(StoredMessage.State.DEAD, "", 10).stream()
                        .map(letter -> letter.entityId() + ": " + letter.failure())
                        .toList();
                System.out.println(
                        "dead " + dead + ", handled " + workers.get("a").handle("last") + " and "
                                + workers.get("b").handle("last"));
            }
        }

        private static int handle(EntityContext self, String item, int incarnation) throws InterruptedException {
            if (item.equals("poison")) {
                STORED.await();
                if (incarnation < 4) {
                    NEIGHBOUR_RUNS.await();
                }
                Runtime.getRuntime().halt(HALTED);
            }
            if (item.equals("neighbour") && incarnation < 4) {
                NEIGHBOUR_RUNS.countDown();
                new CountDownLatch(1).await();
            }
            int count = self.state(Integer.class).orElse(0) + 1;
            self.save(count);
            return count;
        }
    }
}
