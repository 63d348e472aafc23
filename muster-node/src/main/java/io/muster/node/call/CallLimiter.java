package io.muster.node.call;

import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.UnqueuedLock;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.Objects;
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
public final class CallLimiter implements CallSlots {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final int callsMax;
    private final long bytesMax;
    private final boolean waits;
    private final NodeEnvironment environment;
    private final @Nullable CallLimiter ofCatalog;
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicInteger waiting = new AtomicInteger();
    private final ReentrantLock lock = new UnqueuedLock();
    private final Condition capacityFreed = lock.newCondition();
    private volatile @Nullable Function<@Nullable CommandId, MusterException> shut;

    /**
     * Whether a caller waits for bytes. A smaller call behind it may fit, so all must be woken. Guarded by the lock.
     */
    private boolean awaitsBytes;

    /**
     * The result of an attempt. It is no exception, because a stack trace for each attempt would deepen an overload.
     */
    private enum Admission {
        ADMITTED,
        SHUT,
        NO_BYTES,
        NO_SLOT;

        boolean isOverload() {
            return this == NO_BYTES || this == NO_SLOT;
        }
    }

    public CallLimiter(MusterConfig.Limits limits, NodeEnvironment environment) {
        this(limits, environment, new CallLimiter(limits, environment, null));
    }

    private CallLimiter(MusterConfig.Limits limits, NodeEnvironment environment, @Nullable CallLimiter ofCatalog) {
        this.ofCatalog = ofCatalog;
        this.environment = environment;
        this.callsMax = limits.queue();
        this.bytesMax = limits.inflightBytes();
        this.waits = limits.waits();
    }

    /** Returns the separate capacity of the catalog, for which the calls that fill this one may be waiting. */
    public CallLimiter ofCatalog() {
        return Objects.requireNonNull(ofCatalog);
    }

    /** Returns a view of this capacity with a reserve of its own. */
    public CallSlots withReserve() {
        return new ReservedSlots(this, callsMax, bytesMax);
    }

    /** Takes capacity for a call in a reserve. All reserves together may exceed the limits by half. */
    boolean enterReserve(int size) {
        return ask(size, callsMax + callsMax / 2, bytesMax + bytesMax / 2) == Admission.ADMITTED;
    }

    /**
     * Reserves capacity for a call of {@code size} bytes, without waiting for capacity to become free.
     *
     * @return null on success, in which case the caller must later call {@link #leave}; otherwise the exception with
     *     which to fail the call
     */
    @Override
    public @Nullable MusterException enter(int size, @Nullable CommandId id) {
        MusterException refusal = refusal(ask(size), id);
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
    @Override
    public @Nullable MusterException enter(int size, @Nullable CommandId id, long deadline) {
        if (!waits) {
            return enter(size, id);
        }
        Admission admission = ask(size);
        if (admission.isOverload()) {
            admission = waiting.incrementAndGet() > callsMax ? admission : await(size, deadline);
            waiting.decrementAndGet();
        }
        MusterException refusal = refusal(admission, id);
        if (refusal instanceof OverloadedException) {
            refused.incrementAndGet();
        }
        return refusal;
    }

    private Admission await(int size, long deadline) {
        lock.lock();
        try {
            while (true) {
                // No signal is lost: a finishing call frees its capacity before it checks for waiters.
                Admission admission = ask(size);
                long left = deadline - environment.nanoTime();
                if (!admission.isOverload() || left <= 0) {
                    return admission;
                }
                awaitsBytes |= admission == Admission.NO_BYTES;
                try {
                    left = environment.await(lock, capacityFreed, left);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return admission;
                }
            }
        } finally {
            // Passes the signal on, because there may be capacity for another waiter.
            capacityFreed.signal();
            lock.unlock();
        }
    }

    private @Nullable MusterException refusal(Admission admission, @Nullable CommandId id) {
        return switch (admission) {
            case ADMITTED -> null;
            case SHUT -> Objects.requireNonNull(shut).apply(id);
            case NO_BYTES -> RefusalKind.LOAD.overload("muster.limits.inflight-bytes=" + bytesMax, RETRY_AFTER, id);
            case NO_SLOT -> RefusalKind.LOAD.overload("muster.limits.queue=" + callsMax, RETRY_AFTER, id);
        };
    }

    private Admission ask(int size) {
        return ask(size, callsMax, bytesMax);
    }

    private Admission ask(int size, int callLimit, long byteLimit) {
        if (shut != null) {
            return Admission.SHUT;
        }
        if (!take(bytes, size, byteLimit)) {
            return Admission.NO_BYTES;
        }
        if (!take(calls, 1, callLimit)) {
            bytes.addAndGet(-size);
            return Admission.NO_SLOT;
        }
        return Admission.ADMITTED;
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

    @Override
    public void leave(int size) {
        calls.decrementAndGet();
        bytes.addAndGet(-size);
        wakeOne();
    }

    private void wakeOne() {
        if (waiting.get() > 0) {
            lock.lock();
            try {
                if (awaitsBytes) {
                    awaitsBytes = false;
                    capacityFreed.signalAll();
                } else {
                    capacityFreed.signal();
                }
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
        if (ofCatalog != null) {
            ofCatalog.shut(why);
        }
        lock.lock();
        try {
            capacityFreed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isHalfFull() {
        return calls.get() >= callsMax / 2 || bytes.get() >= bytesMax / 2;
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
