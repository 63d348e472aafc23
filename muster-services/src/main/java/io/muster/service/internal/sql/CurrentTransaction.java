package io.muster.service.internal.sql;

import io.muster.scope.ThreadScope;
import io.muster.service.internal.Driver;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The transaction of the calling thread: that of JTA, or else that of a running SQL step. Thread-safe. */
public final class CurrentTransaction {
    private static final ThreadScope<Step> STEP = new ThreadScope<>();

    private final Supplier<Transactions> container;

    private static final class Step {
        final List<Runnable> listeners = new ArrayList<>();
    }

    /** Creates the view of the transactions that a container may provide later. */
    public CurrentTransaction(Supplier<Transactions> container) {
        this.container = container;
    }

    /** Runs an SQL step, including its commit or rollback. */
    static SqlSteps.Result ofStep(Supplier<SqlSteps.Result> attempt) {
        Step step = new Step();
        try {
            return STEP.where(step).call(attempt::get);
        } finally {
            step.listeners.forEach(Runnable::run);
        }
    }

    /** Returns whether the calling thread runs an SQL step outside of JTA. */
    static boolean isInStep() {
        return STEP.current() != null;
    }

    /** Returns an object that identifies the transaction, or null if there is none. */
    public @Nullable Object key() {
        try {
            Object key = container.get().key();
            if (key != null) {
                return key;
            }
        } catch (RuntimeException | LinkageError e) {
            Driver.LOG.log(Level.DEBUG, "the transaction manager has not answered", e);
        }
        return STEP.current();
    }

    /**
     * Runs a listener once the transaction has committed or rolled back.
     *
     * @return a test of whether the transaction has begun to end; or null if the transaction takes no listener, because
     *     it has begun to end or can only roll back
     */
    public @Nullable BooleanSupplier afterCompletion(Runnable listener) {
        if (key() instanceof Step step) {
            step.listeners.add(listener);
            return () -> false;
        }
        try {
            if (container.get().active()) {
                BooleanSupplier ending = container.get().watchEnd();
                container.get().afterCompletion(_ -> listener.run());
                return ending;
            }
        } catch (RuntimeException e) {
            Driver.LOG.log(Level.DEBUG, "the transaction has refused a listener", e);
        }
        return null;
    }
}
