package io.muster.cdi.extension.jpa;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.codes.ServiceCodes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection of Muster's data source for each JTA transaction, and lends it to all who ask. A transaction in
 * which Muster writes may use no other data source, because that would commit separately.
 */
final class SharedConnections {
    private final TransactionSynchronizationRegistry registry;

    /** What one transaction has used. */
    private static final class Uses implements Synchronization {
        volatile @Nullable Connection connection;
        volatile boolean ended;
        boolean byMuster;

        @Nullable
        String otherSource;

        @Override
        public void beforeCompletion() {}

        @Override
        public void afterCompletion(int status) {
            ended = true;
            Connection used = connection;
            try {
                if (used != null) {
                    used.close();
                }
            } catch (SQLException e) {
                System.getLogger("io.muster.cdi").log(Level.DEBUG, "a connection was not closed", e);
            }
        }

        void requireOneSource() throws SQLException {
            if (byMuster && otherSource != null) {
                throw new SQLException(ServiceCodes.SECOND_DATA_SOURCE + " an SQL step, or a transaction that calls"
                        + " the outbox, uses the data source '" + otherSource + "', which would commit separately."
                        + " Set muster.sql.data-source to it, or use it under REQUIRES_NEW");
            }
        }
    }

    /** Gives a transaction a connection. {@code open} takes a new one from the data source. */
    private interface Lender {
        Connection lend(Uses uses, Callable<Connection> open) throws Exception;
    }

    private SharedConnections(TransactionSynchronizationRegistry registry) {
        this.registry = registry;
    }

    /** Returns the connections of the container's transactions, or null if it has none. */
    static @Nullable SharedConnections find(BeanContainer container) {
        Instance<TransactionSynchronizationRegistry> bean =
                container.createInstance().select(TransactionSynchronizationRegistry.class);
        return bean.isResolvable() ? new SharedConnections(bean.get()) : null;
    }

    /** Wraps Muster's data source for SQL steps and the outbox. */
    DataSource ofMuster(DataSource source) {
        return wrap(source, (uses, open) -> {
            uses.byMuster = true;
            uses.requireOneSource();
            return share(uses, open);
        });
    }

    /** Wraps Muster's data source for a persistence unit. */
    DataSource ofUnit(DataSource source) {
        return wrap(source, SharedConnections::share);
    }

    /** Wraps another data source of a persistence unit. */
    DataSource ofOtherUnit(DataSource source, String name) {
        return wrap(source, (uses, open) -> {
            uses.otherSource = name;
            uses.requireOneSource();
            return open.call();
        });
    }

    private DataSource wrap(DataSource source, Lender lender) {
        return proxy(DataSource.class, (proxy, method, arguments) -> {
            int status = method.getName().equals("getConnection")
                    ? registry.getTransactionStatus()
                    : Status.STATUS_NO_TRANSACTION;
            return status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK
                    ? lender.lend(uses(), () ->
                            (Connection) Objects.requireNonNull(forward(proxy, source, method, arguments)))
                    : forward(proxy, source, method, arguments);
        });
    }

    private Uses uses() throws SQLException {
        if (registry.getResource(this) instanceof Uses known) {
            return known;
        }
        Uses uses = new Uses();
        try {
            registry.registerInterposedSynchronization(uses);
        } catch (RuntimeException e) {
            throw new SQLException("the transaction can only roll back", e);
        }
        registry.putResource(this, uses);
        return uses;
    }

    private static Connection share(Uses uses, Callable<Connection> open) throws Exception {
        Connection known = uses.connection;
        Connection shared = known == null ? open.call() : known;
        uses.connection = shared;
        if (uses.ended) {
            // A timeout has ended the transaction during the wait for the pool.
            shared.close();
            throw new SQLException("the transaction has ended");
        }
        return proxy(
                Connection.class,
                (proxy, method, arguments) ->
                        method.getName().equals("close") ? null : forward(proxy, shared, method, arguments));
    }

    /** Calls a proxy's method on its target. A proxy equals only itself. */
    @SuppressWarnings("ReferenceEquality") // that is the meaning
    static @Nullable Object forward(Object proxy, Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Exception {
        if (arguments == null) {
            return ClassMembers.invoke(method, target);
        }
        return method.getName().equals("equals")
                ? (Object) (proxy == arguments[0])
                : ClassMembers.invoke(method, target, arguments);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(SharedConnections.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
