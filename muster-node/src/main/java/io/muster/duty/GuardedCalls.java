package io.muster.duty;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Calls application code that may throw anything or never return. Each call has a platform thread and a deadline. The
 * threads end when idle, so there is nothing to close. This class is thread-safe.
 */
public final class GuardedCalls {
    private static final int THREADS_MAX = 256;
    /**
     * The maximum number of concurrent calls that pass the same {@code subject} key to {@link #call}. Without this
     * limit, calls that hang under one key could occupy all threads.
     */
    private static final int SUBJECT_THREADS_MAX = 8;

    private final Executor threads;
    private final Executor context;
    private final Duration timeout;
    private final Map<String, Integer> running = new ConcurrentHashMap<>();

    /**
     * Creates a thread pool that calls application code with a timeout. Each call is wrapped by {@code context}, which
     * must set up the application's thread context and run the task on the current thread.
     */
    public GuardedCalls(String name, Duration timeout, Executor context) {
        this.timeout = timeout;
        this.context = context;
        this.threads = new ThreadPoolExecutor(
                0,
                THREADS_MAX,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name(name).daemon().factory());
    }

    /**
     * Runs application code on a separate thread and returns a future of its result. The future fails if the code
     * throws, returns null or exceeds the timeout.
     */
    public <T> CompletableFuture<T> call(String subject, Callable<T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        FutureTask<T> task = new FutureTask<>(() -> Objects.requireNonNull(code.call(), "it returned null"));
        try {
            if (running.merge(subject, 1, Integer::sum) > SUBJECT_THREADS_MAX) {
                throw new RejectedExecutionException("its earlier calls have not returned");
            }
            threads.execute(() -> run(subject, task, result));
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            release(subject);
            return CompletableFuture.failedFuture(e);
        }
        return result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, _) -> task.cancel(true));
    }

    private <T> void run(String subject, FutureTask<T> task, CompletableFuture<T> result) {
        try {
            context.execute(task);
        } finally {
            release(subject);
        }
        if (task.state() == Future.State.SUCCESS) {
            result.complete(task.resultNow());
        } else if (task.state() == Future.State.FAILED) {
            result.completeExceptionally(task.exceptionNow());
        }
    }

    private void release(String subject) {
        running.computeIfPresent(subject, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Returns a one-line description of the exception or timeout with which a call to application code failed. */
    public String describe(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof TimeoutException && cause.getMessage() == null
                ? "no answer within " + timeout.toMillis() + " ms"
                : String.valueOf(cause).replaceAll("\\p{Cc}", " ");
    }
}
