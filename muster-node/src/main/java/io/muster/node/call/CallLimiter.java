package io.muster.node.call;

import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.env.UnqueuedLock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the number and the bytes of calls in flight, and refuses calls once the node stops.
 *
 * <p>A bounded number of blocking callers may wait for capacity until their deadline. Every refusal is DEFINITE.
 * Thread-safe.
 */
public final class CallLimiter {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final int callsMax;
    private final long bytesMax;
    private final boolean waits;
    private final NodeEnvironment environment;
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicInteger waiting = new AtomicInteger();
    private final ReentrantLock lock = new UnqueuedLock();
    private final Condition capacityFreed = lock.newCondition();
    private volatile @Nullable Function<@Nullable CommandId, MusterException> shut;

    public CallLimiter(MusterConfig.Limits limits, NodeEnvironment environment) {
        this.environment = environment;
        this.callsMax = limits.queue();
        this.bytesMax = limits.inflightBytes();
        this.waits = limits.waits();
    }

    /**
     * Reserves capacity for a call of {@code size} bytes, without waiting for capacity to become free.
     *
     * @return null on success, in which case the caller must later call {@link #leave}; otherwise the exception with
     *     which to fail the call
     */
    public @Nullable MusterException enter(int size, @Nullable CommandId id) {
        MusterException refusal = ask(size, id);
        if (refusal instanceof OverloadedException) {
            refused.incrementAndGet();
            // The refused call may briefly have reserved bytes that a waiting caller needs.
            wakeOne();
        }
        return refusal;
    }

    /**
     * Reserves capacity for a call. If the node is at its limit, waits for capacity unless {@code
     * muster.limits.when-full} forbids waiting.
     *
     * <p>At most {@code muster.limits.queue} callers may wait at a time. Any further caller is rejected immediately.
     *
     * @param deadline the monotonic time in nanoseconds at which to stop waiting
     * @return null on success, in which case the caller must later call {@link #leave}; otherwise the exception with
     *     which to fail the call
     */
    public @Nullable MusterException enter(int size, @Nullable CommandId id, long deadline) {
        if (!waits) {
            return enter(size, id);
        }
        MusterException refusal = ask(size, id);
        if (refusal instanceof OverloadedException) {
            refusal = waiting.incrementAndGet() > callsMax ? refusal : await(size, id, deadline);
            waiting.decrementAndGet();
        }
        if (refusal instanceof OverloadedException) {
            refused.incrementAndGet();
        }
        return refusal;
    }

    private @Nullable MusterException await(int size, @Nullable CommandId id, long deadline) {
        lock.lock();
        try {
            while (true) {
                // No signal is lost: a finishing call frees its capacity before it checks for waiters.
                MusterException refusal = ask(size, id);
                long left = deadline - environment.nanoTime();
                if (!(refusal instanceof OverloadedException) || left <= 0) {
                    return refusal;
                }
                try {
                    left = environment.await(lock, capacityFreed, left);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return refusal;
                }
            }
        } finally {
            // Passes the signal on, because there may be capacity for another waiter.
            capacityFreed.signal();
            lock.unlock();
        }
    }

    private @Nullable MusterException ask(int size, @Nullable CommandId id) {
        Function<@Nullable CommandId, MusterException> why = shut;
        if (why != null) {
            return why.apply(id);
        }
        if (!take(bytes, size, bytesMax)) {
            return new OverloadedException("muster.limits.inflight-bytes=" + bytesMax, RETRY_AFTER, id);
        }
        if (!take(calls, 1, callsMax)) {
            bytes.addAndGet(-size);
            return new OverloadedException("muster.limits.queue=" + callsMax, RETRY_AFTER, id);
        }
        return null;
    }

    /**
     * Adds {@code more} to a counter unless the sum would exceed {@code max}, and returns whether it did. A counter at
     * zero accepts any amount, so that an oversized call can run alone.
     */
    private static boolean take(AtomicLong taken, long more, long max) {
        while (true) {
            long before = taken.get();
            if (before > 0 && before + more > max) {
                return false;
            }
            if (taken.compareAndSet(before, before + more)) {
                return true;
            }
        }
    }

    public void leave(int size) {
        calls.decrementAndGet();
        bytes.addAndGet(-size);
        wakeOne();
    }

    private void wakeOne() {
        if (waiting.get() > 0) {
            lock.lock();
            try {
                capacityFreed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /**
     * Refuses all future calls and the calls that are waiting for capacity. {@code why} creates the exception for each
     * of them.
     */
    public void shut(Function<@Nullable CommandId, MusterException> why) {
        shut = why;
        lock.lock();
        try {
            capacityFreed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    public boolean isHalfFull() {
        return calls.get() >= callsMax / 2;
    }

    public int calls() {
        return Math.toIntExact(calls.get());
    }

    public long bytes() {
        return bytes.get();
    }

    public long refused() {
        return refused.get();
    }

    /** Returns the number of callers that wait for capacity. */
    int waiting() {
        return waiting.get();
    }
}
