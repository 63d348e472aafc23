package io.muster;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reports each time that the number of matching members crosses a threshold. Thread-safe. */
final class CountObserver implements AutoCloseable {
    private static final Logger LOG = System.getLogger("io.muster");

    private final Conditions.Count condition;
    private final int count;
    private final Consumer<Boolean> listener;
    private volatile CompletableFuture<?> pending = new CompletableFuture<>();
    private volatile boolean closed;

    private CountObserver(Conditions.Count condition, int count, Consumer<Boolean> listener) {
        this.condition = condition;
        this.count = count;
        this.listener = listener;
    }

    static CountObserver start(Conditions.Count condition, int count, Consumer<Boolean> listener) {
        if (count < 1) {
            throw new IllegalArgumentException("a count of " + count + " is always reached: use 1 or more");
        }
        CountObserver observer = new CountObserver(condition, count, Objects.requireNonNull(listener, "listener"));
        observer.await(true);
        return observer;
    }

    private void await(boolean holds) {
        CompletableFuture<?> next = holds ? condition.atLeast(count) : condition.fewerThan(count);
        pending = next;
        if (closed) {
            next.cancel(false);
        }
        var _ = next.whenComplete((_, failure) -> {
            if (closed || failure instanceof NotReadyException) {
                return;
            }
            if (failure == null) {
                report(holds);
                await(!holds);
            } else {
                LOG.log(Level.WARNING, "a condition is no longer observed", failure);
            }
        });
    }

    private void report(boolean holds) {
        try {
            listener.accept(holds);
        } catch (Throwable e) {
            LOG.log(Level.WARNING, "the observer of a condition failed", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        pending.cancel(false);
    }
}
