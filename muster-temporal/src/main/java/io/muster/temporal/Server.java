package io.muster.temporal;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.service.internal.Names;
import io.muster.temporal.spi.TemporalConnection;
import io.temporal.api.errordetails.v1.NamespaceNotFoundFailure;
import io.temporal.api.workflowservice.v1.WorkflowServiceGrpc.WorkflowServiceBlockingStub;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.serviceclient.StatusUtils;
import io.temporal.serviceclient.WorkflowServiceStubs;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The connection to Temporal. Each request has a deadline, and its failure becomes one of Muster's exceptions. */
final class Server {
    private final String target;
    private final String namespace;
    private final String taskQueue;
    private final Duration timeout;
    private final WorkflowServiceStubs stubs;
    private final WorkflowClient client;

    Server(MusterNode node) {
        MusterConfig config = node.config();
        target = config.text(ConfigKeys.named("muster.temporal.target")).orElseThrow();
        namespace = config.text(ConfigKeys.named("muster.temporal.namespace")).orElseThrow();
        taskQueue = config.text(ConfigKeys.named("muster.temporal.task-queue"))
                .orElse(config.node().clusterName());
        timeout = config.calls().writeTimeout();
        WorkflowServiceStubsOptions.Builder options =
                WorkflowServiceStubsOptions.newBuilder().setTarget(target);
        ServiceLoader.load(TemporalConnection.class).forEach(hook -> hook.configure(options));
        stubs = WorkflowServiceStubs.newServiceStubs(options.build());
        client = WorkflowClient.newInstance(
                stubs,
                WorkflowClientOptions.newBuilder()
                        .setNamespace(namespace)
                        .setIdentity(node.id() + "@" + config.node().clusterName())
                        .build());
    }

    String namespace() {
        return namespace;
    }

    String taskQueue() {
        return taskQueue;
    }

    WorkflowClient client() {
        return client;
    }

    WorkflowServiceBlockingStub stub(Duration limit) {
        return stubs.blockingStub().withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns the response, or empty if the execution does not exist. */
    <T> Optional<T> read(Function<WorkflowServiceBlockingStub, T> request) {
        return call(request, ServiceException.Reason.UNAVAILABLE);
    }

    /** Returns the response, or empty if the execution is not open or, for a start, exists. */
    <T> Optional<T> write(Function<WorkflowServiceBlockingStub, T> request) {
        return call(request, ServiceException.Reason.UNKNOWN);
    }

    private <T> Optional<T> call(Function<WorkflowServiceBlockingStub, T> request, ServiceException.Reason whenLost) {
        try {
            return Optional.of(request.apply(stub(timeout)));
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (StatusUtils.hasFailure(e, NamespaceNotFoundFailure.class)) {
                throw failure(
                        ServiceException.Reason.UNAVAILABLE,
                        "has no namespace '" + namespace + "': create it, or correct muster.temporal.namespace",
                        e);
            }
            if (code == Status.Code.NOT_FOUND || code == Status.Code.ALREADY_EXISTS) {
                return Optional.empty();
            }
            String answer = Names.shown(String.valueOf(e.getMessage()), 300);
            throw switch (code) {
                case INVALID_ARGUMENT, FAILED_PRECONDITION ->
                    failure(ServiceException.Reason.INVALID, "refused the request (" + answer + ")", e);
                case PERMISSION_DENIED, UNAUTHENTICATED ->
                    failure(
                            ServiceException.Reason.UNAVAILABLE,
                            "denied access (" + answer + "): give the credentials in a TemporalConnection",
                            e);
                default ->
                    failure(
                            whenLost,
                            "did not answer (" + answer
                                    + "): check the server and muster.temporal.target, and repeat the call",
                            e);
            };
        }
    }

    private ServiceException failure(ServiceException.Reason reason, String text, Exception cause) {
        ServiceException failure = new ServiceException("MUSTER-0891", reason, "Temporal at " + target + " " + text);
        failure.addSuppressed(cause);
        return failure;
    }

    void close() {
        stubs.shutdownNow();
    }
}
