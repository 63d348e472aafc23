package io.muster.temporal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.muster.MusterNode;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.api.workflow.v1.WorkflowExecutionInfo;
import io.temporal.api.workflowservice.v1.DescribeNamespaceRequest;
import io.temporal.api.workflowservice.v1.DescribeNamespaceResponse;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionResponse;
import io.temporal.api.workflowservice.v1.GetSystemInfoRequest;
import io.temporal.api.workflowservice.v1.GetSystemInfoResponse;
import io.temporal.api.workflowservice.v1.ListWorkflowExecutionsRequest;
import io.temporal.api.workflowservice.v1.ListWorkflowExecutionsResponse;
import io.temporal.api.workflowservice.v1.PollWorkflowTaskQueueRequest;
import io.temporal.api.workflowservice.v1.PollWorkflowTaskQueueResponse;
import io.temporal.api.workflowservice.v1.WorkflowServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node is ready when its workers poll, or while Temporal is away. A stub plays the server. */
@Tag("deep")
class WorkerReadinessTest {
    private static final Duration LIMIT = Timeouts.seconds(60);

    private final Set<Integer> described = ConcurrentHashMap.newKeySet();
    private volatile Status status = Status.OK;
    private volatile boolean polled;
    private int open;
    private io.grpc.Server endpoint;
    private Services services;

    record Order() implements WorkflowCode<String, String> {
        @Override
        public String run(String item, WorkflowContext wf) {
            return item;
        }
    }

    /** Lists the open executions as Temporal does, the newest first. The number in a key is its age. */
    private final class Frontend extends WorkflowServiceGrpc.WorkflowServiceImplBase {
        private <T> void reply(StreamObserver<T> answer, T value) {
            if (status.isOk()) {
                answer.onNext(value);
                answer.onCompleted();
            } else {
                answer.onError(status.asException());
            }
        }

        @Override
        public void getSystemInfo(GetSystemInfoRequest request, StreamObserver<GetSystemInfoResponse> answer) {
            answer.onNext(GetSystemInfoResponse.getDefaultInstance());
            answer.onCompleted();
        }

        @Override
        public void describeNamespace(
                DescribeNamespaceRequest request, StreamObserver<DescribeNamespaceResponse> answer) {
            reply(answer, DescribeNamespaceResponse.getDefaultInstance());
        }

        @Override
        public void listWorkflowExecutions(
                ListWorkflowExecutionsRequest request, StreamObserver<ListWorkflowExecutionsResponse> answer) {
            int from = Integer.parseInt("0" + request.getNextPageToken().toStringUtf8());
            int to = Math.min(open, from + request.getPageSize());
            var page = ListWorkflowExecutionsResponse.newBuilder();
            for (int age = from; age < to; age++) {
                page.addExecutions(WorkflowExecutionInfo.newBuilder()
                        .setStartTime(Timestamps.fromSeconds(open - age))
                        .setExecution(WorkflowExecution.newBuilder().setWorkflowId("order/" + age)));
            }
            reply(
                    answer,
                    page.setNextPageToken(ByteString.copyFromUtf8(to < open ? "" + to : ""))
                            .build());
        }

        @Override
        public void describeWorkflowExecution(
                DescribeWorkflowExecutionRequest request, StreamObserver<DescribeWorkflowExecutionResponse> answer) {
            described.add(Integer.valueOf(request.getExecution().getWorkflowId().substring("order/".length())));
            answer.onError(Status.NOT_FOUND.asException());
        }

        @Override
        public void pollWorkflowTaskQueue(
                PollWorkflowTaskQueueRequest request, StreamObserver<PollWorkflowTaskQueueResponse> answer) {
            polled = true;
        }
    }

    private void start() throws IOException {
        endpoint = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Frontend())
                .build()
                .start();
        services = Services.start(
                MusterNode.builder()
                        .clusterName("muster")
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .memory()
                        .property("muster.shards", "1")
                        .property("muster.write.timeout", "3s")
                        .property("muster.shutdown.grace", "1s")
                        .property("muster.workflow.engine", "temporal")
                        .property("muster.temporal.target", "127.0.0.1:" + endpoint.getPort()),
                Service.WORKFLOWS);
        services.workflowRegistry().register(Order.class, WorkflowOptions.named("order"), Order::new);
    }

    @AfterEach
    void stop() {
        endpoint.shutdownNow();
        services.close();
    }

    private String unready() {
        return services.workflows().unready().orElse("");
    }

    private long stuck() {
        return services.node().metrics().get("muster_problems{kind=\"stuck-work\"}");
    }

    @Test
    void amongManyExecutionsTheOldestAndASampleOfTheOthersAreReplayed() throws IOException {
        open = 250_000;
        start();
        Await.until("the workers", LIMIT, () -> polled && unready().isEmpty());
        assertEquals(ExecutionSample.OLDEST + ExecutionSample.OTHERS, described.size());
        assertTrue(IntStream.range(open - ExecutionSample.OLDEST, open).allMatch(described::contains));
        assertEquals(
                10, described.stream().map(age -> age * 10 / open).distinct().count(), "tenths with a sample");
    }

    @Test
    void fewExecutionsAreAllReplayed() throws IOException {
        open = ExecutionSample.OLDEST + ExecutionSample.OTHERS;
        start();
        Await.until("the workers", LIMIT, () -> polled && unready().isEmpty());
        assertEquals(open, described.size());
    }

    @Test
    void inAnOutageTheNodeIsReadyAndListsAProblem() throws IOException {
        status = Status.UNAVAILABLE;
        start();
        Await.until("the problem", LIMIT, () -> unready().isEmpty() && stuck() == 1);
        assertFalse(polled);
        status = Status.OK;
        Await.until("the workers", LIMIT, () -> polled && unready().isEmpty() && stuck() == 0);
    }

    @Test
    void aRefusalIsNoOutage() throws IOException {
        status = Status.PERMISSION_DENIED;
        start();
        Await.until("the refusal", LIMIT, () -> unready().contains("denied access"));
        assertEquals(0, stuck());
        status = Status.OK;
        Await.until("the workers", LIMIT, () -> polled && unready().isEmpty());
    }
}
