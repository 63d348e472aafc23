package io.muster.duty;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a {@link Duty} on a platform thread. The thread is stopped by a flag and never interrupted, because an interrupt
 * closes a file channel for all its users. Any exception ends the duty permanently, so that a node is never partly
 * alive.
 */
public final class DutyRunner implements Worker {
    private static final Logger LOG = System.getLogger(DutyRunner.class.getPackageName());

    private final Duty duty;
    private final Consumer<Throwable> onFailure;
    private final WakeSignal signal;
    private final Thread thread;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean stopping;
    // The start time of the current iteration, or 0 while the duty is idle.
    private volatile long iterationStart;
    private volatile long lastIterationStart = System.nanoTime();

    /**
     * Creates, but does not start, a thread that runs the task {@code duty} in a loop.
     *
     * @param onFailure called once, on that thread, if the task throws
     */
    public DutyRunner(Duty duty, WakeSignal signal, Consumer<Throwable> onFailure) {
        this.duty = duty;
        this.signal = signal;
        this.onFailure = onFailure;
        this.thread = Thread.ofPlatform().name(duty.name()).daemon(true).unstarted(this::run);
        signal.ownedBy(thread);
    }

    @Override
    public void start() {
        thread.start();
    }

    private void run() {
        try {
            runIterations();
        } catch (Throwable failure) {
            LOG.log(Level.ERROR, () -> duty.name() + " failed and has stopped permanently", failure);
            onFailure.accept(failure);
        } finally {
            try {
                duty.close();
            } finally {
                iterationStart = 0;
                ended.complete(true);
            }
        }
    }

    private void runIterations() {
        while (!stopping) {
            long now = System.nanoTime();
            iterationStart = now;
            int work = duty.doWork(now);
            // User code may have set the interrupt flag, with which the thread could never park again.
            Thread.interrupted();
            lastIterationStart = now;
            // A lock inside the iteration may have consumed the wake-up of the stop.
            if (work == 0 && !stopping) {
                iterationStart = 0;
                duty.idle(now);
            }
        }
    }

    @Override
    public void stop() {
        stopping = true;
        signal.wake();
    }

    @Override
    public boolean join(long nanos) {
        if (thread == Thread.currentThread() || thread.getState() == Thread.State.NEW) {
            return true;
        }
        boolean interrupted = Thread.interrupted();
        long deadline = System.nanoTime() + nanos;
        while (thread.isAlive() && deadline - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    @Override
    public CompletableFuture<?> ended() {
        return ended;
    }

    boolean alive() {
        return thread.isAlive();
    }

    @Override
    public long busyNanos(long nowNanos) {
        long since = iterationStart;
        return since == 0 ? 0 : Math.min(Math.max(0, nowNanos - since), duty.stalledNanos(nowNanos));
    }

    @Override
    public long idleNanos(long nowNanos) {
        return Math.max(0, nowNanos - lastIterationStart);
    }
}
