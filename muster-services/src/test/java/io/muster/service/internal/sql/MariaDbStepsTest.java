package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.muster.testing.process.Await;
import io.muster.testing.process.MariaDbServer;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mariadb.jdbc.MariaDbDataSource;

/** SQL steps on MariaDB, at its default isolation level, through a HikariCP pool of one connection. */
@Tag("deep")
@Tag("external")
class MariaDbStepsTest extends JdbcStepsTest {
    private static final String WAITING = "information_schema.processlist where info like 'update %'";

    static MariaDbServer server;
    private HikariDataSource pool;

    DataSource connect() throws SQLException {
        return new MariaDbDataSource(server.jdbcUrl());
    }

    @Override
    DataSource newDatabase() throws SQLException {
        if (server == null) {
            server = MariaDbServer.start();
        }
        database = connect();
        execute("drop table if exists ledger, muster_fence, muster_effect");
        return database;
    }

    @Override
    DataSource pooled() {
        pool = new HikariDataSource();
        pool.setDataSource(database);
        pool.setMaximumPoolSize(1);
        pool.setConnectionTimeout(2000);
        return pool;
    }

    @AfterEach
    void closePool() {
        if (pool != null) {
            pool.close();
        }
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    private static SqlSteps.Work statement(String sql) {
        return connection -> {
            Statements.execute(connection, sql);
            return ONE;
        };
    }

    @Test
    void aNewLeaderWaitsForTheOpenTransactionOfTheOldOneAndItsOwnStepsDoNot() throws Exception {
        CompletableFuture<Boolean> booked = new CompletableFuture<>();
        FutureTask<SqlSteps.Result> old = new FutureTask<>(() -> steps.run(step(1, "a"), connection -> {
            book(connection);
            booked.complete(true);
            Await.until("the new leader waits", LONG, () -> rows(WAITING) > 0);
            return ONE;
        }));
        Thread.startVirtualThread(old);
        booked.get(Timeouts.scale(30), TimeUnit.SECONDS);
        assertEquals(new SqlSteps.Committed(ONE), node(database).run(step(1, "b"), connection -> ONE));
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
            tables.limitTime(Duration.ofSeconds(2));
            tables.fence("test/shard");
            tables.claim("test/a", "test/shard", 0);
            book(frozen);
            SqlSteps.Result first = steps.run(step(2, "a"), JdbcStepsTest::book);
            assertTrue(first.toString().contains("an earlier leader holds"), first::toString);
            Await.until(
                    "the step commits",
                    LONG,
                    () -> steps.run(step(2, "a"), JdbcStepsTest::book).equals(new SqlSteps.Committed(ONE)));
            assertThrows(SQLException.class, frozen::commit);
        }
        assertEquals(1, rows("ledger"));
    }

    @Test
    void theSessionGetsItsOwnLimitsBack() throws SQLException {
        String limits = "select @@wait_timeout * 1000000 + @@innodb_lock_wait_timeout * 1000 + @@max_statement_time";
        try (Connection connection = pool.getConnection()) {
            Statements.execute(
                    connection, "set wait_timeout = 900, innodb_lock_wait_timeout = 7, max_statement_time = 99");
        }
        steps.run(step(1, "a"), connection -> {
            long seconds = LONG.toSeconds() + 2;
            assertEquals(seconds * 1_000_000 + 7_000 + seconds, Statements.number(connection, limits));
            return book(connection);
        });
        assertEquals(1, rows("ledger"));
        assertInstanceOf(SqlSteps.Failed.class, steps.run(step(2, "b"), statement("select absent from ledger")));
        try (Connection connection = pool.getConnection()) {
            assertEquals(900_007_099, Statements.number(connection, limits));
        }
    }

    @Test
    void aTimeoutEndsTheStatementOnTheServer() throws Exception {
        steps.run(step(1, "tables"), JdbcStepsTest::book);
        try (Connection other = database.getConnection()) {
            other.setAutoCommit(false);
            statement("update ledger set id = 2").run(other);
            SqlSteps.Result late = steps.run(
                    new SqlSteps.Step("shard", 1, "a", Duration.ofSeconds(1), null, false, null),
                    statement("update ledger set id = 3"));
            assertInstanceOf(
                    TimeoutException.class,
                    assertInstanceOf(SqlSteps.Failed.class, late).cause());
            Await.until("the statement ends", Timeouts.seconds(10), () -> rows(WAITING) == 0);
            assertEquals(new SqlSteps.Committed(ONE), steps.run(step(2, "b"), statement("select 1")));
        }
    }

    @Test
    void aCrashOfTheDatabaseIsNoAttempt() {
        assertInstanceOf(SqlSteps.Stalled.class, steps.run(step(1, "a"), connection -> {
            book(connection);
            server.stop();
            return book(connection);
        }));
        server.restart();
        Await.until("the step commits", LONG, () -> {
            SqlSteps.Result result = steps.run(step(1, "a"), JdbcStepsTest::book);
            assertFalse(result instanceof SqlSteps.Failed, result::toString);
            return result.equals(new SqlSteps.Committed(ONE));
        });
        assertEquals(1, rows("ledger"));
    }

    @Test
    void aStepCommitsOnceInATransactionOfTheContainer() {
        LocalTransactions container = new LocalTransactions(database);
        Database shared = new Database();
        shared.use(container);
        JdbcSteps node = node(container.enlisting(), shared);
        container.answer = () -> {
            throw new IOException("no answer");
        };
        SqlSteps.Step step = new SqlSteps.Step("shard", 1, "a", LONG, null, true, null);
        assertEquals(new SqlSteps.Committed(ONE), node.run(step, JdbcStepsTest::book));
        assertEquals(new SqlSteps.Committed(ONE), node.run(step, JdbcStepsTest::book));
        assertEquals(1, rows("ledger"));
    }

    @Override
    List<String> selectionsOfTenant() {
        return List.of("use tenant");
    }

    @Test
    void aWriteConflictUnderSnapshotIsolationIsRepeated() throws SQLException {
        execute("insert into ledger values (1)");
        try (Connection connection = pool.getConnection()) {
            Statements.execute(connection, "set innodb_snapshot_isolation = on");
        }
        SqlSteps.Result result = steps.run(step(1, "a"), connection -> {
            Statements.number(connection, "select id from ledger");
            execute("update ledger set id = 2");
            return statement("update ledger set id = id + 10").run(connection);
        });
        String reason = assertInstanceOf(SqlSteps.Stalled.class, result).reason();
        assertTrue(reason.contains("Record has changed"), reason);
        assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "a"), statement("update ledger set id = id + 10")));
        assertEquals(1, rows("ledger where id = 12"));
    }

    @Test
    void aStatementThatPassesTheServersLimitIsAFailureAlsoInAFlush() {
        SqlSteps.Work slow = statement("set statement max_statement_time = 0.05 for select count(*) from"
                + " seq_1_to_9999999999 where seq % 7 = 9");
        assertEquals(1, failureOfRepeated(slow).getValue());

        LocalTransactions container = new LocalTransactions(database);
        Database shared = new Database();
        shared.use(container);
        container.flush = () -> slow.run(container.enlisting().getConnection());
        SqlSteps.Result result = node(container.enlisting(), shared)
                .run(new SqlSteps.Step("shard", 1, "a", LONG, null, true, null), JdbcStepsTest::book);
        assertInstanceOf(SqlSteps.Failed.class, result);
    }
}
