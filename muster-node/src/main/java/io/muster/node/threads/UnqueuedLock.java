package io.muster.node.threads;

import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock for short sections that the node's threads share with virtual threads.
 *
 * <p>A plain lock wakes only the first thread of its queue. If that is a starved virtual thread, the threads behind it
 * wait although the lock is free. A platform thread therefore polls this lock and never joins the queue.
 */
public final class UnqueuedLock extends ReentrantLock {
    private static final long serialVersionUID = 1L;
    private static final int SPINS = 200;
    private static final long POLL_NANOS = 20_000;

    @Override
    public void lock() {
        if (Thread.currentThread().isVirtual()) {
            super.lock();
            return;
        }
        for (int attempts = 0; !tryLock(); attempts++) {
            if (attempts < SPINS) {
                Thread.onSpinWait();
            } else {
                LockSupport.parkNanos(this, POLL_NANOS);
            }
        }
    }
}
