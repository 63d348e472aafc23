package io.muster.temporal;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.temporal.spi.TemporalConnection;
import io.temporal.api.errordetails.v1.NamespaceNotFoundFailure;
import io.temporal.api.workflowservice.v1.WorkflowServiceGrpc.WorkflowServiceBlockingStub;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.serviceclient.StatusUtils;
import io.temporal.serviceclient.WorkflowServiceStubs;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The connection to Temporal. A request is repeated until its deadline while the server is busy or away, so a write
 * must carry a request id. A failure becomes one of Muster's exceptions.
 */
final class Server {
    private static final ExponentialBackoff BACKOFF =
            ExponentialBackoff.doubling(Duration.ofMillis(20), Duration.ofMillis(500));
    private static final int CAUSES_MAX = 10;
    private static final Set<Status.Code> TRANSIENT = Set.of(
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.UNAVAILABLE,
            Status.Code.ABORTED,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.INTERNAL,
            Status.Code.UNKNOWN);

    private final Host host;
    private final String target;
    private final String namespace;
    private final String taskQueue;
    private final Duration timeout;
    private final WorkflowServiceStubs stubs;
    private final WorkflowClient client;

    Server(MusterNode node) {
        host = node.host();
        MusterConfig config = node.config();
        target = config.get(ServiceKeys.TEMPORAL_TARGET).orElseThrow();
        namespace = config.get(TemporalKeys.NAMESPACE);
        taskQueue = config.get(TemporalKeys.TASK_QUEUE).orElse(ServiceKeys.externalName(config));
        timeout = config.calls().writeTimeout();
        WorkflowServiceStubsOptions.Builder options =
                WorkflowServiceStubsOptions.newBuilder().setTarget(target);
        new Credentials(config).applyTo(options);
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
        // Only the stubs of the client add the header temporal-namespace.
        return client.getWorkflowServiceStubs()
                .blockingStub()
                .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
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
        long deadline = Waits.deadline(host, timeout);
        boolean lost = false;
        StatusRuntimeException previous = null;
        for (int attempt = 1; ; attempt++) {
            try {
                return Optional.of(request.apply(stub(Waits.left(host, deadline))));
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                if (code == Status.Code.NOT_FOUND && !StatusUtils.hasFailure(e, NamespaceNotFoundFailure.class)) {
                    // The request whose answer was lost may itself have closed the execution.
                    if (lost && previous != null && whenLost == ServiceException.Reason.UNKNOWN) {
                        throw translate(previous, whenLost);
                    }
                    return Optional.empty();
                }
                if (code == Status.Code.ALREADY_EXISTS) {
                    return Optional.empty();
                }
                lost |= code != Status.Code.RESOURCE_EXHAUSTED;
                if (!isTransient(e) || stubs.isShutdown() || !waitFor(BACKOFF.after(attempt), deadline)) {
                    throw translate(
                            code == Status.Code.DEADLINE_EXCEEDED && previous != null ? previous : e,
                            lost ? whenLost : ServiceException.Reason.UNAVAILABLE);
                }
                previous = e;
            }
        }
    }

    private static boolean isTransient(StatusRuntimeException e) {
        return TRANSIENT.contains(e.getStatus().getCode()) && tlsFailure(e).isEmpty();
    }

    /** Returns whether a request has failed because the server was busy or away, and not because it has refused. */
    static boolean isOutage(ServiceException failure) {
        return Stream.of(failure.getSuppressed())
                .anyMatch(cause -> cause instanceof StatusRuntimeException status && isTransient(status));
    }

    private static Optional<Throwable> tlsFailure(StatusRuntimeException e) {
        return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(SSLException.class::isInstance)
                .findFirst();
    }

    /** Pauses, and returns whether there is time for another request. */
    private boolean waitFor(Duration pause, long deadline) {
        if (Waits.left(host, deadline).compareTo(pause.multipliedBy(2)) < 0) {
            return false;
        }
        try {
            host.sleep(pause);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private ServiceException translate(StatusRuntimeException e, ServiceException.Reason whenLost) {
        if (StatusUtils.hasFailure(e, NamespaceNotFoundFailure.class)) {
            return failure(
                    ServiceException.Reason.UNAVAILABLE,
                    "has no namespace '" + namespace + "': create it, or correct muster.temporal.namespace",
                    e);
        }
        Optional<Throwable> tls = tlsFailure(e);
        if (tls.isPresent()) {
            return failure(
                    whenLost,
                    "failed in TLS (" + Names.shown(tls.get().toString(), 300)
                            + "): check muster.temporal.tls and its files",
                    e);
        }
        String answer = Names.shown(String.valueOf(e.getMessage()), 300);
        return switch (e.getStatus().getCode()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION ->
                failure(ServiceException.Reason.INVALID, "refused the request (" + answer + ")", e);
            case PERMISSION_DENIED, UNAUTHENTICATED ->
                failure(
                        ServiceException.Reason.UNAVAILABLE,
                        "denied access (" + answer
                                + "): check muster.temporal.api-key or muster.temporal.tls-certificate",
                        e);
            case RESOURCE_EXHAUSTED ->
                failure(whenLost, "stayed busy for " + timeout + " (" + answer + "): repeat the call later", e);
            default ->
                failure(
                        whenLost,
                        "did not answer (" + answer
                                + "): check the server, muster.temporal.target and muster.temporal.tls,"
                                + " and repeat the call",
                        e);
        };
    }

    private ServiceException failure(ServiceException.Reason reason, String text, Exception cause) {
        ServiceException failure =
                new ServiceException(ServiceCodes.TEMPORAL_FAILED, reason, "Temporal at " + target + " " + text);
        failure.addSuppressed(cause);
        return failure;
    }

    void close() {
        stubs.shutdownNow();
    }
}
