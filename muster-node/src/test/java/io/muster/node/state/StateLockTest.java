package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StateLockTest {
    private final StateLock lock = new StateLock();

    private FutureTask<Boolean> waitingReader(long millis) {
        FutureTask<Boolean> read = new FutureTask<>(() -> lock.lockRead(millis * 1_000_000));
        Thread thread = Thread.startVirtualThread(read);
        while (LockSupport.getBlocker(thread) == null && !read.isDone()) {
            LockSupport.parkNanos(100_000);
        }
        return read;
    }

    @Test
    @Tag("slow")
    void aVirtualReaderWaitsUntilItsDeadlineOrTheEndOfTheBatch() throws Exception {
        lock.lockWrite();
        FutureTask<Boolean> patient = waitingReader(600_000);
        assertFalse(waitingReader(900).get(Timeouts.scale(30), TimeUnit.SECONDS));
        lock.unlockWrite();
        assertTrue(patient.get(Timeouts.scale(30), TimeUnit.SECONDS));
    }

    @Test
    @Tag("slow")
    void aReaderRunsBetweenTheBatchesOfABusyApplier() throws Exception {
        int batches = 0;
        lock.lockWrite();
        for (int reads = 0; reads < 5; reads++) {
            AtomicBoolean ran = new AtomicBoolean();
            Thread.startVirtualThread(new FutureTask<>(() -> {
                ran.set(lock.lockRead(Timeouts.minutes(1).toNanos()));
                lock.unlockRead();
                return true;
            }));
            for (; !ran.get() && batches < Timeouts.scale(25); batches++) {
                LockSupport.parkNanos(100_000_000);
                lock.unlockWrite();
                lock.lockWrite();
            }
            assertTrue(ran.get(), "only " + reads + " reads in " + batches + " batches");
        }
    }
}
