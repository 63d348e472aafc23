package io.muster.temporal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.RequestRefusedException;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import io.muster.testing.process.TemporalServer;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Requests, start options, values, searches and repairs on a real Temporal server. */
@Tag("deep")
@Tag("external")
class TemporalOperationsTest {
    private static final Duration LIMIT = Timeouts.seconds(60);
    private static TemporalServer server;
    private static Services services;
    private static Workflows workflows;

    record Parcel(String item, int rows) {}

    interface Depot {
        int load(Parcel parcel) throws IOException;

        void unload();
    }

    /** Continues as new without a wait until a time, and then sleeps. */
    record Spinner() implements WorkflowCode<Long, String> {
        @Override
        public String run(Long until, WorkflowContext wf) {
            if (wf.now().toEpochMilli() < until) {
                return wf.continueAsNew(until);
            }
            wf.sleep(Duration.ofSeconds(5));
            return "awake";
        }
    }

    record Shipment(Depot depot) implements WorkflowCode<Parcel, String> {
        @Override
        public String run(Parcel parcel, WorkflowContext wf) throws IOException {
            wf.publish("rows", depot.load(parcel));
            wf.compensate(depot::unload);
            while (true) {
                Request<String> request = wf.receiveRequest("approve", String.class);
                if (request.value().equals("ann")) {
                    request.answer("shipped");
                    return "by ann";
                }
                request.refuse("not " + request.value());
            }
        }
    }

    /** Has a cleanup that a second cancellation would end. */
    record Machine() implements WorkflowCode<String, String> {
        @Override
        public String run(String name, WorkflowContext wf) {
            try {
                wf.publish("stage", "running");
                wf.sleep(Duration.ofDays(1));
                return "";
            } finally {
                wf.publish("stage", "stopping");
                wf.sleep(Duration.ofSeconds(3));
                wf.publish("stage", "deleted");
            }
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = TemporalServer.start(List.of("operations"));
        services = Services.start(
                MusterNode.builder()
                        .preset(Preset.DEVELOPMENT)
                        .clusterName("muster")
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .dataDirectory(directory)
                        .property("muster.shards", "1")
                        .property("muster.workflow.engine", "temporal")
                        .property("muster.temporal.target", server.target())
                        .property("muster.temporal.namespace", "operations"),
                Service.WORKFLOWS);
        ActivityContext context = services.workflowRegistry().activityContext();
        Depot code = new Depot() {
            // Each attempt loads one row.
            @Override
            public int load(Parcel parcel) throws IOException {
                int rows = context.checkpoint(Integer.class).orElse(0) + 1;
                context.heartbeat(rows);
                if (rows < parcel.rows()) {
                    throw new IOException("row " + rows);
                }
                return rows;
            }

            @Override
            public void unload() {}
        };
        ActivityOptions options =
                ActivityOptions.DEFAULT.withRetries(3).withBackoff(Backoff.CONSTANT, Duration.ofMillis(10));
        Depot depot = services.workflowRegistry().activities(Depot.class, code, method -> options);
        services.workflowRegistry()
                .register(Shipment.class, WorkflowOptions.named("shipment"), () -> new Shipment(depot));
        services.workflowRegistry().register(Machine.class, WorkflowOptions.named("machine"), Machine::new);
        workflows = services.workflows();
    }

    @AfterAll
    static void stop() {
        if (services != null) {
            services.close();
        }
        if (server != null) {
            server.close();
        }
    }

    @Test
    void anExecutionIsAskedFoundAndShownWithItsValues() throws Exception {
        WorkflowHandle<String> run = workflows.start(
                Shipment.class, "asked", new Parcel("lamp", 2), StartOptions.DEFAULT.withAttribute("customer", 42));
        assertTrue(run.created());
        assertEquals(Optional.of(2), run.awaitPublished("rows", Integer.class, any -> true, LIMIT));
        assertThrows(RequestRefusedException.class, () -> run.request("approve", "bob", String.class, null, LIMIT));
        assertThrows(RequestRefusedException.class, () -> run.request("approve", 5, String.class, null, LIMIT));
        assertEquals("shipped", run.request("approve", "ann", String.class, "k", LIMIT));
        run.join(LIMIT);
        assertEquals("shipped", run.request("approve", "ann", String.class, "k", LIMIT));

        WorkflowDetails details = run.details();
        assertEquals(
                List.of("{\"item\":\"lamp\",\"rows\":2}", "\"by ann\""), List.of(details.input(), details.result()));
        WorkflowDetails.Step load = details.steps().getFirst();
        assertEquals(
                List.of("2", "n1", "java.io.IOException: row 1"),
                List.of(load.result(), load.node(), load.failures().getFirst().rootCause()));
        assertEquals(
                List.of("\"ann\"", "\"shipped\""),
                List.of(
                        details.steps().getLast().result(),
                        details.steps().getLast().answer()));
        WorkflowSearch search = WorkflowSearch.ALL.withAttribute("customer", 42).withState(WorkflowState.COMPLETED);
        Await.until(
                "the search finds it",
                LIMIT,
                () -> workflows.search(search).executions().stream()
                        .map(WorkflowInfo::key)
                        .toList()
                        .equals(List.of("asked")));
        assertTrue(workflows.counts().stream().anyMatch(count -> count.state() == WorkflowState.COMPLETED));
    }

