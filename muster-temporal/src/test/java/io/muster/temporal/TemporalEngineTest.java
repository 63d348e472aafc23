package io.muster.temporal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.IdempotencyConflictException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.WorkflowEngineContract;
import io.muster.testing.process.Await;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.process.TemporalServer;
import io.muster.testing.proxy.FreePort;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.postgresql.ds.PGSimpleDataSource;

/** The contract on a real Temporal server, and the move between the engines. Each test has its own namespace. */
@Tag("deep")
@Tag("external")
@Execution(ExecutionMode.CONCURRENT)
class TemporalEngineTest extends WorkflowEngineContract {
    private static final AtomicInteger NAMESPACES = new AtomicInteger();
    private static TemporalServer server;

    private final Map<String, String> properties = new TreeMap<>();
    private Services services;

    @TempDir
    Path directory;

    private static synchronized String target() {
        if (server == null) {
            server = TemporalServer.start(
                    IntStream.range(0, 24).mapToObj(i -> "test" + i).toList());
        }
        return server.target();
    }

    @BeforeEach
    void configure() {
        properties.put("muster.shards", "1");
        properties.put("muster.workflow.engine", "temporal");
        properties.put("muster.temporal.target", target());
        properties.put("muster.temporal.namespace", "test" + NAMESPACES.getAndIncrement());
    }

