package io.muster.service.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** A fair lock or semaphore across the cluster. It is not reentrant. This interface is thread-safe. */
public interface ClusterLock {
    /**
     * Waits for a permit. Requests are granted in log order. A call that fails in any way leaves nothing held.
     *
     * @param wait the longest wait in the queue; even with zero the call waits for the cluster's first answer
     * @return the hold, which the caller must close
     * @throws TimeoutException if the lock was held for the whole wait; the message names the holders
     * @throws InterruptedException if the thread is interrupted
     * @throws io.muster.MusterException if the cluster did not answer, or a bound was reached
     */
    Held acquire(Duration wait) throws InterruptedException, TimeoutException;

    /**
     * Takes a permit if one is free now.
     *
     * @return the hold, which the caller must close; empty if all permits are taken
     * @throws io.muster.MusterException if the cluster did not answer, or a bound was reached
     */
    Optional<Held> tryAcquire();
}
