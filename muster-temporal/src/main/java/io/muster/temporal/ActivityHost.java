package io.muster.temporal;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.internal.sql.ParkingCause;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.throttle.ActivityPermits;
import io.temporal.activity.Activity;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.activity.DynamicActivity;
import io.temporal.common.converter.EncodedValues;
import io.temporal.failure.ApplicationFailure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs one attempt at an activity. A failure of the application's code is a result. The Temporal activity fails only
 * if there was no attempt, as after a crash, and Temporal then repeats it under the same number.
 */
final class ActivityHost implements DynamicActivity {
    /** The type of a failure that tells what the attempt waits for. */
    static final String STALLED = "Stalled";

    static final String SQL_SHARD = "temporal";
    static final String SQL_PREFIX = "t/";

    /** The answer to a heartbeat is the only news of a termination. */
    static final Duration HEARTBEAT = Duration.ofMillis(400);

    private static final Duration SEAL_TIMEOUT = Duration.ofSeconds(5);

    /** An attempt that waits longer for a permit goes back to Temporal, which may find another node. */
    private static final Duration PERMIT_WAIT_MAX = Duration.ofSeconds(30);

    private final Host host;
    private final String node;
    private final Intake intake;
    private final WorkflowCatalog catalog;
    private final SqlSteps sql;
    private volatile boolean stopping;

    ActivityHost(MusterNode node, WorkflowCatalog catalog, SqlSteps sql, Intake intake) {
        this.host = node.host();
        this.node = node.id();
        this.intake = intake;
        this.catalog = catalog;
        this.sql = sql;
    }

    /** Begins no further attempt, and records no further failure, since the shutdown may be its cause. */
    void beginShutdown() {
        stopping = true;
    }

    /** Returns the workflow id in the key of a row of {@code muster_effect}. */
    static String workflowId(String row) {
        return row.substring(row.indexOf('/', SQL_PREFIX.length()) + 1);
    }

    @Override
    public Object execute(EncodedValues arguments) {
        ActivityExecutionContext context = Activity.getExecutionContext();
        String name = context.getInfo().getActivityType();
        ActivityType type = catalog.activity(name);
        if (type == null) {
            throw ApplicationFailure.newFailure("a node that has the activity '" + name + "'", STALLED);
        }
        Stored.Call call = Stored.decode(Stored.Call.class, arguments.get(0, byte[].class));
        try {
            type.requireWhole(catalog.waiting().builds(), call.arguments());
        } catch (Unreadable newer) {
            throw ApplicationFailure.newFailure(newer.lacking() + ", for activity '" + name + "'", STALLED);
        }
        String row = SQL_PREFIX + call.stepKey() + "#" + call.attempt() + "/"
                + context.getInfo().getWorkflowId();
        RunningAttempt attempt =
                new RunningAttempt(call, type, catalog, host, context.getHeartbeatDetails(byte[].class));
        CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        CompletableFuture<SqlSteps.Result> done = new CompletableFuture<>();
        Thread code = host.start("muster-activity", () -> done.complete(withPermit(attempt, row, admitted)));
        try {
            awaitPermit(attempt, context, admitted);
            return switch (supervise(attempt, context, code, done)) {
                case SqlSteps.Committed committed -> committed.result().array();
                case SqlSteps.Failed failed -> {
                    if (stopping) {
                        throw handOver(name);
                    }
                    attempt.report(failed.cause());
                    yield attempt.failure(failed.cause()).array();
                }
                case SqlSteps.Stalled stalled ->
                    throw ApplicationFailure.newFailure(
                            "the database, for activity '" + name + "': " + stalled.reason(), STALLED);
                case SqlSteps.Parked parked -> attempt.parking(parked.reason()).array();
                case SqlSteps.Fenced _ -> throw new IllegalStateException("a step without a token was fenced");
            };
        } catch (InterruptedException e) {
            throw handOver(name);
        } finally {
            admitted.complete(false);
            attempt.giveUp();
            if (!done.isDone()) {
                code.interrupt();
            }
        }
    }

    private static ApplicationFailure handOver(String activity) {
        return ApplicationFailure.newFailure("another node, for activity '" + activity + "'", STALLED);
    }

