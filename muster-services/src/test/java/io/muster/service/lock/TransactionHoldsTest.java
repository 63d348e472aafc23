package io.muster.service.lock;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.JdbcSteps;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.lock.internal.LockService;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TransactionHoldsTest {
    private static final Duration WAIT = Duration.ofSeconds(1);
    private static final String SETTING = "muster.locks.release-at-close";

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

    private <T> T inOtherThread(Supplier<T> work) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                work, task -> cluster.on("n1").node().host().start("other", task));
        cluster.sim().runFor(WAIT.multipliedBy(2));
        return result.resultNow();
    }

    private static String timeout(ClusterLock which) {
        return assertThrows(TimeoutException.class, () -> which.acquire(WAIT)).getMessage();
    }

    private static void assertMentions(String message, String... parts) {
        assertTrue(Stream.of(parts).allMatch(message::contains), message);
    }

    private boolean isHeld() {
        return cluster.on("n2").locks().holder("a").isPresent();
    }

    @AfterEach
    void nothingStaysHeld() {
        assertEquals(List.of(), locks.list("", 10));
    }

    @Test
    void aTransactionTakesItsClosedLockAgainAndAnotherThreadDoesNot() {
        inTransaction(() -> {
            Held first = lock.tryAcquire().orElseThrow();
            first.close();
            assertTrue(isHeld());
            assertTrue(inOtherThread(lock::tryAcquire).isEmpty());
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
    void noTransactionKeepsThePermitOfASemaphore() {
        ClusterLock pool = locks.semaphore("a", 2);
        ClusterLock elsewhere = cluster.on("n2").locks().semaphore("a", 2);
        Held earlier = pool.tryAcquire().orElseThrow();
        inTransaction(() -> {
            Held inside = pool.tryAcquire().orElseThrow();
            assertFalse(timeout(elsewhere).contains(SETTING));
            earlier.close();
            inside.close();
            assertEquals(List.of(), locks.list("", 10));
            assertNotEquals(inside.token(), use(pool));
        });
    }

    @Test
    void aClosedLockDoesNotServeASemaphoreOfItsName() {
        inTransaction(() -> {
            use(lock);
            assertThrows(ServiceException.class, locks.semaphore("a", 2)::tryAcquire);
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
            assertFalse(inOtherThread(() -> timeout(lock)).contains("token " + token));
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

        SqlSteps.Result result = steps.run(
                new SqlSteps.Step("shard", 1, "key", Duration.ofMinutes(1), null, false, null), connection -> {
                    assertEquals(use(lock), use(lock));
                    assertTrue(isHeld());
                    return Bytes.EMPTY;
                });

        assertEquals(new SqlSteps.Committed(Bytes.EMPTY), result);
    }

    @Test
    void aClosedHoldIsRefusedOutsideItsTransaction() {
        inTransaction(() -> {
            long token = use(lock);

            inTransaction(() -> assertEquals(
                    "MUSTER-0815",
                    assertThrows(ServiceException.class, () -> use(lock)).code()));
            assertThrows(ServiceException.class, () -> ThreadTransactions.in(null, () -> use(lock)));
            inTransaction(() -> use(locks.lock("another name")));

            assertEquals(token, use(lock));
            assertTrue(isHeld());
        });
    }

    @Test
    void aClosedHoldFollowsItsTransactionToAnotherThread() {
        try (var transaction = ThreadTransactions.open()) {
            long token = use(lock);
            assertEquals(token, inOtherThread(() -> ThreadTransactions.in(transaction, () -> use(lock))));
            inTransaction(() -> assertTrue(lock.tryAcquire().isEmpty()));
            assertEquals(token, use(lock));
        }
    }

    @Test
    void anInnerWriterDoesNotWaitForTheClosedReadHoldOfItsThread() {
        inTransaction(() -> {
            long reader = use(locks.readWriteLock("a").readLock());
            inTransaction(() -> assertTrue(use(lock) > reader));
        });
    }

    @Test
    void aWaitingTransactionGetsTheLockThatItsWorkerCloses() {
        Host host = cluster.on("n1").node().host();
        Set<Long> tokens = new HashSet<>();
        long began = host.nanoTime();
        inTransaction(() -> {
            for (int i = 0; i < 3; i++) {
                Held permit = assertDoesNotThrow(() -> lock.acquire(Duration.ofHours(1)));
                tokens.add(permit.token());
                host.start("worker", () -> {
                    assertDoesNotThrow(() -> host.sleep(WAIT));
                    permit.close();
                });
            }
        });
        assertEquals(2, Duration.ofNanos(host.nanoTime() - began).dividedBy(WAIT));
        assertEquals(1, tokens.size());
        cluster.sim().runFor(WAIT.multipliedBy(2));
    }

    @Test
    void aTimeoutNamesTheHolder() {
        inTransaction(() -> {
            Held held = lock.tryAcquire().orElseThrow();
            String where = "node 'n1' with token " + held.token();
            assertMentions(timeout(lock), "the calling thread itself on " + where, "not reentrant");
            String contended = inOtherThread(() -> timeout(lock));
            assertTrue(contended.endsWith("thread '" + Thread.currentThread().getName() + "' on " + where), contended);
            held.close();
            assertMentions(inOtherThread(() -> timeout(lock)), "an open transaction on " + where, SETTING);
            assertMentions(timeout(cluster.on("n2").locks().lock("a")), "held by " + where, SETTING);
        });
    }

    @Test
    void aTimeoutNamesOnlyTheFirstOfManyHolders() {
        ClusterLock read = cluster.on("n2").locks().readWriteLock("a").readLock();
        List<Held> readers =
                Stream.generate(() -> read.tryAcquire().orElseThrow()).limit(7).toList();
        assertMentions(timeout(lock), "node 'n2'", "and 2 more");
        readers.forEach(Held::close);
    }

    @Test
    void aSettingRestoresTheReleaseAtClose() {
        try (var other = new ServiceCluster(1, Map.of(SETTING, "true"), ThreadTransactions::install, Service.LOCKS)) {
            inTransaction(() -> assertTrue(use(other.on("n1").locks().lock("a"))
                    < use(other.on("n2").locks().lock("a"))));
        }
    }
}
