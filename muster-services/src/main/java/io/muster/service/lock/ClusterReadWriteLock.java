package io.muster.service.lock;

/**
 * A lock that many readers or one writer can hold. Requests are granted in log order, so a reader waits behind a
 * waiting writer. Neither side is reentrant, and a hold cannot change its side. This interface is thread-safe.
 */
public interface ClusterReadWriteLock {
    /** {@return the lock that up to 10,000 readers share} */
    ClusterLock readLock();

    /** {@return the lock that excludes all other holders} */
    ClusterLock writeLock();
}
