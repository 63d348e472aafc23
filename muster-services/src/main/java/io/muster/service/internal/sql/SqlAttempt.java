package io.muster.service.internal.sql;

import io.muster.Host;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** One use of one connection, under a timeout. It decides whether an error is a failure of the step or a stall. */
final class SqlAttempt {
    /** Serialization failure and deadlock: the database has rolled back, and asks for a repetition. */
    private static final Set<String> REPEATABLE = Set.of("40001", "40P01");

    /**
     * The states that report the loss of an open connection, the end of its session or the end of the server, and the
     * codes of H2 for these. The state 08003 is absent, because it also follows when a pool has closed the connection.
     */
    private static final Pattern CONNECTION_LOST = Pattern.compile("0800[067]|08S01|57P0.|25P0[34]|90067|90098|90121");

    private static final int CAUSES_MAX = 20;

    private final Host host;
    private final Duration timeout;
    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean timedOut;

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
                // The abort may have come after the last use, and a pool learns of it only through an error.
                rolledBack(connection);
            }
            return result;
        } catch (SQLException | RuntimeException e) {
            // A result that was reached stands, even if the connection breaks afterwards.
            return result != null ? result : stalled(e);
        }
    }

    /** Returns the driver's connection. Agroal never takes back a connection whose wrapper was aborted. */
    private static Connection physical(Connection connection) {
        try {
            return Objects.requireNonNullElse(connection.unwrap(Connection.class), connection);
        } catch (SQLException e) {
            return connection;
        }
    }

    /** Does not throw, because its error would hide the one that broke the connection. */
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
        long deadline = Waits.deadline(host, timeout);
        Repeater timer = host.system().repeater("muster-sql-timeout");
        var unused = finished.thenRun(timer::wake);
        timer.start(() -> {
            Duration left = Waits.left(host, deadline);
            if (left.isPositive() && !finished.isDone()) {
                return Optional.of(left);
            }
            abortUnlessFinished(connection);
            return Optional.empty();
        });
    }

    private void abortUnlessFinished(Connection connection) {
        // Under the lock, so that a connection that is back in its pool is never aborted.
        synchronized (this) {
            if (!finished.isDone()) {
                timedOut = true;
                thread.interrupt();
                try {
                    connection.abort(Runnable::run);
                } catch (SQLException e) {
                    Driver.LOG.log(Level.DEBUG, "a late connection was not aborted", e);
                }
            }
        }
    }

    /** Runs the work of a step whose row this transaction has inserted. An error of the commit leaves it in doubt. */
    SqlSteps.Result perform(EffectTables tables, String key, @Nullable SqlOperation operation, SqlSteps.Work work)
            throws SQLException {
        Bytes result;
        try (LentConnection lent = new LentConnection(tables.connection())) {
            result = work.run(lent.proxy());
            if (timedOut) {
                return late();
            }
            tables.store(key, operation == null ? result : operation.stored(result));
        } catch (Throwable e) {
            UserFailures.unlessCrash(e);
            if (timedOut) {
                return late();
            }
            // A failed rollback alone proves nothing: a pool also closes a connection after some wrong statements.
            boolean lost = !rolledBack(tables.connection()) && hasState(e, CONNECTION_LOST.asMatchPredicate());
            return lost || hasState(e, REPEATABLE::contains) ? stalled(e) : new SqlSteps.Failed(e);
        }
        tables.connection().commit();
        return new SqlSteps.Committed(result);
    }

    private SqlSteps.Result late() {
        return new SqlSteps.Failed(new TimeoutException("the step did not finish within " + timeout));
    }

    private static boolean hasState(Throwable failure, Predicate<String> state) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> cause instanceof SQLException sql && state.test(String.valueOf(sql.getSQLState())));
    }

    private static SqlSteps.Stalled stalled(Throwable cause) {
        return new SqlSteps.Stalled(Names.shown(UserFailures.describe(cause), 300));
    }
}
