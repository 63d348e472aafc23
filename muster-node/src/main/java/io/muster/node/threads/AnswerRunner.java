package io.muster.node.threads;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Completes the futures of asynchronous calls, many on one virtual thread.
 *
 * <p>A caller's dependent stage may block, and must not delay other callers. So whenever completions are queued, one
 * spare thread has been started but is not running yet. It takes over when the running thread blocks or a carrier
 * thread is free. Thread-safe.
 */
public final class AnswerRunner {
    /** The name of the threads that complete the futures of asynchronous calls, and so run the callers' callbacks. */
    public static final String THREAD = "muster-answer";

    /** The runner that all nodes in this process share for completing their callers' futures. */
    public static final AnswerRunner PROCESS = new AnswerRunner(task -> ShortTasks.PROCESS.run(THREAD, task));

    private final Executor threads;
    // The queued tasks, each of which completes the future of one call. The queue needs no size limit: the number of
    // calls in flight is limited, and another thread takes over the queue if a task blocks.
    private final Queue<Runnable> answers = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean spare = new AtomicBoolean();
    private final Runnable drain = this::drain;

    AnswerRunner(Executor threads) {
        this.threads = threads;
    }

    void submit(Runnable answer) {
        answers.add(answer);
        ensureSpare();
    }

    /**
     * Begins a batch, during which completions of futures are queued without starting a thread, so that one thread can
     * run many of them. The caller must pass the return value to {@link #endBatch}, and must not block in between.
     * Returns false if a batch is already open or a thread is already about to process the queue.
     */
    public boolean beginBatch() {
        return spare.compareAndSet(false, true);
    }

    /**
     * Ends a batch opened by {@link #beginBatch}, and starts a thread to complete any futures that were queued
     * meanwhile. {@code begun} must be the value that {@code beginBatch} returned.
     */
    public void endBatch(boolean begun) {
        if (begun) {
            spare.set(false);
            ensureSpare();
        }
    }

    private void ensureSpare() {
        if (!spare.get() && !answers.isEmpty() && spare.compareAndSet(false, true)) {
            threads.execute(drain);
        }
    }

    private void drain() {
        spare.set(false);
        for (Runnable answer = answers.poll(); answer != null; answer = answers.poll()) {
            ensureSpare();
            answer.run();
            // One caller's interrupt must not reach the next caller's stage.
            Thread.interrupted();
        }
    }
}
