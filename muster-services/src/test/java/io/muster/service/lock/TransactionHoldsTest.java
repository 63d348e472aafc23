package io.muster.service.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.JdbcSteps;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.lock.internal.LockService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TransactionHoldsTest {
    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), ThreadTransactions::install, Service.LOCKS);

    private final Locks locks = cluster.on("n1").locks();
    private final ClusterLock lock = locks.lock("a");

    private static void inTransaction(Runnable work) {
        var transaction = ThreadTransactions.open();
        try (transaction) {
            work.run();
        }
    }

    private static long use(ClusterLock which) {
        try (Held held = which.tryAcquire().orElseThrow()) {
            assertTrue(held.valid());
            return held.token();
        }
    }

    private boolean isHeld() {
        return cluster.on("n2").locks().holder("a").isPresent();
    }

    @AfterEach
    void nothingStaysHeld() {
        assertEquals(List.of(), locks.list("", 10));
    }

    @Test
    void onlyTheSameTransactionTakesAClosedLockAgain() {
        inTransaction(() -> {
            Held first = lock.tryAcquire().orElseThrow();
            first.close();
            assertTrue(isHeld());
            inTransaction(() -> assertTrue(lock.tryAcquire().isEmpty()));
            try (Held again = lock.tryAcquire().orElseThrow()) {
                first.close();
                assertFalse(first.valid());
                assertEquals(first.token(), again.token());
                assertTrue(lock.tryAcquire().isEmpty(), "an open hold is not reentrant");
            }
        });
    }

    @Test
    void aHoldFromBeforeTheTransactionLastsUntilItsEnd() {
        Held held = lock.tryAcquire().orElseThrow();
        inTransaction(() -> {
            held.close();
            assertTrue(isHeld());
        });
    }

    @Test
    void aHoldThatAnInnerTransactionClosesWaitsForTheOuterOne() {
        inTransaction(() -> {
            inTransaction(lock.tryAcquire().orElseThrow()::close);
            assertTrue(isHeld());
        });
    }

    @Test
    void anOpenHoldSurvivesItsTransaction() {
        Held[] open = new Held[1];
        inTransaction(() -> {
            use(lock);
            open[0] = lock.tryAcquire().orElseThrow();
        });
        assertTrue(open[0].valid() && isHeld());
        open[0].close();
    }

    @Test
    void aClosedPermitServesOneRequestAtATime() {
        ClusterLock pool = locks.semaphore("a", 2);
        inTransaction(() -> {
            long token = use(pool);
            assertThrows(ServiceException.class, lock::tryAcquire);
            try (Held again = pool.tryAcquire().orElseThrow()) {
                assertEquals(token, again.token());
                assertNotEquals(token, use(pool));
            }
            assertTrue(cluster.on("n2").locks().semaphore("a", 2).tryAcquire().isEmpty());
        });
    }

    @Test
    void aTransactionChangesSidesWithoutWaitingForItself() {
        ClusterLock read = locks.readWriteLock("a").readLock();
        inTransaction(() -> {
            long reader = use(read);
            assertEquals(reader, use(read));
            long writer = use(lock);
            assertTrue(writer > reader);
            try (Held again = read.tryAcquire().orElseThrow()) {
                assertEquals(List.of(writer, writer), List.of(again.token(), use(read)));
            }
        });
    }

    @Test
    void aLostHoldIsNotTakenAgain() {
        inTransaction(() -> {
            long token = use(lock);
            assertTrue(((LockService) locks).revoke("a", token));
            cluster.sim().runFor(ServiceCluster.TTL);
            assertTrue(use(lock) > token);
        });
    }

    @Test
    void anSqlStepKeepsItsLockWithoutJta() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:");
        Database database = new Database();
        database.use(source);
        JdbcSteps steps = new JdbcSteps("test", database);
        steps.start(cluster.on("n1").node().host());

        SqlSteps.Result result = steps.run(new SqlSteps.Step("shard", 1, "key", Duration.ofMinutes(1)), connection -> {
            assertEquals(use(lock), use(lock));
            assertTrue(isHeld());
            return Bytes.EMPTY;
        });

        assertEquals(new SqlSteps.Committed(Bytes.EMPTY), result);
    }
}
