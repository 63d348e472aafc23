package io.muster.service.workflow.internal.journal.worker;

import io.muster.CommandRejectedException;
import io.muster.Host;
import io.muster.codec.view.Secrets;
import io.muster.codes.ServiceCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.Wakeup;
import io.muster.service.internal.problems.Causes;
import io.muster.service.internal.sql.ParkingCause;
import io.muster.service.internal.sql.SqlOperation;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.internal.sql.StepOwner;
import io.muster.service.internal.stalls.DueWork;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.queue.internal.TicketTable;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Attempt;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.StalledAttempt;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.Slot;
import io.muster.service.workflow.internal.throttle.ActivityPermits;
import io.muster.service.workflow.internal.throttle.PoolTimeouts;
import io.muster.spi.Tracer;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One attempt at an activity, on a thread of its own. It records its outcome; the run's thread watches its timeout. */
final class ActivityRun {
    static final String SQL_PREFIX = "w/";

    private static final Duration NOTABLE_WAIT = Duration.ofMillis(500);
    private static final ExponentialBackoff STALL =
            ExponentialBackoff.doubling(Duration.ofMillis(50), Duration.ofSeconds(2));

    /**
     * The stall reason of an SQL step that the database has refused because of its fencing token. If a later leader
     * exists, writing this reason fails, which ends this leader's work.
     */
    private static final String FENCED = "muster_fence has a higher token for this shard than its leader."
            + " Give each cluster on this database its own muster.cluster.name, and delete the row";

    /** The most times that an attempt is repeated because the connection pool has timed out. */
    private static final int POOL_TIMEOUTS_MAX = 10;

    private final JournalWorker worker;
    private final Host host;
    private final RunWriter writer;
    private final Wakeup wakeup;
    private final ActivityType type;
    private final Step step;
    private final Attempt attempt;
    private final Duration limit;
    private final DueWork progress;
    private final OverloadWait overload;
    private volatile List<String> secrets = List.of();
    private final AtomicBoolean decided = new AtomicBoolean();
    private volatile boolean sql;
    private volatile boolean finished;
    private volatile @Nullable Slot held;
    private volatile @Nullable String refusal;
    /**
     * The attempt's thread while it runs the activity's code, and otherwise null. A timeout or an abort interrupts the
     * thread only through this field, so neither can interrupt it while it records the outcome.
     */
    private @Nullable Thread inCode;

    private int poolTimeouts;
    private String awaited = "the database";
    private long deadline;
    private @Nullable Long begunAt;
    private boolean timedOut;
    /** While the code of an SQL step runs, the time by which its timeout will have interrupted it; else null. */
    private @Nullable Long sqlDeadline;

    /** When the attempt began to wait for a permit, or null. */
    private volatile @Nullable Long queuedAt;

    /**
     * The step that an attempt belongs to.
     *
     * @param key its execution
     * @param run the row of that execution
     * @param slot its position in the journal
     * @param type its activity
     * @param arguments what the journal keeps of its arguments
     * @param row its row, or null before its first outcome
     * @param checkpoint the progress of its earlier attempts, or null
     * @param ticket the permit of a queue that the attempt holds, or null
     * @param pure whether its result may be held for a later entry
     */
    record Step(
            RunKey key,
            Execution run,
            int slot,
            ActivityType type,
            RecordedArguments arguments,
            @Nullable Slot row,
            @Nullable Bytes checkpoint,
            TicketTable.@Nullable Ticket ticket,
            boolean pure) {
        long serial() {
            return run.serial();
        }

        int attempt() {
            return row == null ? 1 : row.attempts() + 1;
        }

        /** Returns the attempts before the latest resumption. */
        int forgiven() {
            return row == null ? 0 : row.forgiven();
        }

        Duration elapsed() {
            return row == null ? Duration.ZERO : row.elapsed();
        }
    }

    ActivityRun(JournalWorker worker, RunWriter writer, Wakeup wakeup, Step step) {
        this.worker = worker;
        this.host = worker.leader().node().host();
        this.writer = writer;
        this.wakeup = wakeup;
        this.type = step.type();
        this.step = step;
        this.sql = type.options().sql();
        this.limit = type.timeout(step.elapsed());
        WorkKind kind = sql ? WorkKind.SQL_STEP : FailingSteps.kindOf(step.run());
        this.overload = worker.leader().newWait(kind, step.key().type(), this::interrupted);
        this.progress = worker.leader()
                .track(kind, step.key().type())
                .sharing(
                        () -> worker.sinceSuccess(step.key().type(), step.type().name()));
        Heartbeats heartbeats = new Heartbeats(worker.leader(), writer, step, this::timing, this::givenUp, progress);
        this.attempt = new Attempt(
                step.run().stepKey(step.slot(), step.row()),
                step.attempt(),
                worker.leader().token(),
                step.key().key(),
                null,
                new Attempt.Environment(
                        worker.engine().catalog(), step.run().extras().given().context(), heartbeats, overload));
    }

