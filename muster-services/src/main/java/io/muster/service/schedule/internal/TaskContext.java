package io.muster.service.schedule.internal;

import io.muster.service.internal.UserFailures;
import io.muster.service.lock.internal.Namespace;
import io.muster.service.lock.internal.Tenure;
import io.muster.service.schedule.SingletonContext;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The context that user code gets while this node holds the lock of its singleton or schedule. */
class TaskContext implements SingletonContext {
    private final Tenure tenure;

    TaskContext(Tenure tenure) {
        this.tenure = tenure;
    }

    @Override
    public String name() {
        return Namespace.plain(tenure.hold().name());
    }

    @Override
    public long token() {
        return tenure.hold().token();
    }

    @Override
    public boolean cancelled() {
        return tenure.cancelled();
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        tenure.sleep(time);
    }

    /** Runs user code on this thread, and returns its failure or null. */
    final @Nullable Throwable attempt(Callable<?> code) {
        try {
            code.call();
            return null;
        } catch (Throwable e) {
            return UserFailures.unlessCrash(e);
        } finally {
            // Clear an interrupt flag that user code has left set. The tenure records whether Muster interrupted it.
            Thread.interrupted();
        }
    }
}
