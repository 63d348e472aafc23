package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.process.TemporalServer;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unchanged jar runs its orders on Temporal, given the module and two properties. */
@Tag("deep")
@Tag("external")
class TemporalOrdersIT {
    private static final Duration TIMEOUT = Timeouts.seconds(90);
    private static final Path JAR =
            Path.of("target", "muster-helidon-example.jar").toAbsolutePath();
    private static final String BODY = "{\"cents\":900,\"sleepMs\":200,\"approvalMs\":600000}";

    @TempDir
    Path directory;

    /** Adds the libraries that only the tests have, other than those of the tests themselves. */
    private static List<String> command(String... options) {
        String module = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.contains("muster-temporal")
                        || (entry.endsWith(".jar")
                                && !Path.of(entry).getFileName().toString().matches("(muster|junit|helidon).*")))
                .filter(entry -> !Files.exists(
                        JAR.resolveSibling("libs").resolve(Path.of(entry).getFileName())))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(ProcessCluster.javaJar(JAR, options));
        command.subList(command.indexOf("-jar"), command.size()).clear();
        command.addAll(
                List.of("-XX:TieredStopAtLevel=1", "-cp", JAR + File.pathSeparator + module, Main.class.getName()));
        return command;
    }

    private static String end(NodeProcess node, String id) {
        return node.http().get("/orders/" + id + "?waitMs=1000").field("state");
    }

    @Test
    void ordersCompleteAndCompensateAcrossAKillInsideATransaction() throws Exception {
        try (TemporalServer temporal = TemporalServer.start(List.of());
                PostgresServer postgres = PostgresServer.start();
                TestSink sink = new TestSink();
                ProcessCluster cluster = ProcessCluster.startWithoutProxies(
                        1,
                        directory,
                        command(
                                sink.option(),
                                "-Dexample.jdbc.url=" + postgres.jdbcUrl(),
                                "-Dmuster.workflow.engine=temporal",
                                "-Dmuster.temporal.target=" + temporal.target()))) {
            NodeProcess node = cluster.node("n1");
            AtomicBoolean killed = new AtomicBoolean();
            sink.answer(effect -> {
                if (effect.name().equals("yes") && effect.kind().equals("charge") && !killed.get()) {
                    node.kill();
                    killed.set(true);
                }
                return 200;
            });
            cluster.awaitReady();
            assertEquals(202, node.http().put("/orders/no", BODY).code());
            assertEquals(
                    202,
                    node.http()
                            .post("/orders/no/approval", "application/json", "{\"approved\":false}", "k")
                            .code());
            Await.until("the rejection", TIMEOUT, () -> end(node, "no").equals("FAILED"));
            node.http().put("/orders/yes", BODY);
            Await.until("the kill", TIMEOUT, killed::get);
            node.start();
            cluster.awaitReady();
            assertEquals(
                    202,
                    node.http()
                            .post("/orders/yes/approval", "application/json", "{\"approved\":true}", "k")
                            .code());
            Await.until("the shipment", TIMEOUT, () -> end(node, "yes").equals("COMPLETED"));

            assertEquals("shipped", node.http().get("/orders/yes").field("result"));
            assertEquals("no,yes", node.http().get("/orders").field("ids"));
            assertEquals(
                    List.of("reserve", "charge", "refund", "release"),
                    sink.of("no").stream().map(TestSink.Arrival::kind).toList());
            assertEquals(
                    List.of("reserve", "charge", "charge", "ship"),
                    sink.of("yes").stream().map(TestSink.Arrival::kind).toList());
            assertTrue(sink.of("yes").stream().allMatch(effect -> effect.token() == 0), "only Temporal has no token");
            try (var database = DriverManager.getConnection(postgres.jdbcUrl());
                    var query = database.createStatement();
                    var row = query.executeQuery(
                            "select string_agg(order_id || ' ' || kind, ', ' order by order_id, kind) from payment")) {
                row.next();
                assertEquals("no charge, no refund, yes charge", row.getString(1));
            }
        }
    }
}