    private synchronized boolean givenUp() {
        return timedOut || decided.get();
    }

    private boolean interrupted() {
        return !worker.leader().active() || givenUp() || sqlOverdue(Duration.ZERO);
    }

    private synchronized boolean sqlOverdue(Duration by) {
        return sqlDeadline != null && host.nanoTime() - sqlDeadline >= by.toNanos();
    }

    private synchronized JournalCommand.Timing timing() {
        long nanos = begunAt == null ? 0 : host.nanoTime() - begunAt;
        return new JournalCommand.Timing(
                Duration.ofNanos(nanos).toMillis(), worker.leader().node().id());
    }

    /** Returns whether the attempt has waited for a permit long enough to be shown to operators. */
    boolean waitsForPermit() {
        Long since = queuedAt;
        return since != null && host.nanoTime() - since >= NOTABLE_WAIT.toNanos();
    }

    /** Returns the row of a pure step whose result is held back for a later log entry, or null. */
    @Nullable
    Slot held() {
        return held;
    }

    boolean finished() {
        return finished;
    }

    /** Returns why the finished attempt has not run and its execution must be parked, or null. */
    @Nullable
    String refusal() {
        return refusal;
    }

    void run(Bytes arguments) throws InterruptedException {
        try {
            secrets = type.secrets(arguments);
            sql = type.runsAsSqlStep();
            int stalls = 0;
            boolean noted = false;
            SqlSteps.Result result = once(arguments);
            while (result instanceof SqlSteps.Stalled || result instanceof SqlSteps.Fenced) {
                String reason = result instanceof SqlSteps.Stalled stalled ? stalled.reason() : FENCED;
                progress.refused(
                        "activity '" + type.name() + "' waits for " + awaited + ": " + Causes.of(reason), reason);
                // The first stall is not logged in the journal, because one quick repetition, as after a deadlock, is
                // normal.
                if (!noted && stalls > 0) {
                    noted = writer.write(
                            new JournalCommand.Note(awaited + ", for activity '" + type.name() + "': " + reason));
                }
                worker.leader().code().leave();
                host.sleep(STALL.after(++stalls));
                result = once(arguments);
            }
            if (result instanceof SqlSteps.Parked parked) {
                refusal = "activity '" + type.name() + "' in slot " + step.slot() + ": " + parked.reason();
            } else if (result != null) {
                record(result);
            } else if (decided.compareAndSet(false, true)) {
                Fault full = new Fault(Slot.JOURNAL_FULL, "the step has not run");
                writer.write(new JournalCommand.Attempted(
                        step.slot(), type.name(), attempt.attempt(), Bytes.EMPTY, full, -1, step.arguments(), null));
            }
        } finally {
            progress.end();
            worker.leader().code().leave();
            finished = true;
            wakeup.signal();
        }
    }

    /** Runs the activity once. Returns null without running it if the journal has no room for a result. */
    private SqlSteps.@Nullable Result once(Bytes arguments) throws InterruptedException {
        ActivityPermits permits = worker.engine().catalog().monitor().permits();
        queuedAt = host.nanoTime();
        ActivityPermits.Permit permit = permits.acquire(new ActivityPermits.Holder(
                type.name(),
                step.key().key(),
                this::interrupted,
                blocked -> worker.blocked(step.serial(), blocked),
                worker.leader()::abandon));
        queuedAt = null;
        try {
            worker.leader().code().enter();
            if (writer.journalFull()) {
                return null;
            }
            if (!enter()) {
                throw new InterruptedException("the execution or its leader has ended");
            }
            // An attempt may take the whole timeout that it has declared.
            if (!type.declaresTimeout()) {
                progress.begin(
                        "activity '" + type.name() + "' neither returns nor sends a heartbeat"
                                + (type.options().queue().isEmpty()
                                        ? ""
                                        : ", and holds a slot of queue "
                                                + type.options().queue()),
                        step.key().key());
            }
            worker.reportBegun(step.ticket());
            Tracer.Span span = worker.engine().telemetry().activity(step.key(), step.run(), type, attempt);
            Runnable deactivate = span.activate();
            SqlSteps.Result result = new SqlSteps.Fenced();
            try {
                result = ParkingCause.watch(() -> call(arguments));
            } finally {
                boolean late = leave();
                // An interrupted attempt counts as timed out even if it returns, as its work may be half done.
                result = late ? timeout(result instanceof SqlSteps.Failed failed ? failed.cause() : null) : result;
                deactivate.run();
                span.end(
                        switch (result) {
                            case SqlSteps.Committed _ -> null;
                            case SqlSteps.Failed failed ->
                                Fault.of(failed.cause()).masking(secrets).text();
                            case SqlSteps.Stalled stalled -> stalled.reason();
                            case SqlSteps.Parked parked -> parked.reason();
                            case SqlSteps.Fenced _ -> "another node has taken over";
                        });
            }
            return stalledAtPool(result);
        } finally {
            permit.close();
        }
    }

