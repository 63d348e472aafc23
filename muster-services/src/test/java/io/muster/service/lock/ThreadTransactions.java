package io.muster.service.lock;

import io.muster.service.Services;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Transactions without a database, which belong to a thread as those of JTA do. */
public final class ThreadTransactions implements Transactions {
    private static final ThreadLocal<Transaction> CURRENT = new ThreadLocal<>();

    private ThreadTransactions() {}

    public static void install(Services services) {
        services.unwrap(Database.class).use(new ThreadTransactions());
    }

    /** Begins a transaction, and suspends the current one until that is closed. */
    public static Transaction open() {
        CURRENT.set(new Transaction());
        return CURRENT.get();
    }

    /** Runs work in a given transaction, or with null in none. */
    static <T> T in(Transaction transaction, Supplier<T> work) {
        Transaction suspended = CURRENT.get();
        CURRENT.set(transaction);
        try {
            return work.get();
        } finally {
            CURRENT.set(suspended);
        }
    }

    @Override
    public boolean active() {
        return CURRENT.get() != null;
    }

    @Override
    public Object key() {
        return CURRENT.get();
    }

    @Override
    public void afterCompletion(Consumer<Boolean> committed) {
        CURRENT.get().listeners.add(committed);
    }

    /** Commits when it is closed. */
    public static final class Transaction implements AutoCloseable {
        private final Transaction suspended = CURRENT.get();
        private final List<Consumer<Boolean>> listeners = new ArrayList<>();

        @Override
        public void close() {
            CURRENT.set(suspended);
            listeners.forEach(listener -> listener.accept(true));
        }
    }
}
