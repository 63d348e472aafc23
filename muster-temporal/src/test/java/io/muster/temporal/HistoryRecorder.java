package io.muster.temporal;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import io.muster.testing.process.TemporalServer;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.serviceclient.WorkflowServiceStubs;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/**
 * Writes the histories that {@link OldHistoriesTest} replays. Run it with the classes of a release and with {@code
 * temporal} on the PATH.
 */
public final class HistoryRecorder {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> PLANS =
            List.of("retry", "timers", "signals", "children", "any", "cancel", "failure", "continue");

    private HistoryRecorder() {}

    /** Fills the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        try (TemporalServer server = TemporalServer.start(List.of());
                Services services = Services.start(node(server), Service.WORKFLOWS)) {
            WorkflowRegistry registry = services.workflowRegistry();
            ReleasedWorkflow.register(
                    registry,
                    step -> {
                        if (step.equals("flaky") && registry.activityContext().attempt() == 1) {
                            throw new IllegalStateException("unavailable");
                        }
                        return step + " #" + registry.activityContext().attempt();
                    },
                    seen -> {});
            WorkflowServiceStubs stubs = WorkflowServiceStubs.newServiceStubs(WorkflowServiceStubsOptions.newBuilder()
                    .setTarget(server.target())
                    .build());
            WorkflowClient client = WorkflowClient.newInstance(stubs);
            for (String plan : PLANS) {
                run(services.workflows(), plan);
                save(client, client.fetchHistory(ReleasedWorkflow.NAME + "/" + plan), directory, plan);
            }
            stubs.shutdownNow();
        }
    }

    private static MusterNode.Builder node(TemporalServer server) {
        return MusterNode.builder()
                .preset(Preset.DEVELOPMENT)
                .clusterName("muster")
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .memory()
                .property("muster.shards", "1")
                .property("muster.write.timeout", "30s")
                .property("muster.workflow.engine", "temporal")
                .property("muster.temporal.target", server.target());
    }

    private static void run(Workflows workflows, String plan) {
        WorkflowExecution execution = workflows.start(ReleasedWorkflow.class, plan, plan);
        if (List.of("signals", "continue", "cancel").contains(plan)) {
            Await.until(plan + " waits", TIMEOUT, () -> execution.describe().state() == WorkflowState.WAITING);
            if (plan.equals("cancel")) {
                execution.cancel();
            } else {
                execution.signal("note", 7, "a key");
                execution.signal("go", "go");
            }
        }
        Await.until(
                plan + " closes", TIMEOUT, () -> execution.describe().state().closed());
    }

    /** Saves a history, and those of its previous run and its child. */
    private static void save(WorkflowClient client, WorkflowExecutionHistory history, Path directory, String name)
            throws IOException {
        Files.writeString(
                directory.resolve(name + ".json"), history.toJson(false) + "\n", StandardOpenOption.CREATE_NEW);
        String previous = history.getEvents()
                .getFirst()
                .getWorkflowExecutionStartedEventAttributes()
                .getContinuedExecutionRunId();
        if (!previous.isEmpty()) {
            String id = history.getWorkflowExecution().getWorkflowId();
            save(client, client.fetchHistory(id, previous), directory, name + "-before");
        }
        for (HistoryEvent event : history.getEvents()) {
            if (event.hasChildWorkflowExecutionStartedEventAttributes()) {
                String id = event.getChildWorkflowExecutionStartedEventAttributes()
                        .getWorkflowExecution()
                        .getWorkflowId();
                save(client, client.fetchHistory(id), directory, name + "-child");
            }
        }
    }
}
