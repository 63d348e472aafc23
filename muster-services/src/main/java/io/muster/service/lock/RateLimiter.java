package io.muster.service.lock;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/**
 * Limits how often all nodes together do something. It grants at most the permits of its rate in any period, in the
 * order of the requests. Permits are never returned. This interface is thread-safe.
 *
 * <p>Without a quorum, a call throws {@link io.muster.MusterException} after {@code muster.write.timeout}. A call that
 * fails or is interrupted may have used its permits.
 *
 * @see Locks#rateLimiter
 */
public interface RateLimiter {
    /** {@return whether one permit was free, which is now taken} */
    default boolean tryAcquire() {
        return tryAcquire(1);
    }

    /**
     * Takes all the permits if they are free now and nobody waits, and otherwise none.
     *
     * @param permits 1 to the permits of the rate
     * @return whether they were taken
     */
    boolean tryAcquire(int permits);

    /**
     * Takes one permit, as {@link #acquire(int, Duration)} does.
     *
     * @param wait the longest wait for the permit
     * @throws InterruptedException if the thread is interrupted
     * @throws TimeoutException if it will not be free in time
     */
    default void acquire(Duration wait) throws InterruptedException, TimeoutException {
        acquire(1, wait);
    }

    /**
     * Reserves the next free permits, and sleeps until their time.
     *
     * @param permits 1 to the permits of the rate
     * @param wait the longest sleep, which does not include the time of the write
     * @throws InterruptedException if the thread is interrupted
     * @throws TimeoutException at once, if they will not be free in time; none is then taken
     */
    void acquire(int permits, Duration wait) throws InterruptedException, TimeoutException;
}
