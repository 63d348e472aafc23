package io.muster.node.threads;

import io.muster.spi.Repeater;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A {@link Repeater} that holds no thread between its steps. */
public final class PooledRepeater implements Repeater {
    private final Executor pool;
    // The scheduling state: 0 while waiting for the timer, 1 while a step runs, and 2 once wake() has requested another
    // step. wake() submits a step to the pool only if the state is 0. The state is never 0 before the repeater starts
    // or after it ends.
    private final AtomicInteger demand = new AtomicInteger(1);
    private volatile Supplier<Optional<Duration>> step = Optional::empty;
    private volatile Runnable cancelTimer = () -> {};

    public PooledRepeater(Executor pool) {
        this.pool = pool;
    }

    @Override
    public void start(Supplier<Optional<Duration>> repeated) {
        step = repeated;
        pool.execute(this::runStep);
    }

    @Override
    public void wake() {
        if (demand.getAndSet(2) == 0) {
            pool.execute(this::runStep);
        }
    }

    private void runStep() {
        cancelTimer.run();
        demand.set(1);
        Duration pause = step.get().orElse(null);
        if (pause == null) {
            return;
        }
        if (pause.isPositive() && demand.get() == 1) {
            cancelTimer = SystemThreads.schedule(this::wake, pause);
            if (demand.compareAndSet(1, 0)) {
                return;
            }
        }
        // Requeues instead of looping, so that a busy repeater does not monopolize a pool thread.
        pool.execute(this::runStep);
    }
}
