package io.muster.node.state;

import io.muster.node.threads.NodeEnvironment;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The reentrant read-write lock between a group's applier and its readers.
 *
 * <p>Readers do not join the queue of the underlying lock. In that queue each thread wakes the next, so one starved
 * virtual thread would stop the applier and all readers behind it. Instead, the applier wakes every waiting reader
 * itself. A busy applier would take the lock again before they run, so it briefly waits for one that is overdue.
 */
final class StateLock {
    private static final long OVERDUE_NANOS = 20_000_000;

    /** The applier gives a reader this fraction of the time that the reader has waited, up to {@code OVERDUE_NANOS}. */
    private static final int WAIT_PER_PAUSE = 16;

    private static final long POLL_NANOS = 50_000;

    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Queue<Waiting> readers = new ConcurrentLinkedQueue<>();

    /** The readers that the last writer has woken after a long wait. */
    private final Queue<Waiting> overdue = new ConcurrentLinkedQueue<>();

    private static final class Waiting {
        final long since;
        volatile long pauseEnd;
        volatile boolean ran;
        final Thread thread = Thread.currentThread();
        volatile boolean dequeued;

        Waiting(long since) {
            this.since = since;
        }
    }

    void lockWrite() {
        for (Waiting reader = overdue.poll(); reader != null; reader = overdue.poll()) {
            while (!reader.ran && reader.pauseEnd - System.nanoTime() > 0) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        lock.writeLock().lock();
    }

    /** Acquires the write lock and returns true, or returns false after {@code nanos} nanoseconds. */
    boolean lockWrite(long nanos) throws InterruptedException {
        return lock.writeLock().tryLock(nanos, TimeUnit.NANOSECONDS);
    }

    void unlockWrite() {
        lock.writeLock().unlock();
        for (Waiting reader = readers.poll(); reader != null; reader = readers.poll()) {
            long now = System.nanoTime();
            if (now - reader.since > OVERDUE_NANOS) {
                reader.pauseEnd = now + Math.min(OVERDUE_NANOS, (now - reader.since) / WAIT_PER_PAUSE);
                overdue.add(reader);
            }
            reader.dequeued = true;
            LockSupport.unpark(reader.thread);
        }
    }

    /**
     * Acquires the read lock without waiting. Returns false if the write lock is held, as it is while entries are
     * applied. A thread that is only waiting for the write lock does not prevent success.
     */
    boolean tryLockRead() {
        return lock.readLock().tryLock();
    }

    /**
     * Acquires the read lock and returns true, or returns false after {@code nanos} nanoseconds. If the thread that
     * applies entries is waiting for the write lock, it goes first, so that readers cannot starve it.
     */
    boolean lockRead(long nanos) throws InterruptedException {
        if (enter()) {
            return true;
        }
        long deadline = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = deadline - System.nanoTime()) {
            Waiting self = new Waiting(deadline - nanos);
            readers.add(self);
            try {
                if (enter()) {
                    return true;
                }
                if (self.thread.isVirtual()) {
                    // Avoids a timer for each reader that meets a batch of writes.
                    NodeEnvironment.REAL.park(this, left);
                } else {
                    LockSupport.parkNanos(this, left);
                }
                if (enter()) {
                    return true;
                }
            } finally {
                self.ran = true;
                // A search in vain would pass all readers that wait for the next batch.
                if (!self.dequeued) {
                    readers.remove(self);
                }
            }
        }
        return false;
    }

    /**
     * Acquires the read lock without waiting, unless a writer holds the lock or is waiting for it. Returns whether the
     * lock was acquired. The method uses {@code tryLock} with a zero timeout, because the untimed {@code tryLock()}
     * would overtake a waiting writer.
     */
    private boolean enter() throws InterruptedException {
        return lock.readLock().tryLock(0, TimeUnit.NANOSECONDS);
    }

    void unlockRead() {
        lock.readLock().unlock();
    }
}
