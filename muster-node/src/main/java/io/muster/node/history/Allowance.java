package io.muster.node.history;

import io.muster.ServiceException;
import io.muster.heap.HeapBudget;
import io.muster.inspect.History;
import io.muster.node.threads.NodeEnvironment;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Limits the time, the processor share and the heap of one request for history. Confined to that request's thread. */
final class Allowance {
    private static final long WORK_NANOS = 20_000_000;
    private static final long REST_NANOS = 10_000_000;

    private final NodeEnvironment environment;
    private final Duration timeout;
    private final long began;
    private final BooleanSupplier ended;
    private Runnable heap = () -> {};
    private long rested;

    Allowance(NodeEnvironment environment, Duration timeout, BooleanSupplier ended) {
        this.environment = environment;
        this.timeout = timeout;
        this.ended = ended;
        this.began = environment.nanoTime();
        this.rested = began;
    }

    /** Adds a check of the heap. A simulation has none, so that it does not depend on the JVM that runs it. */
    void guardHeap(HeapBudget budget) {
        if (!environment.isSimulated()) {
            heap = new HeapGuard(budget)::check;
        }
    }

    boolean isHalfUsed() {
        return environment.nanoTime() - began > timeout.toNanos() / 2;
    }

    /** Throws if the request must end, and otherwise rests for a third of the time. */
    void check() {
        heap.run();
        long now = environment.nanoTime();
        if (now - began > timeout.toNanos()) {
            throw late(timeout);
        }
        if (ended.getAsBoolean()) {
            throw History.refusal("this node is stopping, or has erased its history. Try again");
        }
        if (now - rested > WORK_NANOS) {
            environment.park(this, REST_NANOS);
            rested = environment.nanoTime();
        }
    }

    void pause(Duration time) {
        environment.park(this, time.toNanos());
        check();
    }

    static ServiceException late(Duration timeout) {
        return History.refusal("the history was not read within " + timeout.toMillis() + " ms. Raise the timeout");
    }
}