    /**
     * Turns a timeout of the connection pool into a stall, so that it uses up no retry. An activity without retries is
     * not repeated, because it may have had an effect before it asked for the connection. Nor is one with a total
     * timeout, which counts only recorded attempts.
     */
    private SqlSteps.Result stalledAtPool(SqlSteps.Result result) {
        return result instanceof SqlSteps.Failed failed
                        && PoolTimeouts.caused(failed.cause())
                        && type.options().limits().totalTimeout().isZero()
                        && type.retryAfter(1, Duration.ZERO, attempt.key(), failed.cause())
                                .isPresent()
                        && !interrupted()
                        && poolTimeouts++ < POOL_TIMEOUTS_MAX
                ? new SqlSteps.Stalled("the connection pool has no free connection")
                : result;
    }

    private SqlSteps.Result call(Bytes arguments) throws InterruptedException {
        try {
            if (!sql) {
                return new SqlSteps.Committed(type.attempt(arguments, attempt));
            }
            SqlSteps.Step sqlStep = new SqlSteps.Step(
                    worker.leader().shard().name(),
                    attempt.token(),
                    SQL_PREFIX + attempt.key(),
                    limit,
                    operation(arguments),
                    type.transactional(),
                    worker.leader().rewind());
            if (step.row() != null && step.row().succeededBefore()) {
                return withoutRepeating(sqlStep);
            }
            return worker.engine().sql().run(sqlStep, () -> secrets, connection -> {
                Bytes result = inTransaction(arguments, connection);
                requireFits(result);
                return result;
            });
        } catch (StalledAttempt e) {
            awaited = "the cluster";
            return new SqlSteps.Stalled(String.valueOf(e.getMessage()));
        } catch (Exception e) {
            return new SqlSteps.Failed(e);
        } catch (Throwable e) {
            Thread.interrupted();
            // On a simulated node that has crashed, the sleep throws, so the crash is not blamed on the activity.
            host.sleep(Duration.ZERO);
            return new SqlSteps.Failed(e);
        }
    }

    /** Looks up an SQL step that has committed before, and never reruns it, even if its database record is gone. */
    private SqlSteps.Result withoutRepeating(SqlSteps.Step sqlStep) {
        AtomicBoolean swept = new AtomicBoolean();
        SqlSteps.Result result = worker.engine().sql().run(sqlStep, _ -> {
            swept.set(true);
            throw new IllegalStateException("the step has committed before");
        });
        return swept.get()
                ? new SqlSteps.Parked(ServiceCodes.OTHER_OPERATION_IN_ROW
                        + " this step has committed with other arguments before the retry."
                        + " That SQL stays in effect, and the step has not run again. To run it, retry"
                        + " the execution anew from this slot")
                : result;
    }

    /** Runs the code of an SQL step, and throws if it was interrupted, so that half of its work does not commit. */
    private Bytes inTransaction(Bytes arguments, Connection connection) throws Exception {
        Bytes result;
        uncommitted(Waits.deadline(host, limit));
        try {
            result = type.attempt(arguments, attempt.with(connection));
        } finally {
            uncommitted(null);
        }
        if (decided.get() || !worker.leader().active()) {
            throw new InterruptedException("the attempt was given up");
        }
        return result;
    }

    private synchronized void uncommitted(@Nullable Long until) {
        sqlDeadline = until;
    }

    private SqlOperation operation(Bytes arguments) {
        return new SqlOperation(
                SqlOperation.digest(type.name()),
                SqlOperation.digest(arguments),
                step.arguments().code(),
                worker.leader().recovery(),
                type.checksArguments() ? SqlOperation.Mode.CHECKED : SqlOperation.Mode.UNCHECKED_INPUT,
                new StepOwner(
                        StepOwner.EXECUTION,
                        step.key().type(),
                        step.key().key(),
                        step.run().origin().runId().toString()));
    }

