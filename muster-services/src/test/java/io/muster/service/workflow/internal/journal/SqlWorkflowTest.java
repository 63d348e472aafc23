package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.SimNodes;
import io.muster.testing.process.PostgresServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** Simulated nodes on a real PostgreSQL, with a fault at each call that an SQL step makes on its connection. */
@Tag("deep")
@Tag("external")
class SqlWorkflowTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final PGSimpleDataSource database = new PGSimpleDataSource();
    private int freezeAtCall = -1;
    private volatile String frozen;
    private volatile String cut = "";

    interface Books {
        void book(boolean fail) throws SQLException;
    }

    record Booking(Books books) implements WorkflowCode<Boolean, Void> {
        @Override
        public Void run(Boolean fail, WorkflowContext wf) throws SQLException {
            books.book(fail);
            return null;
        }
    }

    private void register(Services services) {
        WorkflowRegistry registry = services.workflowRegistry();
        ActivityContext activity = registry.activityContext();
        Books code = fail -> {
            try (var insert = activity.connection().prepareStatement("insert into ledger values (?)")) {
                insert.setString(1, activity.workflowKey());
                insert.execute();
            }
            if (fail) {
                throw new IllegalStateException("after the insert");
            }
        };
        Books books = registry.activities(
                Books.class, code, name -> ActivityOptions.DEFAULT.withSql(true).withTimeout(Duration.ofSeconds(1)));
        registry.register(Booking.class, WorkflowOptions.named("booking"), () -> new Booking(books));
        services.useDataSource(proxy(DataSource.class, (source, method, none) -> faulty(services.node())));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(SqlWorkflowTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Connection faulty(MusterNode node) throws SQLException {
        Connection real = database.getConnection();
        return proxy(Connection.class, (connection, method, arguments) -> {
            if (method.getName().matches("\\w+Statement|commit|rollback") && freezeAtCall >= 0 && freezeAtCall-- == 0) {
                frozen = node.id();
                Waits.doneUninterruptibly(node.host(), new CompletableFuture<>(), Duration.ofMillis(200));
            }
            if (method.getName().equals("commit") && !cut.isEmpty()) {
                if (cut.equals("after")) {
                    real.commit();
                }
                cut = "";
                real.close();
            }
            try {
                return method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private int count(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                var statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getInt(1);
        }
    }

    private void check(ServiceCluster cluster, String key, boolean fail) throws Exception {
        WorkflowExecution run = cluster.on(cluster.other()).workflows().execution("booking", key);
        assertEquals(
                fail ? WorkflowState.FAILED : WorkflowState.COMPLETED,
                run.await(LIMIT).state(),
                key);
        assertEquals(
                List.of(1), run.history().stream().map(HistoryEntry::attempts).toList(), key);
        assertEquals(fail ? 0 : 1, count("select count(*) from ledger where id = '" + key + "'"), key);
    }

    @Test
    void oneRowForEachCompletedStepAndNoneForAFailedOne() throws Exception {
        try (PostgresServer server = PostgresServer.start();
                ServiceCluster cluster =
                        new ServiceCluster(1, Map.of("muster.shards", "1"), this::register, Service.WORKFLOWS)) {
            database.setURL(server.jdbcUrl());
            try (Connection connection = database.getConnection();
                    var statement = connection.createStatement()) {
                statement.execute("create table ledger (id text)");
            }
            SimNodes sim = cluster.sim();
            sim.runFor(Duration.ofSeconds(4));
            List<CompletableFuture<String>> starts = IntStream.range(0, 50)
                    .mapToObj(i -> sim.ids().get(i % 3))
                    .map(node -> cluster.fork(
                            node,
                            () -> cluster.on(node)
                                    .workflows()
                                    .start(Booking.class, "same", false)
                                    .runId()))
                    .toList();
            assertEquals(1, starts.stream().map(sim::await).distinct().count());
            check(cluster, "same", false);

            for (String when : List.of("before", "after")) {
                cut = when;
                cluster.on("n1").workflows().start(Booking.class, when, false);
                check(cluster, when, false);
                assertEquals("", cut);
            }
            assertTrue(freezeAtEachCall(cluster, false) >= 6);
            assertTrue(freezeAtEachCall(cluster, true) >= 4);

            showsTheFence(cluster);
            server.stop();
            cluster.on("n1").workflows().start(Booking.class, "outage", false);
            String leader = sim.leader("muster-shard-0");
            sim.crash(leader);
            sim.runFor(Duration.ofSeconds(8));
            WorkflowInfo stalled = cluster.on(cluster.other())
                    .workflows()
                    .execution("booking", "outage")
                    .describe();
            assertTrue(stalled.waitingFor().startsWith("the database"), stalled::toString);
            server.restart();
            check(cluster, "outage", false);
        }
    }

    private void showsTheFence(ServiceCluster cluster) throws Exception {
        try (Connection other = database.getConnection();
                var statement = other.createStatement()) {
            statement.execute("update muster_fence set token = token * 2");
            var fenced = cluster.on("n1").workflows().start(Booking.class, "fenced", false);
            cluster.sim().runFor(Duration.ofSeconds(1));
            assertTrue(fenced.describe().waitingFor().contains("muster_fence has a higher token"));
            statement.execute("update muster_fence set token = 1");
            check(cluster, "fenced", false);

            statement.execute("update muster_fence set token = 1");
            other.setAutoCommit(false);
            statement.execute("select * from muster_fence for share");
            var held = cluster.on("n1").workflows().start(Booking.class, "held", false);
            cluster.sim().runFor(Duration.ofMillis(120));
            assertTrue(
                    held.describe().waitingFor().contains("a transaction of an earlier leader"),
                    held.describe()::toString);
            other.rollback();
            check(cluster, "held", false);
        }
    }

    /** Returns the number of calls at which a leader was frozen. */
    private int freezeAtEachCall(ServiceCluster cluster, boolean fail) throws Exception {
        SimNodes sim = cluster.sim();
        for (int call = 0; ; call++) {
            // A first step under this leader raises the fence, so that the calls below are always the same.
            cluster.on("n1").workflows().execute(Booking.class, "warm" + call + fail, false, LIMIT);
            String key = "frozen" + call + fail;
            frozen = null;
            freezeAtCall = call;
            cluster.on("n1").workflows().start(Booking.class, key, fail);
            sim.runFor(Duration.ofMillis(100));
            freezeAtCall = -1;
            if (frozen != null) {
                sim.pause(frozen, Duration.ofSeconds(6));
            }
            sim.runFor(Duration.ofSeconds(9));
            check(cluster, key, fail);
            if (frozen == null) {
                return call;
            }
        }
    }
}