    @Test
    void aRepeatedBulkCancellationLetsTheCleanupFinish() throws Exception {
        WorkflowHandle<String> run = workflows.start(Machine.class, "m", "");
        WorkflowSearch search = WorkflowSearch.ALL.withType("machine");
        run.awaitPublished("stage", String.class, "running"::equals, LIMIT);
        Await.until(
                "the search finds it",
                LIMIT,
                () -> !workflows.search(search).executions().isEmpty());
        assertEquals(
                1,
                workflows
                        .applyToPage(WorkflowSearch.Action.CANCEL, search, false)
                        .changed());
        run.awaitPublished("stage", String.class, stage -> !stage.equals("running"), LIMIT);
        workflows.applyToPage(WorkflowSearch.Action.CANCEL, search, false);
        assertEquals(WorkflowState.CANCELLED, run.await(LIMIT).state());
        assertEquals(Optional.of("deleted"), run.published("stage", String.class));
    }

    @Test
    void theDeadlineCancelsAfterTheDelay() throws Exception {
        StartOptions options =
                StartOptions.DEFAULT.withDelay(Duration.ofSeconds(1)).withDeadline(Duration.ofSeconds(5));
        WorkflowHandle<String> run = workflows.start(Shipment.class, "late", new Parcel("lamp", 1), options);
        WorkflowInfo end = run.await(LIMIT);
        assertEquals(WorkflowState.CANCELLED, end.state());
        List<WorkflowDetails.Step> steps = run.details().steps();
        assertTrue(steps.getLast().compensation());
        assertFalse(steps.getFirst().started().isBefore(end.started().plusMillis(900)));
    }

    @Test
    void aDeadlineThatPassesBetweenTwoRunsCancels() throws Exception {
        services.workflowRegistry().register(Spinner.class, WorkflowOptions.named("spinner"), Spinner::new);
        StartOptions options = StartOptions.DEFAULT.withDeadline(Duration.ofSeconds(3));
        WorkflowHandle<String> run =
                workflows.start(Spinner.class, "spinner", System.currentTimeMillis() + 4000, options);
        assertEquals(WorkflowState.CANCELLED, run.await(LIMIT).state());
    }

    @Test
    void aClosedKeyIsReplacedRestartedOrDeletedButNotRetried() throws Exception {
        WorkflowHandle<String> run = workflows.start(Shipment.class, "closed", new Parcel("lamp", 9));
        assertEquals(WorkflowState.FAILED, run.await(LIMIT).state());
        assertEquals(
                "MUSTER-0902", assertThrows(ServiceException.class, run::retry).code());

        StartOptions replace = StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE);
        Parcel parcel = new Parcel("lamp", 1);
        assertTrue(workflows
                .signalWithStart(Shipment.class, "closed", parcel, "approve", "ann", "k", replace)
                .created());
        assertEquals("by ann", workflows.handle(Shipment.class, "closed").join(LIMIT));
        WorkflowHandle<String> next =
                workflows.signalWithStart(Shipment.class, "closed", parcel, "approve", "ann", "k", replace);
        assertFalse(next.created());

        next.restart();
        List<Executable> stale = List.of(
                () -> run.join(LIMIT), () -> run.signal("approve", "stale"), run::cancel, () -> run.terminate("stale"));
        stale.forEach(call -> assertEquals(
                "MUSTER-0880", assertThrows(ServiceException.class, call).code()));
        assertFalse(next.describe().state().closed());
        next.terminate("enough");
        next.delete();
        Await.until("it is gone", LIMIT.multipliedBy(3), () -> next.find().isEmpty());
    }
}
