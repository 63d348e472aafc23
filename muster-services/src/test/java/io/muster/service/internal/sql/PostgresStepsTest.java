package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Await;
import io.muster.testing.process.PostgresServer;
import io.muster.testing.scale.Timeouts;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** SQL steps on PostgreSQL without a pool. Subclasses repeat them with pools. */
@Tag("deep")
@Tag("external")
class PostgresStepsTest extends JdbcStepsTest {
    private static final String WAITING = "pg_stat_activity where wait_event_type = 'Lock'";
    private static final String INDEX = "pg_index where indisvalid and indexrelid = to_regclass('muster_effect_sweep')";

    static PostgresServer server;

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
            server = null;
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
        booked.get(Timeouts.scale(30), TimeUnit.SECONDS);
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
            tables.limitTime(Duration.ofMillis(500));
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
        // A pool may first hand out connections from before the crash.
        Await.until("the step commits", LONG, () -> {
            SqlSteps.Result result = steps.run(step(1, "a"), JdbcStepsTest::book);
            assertFalse(result instanceof SqlSteps.Failed, result::toString);
            return result.equals(new SqlSteps.Committed(ONE));
        });
        assertEquals(1, rows("ledger"));
    }

    private static SqlSteps.Work statement(String sql) {
        return connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
            return ONE;
        };
    }

    @Test
    void aTimeoutEndsTheStatementOnTheServerAndCostsThePoolNoConnection() throws Exception {
        steps.run(step(1, "tables"), JdbcStepsTest::book);
        SqlSteps.Step brief = new SqlSteps.Step("shard", 1, "a", Duration.ofMillis(700), null, false, null);
        try (Connection other = database.getConnection()) {
            other.setAutoCommit(false);
            statement("update ledger set id = 2").run(other);
            // An interrupt closes the socket of a virtual thread, but not that of a platform thread.
            for (Thread.Builder kind : List.of(Thread.ofVirtual(), Thread.ofPlatform(), Thread.ofVirtual())) {
                FutureTask<SqlSteps.Result> late =
                        new FutureTask<>(() -> steps.run(brief, statement("update ledger set id = 3")));
                kind.start(late);
                assertInstanceOf(
                        TimeoutException.class,
                        assertInstanceOf(SqlSteps.Failed.class, late.get()).cause());
                Await.until("the statement ends", Timeouts.seconds(5), () -> rows(WAITING) == 0);
            }
            assertEquals(new SqlSteps.Committed(ONE), steps.run(step(2, "b"), statement("select 1")));
        }
    }

    @Test
    void anInterruptedStepEndsItsStatementLongBeforeItsTimeout() throws Exception {
        steps.run(step(1, "tables"), JdbcStepsTest::book);
        try (Connection other = database.getConnection()) {
            other.setAutoCommit(false);
            statement("update ledger set id = 2").run(other);
            Thread former = Thread.startVirtualThread(() -> steps.run(step(1, "a"), statement("delete from ledger")));
            Await.until("the statement waits", LONG, () -> rows(WAITING) == 1);
            former.interrupt();
            former.join();
            assertEquals(new SqlSteps.Committed(ONE), steps.run(step(2, "b"), statement("select 1")));
        }
    }

    @Test
    void theServerLimitsStatementsAndKeepsAShorterLimitOfTheApplication() throws SQLException {
        for (List<String> limits : List.of(List.of("0", "31s"), List.of("1h", "31s"), List.of("2s", "2s"))) {
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("set statement_timeout = '" + limits.getFirst() + "'");
                connection.setAutoCommit(false);
                new EffectTables(connection).limitTime(Duration.ofSeconds(30));
                ResultSet shown = statement.executeQuery("show statement_timeout");
                shown.next();
                assertEquals(limits.getLast(), shown.getString(1));
            }
        }
    }

    @Test
    void aWrongStatementIsAFailureWithItsOwnError() {
        SqlSteps.Result result = steps.run(step(1, "a"), statement("select sum(id) from ledger for update"));
        Throwable cause = assertInstanceOf(SqlSteps.Failed.class, result).cause();
        assertEquals("0A000", assertInstanceOf(SQLException.class, cause).getSQLState());
        assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "a"), JdbcStepsTest::book));
    }

    @Test
    void aWrongStatementIsAFailureEvenIfTheWorkHidesItsError() {
        assertInstanceOf(SqlSteps.Failed.class, steps.run(step(1, "a"), connection -> {
            try {
                return statement("select sum(id) from ledger for update").run(connection);
            } catch (SQLException e) {
                return book(connection);
            }
        }));
    }

    @Test
    void aSessionThatTheServerEndsIsAStallThatShowsTheReason() {
        SqlSteps.Result result = steps.run(step(1, "a"), statement("select pg_terminate_backend(pg_backend_pid())"));
        String reason = assertInstanceOf(SqlSteps.Stalled.class, result).reason();
        assertTrue(reason.contains("administrator command"), reason);
    }

    @Test
    void twoNodesAddTheIndexToAnExistingTableWhileAStepIsOpen() throws Exception {
        JdbcSteps second = node(database);
        steps.run(step(1, "a"), JdbcStepsTest::book);
        second.run(step(1, "b"), JdbcStepsTest::book);
        assertEquals(1, rows(INDEX));
        execute("drop index muster_effect_sweep");
        // This fails and leaves an invalid index, as an interrupted build does.
        assertThrows(
                SQLException.class,
                () -> execute("create unique index concurrently muster_effect_sweep on muster_effect (shard)"));
        try (Connection open = database.getConnection()) {
            open.setAutoCommit(false);
            new EffectTables(open).claim("test/open", "test/shard", 0);
            steps.sweep("shard", "e/", key -> true);
            second.sweep("shard", "e/", key -> true);
            Await.until("the build waits", LONG, () -> rows(WAITING) == 1);
            assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "c"), JdbcStepsTest::book));
        }
        awaitBackgroundWork();
        assertEquals(List.of(1, 0), List.of(rows(INDEX), rows("pg_locks where locktype = 'advisory'")));
    }

    @Test
    void aUserWhoMayNotCreateTheIndexStillRunsStepsAndSweeps() throws Exception {
        steps.run(step(1, "e/old"), JdbcStepsTest::book);
        execute("drop index muster_effect_sweep; create role clerk login;"
                + " grant select, insert, update, delete on ledger, muster_fence, muster_effect to clerk");
        PGSimpleDataSource restricted = new PGSimpleDataSource();
        restricted.setURL(server.jdbcUrl().replace("user=postgres", "user=clerk"));
        JdbcSteps clerk = node(restricted);
        clockOffset = Duration.ofDays(8);
        assertEquals(new SqlSteps.Committed(ONE), clerk.run(step(1, "e/new"), JdbcStepsTest::book));
        clerk.sweep("shard", "e/", key -> false);
        awaitBackgroundWork();
        assertEquals(List.of(0, 1), List.of(rows(INDEX), rows("muster_effect")));
    }

    @Test
    void aDeferredConstraintIsAFailure() throws SQLException {
        execute("alter table ledger add unique (id) deferrable initially deferred");
        steps.run(step(1, "a"), JdbcStepsTest::book);
        assertInstanceOf(SqlSteps.Failed.class, steps.run(step(1, "b"), JdbcStepsTest::book));
    }

    @Override
    List<String> selectionsOfTenant() {
        return List.of("set local search_path to tenant", "set search_path to tenant");
    }

    @Test
    void theFlushOfAContainerGoesToTheSchemaThatTheStepHasSelected() throws SQLException {
        createTenant();
        LocalTransactions container = new LocalTransactions(database);
        Database shared = new Database();
        shared.use(container);
        container.flush = () -> book(container.enlisting().getConnection());
        container.answer = () -> statement("insert into ledger values (2); commit")
                .run(container.enlisting().getConnection());
        SqlSteps.Result result = node(container.enlisting(), shared)
                .run(
                        new SqlSteps.Step("shard", 1, "a", LONG, null, true, null),
                        statement("set search_path to tenant"));
        assertEquals(new SqlSteps.Committed(ONE), result);
        assertEquals(List.of(1, 1), List.of(rows("tenant.ledger"), rows("ledger")));
    }

    @Test
    void aStepThatAlwaysLosesItsConnectionFails() {
        Map.Entry<Throwable, Integer> failure =
                failureOfRepeated(statement("select pg_terminate_backend(pg_backend_pid())"));
        assertTrue(failure.getKey().getMessage().startsWith("MUSTER-0980"), failure::toString);
        assertEquals(5, failure.getValue());
    }

    /** Servers before version 17 lack the setting, so they get its error from the step itself. */
    @Test
    void aTransactionTimeoutIsAFailure() {
        boolean real = rows("pg_settings where name = 'transaction_timeout'") == 1;
        Map.Entry<Throwable, Integer> failure = failureOfRepeated(connection -> {
            if (real) {
                return statement("set local transaction_timeout = 100; select pg_sleep(20)")
                        .run(connection);
            }
            connection.unwrap(Connection.class).close();
            throw new SQLException("terminating connection due to transaction timeout", "25P04");
        });
        assertEquals(
                "25P04", assertInstanceOf(SQLException.class, failure.getKey()).getSQLState());
        assertEquals(1, failure.getValue());
    }

    /** A pooler may run each statement outside of a transaction in another session, as this data source does. */
    @Test
    void theBuildOfTheIndexLeavesNothingInAnySession() throws Exception {
        steps.run(step(1, "a"), JdbcStepsTest::book);
        execute("drop index muster_effect_sweep");
        try (Connection first = database.getConnection();
                Connection second = database.getConnection()) {
            AtomicInteger turn = new AtomicInteger();
            new SweepIndex(proxy(Connection.class, (pooled, method, arguments) -> {
                        boolean statement = method.getName().endsWith("Statement");
                        return statement
                                ? method.invoke(turn.incrementAndGet() % 4 < 2 ? first : second, arguments)
                                : method.getName().equals("isClosed");
                    }))
                    .build();
            assertEquals(List.of(1, 0), List.of(rows(INDEX), rows("pg_locks where locktype = 'advisory'")));
            for (Connection session : List.of(first, second)) {
                assertEquals("0", Statements.text(session, "show lock_timeout"));
            }
        }
        assertEquals(1, rows("muster_fence"));
    }
}
