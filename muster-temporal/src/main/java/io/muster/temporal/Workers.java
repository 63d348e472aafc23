package io.muster.temporal;

import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.StartChecks;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowParked;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.CodeVerification;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.ListCursors;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.temporal.api.history.v1.History;
import io.temporal.api.workflowservice.v1.DescribeNamespaceRequest;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.worker.Worker;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerOptions;
import io.temporal.worker.tuning.CompositeTuner;
import io.temporal.worker.tuning.FixedSizeSlotSupplier;
import io.temporal.workflow.DynamicWorkflow;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs this node's workflow and activity code for Temporal, once the code is registered and the server answers. */
final class Workers implements WorkflowRun.Listener {
    private static final WorkflowQuery OPEN = WorkflowQuery.ALL.withState(WorkflowState.RUNNING);
    private static final Duration FIRST_LOOK = Duration.ofMillis(100);
    private static final Duration AGAIN = Duration.ofSeconds(5);
    private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(2);
    private static final String NOT_POLLING =
            ServiceCodes.TEMPORAL_FAILED + " the workers for Temporal have not started yet";
    private static final int WORKFLOW_TASKS_MAX = 200;
    private static final int REPORTS_KEPT = 10_000;

    /** The first replay creates the application's beans. This is just below the timeout of a workflow task. */
    private static final int DEADLOCK_MILLIS = 8000;

    private final MusterNode node;
    private final Server server;
    private final Executions executions;
    private final WorkflowCatalog catalog;
    private final SqlSteps sql;
    private final Intake intake;
    private final ActivityHost activities;
    private final Driver driver;
    private final ClassLoader application = Thread.currentThread().getContextClassLoader();
    private final LinkedHashSet<WorkflowParked> reported = new LinkedHashSet<>();
    private final CodeVerification verification;
    private volatile @Nullable ServiceException obstacle;
    private volatile @Nullable WorkerFactory factory;
    private List<WorkflowMismatch> stopping = List.of();
    private boolean stopped;
    private long notBefore;
    private String warned = "";

    Workers(MusterNode node, Server server, Executions executions, WorkflowCatalog catalog, SqlSteps sql) {
        this.node = node;
        this.server = server;
        this.executions = executions;
        this.catalog = catalog;
        this.sql = sql;
        this.intake = new Intake(node.config().get(ServiceKeys.WORKFLOW_MAX_ACTIVITIES));
        this.activities = new ActivityHost(node, catalog, sql, intake);
        this.driver = new Driver(node.host(), "muster-temporal");
        this.notBefore = node.host().nanoTime();
        this.verification = new CodeVerification(node.config(), catalog, "temporal");
        catalog.checks().add(StartChecks.Kind.EXTERNAL_WORKFLOWS, this::failure);
    }

    void start() {
        driver.start(this::step);
    }

    private Optional<String> failure() {
        // An outage of Temporal must not take the nodes out of service. Their workers wait instead.
        if (factory != null || (outage().isPresent() && !verification.hasFailed())) {
            return Optional.empty();
        }
        ServiceException refusal = obstacle;
        if (refusal != null && !verification.hasFailed()) {
            return Optional.ofNullable(refusal.getMessage());
        }
        return verification.failure().or(() -> shouldPoll() ? Optional.of(NOT_POLLING) : Optional.empty());
    }

    /** Returns why this node has no workers, if Temporal does not answer. A refusal is no outage. */
    Optional<String> outage() {
        return Optional.ofNullable(obstacle).filter(Server::isOutage).map(ServiceException::getMessage);
    }

    private boolean shouldPoll() {
        return !node.config().client()
                && !catalog.names().isEmpty()
                && !NodeInternals.of(node).pause().isPaused();
    }

    private Duration step() {
        if (factory != null) {
            sql.sweep(ActivityHost.SQL_SHARD, ActivityHost.SQL_PREFIX, this::open);
            return Driver.IDLE;
        }
        // A node that has not joined its cluster cannot know whether that is a paused copy.
        if (node.groups().stream().allMatch(group -> node.glance(group).lastIndex() == 0)
                || catalog.held()
                || Waits.left(node.host(), notBefore).isPositive()) {
            return FIRST_LOOK;
        }
        if (!shouldPoll() && verification.pending().isEmpty()) {
            obstacle = null;
            return FIRST_LOOK;
        }
        try {
            server.read(stub -> stub.describeNamespace(DescribeNamespaceRequest.newBuilder()
                    .setNamespace(server.namespace())
                    .build()));
            Set<String> pending = verification.pending();
            if (!pending.isEmpty()) {
                stopping = mismatches(pending);
                verification.conclude(pending, stopping);
            }
            if (!verification.hasFailed() && shouldPoll()) {
                poll();
            }
            obstacle = null;
            if (!verification.hasFailed()) {
                return FIRST_LOOK;
            }
        } catch (ServiceException e) {
            obstacle = e;
            warn(e.getMessage());
        }
        notBefore = Waits.deadline(node.host(), AGAIN);
        return Driver.IDLE;
    }

    private void warn(@Nullable String text) {
        if (text != null && !text.equals(warned)) {
            warned = text;
            Driver.LOG.log(Level.WARNING, text + ". This node runs no workflows for Temporal until then");
        }
    }

    private boolean open(String row) {
        try {
            return executions
                    .findById(ActivityHost.workflowId(row))
                    .filter(found -> !found.state().closed())
                    .isPresent();
        } catch (ServiceException unknown) {
            return true;
        }
    }

    private void poll() {
        WorkerFactory made = WorkerFactory.newInstance(server.client());
        worker(made, this).registerActivitiesImplementations(activities);
        boolean kept = false;
        try {
            made.start();
            synchronized (this) {
                kept = !stopped;
                factory = kept ? made : null;
            }
        } finally {
            if (!kept) {
                made.shutdownNow();
            }
        }
    }

