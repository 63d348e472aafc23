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
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Waits;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.Starts;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.WorkflowEngineContract;
import io.muster.testing.process.Await;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.process.TemporalServer;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import io.temporal.api.common.v1.Memo;
import io.temporal.api.workflowservice.v1.PauseWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.StartWorkflowExecutionRequest;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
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
    private int version = 1;

    @TempDir
    Path directory;

    private static synchronized String target() {
        if (server == null) {
            server = TemporalServer.start(
                    IntStream.range(0, 64).mapToObj(i -> "test" + i).toList());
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
                .clusterName("muster")
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory);
        properties.forEach(node::property);
        services = Services.start(node, Service.WORKFLOWS);
        register(services.workflowRegistry(), version, services.node().host());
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
    void aRelayedStartThatIsRepeatedReplacesNothing() throws Exception {
        start("k", (wf, work) -> work.a("run")).join(LIMIT);
        WorkflowModule module = services.unwrap(WorkflowModule.class);
        Starts starts = module.workflows().starts();
        StoredStart stored = starts.prepare(
                module.catalog().require(Scripted.class),
                "k",
                StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE));

        for (String id : List.of("first", "first", "second")) {
            var _ = starts.start(stored, "k", id);
            workflows.handle(Scripted.class, "k").join(LIMIT);
        }

        assertEquals(List.of("run", "run", "run"), effects);
    }

    @Test
    void changedCodeIsFoundByVerifyAndParkedWithoutAnEffect() throws Exception {
        // In development, a node runs changed code without verifying it.
        properties.put("muster.preset", "production");
        reach(start("k", (wf, work) -> work.a("1") + wf.receive("go", String.class)), WorkflowState.WAITING);
        assertEquals(List.of(), workflows.verify());
        scripts.put("k", (wf, work) -> work.b("2") + wf.receive("go", String.class));
        String difference = workflows.verify().getFirst().difference();
        assertTrue(difference.contains("Work.b"), difference);
        version = 2;
        var run = open().handle(Scripted.class, "k");
        Await.until(
                "the mismatch", LIMIT, () -> workflows.unready().orElseThrow().contains("script/k"));
        var changed = scripts.put("k", (wf, work) -> work.a("1") + wf.receive("go", String.class));
        Await.until("the verdict", LIMIT, () -> workflows.unready().isEmpty());
        scripts.put("k", changed);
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
        properties.put("muster.shutdown.grace", "500ms");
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
        properties.put("muster.write.timeout", "3s");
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

    @Test
    void aStopLetsAnActivityFinishAndDoesNotRecordItsFailure() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        openWith(() -> {
            begun.countDown();
            pass(Duration.ofSeconds(3));
            effects.add(Thread.interrupted() ? "interrupted" : "finished");
            throw new SQLException("the pool is closed");
        });
        workflows.start(Booking.class, "k", "");
        assertTrue(begun.await(Timeouts.scale(1), TimeUnit.MINUTES));
        openWith(() -> effects.add("again"));
        var run = workflows.handle(Booking.class, "k");
        run.join(LIMIT);
        assertEquals(List.of("finished", "again"), effects);
        assertEquals(1, run.history().getFirst().attempts());
    }

    @Test
    void codeThatReturnsAtItsTimeoutHasFailedAndCodeThatIgnoresItGivesItsSlotBack() throws Exception {
        properties.put("muster.workflow.max-activities", "1");
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        Books code = () -> {
            if (calls.incrementAndGet() == 1) {
                assertThrows(
                        InterruptedException.class, () -> services.node().host().sleep(LIMIT));
                Thread.currentThread().interrupt();
            } else if (calls.get() == 2) {
                answer.join();
            }
        };
        openWith(code, ActivityOptions.DEFAULT.withTimeout(Duration.ofSeconds(1)));
        for (WorkflowState end : List.of(WorkflowState.FAILED, WorkflowState.FAILED, WorkflowState.COMPLETED)) {
            assertEquals(
                    end,
                    workflows.start(Booking.class, "k" + calls, "").await(LIMIT).state());
        }
        assertEquals(1, services.node().metrics().get("muster_activities_abandoned"));
        answer.complete(true);
        Await.until(
                "the end of the thread",
                LIMIT,
                () -> services.node().metrics().get("muster_activities_abandoned") == 0);
    }

    private void openWith(Books code) {
        openWith(code, ActivityOptions.DEFAULT);
    }

    private void openWith(Books code, ActivityOptions options) {
        open();
        Books books = services.workflowRegistry().activities(Books.class, code, name -> options);
        services.workflowRegistry().register(Booking.class, WorkflowOptions.named("booking"), () -> new Booking(books));
    }

    @Test
    void aFanOutLargerThanOneTaskCompletesAndReplaysWithItsMarkers() throws Exception {
        var run = start("k", (wf, work) -> {
            List<Task<Integer>> sizes = new ArrayList<>();
            for (int i = 0; i < 24; i++) {
                sizes.add(wf.start(() -> work.size(new byte[200_000])));
            }
            wf.start(() -> work.flaky(9)).cancel();
            String sum = "" + sizes.stream().mapToInt(Task::join).sum();
            try {
                wf.receive("never", String.class);
            } catch (CancelledException first) {
                assertThrows(CancelledException.class, () -> wf.receive("never", String.class));
            }
            return sum + wf.receive("go", String.class);
        });
        reach(run, WorkflowState.WAITING);
        run.signal("go", 7);
        run.cancel();
        Await.until("the second wait", LIMIT, () -> run.describe().steps() == 27);
        run.cancel();
        Await.until("the wrong signal", LIMIT, () -> run.describe().steps() == 29);
        var again = open().handle(Scripted.class, "k");
        assertEquals(List.of(), workflows.verify());
        again.signal("go", "!");
        assertEquals("4800000!", again.join(LIMIT));
        assertEquals(List.of("try1"), effects);
    }

    @Test
    void aReplayWithOtherArgumentsParksTheSameCodeAndOnlyWarnsOfChangedCode() throws Exception {
        AtomicReference<String> payee = new AtomicReference<>("ann");
        reach(start("k", (wf, work) -> work.a(payee.get()) + wf.receive("go", String.class)), WorkflowState.WAITING);
        payee.set("bob");
        var run = open().handle(Scripted.class, "k");
        run.signal("go", "!");
        String failure = reach(run, WorkflowState.PARKED).failure();
        assertTrue(failure.contains("with (ann), but the code passes (bob)"), failure);
        scripts.put("next", (wf, work) -> work.a(payee.get()) + wf.receive("go", String.class));
        reach(workflows.start(Scripted.class, "warned", "next"), WorkflowState.WAITING);
        payee.set("cy");
        version = 2;
        var warned = open().handle(Scripted.class, "warned");
        List<WorkflowMismatch> found = workflows.verify();
        assertTrue(!found.isEmpty() && found.stream().allMatch(WorkflowMismatch::warning), found::toString);
        warned.signal("go", "!");
        assertEquals("bob!", warned.join(LIMIT));
    }

    @Test
    void activitiesThatWaitForWorkflowsHoldNoSlotAndAWaitForOneIsShown() throws Exception {
        properties.put("muster.workflow.max-activities", "1");
        var queue = start("queue", (wf, work) -> {
            wf.start(() -> work.slow("one", 2500));
            wf.start(() -> work.slow("two", 2500));
            return "";
        });
        Await.until("the wait", LIMIT, () -> queue.describe().waitingFor().contains("max-activities=1"));
        Await.until(
                "its end",
                LIMIT,
                () -> effects.size() == 1 && queue.describe().waitingFor().isEmpty());
        scripts.put("inner", (wf, work) -> work.a("x"));
        var run = start("k", (wf, work) -> {
            List<Task<String>> all = new ArrayList<>();
            for (int i = 0; i < 24; i++) {
                all.add(wf.start(() -> work.nested("inner")));
            }
            return all.stream().map(Task::join).reduce("", String::concat);
        });
        assertEquals("x".repeat(24), run.join(LIMIT));
    }

    @Test
    void aLongKeyGetsAShortIdAndALongIdIsStillFound() throws Exception {
        String stem = "k".repeat(200) + "\u00e9".repeat(54);
        scripts.put("next", (wf, work) -> wf.key() + wf.receive("go", String.class));
        var run = start(stem + "1", (wf, work) -> wf.continueAsNew("next"));
        reach(run, WorkflowState.WAITING);
        Server raw = new Server(services.node());
        try {
            Executions executions = new Executions(raw);
            Executions.Found found = executions.find("script", stem + "1").orElseThrow();
            assertEquals(255, WorkflowIds.bytes(found.run().getWorkflowId()).length);
            Bytes input = executions.firstInput(found).orElseThrow();
            var origin = new Stored.Origin(
                    UUID.randomUUID().toString(), 0, 1, found.origin().inputHash(), 0, null);
            var asReleased = StartWorkflowExecutionRequest.newBuilder()
                    .setNamespace(raw.namespace())
                    .setRequestId(origin.runId())
                    .setWorkflowId("script/" + stem + "2")
                    .setInput(Stored.payloads(new Stored.Start(origin, input, null, null)))
                    .setMemo(Memo.newBuilder()
                            .putFields(Stored.PROGRESS, Stored.payload(Stored.encode(new Stored.Progress(origin)))));
            asReleased.getWorkflowTypeBuilder().setName("script");
            asReleased.getTaskQueueBuilder().setName(raw.taskQueue());
            raw.write(stub -> stub.startWorkflowExecution(asReleased.build()));
            assertEquals(
                    origin.runId(),
                    workflows.start(Scripted.class, stem + "2", stem + "1").runId());
        } finally {
            raw.close();
        }
        List<String> both = List.of(stem + "1", stem + "2");
        WorkflowQuery query = WorkflowQuery.ALL.withType("script").withKeyPrefix(stem);
        Await.until("both keys in the list", LIMIT, () -> both.equals(keysOf(query)));
        for (String key : both) {
            var handle = workflows.handle(Scripted.class, key);
            handle.signal("go", "!");
            assertEquals(key + "!", handle.join(LIMIT));
        }
    }

    private List<String> keysOf(WorkflowQuery query) {
        return workflows.list(query).executions().stream()
                .map(WorkflowInfo::key)
                .toList();
    }

    @Test
    void aPausedExecutionStaysOpen() {
        var run = start("k", (wf, work) -> wf.receive("go", String.class));
        reach(run, WorkflowState.WAITING);
        Server raw = new Server(services.node());
        try {
            raw.write(stub -> stub.pauseWorkflowExecution(PauseWorkflowExecutionRequest.newBuilder()
                    .setNamespace(raw.namespace())
                    .setWorkflowId("script/k")
                    .setRequestId(UUID.randomUUID().toString())
                    .build()));
        } finally {
            raw.close();
        }
        assertTrue(reach(run, WorkflowState.WAITING).waitingFor().contains("pause"));
        // The list follows with a delay.
        pass(SECOND);
        assertEquals(List.of("k"), keysOf(WorkflowQuery.ALL.withState(WorkflowState.WAITING)));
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
                Books books = services.workflowRegistry()
                        .activities(
                                Books.class,
                                code,
                                name -> ActivityOptions.DEFAULT.withSql(true).withRetries(1));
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
