package io.muster.node.call;

import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.SystemThreads;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call, which never runs the caller's code on a thread of the node.
 *
 * <p>A thread that waits in {@link #get} is unparked and completes the future itself. Otherwise a virtual thread
 * completes it, or a platform thread if the call is part of Muster's own work.
 */
public final class CallFuture<T> extends CompletableFuture<T> {
    /**
     * Holds the call's result or exception once it is known. Running this task completes the enclosing future with that
     * outcome.
     */
    private final class Settled implements Runnable {
        private final @Nullable T value;
        private final @Nullable Throwable failure;

        Settled(@Nullable T value, @Nullable Throwable failure) {
            this.value = value;
            this.failure = failure;
        }

        /** Completes the enclosing future with the stored value or exception. */
        @Override
        public void run() {
            if (failure != null) {
                completeExceptionally(failure);
            } else {
                complete(value);
            }
        }
    }

    private static final VarHandle STATE;

    static {
        try {
            STATE = MethodHandles.lookup().findVarHandle(CallFuture.class, "state", Object.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final NodeEnvironment environment;
    private final boolean system;
    // Null at first, then the waiting thread if there is one, and finally the Settled outcome.
    private volatile @Nullable Object state;

    public CallFuture(NodeEnvironment environment) {
        this.environment = environment;
        this.system = SystemThreads.callerIsSystem(environment);
    }

    /** Records the call's result and returns true. Returns false if a result or exception was already recorded. */
    public boolean settle(@Nullable T value) {
        return settle(new Settled(value, null));
    }

    /** Records the call's exception and returns true. Returns false if a result or exception was already recorded. */
    public boolean settleFailure(Throwable failure) {
        return settle(new Settled(null, failure));
    }

    /**
     * Returns whether the call's result or exception has been recorded. The future itself may be completed only later.
     */
    public boolean settled() {
        return state instanceof CallFuture<?>.Settled;
    }

    private boolean settle(Settled outcome) {
        while (true) {
            Object seen = state;
            if (seen instanceof CallFuture<?>.Settled) {
                return false;
            }
            if (STATE.compareAndSet(this, seen, (Object) outcome)) {
                if (seen instanceof Thread waiter) {
                    environment.unpark(waiter);
                } else {
                    SystemThreads.answer(environment, system, outcome);
                }
                return true;
            }
        }
    }

    /**
     * Waits up to {@code nanos} for the call's result, and then completes the future on the current thread. Only one
     * thread can wait in this way. If another thread is already waiting, this method returns immediately.
     */
    private void await(long nanos) throws InterruptedException {
        if (isDone()) {
            return;
        }
        Thread self = Thread.currentThread();
        if (!STATE.compareAndSet(this, (Object) null, (Object) self)) {
            if (state instanceof CallFuture<?>.Settled outcome) {
                outcome.run();
            }
            return;
        }
        boolean bounded = nanos < Long.MAX_VALUE;
        long deadline = environment.nanoTime() + nanos;
        while (state == self && !isDone()) {
            long left = bounded ? deadline - environment.nanoTime() : Long.MAX_VALUE;
            if (left <= 0 || self.isInterrupted()) {
                break;
            }
            environment.park(this, left);
        }
        if (!STATE.compareAndSet(this, (Object) self, (Object) null)
                && state instanceof CallFuture<?>.Settled outcome) {
            outcome.run();
        } else if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        await(Long.MAX_VALUE);
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long nanos = unit.toNanos(timeout);
        long start = environment.nanoTime();
        await(nanos);
        if (isDone()) {
            return super.get();
        }
        return super.get(Math.max(0, nanos - (environment.nanoTime() - start)), TimeUnit.NANOSECONDS);
    }

    @Override
    public T join() {
        boolean interrupted = false;
        while (!isDone() && !settled()) {
            try {
                await(Long.MAX_VALUE);
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        try {
            if (state instanceof CallFuture<?>.Settled outcome) {
                outcome.run();
            }
            return super.join();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    // Completes the future, and unparks the thread that is blocked in get() or join(), if any. Without this override,
    // that thread would stay parked when user code completes the future directly.

    @Override
    public boolean complete(@Nullable T value) {
        return ended(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return ended(super.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return ended(super.cancel(mayInterruptIfRunning));
    }

    private boolean ended(boolean byThis) {
        if (state instanceof Thread waiter) {
            environment.unpark(waiter);
        }
        return byThis;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CompletableFuture<>();
    }
}
