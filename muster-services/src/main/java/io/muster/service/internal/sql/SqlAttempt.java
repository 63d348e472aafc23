package io.muster.service.internal.sql;

import io.muster.Host;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.spi.Repeater;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Runs statements on one connection under a timeout. It decides whether an error is a failure of the step, or a stall,
 * after which the step runs again without counting an attempt.
 */
final class SqlAttempt {
    private static final int VALIDATION_SECONDS = 2;

    /** Added to the step's timeout for the container's transaction, so that the step's timer always fires first. */
    private static final Duration CONTAINER_MARGIN = Duration.ofSeconds(30);

    private final Host host;
    private final Duration timeout;
    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean timedOut;
    /** The driver's connection, which a timeout aborts; null once its pool may reuse it. Guarded by this. */
    private @Nullable Connection abortable;

    private Transactions.@Nullable Open transaction;
    private boolean worked;
    private boolean stored;
    private @Nullable Throwable stall;

    interface Body {
        SqlSteps.Result run(EffectTables tables) throws SQLException;
    }

    SqlAttempt(Host host, Duration timeout) {
        this.host = host;
        this.timeout = timeout;
    }

    SqlSteps.Result run(DataSource source, Body body) {
        SqlSteps.Result result = null;
        try (Connection connection = source.getConnection()) {
            Connection physical = physical(connection);
            abortWhenLate(physical);
            try {
                boolean autoCommit = connection.getAutoCommit();
                connection.setAutoCommit(false);
                try {
                    result = body.run(new EffectTables(connection));
                } finally {
                    restore(connection, autoCommit);
                }
            } finally {
                finish();
            }
            if (timedOut) {
                // Touches the connection, because the abort may have come after its last use, and a pool learns of an
                // abort only through an error.
                rolledBack(connection);
            }
            return result;
        } catch (SQLException | RuntimeException e) {
            // Keeps a result that the body has already returned, even if the connection breaks afterwards.
            return result != null ? result : stalled(e);
        }
    }

    /**
     * Runs a body in a new transaction of the container, and commits if the body has stored an outcome.
     *
     * @param unconfirmed determines the result after a failed commit, which the container may report as a rollback
     *     although the database has committed
     */
    SqlSteps.Result runIn(
            Transactions transactions, DataSource source, Body body, Function<Throwable, SqlSteps.Result> unconfirmed) {
        Throwable refusal;
        try (Transactions.Open open = transactions.begin(timeout.plus(CONTAINER_MARGIN))) {
            transaction = open;
            transactions.afterCompletion(_ -> release());
            SqlSteps.Result result = enlisted(source, body);
            refusal = stored ? commit(open) : null;
            if (refusal == null) {
                return result;
            }
        } catch (Exception e) {
            return stalled(e);
        } finally {
            finish();
        }
        if (timedOut) {
            return unconfirmed.apply(timeout());
        }
        return SqlErrors.connectionLost(refusal) || SqlErrors.conflict(refusal)
                ? stalled(refusal)
                : unconfirmed.apply(refusal);
    }

    private SqlSteps.Result enlisted(DataSource source, Body body) throws SQLException {
        SqlSteps.Result result = null;
        try (Connection connection = source.getConnection()) {

            abortWhenLate(physical(connection));
            try {
                result = body.run(new EffectTables(connection));
            } finally {
                removeLimits();
                if (timedOut) {
                    // Clears the timeout's interrupt, because the container must not roll back on an interrupted
                    // thread.
                    finish();
                }
            }
        } catch (SQLException e) {
            // Keeps a result that the body has already returned, even if the connection cannot be closed.
            if (result == null) {
                throw e;
            }
        }
        return result;
    }

    /**
     * Removes the time limits. It uses the driver's connection, because a pool refuses all statements of a transaction
     * that must roll back.
     */
    private void removeLimits() {
        Connection connection = abortable();
        try {
            if (connection != null) {
                Dialect.of(connection).removeLimits(connection);
            }
        } catch (SQLException e) {
            Driver.LOG.log(Level.DEBUG, "a connection was not reset", e);
        }
    }

    /**
     * Commits, and returns the cause of a failure, or null. The commit flushes any persistence context, so the failure
     * may come from the application's entities.
     */
    private static @Nullable Throwable commit(Transactions.Open open) {
        try {
            open.commit();
            return null;
        } catch (Exception e) {
            return e.getCause() != null ? e.getCause() : e.getSuppressed().length > 0 ? e.getSuppressed()[0] : e;
        }
    }

    private synchronized @Nullable Connection abortable() {
        return abortable;
    }

    private synchronized void release() {
        abortable = null;
    }

    /** Returns the driver's connection. Agroal never takes back a connection whose wrapper was aborted. */
    private static Connection physical(Connection connection) {
        try {
            return Objects.requireNonNullElse(connection.unwrap(Connection.class), connection);
        } catch (SQLException e) {
            return connection;
        }
    }

