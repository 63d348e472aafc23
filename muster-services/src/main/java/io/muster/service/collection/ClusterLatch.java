package io.muster.service.collection;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.TimeoutException;

/**
 * A countdown latch that all nodes share. It is closed until its count has been set and has reached zero. It then stays
 * open until {@link ReplicatedCollections#delete} removes it.
 */
public interface ClusterLatch extends ReplicatedObject<ClusterLatch> {
    /** Sets the count, which is 0 or more, unless it has been set before. Returns whether this call has set it. */
    boolean trySetCount(int count);

    /**
     * Decrements the count, unless it is zero.
     *
     * @return the remaining count
     * @throws io.muster.ServiceException with {@code NOT_FOUND} if the count has not been set
     */
    int countDown();

    /**
     * Like {@link #countDown()}, but counts each party once, so the call can be repeated after any failure.
     *
     * @param party 1 to 255 characters
     * @return the remaining count
     */
    int countDown(String party);

    /** Returns the remaining count; empty if it has not been set. */
    OptionalInt count();

    /**
     * Waits until the latch is open.
     *
     * @param timeout the longest wait
     * @throws TimeoutException if the latch is still closed after the wait
     * @throws InterruptedException if the thread is interrupted
     */
    void await(Duration timeout) throws InterruptedException, TimeoutException;
}