    /** Throws if a result does not fit a command. It runs before the SQL commits, so that the SQL rolls back. */
    private void requireFits(Bytes result) {
        try {
            writer.requireFits(new JournalCommand.Attempted(
                    step.slot(), type.name(), attempt.attempt(), result, null, -1, null, null));
        } catch (CommandRejectedException e) {
            throw refused(e);
        }
    }

    private static WorkflowFailure refused(CommandRejectedException cause) {
        return new WorkflowFailure("the result was refused: " + cause.getMessage(), cause);
    }

    private boolean enter() {
        // An attempt that has waited for a permit must not begin while its node stops.
        if (!worker.leader().active() || worker.leader().stopping()) {
            return false;
        }
        synchronized (this) {
            inCode = decided.get() ? null : Thread.currentThread();
            deadline = overload.deadline(limit);
            begunAt = host.nanoTime();
            return inCode != null;
        }
    }

    private synchronized boolean leave() {
        inCode = null;
        Thread.interrupted();
        return timedOut;
    }

    private SqlSteps.Failed timeout(@Nullable Throwable thrown) {
        return new SqlSteps.Failed(type.timedOut(limit, thrown));
    }

    /** Interrupts an overdue attempt, and fails it if it does not return. Returns the time until the next check. */
    Duration enforceTimeout() throws InterruptedException {
        if (sql) {
            // An SQL step enforces its own timeout. Once its code has returned, only it knows whether it has committed.
            return decideSqlTimeout() ? failWithoutCode() : Driver.IDLE;
        }
        synchronized (this) {
            if (inCode == null) {
                return limit;
            }
            Duration left = timedOut ? Waits.left(host, deadline) : overload.left(deadline);
            if (left.isPositive()) {
                return left;
            }
            if (!timedOut) {
                timedOut = true;
                deadline = Waits.deadline(host, ActivityPermits.GRACE);
                inCode.interrupt();
                return ActivityPermits.GRACE;
            }
            if (!decided.compareAndSet(false, true)) {
                return Driver.IDLE;
            }
        }
        return failWithoutCode();
    }

    private synchronized boolean decideSqlTimeout() {
        return sqlOverdue(ActivityPermits.GRACE) && decided.compareAndSet(false, true);
    }

    private Duration failWithoutCode() throws InterruptedException {
        progress.end();
        write(timeout(null));
        finished = true;
        return Duration.ZERO;
    }

    /** Interrupts the attempt of a terminated execution. It records nothing. */
    synchronized void abort() {
        progress.close();
        if (decided.compareAndSet(false, true) && inCode != null) {
            inCode.interrupt();
        }
    }

    private void record(SqlSteps.Result result) throws InterruptedException {
        if (decided.compareAndSet(false, true)) {
            try {
                write(result);
            } catch (CommandRejectedException e) {
                write(new SqlSteps.Failed(refused(e)));
            }
        }
    }

    private void write(SqlSteps.Result result) throws InterruptedException {
        Throwable cause = result instanceof SqlSteps.Failed failed ? failed.cause() : null;
        if (cause != null && worker.leader().stopping()) {
            // The shutdown may have caused the failure. It is not recorded, so the next leader repeats the attempt.
            return;
        }
        JournalCommand.Timing timing = timing();
        Optional<Duration> retry = cause == null
                ? Optional.empty()
                : type.retryAfter(
                        attempt.attempt() - step.forgiven(),
                        step.elapsed().plusMillis(timing.millis()),
                        attempt.key(),
                        cause);
        Fault fault = cause == null ? null : type.fault(cause).masking(secrets);
        JournalCommand.Attempted outcome = new JournalCommand.Attempted(
                step.slot(),
                type.name(),
                attempt.attempt(),
                result instanceof SqlSteps.Committed committed ? committed.result() : Bytes.EMPTY,
                fault,
                retry.map(Duration::toMillis).orElse(-1L),
                step.arguments(),
                timing);
        if (step.pure() && cause == null && writer.held().hold(outcome)) {
            held = Slot.pure(outcome, 0, worker.leader().token());
        } else {
            writer.write(outcome);
        }
        worker.engine().telemetry().attempted(type, cause == null);
        if (cause != null) {
            Throwable logged = Secrets.masked(cause, secrets);
            worker.engine().catalog().monitor().attemptFailed(type, attempt, logged, retry);
        }
    }
}