    /**
     * Rolls back, and restores the connection's limits and auto-commit mode. A failure is only logged, because it would
     * hide the error that broke the connection.
     */
    static void restore(Connection connection, boolean autoCommit) {
        try {
            connection.rollback();
            Dialect.of(connection).removeLimits(connection);
            connection.setAutoCommit(autoCommit);
        } catch (SQLException e) {
            Driver.LOG.log(Level.DEBUG, "a connection was not reset", e);
        }
    }

    private static boolean rolledBack(Connection connection) {
        try {
            connection.rollback();
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private synchronized void finish() {
        finished.complete(true);
        if (timedOut) {
            Thread.interrupted();
        }
    }

    private void abortWhenLate(Connection connection) {
        synchronized (this) {
            abortable = connection;
        }
        long deadline = Waits.deadline(host, timeout);
        Repeater timer = host.system().repeater("muster-sql-timeout");
        var _ = finished.thenRun(timer::wake);
        timer.start(() -> {
            Duration left = Waits.left(host, deadline);
            if (left.isPositive() && !finished.isDone()) {
                return Optional.of(left);
            }
            abortUnlessFinished();
            return Optional.empty();
        });
    }

    private void abortUnlessFinished() {
        // Under the lock, so that a connection that is back in its pool is never aborted.
        synchronized (this) {
            if (!finished.isDone()) {
                timedOut = true;
                thread.interrupt();
                try {
                    if (abortable != null) {
                        abortable.abort(Runnable::run);
                    }
                } catch (SQLException e) {
                    Driver.LOG.log(Level.DEBUG, "a late connection was not aborted", e);
                }
            }
        }
    }

    /**
     * Runs the work of a step whose row this transaction has inserted. If the commit throws, the outcome is unknown.
     */
    SqlSteps.Result perform(EffectTables tables, String key, SqlSteps.Step step, SqlSteps.Work work)
            throws SQLException {
        SqlOperation operation = step.operation();
        Bytes result;
        worked = true;
        try (LentConnection lent = new LentConnection(tables.connection(), transaction != null)) {
            result = work.run(lent.proxy());
            if (timedOut) {
                return late();
            }
            if (transaction != null && transaction.rollbackOnly()) {
                throw new IllegalStateException(
                        ServiceCodes.MARKED_FOR_ROLLBACK + " the method returned, but its transaction is marked for"
                                + " rollback: do not catch the exception of an EntityManager or of a"
                                + " @Transactional method");
            }
            if (transaction != null && !step.transactional()) {
                // Such a step may leave its tenant's schema selected, because it has declared no work for a flush.
                tables.leaveSchema(tables.connection());
            }
            // Stores the outcome and checks deferred constraints now, because a failed commit would be retried. Under
            // JTA the check must wait for the flush, so the cause of a failed commit is examined instead.
            tables.store(key, operation == null ? result : operation.stored(result), transaction == null);
        } catch (Throwable e) {
            UserFailures.unlessCrash(e);
            if (timedOut) {
                return late();
            }
            leaveSchema(tables);
            // Requires a connection error as well as a broken connection, because a pool also closes a connection after
            // some invalid statements.
            boolean lost = broken(tables.connection()) && SqlErrors.connectionLost(e);
            return lost || SqlErrors.conflict(e) ? stalled(e) : new SqlSteps.Failed(e);
        }
        stored = true;
        if (transaction == null) {
            tables.connection().commit();
        }
        return new SqlSteps.Committed(result);
    }

    /** Restores the schema after a failure, on the driver's connection for the same reason as {@link #removeLimits}. */
    private void leaveSchema(EffectTables tables) {
        Connection connection = abortable();
        try {
            if (connection != null) {
                tables.leaveSchema(connection);
            }
        } catch (SQLException e) {
            Driver.LOG.log(Level.DEBUG, "a connection was not reset", e);
        }
    }

    /**
     * Returns whether the connection is broken. Without JTA it tries a rollback. Under JTA it validates the driver's
     * connection, because only the container may roll back.
     */
    private boolean broken(Connection connection) {
        if (transaction == null) {
            return !rolledBack(connection);
        }
        Connection driver = abortable();
        try {
            return driver == null || !driver.isValid(VALIDATION_SECONDS);
        } catch (SQLException e) {
            return true;
        }
    }

    private SqlSteps.Result late() {
        return new SqlSteps.Failed(timeout());
    }

    private TimeoutException timeout() {
        return new TimeoutException("the step did not finish within " + timeout);
    }

    /** Returns the error that has stalled this attempt after its work began, or null. */
    @Nullable
    Throwable wasted() {
        return worked ? stall : null;
    }

    SqlSteps.Stalled stalled(Throwable cause) {
        stall = cause;
        return new SqlSteps.Stalled(Names.shown(UserFailures.describe(cause), 300));
    }
}
