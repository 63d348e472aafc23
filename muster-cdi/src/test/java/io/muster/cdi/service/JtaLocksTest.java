package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.ClusterSingleton;
import io.muster.service.lock.ClusterLock;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import io.muster.service.schedule.ScheduledRun;
import io.muster.service.schedule.SingletonContext;
import io.muster.service.schedule.SingletonTask;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import io.muster.testing.process.PostgresServer;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.XAConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.xa.PGXADataSource;

/** Locks, schedules and singletons inside the transactions of Narayana. */
@Tag("slow")
@MusterTest(beans = {Narayana.class, JtaLocksTest.Required.class, JtaLocksTest.Teller.class, JtaLocksTest.Chores.class})
class JtaLocksTest {
    private static final TransactionManager MANAGER = Narayana.MANAGER;
    private static final Set<String> COMMITS = ConcurrentHashMap.newKeySet();

    /** Has the priority that Jakarta Transactions prescribes. */
    @Interceptor
    @Transactional
    @Priority(Interceptor.Priority.PLATFORM_BEFORE + 200)
    static class Required {
        @Inject
        Host host;

        @AroundInvoke
        Object around(InvocationContext call) throws Exception {
            MANAGER.begin();
            try {
                Object result = call.proceed();
                // Lets the other simulated callers run, as a flush over a network would.
                host.sleep(Duration.ofMillis(50));
                if (result instanceof Flush flush) {
                    flush.run();
                }
                MANAGER.commit();
                if (call.getParameters()[0] instanceof SingletonContext task) {
                    COMMITS.add(call.getMethod().getName() + (task.cancelled() ? " after its hold" : ""));
                }
                return result;
            } finally {
                if (MANAGER.getTransaction() != null) {
                    MANAGER.rollback();
                }
            }
        }
    }

    /** SQL that waits for the commit, as that of a persistence context does. */
    interface Flush {
        void run() throws SQLException;
    }

    @ApplicationScoped
    static class Teller {
        @Inject
        Locks locks;

        @Transactional
        Flush deposit(XAConnection database) throws Exception {
            Connection connection = database.getConnection();
            MANAGER.getTransaction().enlistResource(database.getXAResource());
            try (Held held = locks.lock("account").acquire(Duration.ofSeconds(20))) {
                String update = "update account set balance = " + (balance(connection) + 1) + ", token = "
                        + held.token() + " where token <= " + held.token();
                return () -> execute(connection, update);
            }
        }
    }

    @ApplicationScoped
    @ClusterSingleton
    @Transactional
    static class Chores implements SingletonTask {
        @Override
        public void run(SingletonContext context) {}

        @ClusterScheduled(every = "1s")
        void sweep(ScheduledRun run) {}
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int balance(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select balance from account")) {
            assertTrue(rows.next());
            return rows.getInt(1);
        }
    }

    private static CompletableFuture<Boolean> depositFifty(Host host, Teller teller, PGXADataSource source) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        host.start("caller", () -> {
            try {
                done.complete(depositFifty(teller, source));
            } catch (Exception e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }

    private static boolean depositFifty(Teller teller, PGXADataSource source) throws Exception {
        XAConnection database = source.getXAConnection();
        try {
            for (int i = 0; i < 50; i++) {
                teller.deposit(database);
            }
            return true;
        } finally {
            database.close();
        }
    }

    @Test
    @Tag("deep")
    @Tag("external")
    void noDepositIsLostOnPostgres(Sim sim) throws Exception {
        try (PostgresServer server = PostgresServer.start()) {
            PGXADataSource source = new PGXADataSource();
            source.setUrl(server.jdbcUrl());
            try (Connection connection = source.getConnection()) {
                execute(connection, "create table account as select 0 as balance, 0::bigint as token");

                List<CompletableFuture<Boolean>> callers = Stream.of("n1", "n1", "n2", "n3")
                        .map(node -> depositFifty(sim.bean(node, Host.class), sim.bean(node, Teller.class), source))
                        .toList();
                callers.forEach(sim::await);

                assertEquals(200, balance(connection));
            }
        }
    }

    @Test
    void aHoldLastsUntilTheRollback(Sim sim) throws Exception {
        Locks locks = sim.bean("n1", Locks.class);
        MANAGER.begin();
        try {
            Held held = locks.lock("a").tryAcquire().orElseThrow();
            MANAGER.setRollbackOnly();
            held.close();
            locks.lock("a").tryAcquire().orElseThrow().close();
            assertEquals(held.token(), locks.holder("a").orElseThrow().token());
        } finally {
            MANAGER.rollback();
        }
        assertEquals(List.of(), locks.list("", 10));
    }

    @Test
    void aTransactionThatTakesNoListenerLeavesNothingHeld(Sim sim) throws Exception {
        Locks locks = sim.bean("n1", Locks.class);
        MANAGER.begin();
        try {
            MANAGER.setRollbackOnly();
            locks.lock("a").tryAcquire().orElseThrow().close();
        } finally {
            MANAGER.rollback();
        }
        assertEquals(List.of(), locks.list("", 10));
    }

    /** Narayana calls the listener that is registered last first, so each order is tried. */
    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void aNewTransactionGetsAClosedLockOnlyAfterTheEnd(boolean listensFirst, boolean commits, Sim sim)
            throws Exception {
        ClusterLock lock = sim.bean("n1", Locks.class).lock("a");
        Callable<Boolean> use = () -> {
            lock.tryAcquire().orElseThrow().close();
            return true;
        };
        CompletableFuture<Boolean> afterEnd = new CompletableFuture<>();
        Runnable listen = () -> new Narayana().registry().registerInterposedSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {}

            @Override
            public void afterCompletion(int status) {
                try {
                    Transaction ended = MANAGER.suspend();
                    afterEnd.complete(Narayana.inNew(use) && ended != null);
                } catch (Exception e) {
                    afterEnd.completeExceptionally(e);
                }
            }
        });

        MANAGER.begin();
        try {
            Optional.of(listen).filter(_ -> listensFirst).ifPresent(Runnable::run);
            use.call();
            Optional.of(listen).filter(_ -> !listensFirst).ifPresent(Runnable::run);
            assertEquals(
                    "MUSTER-0815",
                    assertThrows(ServiceException.class, () -> Narayana.inNew(use))
                            .code());
            use.call();
        } finally {
            if (commits) {
                MANAGER.commit();
            } else {
                MANAGER.rollback();
            }
        }

        assertTrue(afterEnd.getNow(false));
    }

    @Test
    void aScheduleAndASingletonCommitInsideTheirHolds(Sim sim) {
        COMMITS.clear();
        sim.advance(Duration.ofSeconds(10));

        assertEquals(Set.of("run", "sweep"), COMMITS);
        assertTrue(AdoptionInterceptor.class.getAnnotation(Priority.class).value()
                < Required.class.getAnnotation(Priority.class).value());
    }
}
