package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.management.ManagementClient;
import io.muster.service.management.WorkflowOperations;
import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.proxy.Link;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Orders on three processes, with PostgreSQL under one fault after another, and without a database. */
@Tag("deep")
@Tag("external")
class OrdersIT {
    private static final Duration TIMEOUT = Timeouts.seconds(90);
    private static final int SLEEP_MS = 1000;
    private static final String BODY = "{\"cents\":900,\"sleepMs\":" + SLEEP_MS + ",\"approvalMs\":600000}";

    @TempDir
    Path directory;

    private final Map<String, String> expected = new TreeMap<>();
    private final AtomicReference<Consumer<String>> atCharge = new AtomicReference<>();

    @Test
    void keepTheirContractUnderFaults() throws Exception {
        try (PostgresServer postgres = PostgresServer.start();
                TestSink sink = new TestSink();
                ProcessCluster cluster = ProcessCluster.start(
                        3,
                        directory,
                        ExampleNodes.command(sink.option(), "-Dexample.jdbc.url=" + postgres.jdbcUrl()))) {
            sink.answer(this::answer);
            cluster.awaitReady();
            round(cluster, "calm", node -> {}, node -> {});
            round(cluster, "kill", NodeProcess::kill, NodeProcess::start);
            round(cluster, "pause", NodeProcess::pause, NodeProcess::resume);
            round(
                    cluster,
                    "cut",
                    node -> cluster.links()
                            .between(
                                    List.of(node.id()),
                                    cluster.others(node).stream()
                                            .map(NodeProcess::id)
                                            .toList())
                            .forEach(Link::hold),
                    node -> cluster.links().pass());
            round(cluster, "all", node -> cluster.nodes().forEach(NodeProcess::kill), node -> {});
            try (Connection database = DriverManager.getConnection(postgres.jdbcUrl())) {
                for (var order : expected.entrySet()) {
                    for (NodeProcess node : cluster.nodes()) {
                        assertEquals(order.getValue(), end(node, order.getKey()), order.getKey());
                    }
                    checkEffects(order.getKey(), order.getValue(), sink.of(order.getKey()));
                    String rows = payments(database, order.getKey());
                    assertTrue(
                            rows.matches(order.getValue().equals("COMPLETED") ? "charge" : "|charge refund"),
                            order + ": " + rows);
                }
            }
            assertEquals(
                    List.of(1, 2, 3),
                    sink.of("calm-flaky").stream()
                            .filter(effect -> effect.kind().equals("charge"))
                            .map(TestSink.Arrival::attempt)
                            .toList());
        }
    }

    @Test
    void answerAsDocumentedWithoutADatabase() {
        try (ProcessCluster cluster = ProcessCluster.start(1, directory, ExampleNodes.command())) {
            cluster.awaitReady();
            NodeProcess node = cluster.node("n1");
            String runId = start(node, "o").field("runId");
            assertEquals(runId, start(node, "o").field("runId"));
            assertEquals(409, node.http().put("/orders/o", "{\"cents\":1}").code());
            assertEquals(400, node.http().put("/orders/p", "{\"cents\":-1}").code());
            assertEquals(404, node.http().get("/orders/p").code());
            assertEquals(501, node.http().put("/checkouts/p", "{}").code());
            assertEquals(404, approve(node, "p", true).code());
            assertEquals(400, node.http().get("/orders?cursor=x").code());
            assertEquals(202, approve(node, "o", true).code());
            assertEquals("COMPLETED", end(node, "o"));
            assertEquals(202, approve(node, "o", true).code());
            assertEquals(409, approve(node, "o", false).code());
            assertEquals(
                    410,
                    node.http().post("/orders/o/cancel", "text/plain", "", "").code());
            assertEquals("o", node.http().get("/orders?state=COMPLETED&cursor=").field("ids"));
            assertTrue(node.http().get("/orders/o/history").body().contains("\"name\":\"charge\""));
        }
    }

    @Test
    void anOrderThatFailedAtThePartnerIsFoundRetriedAndConfirmed() throws Exception {
        String token = "t".repeat(32);
        try (TestSink sink = new TestSink();
                ProcessCluster cluster = ProcessCluster.start(
                        1,
                        directory,
                        ExampleNodes.command(sink.option(), "-Dmuster.management.admin-token=" + token))) {
            cluster.awaitReady();
            NodeProcess node = cluster.node("n1");
            assertEquals(
                    200,
                    node.http().post("/partner/break", "text/plain", "", "").code());
            accepted(() -> node.http().put("/orders/o", "{\"cents\":900,\"customer\":\"42\"}"));
            assertEquals("FAILED", end(node, "o"));
            assertEquals("o", node.http().get("/orders?customer=42").field("ids"));
            assertEquals("", node.http().get("/orders?customer=43").field("ids"));

            assertEquals(
                    200,
                    node.http().post("/partner/repair", "text/plain", "", "").code());
            accepted(() -> node.http().post("/orders/o/retry", "text/plain", "", ""));
            String code = node.http()
                    .post("/orders/o/approval?waitMs=10000", "application/json", "{\"approved\":true}", "k")
                    .field("pickupCode");

            assertTrue(code.matches("\\d{6}"), code);
            assertEquals("COMPLETED", end(node, "o"));
            assertEquals("900", node.http().get("/orders/o/charged").field("cents"));
            assertEquals(
                    List.of("reserve", "refund", "release", "reserve", "charge", "ship"),
                    sink.of("o").stream().map(TestSink.Arrival::kind).toList());
            try (ManagementClient client = new ManagementClient(List.of("127.0.0.1:" + node.httpPort()), token)) {
                String answer = client.workflowOperations()
                        .request("order", "o", new WorkflowOperations.Message("approval", "true", null, "k"));
                assertTrue(answer.contains("\"cents\":900") && !answer.contains(code), answer);
            }
        }
    }