    private Worker worker(WorkerFactory owner, WorkflowRun.Listener listener) {
        Worker worker = owner.newWorker(
                server.taskQueue(),
                WorkerOptions.newBuilder()
                        .setWorkerTuner(new CompositeTuner(
                                new FixedSizeSlotSupplier<>(WORKFLOW_TASKS_MAX),
                                intake,
                                new FixedSizeSlotSupplier<>(1),
                                new FixedSizeSlotSupplier<>(1)))
                        .setAllowActivityHeartbeatDuringShutdown(true)
                        .setMaxHeartbeatThrottleInterval(ActivityHost.HEARTBEAT)
                        .setDefaultDeadlockDetectionTimeout(DEADLOCK_MILLIS)
                        .build());
        worker.registerWorkflowImplementationFactory(
                DynamicWorkflow.class,
                () -> new WorkflowRun(new WorkflowRun.Site(catalog, node.id(), application, listener)));
        return worker;
    }

    /** Temporal repeats the task of a parked run, so most reports are repetitions. */
    @Override
    public void parked(WorkflowParked event, @Nullable Throwable cause) {
        synchronized (reported) {
            if (!reported.add(event)) {
                return;
            }
            if (reported.size() > REPORTS_KEPT) {
                reported.removeFirst();
            }
        }
        node.host().start("muster-workflow", () -> catalog.parked(event, cause));
    }

    @Override
    public void argumentsChanged(String type, String key, String difference) {
        catalog.monitor().argumentsChanged(type, key, difference);
    }

    /** Returns the first mismatch of some workflows. A parked execution must not stop the update that fixes another. */
    private List<WorkflowMismatch> mismatches(Set<String> types) {
        List<WorkflowMismatch> first = new ArrayList<>();
        for (String type : types) {
            ExecutionSample sample = new ExecutionSample(RandomGenerator.getDefault());
            executions.listed(OPEN.withType(type)).forEach(sample::offer);
            // Another sample must not hide a mismatch that is known.
            Stream<ListCursors.Position> known = stopping.stream()
                    .filter(found -> found.type().equals(type))
                    .map(found -> new ListCursors.Position(type, found.key()));
            replay(Stream.concat(known, sample.names()), false).stream()
                    .filter(verification::stops)
                    .findFirst()
                    .ifPresent(first::add);
        }
        return first;
    }

    /** Replays all open executions, also the parked ones, and reports warnings too. */
    List<WorkflowMismatch> verify() {
        return replay(executions.listed(OPEN).map(WorkflowIds::position), true).stream()
                .distinct()
                .sorted(Comparator.comparing(WorkflowMismatch::type).thenComparing(WorkflowMismatch::key))
                .toList();
    }

    /** Replays executions in a worker that never polls. Only a complete check has parked ones and warnings. */
    private List<WorkflowMismatch> replay(Stream<ListCursors.Position> names, boolean complete) {
        AtomicReference<@Nullable String> warning = new AtomicReference<>();
        WorkerFactory dry = WorkerFactory.newInstance(server.client());
        try {
            Worker worker = worker(dry, new WorkflowRun.Listener() {
                @Override
                public void argumentsChanged(String type, String key, String difference) {
                    warning.compareAndSet(null, WorkflowMismatch.WARNING + difference);
                }
            });
            return names.flatMap(name -> {
                        warning.set(null);
                        return executions
                                .find(name.type(), name.key())
                                .filter(found ->
                                        !found.state().closed() && (complete || found.state() != WorkflowState.PARKED))
                                .flatMap(found -> difference(worker, name.type(), found)
                                        .or(() -> Optional.ofNullable(warning.get())
                                                .filter(_ -> complete))
                                        .map(text ->
                                                new WorkflowMismatch(name.type(), name.key(), found.state(), text)))
                                .stream();
                    })
                    .limit(WorkflowEngine.MISMATCHES_MAX)
                    .toList();
        } finally {
            dry.shutdownNow();
        }
    }

    private Optional<String> difference(Worker worker, String name, Executions.Found found) {
        var type = catalog.workflow(name);
        if (type == null) {
            return Optional.of("this node has no workflow named '" + name + "'");
        }
        History history = History.newBuilder()
                .addAllEvents(executions.events(found.run()))
                .build();
        if (type.options().version() < found.origin().version()
                || history.getEventsList().stream()
                        .noneMatch(event -> event.hasWorkflowTaskCompletedEventAttributes())) {
            return Optional.empty();
        }
        try {
            worker.replayWorkflowExecution(
                    new WorkflowExecutionHistory(history, found.run().getWorkflowId()));
            return Optional.empty();
        } catch (Exception e) {
            // The SDK's message ends with a stack trace, whose last cause is the difference.
            String text = String.valueOf(e.getMessage());
            String cause = text.replaceFirst("(?s).*(Caused by: |error=)([\\w.$]+: )?", "");
            return Optional.of(Names.shown(cause.lines().findFirst().orElse(text), 2 * Fault.TEXT_MAX));
        }
    }

    /** Takes no further work, and gives running activities a grace. Temporal repeats the others on another node. */
    void drain(Duration grace) {
        WorkerFactory running;
        synchronized (this) {
            running = stopped ? null : factory;
            stopped = true;
        }
        activities.beginShutdown();
        driver.stop();
        if (running != null) {
            running.shutdown();
            running.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS);
            running.shutdownNow();
            running.awaitTermination(AFTER_INTERRUPT.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    void stop() {
        drain(node.config().get(ServiceKeys.SHUTDOWN_GRACE));
    }
}
