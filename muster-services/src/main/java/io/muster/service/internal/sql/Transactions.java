package io.muster.service.internal.sql;

import java.util.function.Consumer;

/** The container's transactions, as far as the services need them. Implementations are thread-safe. */
public interface Transactions {
    /** Stands for a program without JTA. */
    Transactions NONE = new Transactions() {
        @Override
        public boolean active() {
            return false;
        }

        @Override
        public void afterCompletion(Consumer<Boolean> committed) {
            throw new IllegalStateException("there is no transaction");
        }
    };

    /** Returns whether the calling thread has a transaction that has not begun to end. */
    boolean active();

    /** Tells a listener, which must not block, whether the calling thread's transaction has committed. */
    void afterCompletion(Consumer<Boolean> committed);
}
