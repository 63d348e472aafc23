package io.muster.service.collection;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * A first-in, first-out queue that all nodes share. A consumer takes an element for a limited time, its <em>time to
 * process</em>. Unless it acknowledges the element in that time, the element returns to its place and is delivered
 * again.
 *
 * <p>A time to process is from 1 millisecond to 100 years. A take that fails or is interrupted may have taken an
 * element, which returns after that time.
 *
 * @param <E> the element type
 */
public interface ReplicatedQueue<E> extends ReplicatedObject<ReplicatedQueue<E>> {
    /**
     * One delivery of an element. It ends with {@link #acknowledge} or {@link #release()}, when its time to process has
     * passed, or when the element is removed. The methods that change it then return false and have no effect.
     *
     * @param <E> the element type
     */
    interface Delivery<E> {
        /** Returns a copy of the element. If that fails because its class has changed, the other methods still work. */
        E value();

        /** Returns how often the element has been taken, from 1. */
        int attempt();

        /** Returns a fencing token, which is larger than that of every earlier delivery, also after a restore. */
        long token();

        /** Removes the element from the queue. A repeated call returns false if the first took effect. */
        boolean acknowledge();

        /** Returns the element to its place now. */
        boolean release();

        /** Returns the element to its place after a delay, which may be zero. */
        boolean release(Duration delay);

        /** Replaces the time to process with one that starts now. */
        boolean extend(Duration timeToProcess);
    }

    /** Appends an element. */
    void add(E element);

    /** Appends an element, unless a call with the same idempotency key has done so. */
    void add(E element, String idempotencyKey);

    /** Appends several elements atomically. */
    void addAll(Collection<? extends E> elements);

    /** Takes the oldest available element, if there is one. */
    Optional<Delivery<E>> poll(Duration timeToProcess);

    /**
     * Takes the oldest available element, and waits for one if necessary.
     *
     * @param wait the longest wait for an element
     * @param timeToProcess the time after which the element is delivered again
     * @return the delivery
     * @throws TimeoutException if this caller got no element within the wait
     * @throws InterruptedException if the thread is interrupted
     */
    Delivery<E> take(Duration wait, Duration timeToProcess) throws InterruptedException, TimeoutException;

    /** Returns the oldest available element without taking it. */
    Optional<E> peek();

    /** Returns the number of elements that are not acknowledged, whether they are taken or not. */
    int size();

    /** Returns the number of elements that are taken, or released with a delay that has not passed. */
    int taken();

    /** Removes all elements, including the taken ones. */
    void clear();
}
