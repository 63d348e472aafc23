package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.management.ManagementClient;
import io.muster.service.outbox.OutboxDeadLetter;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator repairs an invoice whose answer was lost, and a checkout that the cluster has refused. */
@Tag("deep")
@Tag("external")
class RepairsIT {
    private static final Duration TIMEOUT = Timeouts.seconds(90);
    private static final String TOKEN = "t".repeat(32);
    private static final String ACCESS = "-Dmuster.management.admin-token=" + TOKEN;
    private static final String INVOICE = "job:invoice";

    @TempDir
    Path directory;

    private static ManagementClient client(ProcessCluster cluster) {
        cluster.awaitReady();
        return new ManagementClient(List.of("127.0.0.1:" + cluster.node("n1").httpPort()), TOKEN);
    }

    @Test
    void aRetryAfterALostAnswerChargesOnce() {
        try (ProcessCluster cluster = ProcessCluster.start(1, directory, ExampleNodes.command(ACCESS));
                ManagementClient operator = client(cluster)) {
            NodeProcess node = cluster.node("n1");
            assertEquals(
                    200,
                    node.http()
                            .post("/partner/lose-answers", "text/plain", "", "")
                            .code());
            assertEquals(202, node.http().put("/invoices/i1", "{\"cents\":900}").code());
            Await.until(
                    "the job fails",
                    TIMEOUT,
                    () -> operator.workflow(INVOICE, "i1").state() == WorkflowState.FAILED);
            Await.until(
                    "the metric",
                    TIMEOUT,
                    () -> node.http()
                            .get("/metrics")
                            .body()
                            .lines()
                            .anyMatch(line -> line.matches("muster_problems\\{.*kind=\"failed-work\".*} 1(\\.0)?")));

            assertEquals(
                    200,
                    node.http().post("/partner/repair", "text/plain", "", "").code());
            operator.workflowOperations().retry(INVOICE, "i1");
            Await.until(
                    "the job completes",
                    TIMEOUT,
                    () -> operator.workflow(INVOICE, "i1").state() == WorkflowState.COMPLETED);
            assertEquals(
                    "{\"requests\":3,\"charges\":1,\"cents\":900}",
                    node.http().get("/partner/charges/i1").body());
        }
    }

    @Test
    void aCheckoutStartsItsOrderAndARefusedOneHoldsItsMailBack() throws Exception {
        String body = "{\"cents\":900,\"email\":\"ann@example.com\"}";
        try (PostgresServer postgres = PostgresServer.start();
                TestSink sink = new TestSink();
                ProcessCluster cluster = ProcessCluster.start(
                        1,
                        directory,
                        ExampleNodes.command(ACCESS, sink.option(), "-Dexample.jdbc.url=" + postgres.jdbcUrl()));
                ManagementClient operator = client(cluster)) {
            NodeProcess node = cluster.node("n1");
            assertEquals("true", node.http().put("/checkouts/c1", body).field("created"));
            assertEquals("false", node.http().put("/checkouts/c1", body).field("created"));
            Await.until("the effects", TIMEOUT, () -> kinds(sink, "c1").equals(List.of("charge", "mail", "reserve")));

            assertEquals(202, node.http().put("/orders/c2", "{\"cents\":1}").code());
            assertEquals("true", node.http().put("/checkouts/c2", body).field("created"));
            Await.until(
                    "a dead letter",
                    TIMEOUT,
                    () -> !operator.outboxOperations().deadLetters("").isEmpty());
            OutboxDeadLetter letter =
                    operator.outboxOperations().deadLetters("").getFirst();
            assertTrue(letter.target().equals("order/c2") && letter.waiting() == 1, letter::toString);
            operator.outboxOperations().drop(letter.id());
            Await.until("the mail", TIMEOUT, () -> kinds(sink, "c2").contains("mail"));
        }
    }

    @Test
    void aSeatIsSoldOnlyIfItsRowCommits() throws Exception {
        try (PostgresServer postgres = PostgresServer.start();
                ProcessCluster cluster = ProcessCluster.start(
                        1, directory, ExampleNodes.command(ACCESS, "-Dexample.jdbc.url=" + postgres.jdbcUrl()))) {
            cluster.awaitReady();
            NodeClient http = cluster.node("n1").http();

            assertEquals(
                    List.of(200, 200, 409, 409, 400),
                    Stream.of("7/ann", "7/ann", "7/bob", "8/ann", "0/ann")
                            .map(path -> http.put("/seats/" + path, "").code())
                            .toList());

            Await.until(
                    "the sale",
                    TIMEOUT,
                    () -> http.get("/seats/7").field("sold").equals("true"));
            assertEquals("false", http.get("/seats/8").field("sold"));
        }
    }

    private static List<String> kinds(TestSink sink, String id) {
        return sink.of(id).stream().map(TestSink.Arrival::kind).sorted().toList();
    }
}
