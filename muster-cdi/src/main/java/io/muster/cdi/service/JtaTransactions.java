package io.muster.cdi.service;

import io.muster.service.internal.sql.Transactions;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import jakarta.transaction.UserTransaction;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Transactions} with Jakarta Transactions. Load this class only if that API is present. All lookups
 * happen at the start, because a server without Jakarta Concurrency has no {@code java:comp} on Muster's threads.
 */
final class JtaTransactions implements Transactions {
    private final TransactionSynchronizationRegistry registry;
    private final UserTransaction control;

    private JtaTransactions(TransactionSynchronizationRegistry registry, UserTransaction control) {
        this.registry = registry;
        this.control = control;
    }

    /** Returns the runtime's transactions, or {@link Transactions#NONE}. */
    static Transactions find(BeanContainer container) {
        Optional<TransactionSynchronizationRegistry> registry = ContainerLookup.find(
                container,
                TransactionSynchronizationRegistry.class,
                "java:comp/TransactionSynchronizationRegistry",
                "java:jboss/TransactionSynchronizationRegistry");
        // Prefer the TransactionManager: a server may refuse its UserTransaction outside a component, and Quarkus
        // removes that bean if it is unused.
        Optional<UserTransaction> control = ContainerLookup.find(
                        container, TransactionManager.class, "java:appserver/TransactionManager")
                .<UserTransaction>map(Demarcation::new)
                .or(() -> ContainerLookup.jndi(UserTransaction.class, "java:comp/UserTransaction"))
                .or(() -> ContainerLookup.find(container, UserTransaction.class));
        return registry.isPresent() && control.isPresent() ? new JtaTransactions(registry.get(), control.get()) : NONE;
    }

    /** Returns the type of a method's {@code @Transactional} if it does not join the caller's transaction. */
    static Optional<String> apart(Class<?> bean, Method method) {
        return Transactions.declaration(bean, method)
                .map(annotation -> ((Transactional) annotation).value().name())
                .filter(Set.of("REQUIRES_NEW", "NOT_SUPPORTED", "NEVER")::contains);
    }

    @Override
    public boolean active() {
        int status = registry.getTransactionStatus();
        return status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK;
    }

    @Override
    public @Nullable Object key() {
        return registry.getTransactionKey();
    }

    @Override
    public BooleanSupplier watchEnd() {
        if (!(control instanceof Demarcation(TransactionManager manager))) {
            // Without the manager, only a commit announces itself.
            AtomicBoolean committing = new AtomicBoolean();
            registry.registerInterposedSynchronization(new Listener(() -> committing.set(true), _ -> {}));
            return committing::get;
        }
        try {
            Transaction transaction = manager.getTransaction();
            return () -> hasBegunToEnd(transaction);
        } catch (SystemException e) {
            throw new IllegalStateException("the transaction manager has failed", e);
        }
    }

    private static boolean hasBegunToEnd(Transaction transaction) {
        try {
            int status = transaction.getStatus();
            return status != Status.STATUS_ACTIVE && status != Status.STATUS_MARKED_ROLLBACK;
        } catch (SystemException e) {
            return false;
        }
    }

    @Override
    public void afterCompletion(Consumer<Boolean> committed) {
        registry.registerInterposedSynchronization(new Listener(() -> {}, committed));
    }

    private record Listener(Runnable before, Consumer<Boolean> after) implements Synchronization {
        @Override
        public void beforeCompletion() {
            before.run();
        }

        @Override
        public void afterCompletion(int status) {
            after.accept(status == Status.STATUS_COMMITTED);
        }
    }

    @Override
    public Open begin(Duration timeout) throws Exception {
        control.setTransactionTimeout(Math.clamp(timeout.toSeconds(), 1, Integer.MAX_VALUE));
        try {
            control.begin();
        } finally {
            // Reset the thread's timeout, so that a REQUIRES_NEW transaction gets the runtime's default.
            control.setTransactionTimeout(0);
        }
        return new Begun();
    }

    private final class Begun implements Open {
        @Override
        public boolean rollbackOnly() {
            return registry.getTransactionStatus() != Status.STATUS_ACTIVE;
        }

        @Override
        public void commit() throws Exception {
            control.commit();
        }

        @Override
        public void close() {
            try {
                if (control.getStatus() != Status.STATUS_NO_TRANSACTION) {
                    control.rollback();
                }
            } catch (SystemException | RuntimeException e) {
                // The database rolls back by itself when the connection is lost.
                System.getLogger("io.muster.cdi").log(Level.DEBUG, "a transaction was not rolled back", e);
            }
        }
    }

    private record Demarcation(TransactionManager manager) implements UserTransaction {
        @Override
        public void begin() throws NotSupportedException, SystemException {
            manager.begin();
        }

        @Override
        public void commit()
                throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
            manager.commit();
        }

        @Override
        public void rollback() throws SystemException {
            manager.rollback();
        }

        @Override
        public void setRollbackOnly() throws SystemException {
            manager.setRollbackOnly();
        }

        @Override
        public int getStatus() throws SystemException {
            return manager.getStatus();
        }

        @Override
        public void setTransactionTimeout(int seconds) throws SystemException {
            manager.setTransactionTimeout(seconds);
        }
    }
}