    /** Runs the attempt once it has a permit, unless its supervisor has given up by then. */
    private SqlSteps.Result withPermit(RunningAttempt attempt, String row, CompletableFuture<Boolean> admitted) {
        try {
            ActivityPermits.Holder holder = new ActivityPermits.Holder(
                    attempt.type.name(), attempt.call.workflowKey(), attempt::givenUp, intake::blocked, _ -> {});
            ActivityPermits.Permit permit = catalog.monitor().permits().acquire(holder);
            try (permit) {
                if (stopping || !admitted.complete(true)) {
                    return new SqlSteps.Stalled("the attempt has not begun");
                }
                return attempt.sql ? withSql(attempt, row) : ParkingCause.watch(() -> plain(attempt));
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            // An SQL step may have committed, and only its repetition can tell.
            return attempt.sql ? new SqlSteps.Stalled(Fault.of(e).text()) : new SqlSteps.Failed(e);
        }
    }

    /** The heartbeats tell {@code describe()} what the attempt waits for. */
    private void awaitPermit(
            RunningAttempt attempt, ActivityExecutionContext context, CompletableFuture<Boolean> admitted)
            throws InterruptedException {
        long deadline = Waits.deadline(host, PERMIT_WAIT_MAX);
        while (!Waits.done(host, admitted, HEARTBEAT.dividedBy(2))) {
            String wait = catalog.monitor().permits().describeWait(node);
            if ((stopping || !Waits.left(host, deadline).isPositive()) && admitted.complete(false)) {
                throw stopping ? handOver(attempt.type.name()) : ApplicationFailure.newFailure(wait, STALLED);
            }
            context.heartbeat(attempt.heartbeat(wait.getBytes(StandardCharsets.UTF_8)));
        }
    }

    private SqlSteps.Result supervise(
            RunningAttempt attempt,
            ActivityExecutionContext context,
            Thread code,
            CompletableFuture<SqlSteps.Result> done)
            throws InterruptedException {
        ActivityType type = attempt.type;
        Duration timeout = attempt.timeout();
        long deadline = attempt.overload.deadline(timeout);
        // An SQL step enforces its own timeout, and only its own thread knows whether it has committed.
        Supplier<Duration> left = attempt.sql
                ? countdown(type.options().timeout().plusMinutes(1))
                : () -> attempt.overload.left(deadline);
        if (beatUntil(done, attempt, context, left)) {
            return Waits.result(done);
        }
        if (attempt.sql) {
            return new SqlSteps.Stalled("it did not answer");
        }
        attempt.giveUp();
        code.interrupt();
        // A result does not count now: the code may answer the interrupt by returning, with its work half done.
        var _ = beatUntil(done, attempt, context, countdown(ActivityPermits.GRACE));
        return new SqlSteps.Failed(new TimeoutException("the attempt did not finish within " + timeout));
    }

    private Supplier<Duration> countdown(Duration limit) {
        long deadline = Waits.deadline(host, limit);
        return () -> Waits.left(host, deadline);
    }

    private boolean beatUntil(
            CompletableFuture<?> done,
            RunningAttempt attempt,
            ActivityExecutionContext context,
            Supplier<Duration> left)
            throws InterruptedException {
        while (!Waits.done(host, done, Waits.min(HEARTBEAT.dividedBy(2), left.get()))) {
            if (!left.get().isPositive()) {
                return false;
            }
            context.heartbeat(attempt.heartbeat(null));
        }
        return true;
    }

    private static SqlSteps.Result plain(RunningAttempt attempt) {
        try {
            return new SqlSteps.Committed(
                    attempt.success(attempt.type.attempt(attempt.call.arguments(), attempt.context())));
        } catch (Throwable e) {
            return new SqlSteps.Failed(e);
        }
    }

    /**
     * There is no fence, so a node that Temporal has given up may still run this attempt. Each attempt therefore has a
     * row, which a failure takes too: the first outcome stands, and a later one cannot commit.
     */
    private SqlSteps.Result withSql(RunningAttempt attempt, String row) {
        SqlSteps.Step step =
                new SqlSteps.Step(SQL_SHARD, 0, row, attempt.timeout(), null, attempt.type.transactional(), null);
        SqlSteps.Result result = ParkingCause.watch(() ->
                sql.run(step, () -> attempt.type.secrets(attempt.call.arguments()), connection -> {
                    Bytes value = attempt.type.attempt(
                            attempt.call.arguments(), attempt.context().with(connection));
                    if (attempt.givenUp()) {
                        throw new InterruptedException("the attempt was given up");
                    }
                    return attempt.success(value);
                }));
        SqlSteps.Step seal = new SqlSteps.Step(SQL_SHARD, 0, row, SEAL_TIMEOUT, null, false, null);
        if (result instanceof SqlSteps.Parked parked) {
            result = sql.run(seal, _ -> attempt.parking(parked.reason()));
        } else if (result instanceof SqlSteps.Failed failed) {
            // A repetition of the attempt decides its outcome.
            if (stopping || attempt.givenUp()) {
                return failed;
            }
            attempt.report(failed.cause());
            result = sql.run(seal, _ -> attempt.failure(failed.cause()));
        }
        return result instanceof SqlSteps.Failed unsealed
                ? new SqlSteps.Stalled(Fault.of(unsealed.cause()).text())
                : result;
    }
}
