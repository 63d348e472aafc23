package io.muster.cdi.service;

import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;

/** Finds out whether the data source of a test has a supported database behind it. It is thread-safe. */
final class DatabaseProbe {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Database database;
    private CompletableFuture<String> dialect = CompletableFuture.completedFuture("");
    private boolean answered;

    DatabaseProbe(Database database) {
        this.database = database;
    }

    /** Completes a future with the name of the dialect, or with an empty string if the database does not answer. */
    static void readDialect(DataSource source, CompletableFuture<String> name) {
        try (Connection connection = source.getConnection()) {
            name.complete(Dialect.of(connection).name());
        } catch (SQLFeatureNotSupportedException e) {
            name.completeExceptionally(e);
        } catch (SQLException | RuntimeException e) {
            name.complete("");
        }
    }

    /** Returns whether the database has ever answered. A later outage therefore stalls SQL steps, as in production. */
    synchronized boolean hasAnswered() {
        DataSource source = database.source();
        answered |=
                dialect.state() == Future.State.SUCCESS && !dialect.resultNow().isEmpty();
        if (answered || source == null || !dialect.isDone()) {
            return answered;
        }
        CompletableFuture<String> next = new CompletableFuture<>();
        dialect = next;
        // Not a task of the host, because a pool may block for longer than the simulator allows.
        Thread.ofPlatform().daemon().name("muster-sql-probe").start(() -> readDialect(source, next));
        try {
            answered = !next.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).isEmpty();
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return answered;
    }
}
