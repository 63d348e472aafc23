package io.muster.node.env;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Completes the futures of asynchronous calls, many on one virtual thread.
 *
 * <p>A caller's stage may block, and must not delay other callers. So whenever answers wait, one spare thread has been
 * started and has not begun yet. It takes over when the running thread blocks or a carrier is free. Thread-safe.
 */
public final class AnswerRunner {
    /** The name of the threads that run callers' stages. */
    public static final String THREAD = "muster-answer";

    /** The instance that all nodes in this process share. */
    public static final AnswerRunner PROCESS = new AnswerRunner(task -> ShortTasks.PROCESS.run(THREAD, task));

    private final Executor threads;
    // The completions that wait to run. The queue needs no bound, because the number of calls in flight is limited and
    // a blocked callback does not stop it from draining.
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
     * Begins a batch of future completions, during which no thread is started for them. The caller must pass the return
     * value to {@link #endBatch}, and must not block before that.
     */
    public boolean beginBatch() {
        return spare.compareAndSet(false, true);
    }

    /**
     * Ends a batch, and starts a thread for the completions submitted during it. {@code begun} is the value that {@link
     * #beginBatch} returned.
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
