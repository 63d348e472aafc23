package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.testing.process.Await;
import io.muster.testing.process.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("deep")
@Tag("external")
class PostgresStepsTest extends JdbcStepsTest {
    private static PostgresServer server;

    @Override
    DataSource newDatabase() throws SQLException {
        if (server == null) {
            server = PostgresServer.start();
        }
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setURL(server.jdbcUrl());
        database = source;
        execute("drop table if exists ledger, muster_fence, muster_effect");
        return source;
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void aNewLeaderWaitsForTheOpenTransactionOfTheOldOne() throws Exception {
        CompletableFuture<Boolean> booked = new CompletableFuture<>();
        FutureTask<SqlSteps.Result> old = new FutureTask<>(() -> steps.run(step(1, "a"), connection -> {
            book(connection);
            booked.complete(true);
            Await.until("the new leader waits", LONG, () -> rows("pg_locks where not granted") > 0);
            return ONE;
        }));
        Thread.startVirtualThread(old);
        booked.get(30, TimeUnit.SECONDS);
        assertEquals(new SqlSteps.Committed(ONE), node(database).run(step(2, "a"), JdbcStepsTest::book));
        assertEquals(new SqlSteps.Committed(ONE), old.get());
        assertEquals(1, rows("ledger"));
    }

    @Test
    void theDatabaseEndsTheTransactionOfAFrozenLeader() throws SQLException {
        steps.run(step(1, "tables"), connection -> ONE);
        try (Connection frozen = database.getConnection()) {
            frozen.setAutoCommit(false);
            EffectTables tables = new EffectTables(frozen);
            tables.limitIdleTime(Duration.ofMillis(500));
            tables.fence("test/shard");
            tables.claim("test/a", "test/shard", 0);
            book(frozen);
            assertEquals(new SqlSteps.Committed(ONE), node(database).run(step(2, "a"), JdbcStepsTest::book));
            assertThrows(SQLException.class, frozen::commit);
        }
        assertEquals(1, rows("ledger"));
    }

    @Test
    void aCrashOfTheDatabaseIsNoAttempt() {
        assertInstanceOf(SqlSteps.Stalled.class, steps.run(step(1, "a"), connection -> {
            book(connection);
            server.stop();
            return book(connection);
        }));
        assertInstanceOf(SqlSteps.Stalled.class, steps.run(step(1, "a"), JdbcStepsTest::book));
        server.restart();
        assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "a"), JdbcStepsTest::book));
        assertEquals(1, rows("ledger"));
    }

    @Test
    void aDeferredConstraintIsAFailure() throws SQLException {
        execute("alter table ledger add unique (id) deferrable initially deferred");
        steps.run(step(1, "a"), JdbcStepsTest::book);
        assertInstanceOf(SqlSteps.Failed.class, steps.run(step(1, "b"), JdbcStepsTest::book));
    }
}
