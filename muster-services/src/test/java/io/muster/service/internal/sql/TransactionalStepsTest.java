package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SQL steps in a transaction of the container, on H2. The suite of the runtimes repeats them with Hibernate. */
@Tag("slow")
class TransactionalStepsTest {
    private static final SqlSteps.Result COMMITTED = new SqlSteps.Committed(JdbcStepsTest.ONE);

    private final JdbcStepsTest ledger = new JdbcStepsTest();
    private final Database shared = new Database();
    private LocalTransactions container;
    private JdbcSteps steps;

    @BeforeEach
    void start() throws SQLException {
        ledger.createLedger();
        container = new LocalTransactions(ledger.database);
        shared.use(container);
        steps = ledger.node(container.enlisting(), shared);
        container.flush = () -> JdbcStepsTest.book(container.enlisting().getConnection());
    }

    private SqlSteps.Result run(Duration timeout, SqlSteps.Work work) {
        SqlSteps.Result result = steps.run(new SqlSteps.Step("shard", 1, "a", timeout, null, true, null), work);
        assertFalse(container.active());
        return result;
    }

    private SqlSteps.Result run() {
        return run(JdbcStepsTest.LONG, connection -> JdbcStepsTest.ONE);
    }

    private Throwable failure(SqlSteps.Result result) {
        assertEquals(List.of(0, 0), List.of(ledger.rows("ledger"), ledger.rows("muster_effect")));
        return assertInstanceOf(SqlSteps.Failed.class, result).cause();
    }

    @Test
    void theFlushCommitsOnceWithTheOutcomeAndAnEarlierLeaderIsFenced() {
        assertEquals(List.of(COMMITTED, COMMITTED), List.of(run(), run()));
        assertEquals(COMMITTED, ledger.steps.run(JdbcStepsTest.step(2, "a"), JdbcStepsTest::book));
        assertEquals(new SqlSteps.Fenced(), run());
        assertEquals(1, ledger.rows("ledger"));
    }

    @Test
    void aFailedFlushIsAFailureAndADeadlockIsAStall() {
        SQLException duplicate = new SQLException("duplicate", "23505");
        container.flush = () -> {
            throw duplicate;
        };
        assertEquals(duplicate, failure(run()));
        container.flush = () -> {
            throw new SQLException("deadlock", "40P01");
        };
        assertInstanceOf(SqlSteps.Stalled.class, run());
    }

    @Test
    void aCommitThatTheContainerReportsAsARollbackStillCounts() {
        container.answer = () -> {
            throw new IOException("no answer");
        };
        assertEquals(COMMITTED, run());
        assertEquals(1, ledger.rows("ledger"));
    }

    @Test
    void aCheckedExceptionAndAMarkForRollbackAreFailures() {
        assertInstanceOf(IOException.class, failure(run(JdbcStepsTest.LONG, connection -> {
            JdbcStepsTest.book(connection);
            throw new IOException();
        })));
        Throwable marked = failure(run(JdbcStepsTest.LONG, connection -> {
            container.rollbackOnly = true;
            return JdbcStepsTest.book(connection);
        }));
        assertTrue(marked.getMessage().contains("MUSTER-0877"), marked::toString);
    }

    @Test
    void theTimeoutOfTheStepCoversTheFlush() {
        container.flush = () -> true;
        assertEquals(COMMITTED, steps.run(JdbcStepsTest.step(1, "tables"), connection -> JdbcStepsTest.ONE));
        container.flush = () -> new CompletableFuture<Boolean>().get();
        SqlSteps.Result late = run(Duration.ofSeconds(1), JdbcStepsTest::book);
        assertInstanceOf(
                TimeoutException.class,
                assertInstanceOf(SqlSteps.Failed.class, late).cause());
        assertFalse(Thread.interrupted());
        assertEquals(0, ledger.rows("ledger"));
    }

    @Test
    void aDataSourceOutsideOfTheTransactionStallsTheStepBeforeItRuns() {
        for (boolean autoCommit : List.of(true, false)) {
            shared.use(JdbcStepsTest.proxy(DataSource.class, (source, get, none) -> {
                Connection connection = ledger.database.getConnection();
                connection.setAutoCommit(autoCommit);
                return connection;
            }));
            String reason = assertInstanceOf(SqlSteps.Stalled.class, run()).reason();
            assertTrue(reason.contains("MUSTER-0876"), reason);
            assertEquals(0, ledger.rows("ledger"));
        }
    }

    @Test
    void aFlushIsNotSentToAnotherSchemaThanTheStepHasSelected() throws SQLException {
        ledger.createTenant();
        Throwable refused = failure(run(JdbcStepsTest.LONG, connection -> {
            connection.setSchema("TENANT");
            return JdbcStepsTest.ONE;
        }));
        assertTrue(refused.getMessage().startsWith("MUSTER-0981"), refused::toString);
    }

    @Test
    void aFlushThatAlwaysLosesItsConnectionFailsAndOneThatCommitsAtLastDoesNot() {
        container.flush = () -> {
            throw new SQLException("lost", "08006");
        };
        for (int run = 0; run < 5; run++) {
            assertInstanceOf(SqlSteps.Stalled.class, run());
        }
        assertTrue(failure(run()).getMessage().startsWith("MUSTER-0980"));

        for (int run = 0; run < 4; run++) {
            assertInstanceOf(SqlSteps.Stalled.class, run());
        }
        container.answer = container.flush;
        container.flush = () -> true;
        assertInstanceOf(SqlSteps.Stalled.class, run());
        assertEquals(COMMITTED, run());
    }
}
