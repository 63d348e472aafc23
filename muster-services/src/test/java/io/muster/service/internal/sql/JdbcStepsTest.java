package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.apply.NodeClock;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.spi.SystemTasks;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The behaviour of SQL steps that H2 can show. {@link PostgresStepsTest} repeats it, and adds the locks. */
@Tag("slow")
class JdbcStepsTest {
    static final Duration LONG = Timeouts.seconds(30);
    static final Bytes ONE = Bytes.of(new byte[] {1});

    final List<Thread> threads = new CopyOnWriteArrayList<>();
    volatile boolean ignoresOffset;
    volatile Duration clockOffset = Duration.ZERO;
    DataSource database;
    JdbcSteps steps;
    private Host host;

    DataSource newDatabase() throws SQLException {
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        return h2;
    }

    /** Returns the source that the steps under test use. */
    DataSource pooled() throws SQLException {
        return database;
    }

    @BeforeEach
    void createLedger() throws SQLException {
        database = newDatabase();
        steps = node(pooled());
        execute("create table ledger (id int)");
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    int rows(String table) {
        try (Connection connection = database.getConnection();
                ResultSet count = connection.createStatement().executeQuery("select count(*) from " + table)) {
            count.next();
            return count.getInt(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns an object of which the steps call only one method. */
    private static <T> T fake(Class<T> type, Supplier<Object> result) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> result.get()));
    }

    JdbcSteps node(DataSource source) {
        return node(source, new Database());
    }

    JdbcSteps node(DataSource source, Database shared) {
        JdbcSteps made = new JdbcSteps("test", shared);
        shared.use(source);
        host = new Host() {
            @Override
            public SystemTasks system() {
                SystemTasks tasks = Host.super.system();
                NodeClock corrected =
                        fake(NodeClock.class, () -> ignoresOffset ? System.currentTimeMillis() : clock().millis());
                NodeInternals internals = fake(NodeInternals.class, () -> corrected);
                return (SystemTasks) Proxy.newProxyInstance(
                        JdbcStepsTest.class.getClassLoader(),
                        new Class<?>[] {SystemTasks.class, NodeInternals.Carrier.class},
                        (_, method, arguments) ->
                                method.getName().equals("internals") ? internals : method.invoke(tasks, arguments));
            }

            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public InstantSource clock() {
                return InstantSource.offset(InstantSource.system(), clockOffset);
            }

            @Override
            public Thread start(String name, Runnable task) {
                Thread thread = Thread.startVirtualThread(task);
                threads.add(thread);
                return thread;
            }

            @Override
            public void sleep(Duration duration) {
                throw new UnsupportedOperationException();
            }

            @Override
            public <T> T await(CompletableFuture<T> future, Duration limit)
                    throws InterruptedException, ExecutionException, TimeoutException {
                return future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            }
        };
        made.start(host);
        return made;
    }

    void awaitBackgroundWork() throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
    }

    static SqlSteps.Step step(long token, String key) {
        return new SqlSteps.Step("shard", token, key, LONG, null, false, null);
    }

