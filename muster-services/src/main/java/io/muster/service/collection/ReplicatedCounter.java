package io.muster.service.collection;

/** A number that all nodes share, 0 at first. An addition that would overflow throws {@link ArithmeticException}. */
public interface ReplicatedCounter extends ReplicatedObject<ReplicatedCounter> {
    /** Returns the value. */
    long get();

    /** Adds one and returns the new value. */
    long increment();

    /** Adds a number and returns the new value. */
    long add(long delta);

    /** Adds a number once for each idempotency key, so a caller can retry after an unknown outcome. */
    long add(long delta, String idempotencyKey);

    /** Replaces the value, and returns the previous one. */
    long set(long value);

    /** Replaces the value if it is the expected one, and returns whether it did. */
    boolean compareAndSet(long expected, long value);
}
