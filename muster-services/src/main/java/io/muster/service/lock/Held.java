package io.muster.service.lock;

import java.util.concurrent.CompletableFuture;

/** One granted permit. It belongs to this object and not to a thread, so any thread may close it. */
public interface Held extends AutoCloseable {
    /** {@return the fencing token, which is larger than that of every earlier grant and below 2<sup>53</sup>} */
    long token();

    /**
     * Returns whether this node still holds the permit, without contacting the cluster. It turns false before the
     * permit is granted again, and stays false.
     *
     * @return false after {@link #close} or the loss of the lease
     */
    boolean valid();

    /** {@return a future that completes when the hold ends for any reason but {@link #close}} */
    CompletableFuture<Void> lost();

    /**
     * Releases the permit and waits for the cluster to confirm it, for at most {@code muster.write.timeout}. Without a
     * confirmation the node repeats the release in the background. Further calls have no effect.
     *
     * <p>If the permit was taken or is closed inside a JTA transaction or an SQL step, it is released only when that
     * transaction has completed. Until then, that transaction and its thread can take it again without waiting. No
     * transaction delays the release if the semaphore has several permits, or with {@code
     * muster.locks.release-at-close=true}.
     *
     * <p>If the transaction was marked for rollback before its first use of a lock, the permit may be released at once,
     * because nothing can commit.
     */
    @Override
    void close();
}
