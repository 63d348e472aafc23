package io.muster.service.lock;

import io.muster.service.queue.Rate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The locks, semaphores and elections of the cluster. They share one set of names. This interface is thread-safe.
 *
 * <p>A holder that is paused for longer than {@code muster.lease.ttl} can act once more after it has lost its lock.
 * Only a store that refuses smaller {@linkplain Held#token() tokens} prevents that.
 */
public interface Locks {
    /**
     * {@return the lock with the given name, without contacting the cluster}
     *
     * @param name 1 to 255 characters
     */
    ClusterLock lock(String name);

    /**
     * {@return a lock that several holders can have at once}
     *
     * @param name 1 to 255 characters
     * @param permits the number of holders, 1 to 10,000. While nodes use different numbers above 1, as in a rollout,
     *     the smallest number of any holder or waiter applies
     */
    ClusterLock semaphore(String name, int permits);

    /**
     * {@return the holder of a lock or the winner of an election, read linearizably; empty if it is free}
     *
     * @param name the name; for a semaphore the result is its oldest holder
     */
    Optional<Holder> holder(String name);

    /**
     * {@return the holders and the queue length of a name, read linearizably; empty if it is free}
     *
     * @param name the name
     */
    Optional<LockStatus> status(String name);

    /**
     * {@return one page of the names that are held, in ascending order}
     *
     * @param after the last name of the previous page; empty for the first page
     * @param limit the page size, 1 to 1,000
     */
    List<LockStatus> list(String after, int limit);

    /**
     * Takes part in an election until the result is closed, and again after every loss. The node stays elected when the
     * callback returns. It resigns if the callback throws or the hold is closed.
     *
     * @param name the name of the election
     * @param onElected called on its own thread after each win, and interrupted at a loss
     * @return a handle that resigns and withdraws when closed
     */
    AutoCloseable campaign(String name, Consumer<Held> onElected);

    /**
     * {@return the rate limiter with the given name, without contacting the cluster} Rate limiters have their own set
     * of names.
     *
     * <p>Callers may differ in the permits and the period of the rate: each is held to its own rate, and the permits of
     * all count. A call with a ninth period in use at once throws {@link io.muster.ServiceException} with {@code
     * CONFLICT}.
     *
     * @param name 1 to 255 characters
     * @param rate the most permits in any period
     */
    RateLimiter rateLimiter(String name, Rate rate);

    /**
     * {@return the read-write lock with the given name, without contacting the cluster}
     *
     * @param name 1 to 255 characters; {@link #lock} with this name is the write lock
     */
    ClusterReadWriteLock readWriteLock(String name);
}
