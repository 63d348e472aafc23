package io.muster.temporal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.util.JsonFormat;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.temporal.api.history.v1.History;
import io.temporal.client.WorkflowClient;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.serviceclient.WorkflowServiceStubs;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import io.temporal.worker.Worker;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerOptions;
import io.temporal.workflow.DynamicWorkflow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replays the histories that {@link HistoryRecorder} wrote with a release. The SDK compares the commands, and the test
 * compares the values that the workflow code gets. It needs no Temporal server.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class OldHistoriesTest {
    private static final Path HISTORIES = Path.of("src/test/resources/histories");

    private final List<String> trace = new CopyOnWriteArrayList<>();
    private io.grpc.Server emptyServer;
    private ManagedChannel channel;
    private WorkflowServiceStubs stubs;
    private Worker worker;
    private Services services;

    @BeforeAll
    void createWorker() throws IOException {
        services = Services.start(
                MusterNode.builder()
                        .preset(Preset.DEVELOPMENT)
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .memory()
                        .property("muster.shards", "1"),
                Service.WORKFLOWS);
        WorkflowCatalog catalog = (WorkflowCatalog) services.workflowRegistry();
        ReleasedWorkflow.register(catalog, step -> "an activity ran in a replay", trace::add);
        // A replay asks the server only for its capabilities. One without methods counts as having none.
        String name = InProcessServerBuilder.generateName();
        emptyServer = InProcessServerBuilder.forName(name).build().start();
        channel = InProcessChannelBuilder.forName(name).build();
        stubs = WorkflowServiceStubs.newServiceStubs(
                WorkflowServiceStubsOptions.newBuilder().setChannel(channel).build());
        WorkerFactory factory = WorkerFactory.newInstance(WorkflowClient.newInstance(stubs));
        // The first replay loads many classes, which the SDK must not take for a deadlock.
        worker = factory.newWorker(
                "replay",
                WorkerOptions.newBuilder()
                        .setDefaultDeadlockDetectionTimeout(60_000)
                        .build());
        worker.registerWorkflowImplementationFactory(
                DynamicWorkflow.class,
                () -> new WorkflowRun(new WorkflowRun.Site(
                        catalog, "n1", getClass().getClassLoader(), new WorkflowRun.Listener() {})));
    }

    @AfterAll
    void closeWorker() {
        // The factory was never started, and its shutdown would call the server.
        stubs.shutdownNow();
        channel.shutdownNow();
        emptyServer.shutdownNow();
        services.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    f885d297/retry           | [flaky #2]
                    f885d297/timers          | [no signal]
                    f885d297/signals         | [go7]
                    f885d297/children        | [child #1]
                    f885d297/children-child  | [child #1]
                    f885d297/any             | [quick #1]
                    f885d297/cancel          | [undo second #1, undo first #1]
                    f885d297/failure         | [undo second #1, undo first #1]
                    f885d297/continue-before | []
                    f885d297/continue        | [note 7]
                    674c547d/retry           | [flaky #2]
                    674c547d/timers          | [no signal]
                    674c547d/signals         | [go7]
                    674c547d/children        | [child #1]
                    674c547d/children-child  | [child #1]
                    674c547d/any             | [quick #1]
                    674c547d/cancel          | [undo second #1, undo first #1]
                    674c547d/failure         | [undo second #1, undo first #1]
                    674c547d/continue-before | []
                    674c547d/continue        | [note 7]
                    d479194e/retry           | [flaky #2]
                    d479194e/timers          | [no signal]
                    d479194e/signals         | [go7]
                    d479194e/children        | [child #1]
                    d479194e/children-child  | [child #1]
                    d479194e/any             | [quick #1]
                    d479194e/cancel          | [undo second #1, undo first #1]
                    d479194e/failure         | [undo second #1, undo first #1]
                    d479194e/continue-before | []
                    d479194e/continue        | [note 7]
                    34d9aed3/retry           | [flaky #2]
                    34d9aed3/timers          | [no signal]
                    34d9aed3/signals         | [go7]
                    34d9aed3/children        | [child #1]
                    34d9aed3/children-child  | [child #1]
                    34d9aed3/any             | [quick #1]
                    34d9aed3/cancel          | [undo second #1, undo first #1]
                    34d9aed3/failure         | [undo second #1, undo first #1]
                    34d9aed3/continue-before | []
                    34d9aed3/continue        | [note 7]
                    """)
    void aRecordedHistoryReplays(String name, String seen) throws Exception {
        // The SDK's own reader needs a further library.
        History.Builder history = History.newBuilder();
        JsonFormat.parser().merge(Files.readString(HISTORIES.resolve(name + ".json")), history);
        String id = history.getEvents(0)
                .getWorkflowExecutionStartedEventAttributes()
                .getWorkflowId();
        trace.clear();
        worker.replayWorkflowExecution(new WorkflowExecutionHistory(history.build(), id));
        assertEquals(seen, trace.toString());
    }
}