    @Override
    protected Workflows open() {
        close();
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.DEVELOPMENT)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory);
        properties.forEach(node::property);
        services = Services.start(node, Service.WORKFLOWS);
        register(services.workflowRegistry(), 1, services.node().host());
        workflows = services.workflows();
        return workflows;
    }

    @Override
    protected void pass(Duration time) {
        Waits.doneUninterruptibly(services.node().host(), new CompletableFuture<>(), time);
    }

    @AfterEach
    void close() {
        if (services != null) {
            services.close();
        }
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    private long onMuster() {
        return services.node().metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith("muster_workflows{"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Test
    void executionsEndWhereTheyBeganInBothDirections() throws Exception {
        Script script = (wf, work) -> work.a(wf.key()) + wf.receive("go", String.class);
        properties.put("muster.workflow.engine", "muster");
        String first = start("a", script).runId();
        reach(workflows.execution("script", "a"), WorkflowState.WAITING);
        properties.put("muster.workflow.engine", "temporal");
        open();
        assertEquals(first, start("a", script).runId());
        var moved = start("b", script);
        String second = reach(moved, WorkflowState.WAITING).runId();
        assertEquals(1, onMuster());

        properties.put("muster.workflow.engine", "muster");
        open();
        assertEquals(second, start("b", script).runId());
        start("c", script);
        assertEquals(2, onMuster());
        WorkflowQuery two = WorkflowQuery.ALL.withLimit(2);
        WorkflowPage page = workflows.list(two);
        assertEquals(
                List.of("a", "b"),
                page.executions().stream().map(WorkflowInfo::key).toList());
        assertEquals(
                "c",
                workflows
                        .list(two.withCursor(page.cursor()))
                        .executions()
                        .getFirst()
                        .key());
        assertEquals(
                List.of(),
                workflows.list(two.withType("script").withKeyPrefix("' OR \\%")).executions());
        for (String key : List.of("a", "b", "c")) {
            var run = workflows.handle(Scripted.class, key);
            run.signal("go", "!", "once");
            assertEquals(key + "!", run.join(LIMIT));
            run.signal("go", "!", "once");
            assertThrows(IdempotencyConflictException.class, () -> run.signal("go", "?", "once"));
        }
        assertEquals(List.of("a", "b", "c"), effects);
        assertTrue(CountingConnection.REQUESTS.sum() > 0);
    }

    @Test
    void changedCodeIsFoundByVerifyAndParkedWithoutAnEffect() throws Exception {
        reach(start("k", (wf, work) -> work.a("1") + wf.receive("go", String.class)), WorkflowState.WAITING);
        assertEquals(List.of(), workflows.verify());
        scripts.put("k", (wf, work) -> work.b("2") + wf.receive("go", String.class));
        String difference = workflows.verify().getFirst().difference();
        assertTrue(difference.contains("Work.b"), difference);
        properties.put("muster.workflow.verify", "true");
        open();
        Await.until(
                "the mismatch", LIMIT, () -> workflows.unready().orElseThrow().contains("script/k"));
        properties.remove("muster.workflow.verify");
        var run = open().handle(Scripted.class, "k");
        assertEquals(Optional.empty(), workflows.unready());
        run.signal("go", "!");
        assertTrue(reach(run, WorkflowState.PARKED).failure().contains("Work.b"));
        scripts.put("k", (wf, work) -> {
            wf.status("a new status is no new step");
            return work.a("1") + wf.receive("go", String.class);
        });
        assertEquals("1!", run.join(LIMIT));
        assertEquals(List.of("1"), effects);
    }

    @Test
    void anActivityWhoseNodeStopsRunsAgainAndLosesNoAttempt() throws Exception {
        scripts.put("k", (wf, work) -> {
            work.a("before");
            work.slow("slow", 3500);
            return "done";
        });
        var run = start("k", scripts.get("k"));
        Await.until("the second step", LIMIT, () -> run.describe().steps() == 2);
        var again = open().handle(Scripted.class, "k");
        assertEquals("done", again.join(LIMIT));
        assertEquals(List.of("before", "slow"), effects);
        assertEquals(1, again.history().getLast().attempts());
    }

    @Test
    void aWrongTargetOrNamespaceIsNamedAndKeepsTheNodeRunning() {
        properties.put("muster.temporal.namespace", "absent");
        String text = assertThrows(ServiceException.class, () -> start("k", (wf, work) -> ""))
                .getMessage();
        assertTrue(text.contains("has no namespace 'absent'"), text);
        try (FreePort closed = FreePort.lease()) {
            properties.put("muster.temporal.target", "127.0.0.1:" + closed.number());
            open();
            ServiceException refused = assertThrows(ServiceException.class, () -> start("k", (wf, work) -> ""));
            assertEquals("MUSTER-0891", refused.code());
            assertTrue(refused.getMessage().contains("127.0.0.1:" + closed.number()), refused::getMessage);
            assertTrue(refused.retryable());
        }
    }

    interface Books {
        void book() throws SQLException;
    }

    record Booking(Books books) implements WorkflowCode<String, Void> {
        @Override
        public Void run(String input, WorkflowContext wf) throws SQLException {
            books.book();
            return null;
        }
    }

    @Test
    void sqlCommitsOnceDespiteAnOutageAFailureAndALostAnswerToItsCommit() throws Exception {
        try (PostgresServer postgres = PostgresServer.start()) {
            PGSimpleDataSource database = new PGSimpleDataSource();
            database.setURL(postgres.jdbcUrl());
            try (var connection = database.getConnection();
                    var statement = connection.createStatement()) {
                statement.execute("create table ledger (attempt int)");
                open();
                ActivityContext activity = services.workflowRegistry().activityContext();
                Books code = () -> {
                    effects.add("try" + activity.attempt());
                    try (var insert = activity.connection().createStatement()) {
                        insert.execute("insert into ledger values (" + 10 / (activity.attempt() - 1) + ")");
                    }
                };
                Books books = services.workflowRegistry().activities(Books.class, code, name -> ActivityOptions.DEFAULT
                        .withSql(true)
                        .withRetries(1));
                services.workflowRegistry()
                        .register(Booking.class, WorkflowOptions.named("booking"), () -> new Booking(books));
                var run = workflows.start(Booking.class, "k", "");
                Await.until(
                        "the stall", LIMIT, () -> run.describe().waitingFor().startsWith("the database"));
                services.useDataSource(losingOneAnswer(database));
                run.join(LIMIT);
                assertEquals(List.of("try1", "try2", "lost"), effects);
                try (var row = statement.executeQuery(
                        "select (select count(*) from ledger), (select count(*) from muster_effect)")) {
                    row.next();
                    assertEquals(List.of(1, 2), List.of(row.getInt(1), row.getInt(2)));
                }
            }
        }
    }

    private DataSource losingOneAnswer(DataSource database) {
        ClassLoader loader = getClass().getClassLoader();
        return (DataSource) Proxy.newProxyInstance(loader, new Class<?>[] {DataSource.class}, (source, get, none) -> {
            var real = database.getConnection();
            return Proxy.newProxyInstance(loader, new Class<?>[] {Connection.class}, (self, method, values) -> {
                Object result = method.invoke(real, values);
                if (method.getName().equals("commit") && effects.size() == 2) {
                    effects.add("lost");
                    throw new SQLException("the connection broke after the commit");
                }
                return result;
            });
        });
    }
}