    private int answer(TestSink.Arrival effect) {
        boolean charge = effect.kind().equals("charge");
        Consumer<String> fault = charge && effect.name().endsWith("-struck") ? atCharge.getAndSet(null) : null;
        if (fault != null) {
            fault.accept(effect.node());
        }
        if (charge && effect.name().endsWith("-flaky") && effect.attempt() < 3) {
            return 500;
        }
        return charge && effect.name().endsWith("-declined") ? 422 : 200;
    }

    /** The fault strikes the node of one order in the middle of its transaction, while the others are under way. */
    private void round(ProcessCluster cluster, String name, Consumer<NodeProcess> fault, Consumer<NodeProcess> repair) {
        AtomicReference<NodeProcess> victim = new AtomicReference<>();
        atCharge.set(id -> {
            fault.accept(cluster.node(id));
            victim.set(cluster.node(id));
        });
        NodeProcess first = cluster.node("n1");
        for (String kind : List.of("plain", "flaky", "declined", "rejected", "cancelled")) {
            start(first, name + "-" + kind);
            boolean completes = kind.equals("plain") || kind.equals("flaky");
            expected.put(
                    name + "-" + kind, completes ? "COMPLETED" : kind.equals("cancelled") ? "CANCELLED" : "FAILED");
        }
        expected.put(name + "-struck", "COMPLETED");
        first.http().put("/orders/" + name + "-struck", BODY);
        Await.until("the fault", TIMEOUT, () -> victim.get() != null);
        if (name.equals("all")) {
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitReady();
        }
        NodeProcess other = cluster.others(victim.get()).getFirst();
        accepted(() -> other.http().post("/orders/" + name + "-cancelled/cancel", "text/plain", "", ""));
        for (String kind : List.of("plain", "flaky", "rejected", "struck")) {
            accepted(() -> approve(other, name + "-" + kind, !kind.equals("rejected")));
        }
        expected.keySet().stream().filter(id -> id.startsWith(name)).forEach(id -> end(other, id));
        repair.accept(victim.get());
        cluster.awaitReady();
    }

    private static Answer accepted(Supplier<Answer> call) {
        AtomicReference<Answer> last = new AtomicReference<>();
        Await.until("an answer", TIMEOUT, () -> {
            last.set(call.get());
            return last.get().code() > 0
                    && last.get().code() != 503
                    && last.get().code() != 504;
        });
        assertEquals(202, last.get().code(), last.get()::toString);
        return last.get();
    }

    private static Answer start(NodeProcess node, String id) {
        return accepted(() -> node.http().put("/orders/" + id, BODY));
    }

    private static Answer approve(NodeProcess node, String id, boolean approved) {
        return node.http()
                .post("/orders/" + id + "/approval", "application/json", "{\"approved\":" + approved + "}", "k");
    }

    private static String end(NodeProcess node, String id) {
        AtomicReference<String> state = new AtomicReference<>("");
        Await.until(id + " closes", TIMEOUT, () -> {
            Answer answer = node.http().get("/orders/" + id + "?waitMs=1000");
            state.set(answer.ok() ? answer.field("state") : "");
            return state.get().matches("COMPLETED|FAILED|CANCELLED|PARKED");
        });
        return state.get();
    }

    private static void checkEffects(String id, String state, List<TestSink.Arrival> arrivals) {
        List<TestSink.Arrival> steps = new ArrayList<>();
        for (TestSink.Arrival effect : arrivals) {
            if (effect.status() == 200
                    && (steps.isEmpty() || !steps.getLast().key().equals(effect.key()))) {
                steps.add(effect);
            }
        }
        String kinds = steps.stream().map(TestSink.Arrival::kind).collect(Collectors.joining(" "));
        boolean charged = arrivals.stream().anyMatch(effect -> effect.kind().equals("charge"));
        String undone = charged ? "reserve (charge )?refund release" : "(reserve (refund )?)?release";
        assertTrue(kinds.matches(state.equals("COMPLETED") ? "reserve charge ship" : undone), id + ": " + arrivals);
        if (state.equals("COMPLETED")) {
            assertTrue(steps.get(2).millis() - steps.get(1).millis() >= SLEEP_MS, id + ": " + arrivals);
        }
    }

    private static String payments(Connection database, String id) throws SQLException {
        try (var query = database.prepareStatement(
                "select coalesce(string_agg(kind, ' ' order by kind), '') from payment where order_id = ?")) {
            query.setString(1, id);
            try (ResultSet row = query.executeQuery()) {
                row.next();
                return row.getString(1);
            }
        }
    }
}
