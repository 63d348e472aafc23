package io.muster.service.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterReadWriteLockTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration MOMENT = Duration.ofMillis(300);

    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.LOCKS);
    private final SimNodes sim = cluster.sim();

    @AfterEach
    void close() {
        cluster.close();
    }

    private ClusterReadWriteLock lock(String node) {
        return cluster.on(node).locks().readWriteLock("index");
    }

    private CompletableFuture<Held> request(String node, boolean read, Duration wait) {
        var call = cluster.fork(
                node, () -> (read ? lock(node).readLock() : lock(node).writeLock()).acquire(wait));
        sim.runFor(MOMENT);
        return call;
    }

    private void release(Held held) {
        held.close();
        sim.runFor(MOMENT);
    }

    @Test
    void readersShareAndQueueBehindAWaitingWriter() throws Exception {
        Held first = lock("n1").readLock().acquire(WAIT);
        Held second = lock("n2").readLock().tryAcquire().orElseThrow();
        var writer = request("n3", false, WAIT);
        var third = request("n1", true, WAIT);
        var fourth = request("n2", true, WAIT);
        release(first);
        assertFalse(writer.isDone() || third.isDone());
        release(second);
        assertTrue(writer.resultNow().token() > second.token());
        assertFalse(third.isDone());
        release(writer.resultNow());
        assertTrue(third.resultNow().valid() && fourth.resultNow().valid());
    }

    @Test
    void aWriterThatGivesUpAdmitsTheReadersBehindIt() throws Exception {
        Held first = lock("n1").readLock().acquire(WAIT);
        var writer = request("n2", false, ServiceCluster.T);
        var reader = request("n3", true, WAIT);
        sim.runFor(ServiceCluster.T);
        assertInstanceOf(TimeoutException.class, writer.exceptionNow());
        assertTrue(first.valid() && reader.resultNow().valid());
    }

    @Test
    void thePlainLockIsTheWriteLock() throws Exception {
        Locks locks = cluster.on("n1").locks();
        Held plain = locks.lock("index").acquire(WAIT);
        assertEquals(Optional.empty(), lock("n2").readLock().tryAcquire());
        plain.close();
        locks.semaphore("index", 2).acquire(WAIT);
        assertEquals(
                "MUSTER-0802",
                assertThrows(ServiceException.class, lock("n2").readLock()::tryAcquire)
                        .code());
    }

    @Test
    void aReaderThatIsCutOffLosesItsLeaseAsTheMetricsShow() throws Exception {
        Held reader = lock("n1").readLock().acquire(WAIT);
        var writer = request("n2", false, WAIT);
        assertEquals(1, metric("n1", "muster_locks_held"));
        assertEquals(1, metric("n2", "muster_locks_waiting"));
        sim.partition("n1");
        assertTrue(sim.await(writer).valid());
        assertFalse(reader.valid());
        sim.runFor(MOMENT);
        assertEquals(0, metric("n1", "muster_locks_held"));
        assertEquals(1, metric("n1", "muster_leases_lost_total"));
        assertEquals(1, metric("n2", "muster_leases_expired_total") + metric("n3", "muster_leases_expired_total"));
        assertTrue(metric("n2", "muster_lease_renewals_total") > 0);
    }

    private long metric(String node, String name) {
        return sim.node(node).metrics().get(name);
    }

    @Test
    void readLocksNeedNoMemberThatIsLate() throws Exception {
        sim.crash("n3");
        assertTrue(lock("n1").readLock().acquire(WAIT).valid());
    }
}