    static Bytes book(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("insert into ledger values (1)");
        }
        return ONE;
    }

    @Test
    void aLaterLeaderFindsTheResultAndFencesTheEarlierOne() {
        assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "a"), JdbcStepsTest::book));
        assertEquals(new SqlSteps.Committed(ONE), node(database).run(step(2, "a"), JdbcStepsTest::book));
        assertEquals(new SqlSteps.Fenced(), steps.run(step(1, "b"), JdbcStepsTest::book));
        assertEquals(1, rows("ledger"));
    }

    @Test
    void keysThatDifferInCaseAccentsOrTrailingSpacesAreDifferentSteps() {
        String longest = "\u20ac".repeat(3 * 255);
        List<String> keys = List.of("a", "A", "a ", "\u00e1", "\ud83d\ude00", "\ud83d\ude01", longest + 1, longest + 2);
        for (int round = 0; round < 2; round++) {
            keys.forEach(
                    key -> assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, key), JdbcStepsTest::book)));
        }
        assertEquals(keys.size(), rows("ledger"));
    }

    @Test
    void withoutCreationAStepWaitsForTheShippedDdl() throws Exception {
        Map<String, String> keys = Map.of("muster.sql.create-tables", "false", "muster.data.dir", "unused");
        JdbcSteps node = node(
                database,
                new Database(MusterConfig.read(keys::get, keys.keySet()).orThrow()));
        for (String table : List.of("muster_fence", "muster_effect")) {
            String reason = assertInstanceOf(SqlSteps.Stalled.class, node.run(step(1, "a"), JdbcStepsTest::book))
                    .reason();
            assertTrue(reason.contains("MUSTER-0875 the table " + table), reason);
            try (InputStream ddl = getClass().getResourceAsStream(reason.replaceAll(".* run (\\S+) .*", "/$1"))) {
                execute(new String(ddl.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertEquals(new SqlSteps.Committed(ONE), node.run(step(1, "a"), JdbcStepsTest::book));
    }

    @Test
    void workThatGoesOnAfterARollbackOfTheDatabaseDoesNotCommit() {
        assertInstanceOf(SqlSteps.Stalled.class, steps.run(step(1, "a"), connection -> {
            connection.unwrap(Connection.class).rollback();
            return book(connection);
        }));
        assertEquals(0, rows("ledger"));
    }

    @Test
    void aFailureLeavesNothingAndTheMethodCannotCommit() {
        AtomicReference<Connection> kept = new AtomicReference<>();
        SqlSteps.Result result = steps.run(step(1, "a"), connection -> {
            kept.set(connection);
            book(connection);
            connection.close();
            connection.commit();
            return ONE;
        });
        assertTrue(assertInstanceOf(SqlSteps.Failed.class, result)
                .cause()
                .getMessage()
                .contains("commit is not allowed"));
        assertThrows(SQLException.class, () -> book(kept.get()));
        assertEquals(List.of(0, 0), List.of(rows("ledger"), rows("muster_effect")));
    }

    @Test
    void aSerializationFailureIsNoAttemptAndATimeoutIsOne() {
        assertInstanceOf(SqlSteps.Stalled.class, steps.run(step(1, "a"), connection -> {
            throw new IllegalStateException(new SQLException("conflict", "40001"));
        }));
        SqlSteps.Result late =
                steps.run(new SqlSteps.Step("shard", 1, "a", Duration.ofSeconds(1), null, false, null), connection -> {
                    book(connection);
                    return new CompletableFuture<Bytes>().get();
                });
        assertInstanceOf(
                TimeoutException.class,
                assertInstanceOf(SqlSteps.Failed.class, late).cause());
        assertFalse(Thread.interrupted());
        assertEquals(0, rows("ledger"));
    }

    @Test
    void theErrorOfTheWorkDecidesWhetherAClosedConnectionWasLost() {
        for (String state : List.of("0A000", "08003", "08006")) {
            SqlSteps.Result result = steps.run(step(1, "a"), connection -> {
                connection.unwrap(Connection.class).close();
                throw new SQLException("the error of the work", state);
            });
            assertEquals(state.equals("08006"), result instanceof SqlSteps.Stalled, state);
            assertTrue(result.toString().contains("the error of the work"), result::toString);
        }
    }

    @Test
    void aLostAnswerToTheCommitRepeatsNoSql() {
        DataSource lossy = proxy(DataSource.class, (source, get, none) -> {
            Connection real = database.getConnection();
            return proxy(Connection.class, (connection, method, arguments) -> {
                Object result = method.invoke(real, arguments);
                if (method.getName().equals("commit") && rows("ledger") > 0) {
                    throw new SQLException("connection reset", "08006");
                }
                return result;
            });
        });
        steps.run(step(1, "tables"), connection -> ONE);
        assertInstanceOf(SqlSteps.Stalled.class, node(lossy).run(step(1, "a"), JdbcStepsTest::book));
        assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "a"), JdbcStepsTest::book));
        assertEquals(1, rows("ledger"));
    }

    /** Runs a step until it no longer stalls, and returns its failure and the number of runs of its work. */
    Map.Entry<Throwable, Integer> failureOfRepeated(SqlSteps.Work work) {
        AtomicInteger runs = new AtomicInteger();
        SqlSteps.Result result = new SqlSteps.Stalled("");
        for (int i = 0; i < 50 && result instanceof SqlSteps.Stalled; i++) {
            result = steps.run(step(1, "a"), connection -> {
                runs.incrementAndGet();
                return work.run(connection);
            });
        }
        return Map.entry(assertInstanceOf(SqlSteps.Failed.class, result).cause(), runs.get());
    }

    @Test
    void aStepThatAlwaysConflictsFailsAndItsNextAttemptRunsAgain() {
        SQLException conflict = new SQLException("conflict", "40001");
        Map.Entry<Throwable, Integer> failure = failureOfRepeated(connection -> {
            throw conflict;
        });
        assertEquals(List.of(conflict, 20), List.of(failure.getKey().getCause(), failure.getValue()));
        assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "a"), JdbcStepsTest::book));
    }

    /** Returns the statements that select the schema {@code tenant}. */
    List<String> selectionsOfTenant() {
        return List.of("set schema tenant");
    }

    /** Creates the schema {@code tenant}, with a ledger and with a table of outcomes that must stay empty. */
    void createTenant() throws SQLException {
        execute("create schema if not exists tenant");
        execute("drop table if exists tenant.ledger, tenant.muster_effect");
        execute("create table tenant.ledger (id int)");
        execute("create table tenant.muster_effect (step varchar(99), result varchar(99))");
    }

    @Test
    void aStepMaySelectAnotherSchemaWhichTheNextStepDoesNotInherit() throws SQLException {
        createTenant();
        for (String selection : selectionsOfTenant()) {
            SqlSteps.Work forTenant = connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(selection);
                }
                return book(connection);
            };
            assertInstanceOf(SqlSteps.Failed.class, steps.run(step(1, selection), connection -> {
                forTenant.run(connection);
                throw new IllegalStateException();
            }));
            assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, selection), forTenant));
            assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, selection), forTenant));
            assertEquals(new SqlSteps.Committed(ONE), steps.run(step(1, "after " + selection), JdbcStepsTest::book));
        }
        int each = selectionsOfTenant().size();
        assertEquals(
                List.of(each, each, 0), List.of(rows("tenant.ledger"), rows("ledger"), rows("tenant.muster_effect")));
    }

    private static SqlSteps.Step stepOf(String key, String run, int slot, long recovery, long since) {
        StepOwner owner = new StepOwner(StepOwner.EXECUTION, "order", key, run);
        SqlOperation operation = new SqlOperation(1, 2, 3, recovery, SqlOperation.Mode.CHECKED, owner);
        SqlSteps.Rewind rewind = new SqlSteps.Rewind("shard", recovery + 1, recovery, since);
        return new SqlSteps.Step("shard", rewind.token(), "w/" + run + ":" + slot, LONG, operation, false, rewind);
    }

    /** Repeats a step while the comparison is under way. */
    private static SqlSteps.Result outcome(JdbcSteps node, SqlSteps.Step step) {
        AtomicReference<SqlSteps.Result> result = new AtomicReference<>();
        Await.until("an outcome", LONG, () -> {
            result.set(node.run(step, JdbcStepsTest::book));
            return !(result.get() instanceof SqlSteps.Stalled);
        });
        return result.get();
    }

    @Test
    void afterARecoveryOnlyAnotherRunOfAListedExecutionIsRefusedUntilItIsDismissed() {
        SqlSteps.Result committed = new SqlSteps.Committed(ONE);
        String lost = "lost \ud83d\ude00";
        outcome(steps, stepOf("before", "r1", 0, 0, 0));
        long backup = System.currentTimeMillis();
        clockOffset = Duration.ofMinutes(1);
        outcome(steps, stepOf("open", "r2", 0, 0, 0));
        outcome(steps, stepOf(lost, "r3", 0, 0, 0));
        outcome(steps, stepOf("twice", "r4", 0, 0, 0));
        outcome(steps, stepOf("twice", "r5", 0, 0, 0));
        outcome(steps, step(1, "unnamed"));
        long recovery = backup / 1000 + 3600;

        assertEquals(committed, outcome(steps, stepOf("before", "r6", 0, recovery, backup)));
        assertEquals(committed, outcome(steps, stepOf("open", "r2", 0, recovery, backup)));
        assertEquals(committed, outcome(steps, stepOf("open", "r2", 1, recovery, backup)));
        assertInstanceOf(SqlSteps.Parked.class, outcome(steps, stepOf("twice", "r4", 1, recovery, backup)));
        SqlSteps.Step again = stepOf(lost, "r7", 0, recovery, backup);
        assertInstanceOf(SqlSteps.Parked.class, outcome(steps, again));
        assertEquals(8, rows("ledger"));

        AheadList list = new AheadList(database, "test", host);
        List<AheadList.Entry> entries = new ArrayList<>(list.page("", 3));
        entries.addAll(list.page(entries.getLast().id(), 3));
        assertEquals(
                List.of(lost, "open", "test/unnamed", "twice"),
                entries.stream().map(entry -> entry.owner().key()).sorted().toList());
        assertTrue(list.dismiss(again.operation().owner().id()));
        assertEquals(committed, outcome(node(database), again));
        assertTrue(list.dismiss(AheadList.ALL));
        assertEquals(List.of(), list.page("", 3));
    }

    @Test
    void aBackupFromBeforeTheUpgradeHasLostEveryStepThatNamesItsOwner() {
        outcome(steps, step(1, "before the upgrade"));
        outcome(steps, stepOf("lost", "r1", 0, 0, 0));
        long recovery = System.currentTimeMillis() / 1000 + 60;

        assertInstanceOf(SqlSteps.Parked.class, outcome(steps, stepOf("lost", "r2", 0, recovery, 0)));
        assertEquals(List.of(2, 1), List.of(rows("ledger"), rows("muster_effect where shard = 'test/ahead'")));
    }

    @Test
    void aRecoveryThatCannotBeComparedIsAnnounced() {
        steps.run(step(1, "a"), JdbcStepsTest::book);
        Database shared = new Database();
        shared.use(database);
        JdbcSteps renamed = new JdbcSteps("renamed", shared);
        renamed.start(host);
        long recovery = System.currentTimeMillis() / 1000 + 60;
        List<String> codes = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(Driver.LOG.getName());
        log.setFilter(line -> !line.getMessage().startsWith("MUSTER-098")
                || codes.add(line.getMessage().substring(0, 11)));
        try {
            Await.until("it ends", LONG, () -> steps.compare(new SqlSteps.Rewind("shard", 2, recovery, 0)));
            assertEquals(List.of("MUSTER-0984"), codes);
            Await.until("it ends", LONG, () -> renamed.compare(new SqlSteps.Rewind("shard", 2, recovery, 1)));
            assertEquals(List.of("MUSTER-0984", "MUSTER-0986"), codes);
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    void theComparisonPassesSeveralPagesOfRowsOfOneMillisecond() throws Exception {
        steps.run(step(1, "a"), JdbcStepsTest::book);
        execute(IntStream.rangeClosed(1, 1100)
                .mapToObj(n -> "('test/e/" + n + "', 'test/shard', 5)")
                .collect(Collectors.joining(", ", "insert into muster_effect (step, shard, created) values ", "")));
        Await.until("the list is complete", LONG, () -> steps.compare(new SqlSteps.Rewind("shard", 2, 1, 4)));
        assertEquals(1100, rows("muster_effect where shard = 'test/ahead'"));
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(JdbcStepsTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void theSweepPassesSeveralPagesOfRowsOfOneMillisecond() throws Exception {
        steps.run(step(1, "e/young"), JdbcStepsTest::book);
        execute(IntStream.rangeClosed(1, 1500)
                .mapToObj(n -> "('test/e/" + n + "', 'test/shard', 5)")
                .collect(Collectors.joining(", ", "insert into muster_effect (step, shard, created) values ", "")));
        steps.sweep("shard", "e/", key -> !key.endsWith("99"));
        awaitBackgroundWork();
        assertEquals(1501 - 15, rows("muster_effect"));
    }

    @Test
    void theSweepDeletesOnlyOldRowsThatAreNotOpen() throws InterruptedException {
        List.of("e/done", "e/open", "w/other").forEach(key -> steps.run(step(1, key), JdbcStepsTest::book));
        clockOffset = Duration.ofDays(8);
        steps.run(step(1, "e/young"), JdbcStepsTest::book);
        steps.sweep("shard", "e/", "e/open"::equals);
        awaitBackgroundWork();
        assertEquals(List.of(3, 0), List.of(rows("muster_effect"), rows("muster_effect where step = 'test/e/done'")));
    }

    @Test
    void theSweepFollowsTheCorrectedClock() throws InterruptedException {
        steps.run(step(1, "e/done"), JdbcStepsTest::book);
        ignoresOffset = true;
        clockOffset = Duration.ofDays(8);
        steps.sweep("shard", "e/", key -> false);
        awaitBackgroundWork();
        assertEquals(1, rows("muster_effect"));
    }
}
