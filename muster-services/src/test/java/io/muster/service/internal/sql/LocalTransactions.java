package io.muster.service.internal.sql;

import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** A transaction manager for one thread and one non-XA data source, as a container has it. */
final class LocalTransactions implements Transactions {
    /** Work that is deferred to the commit, like that of a persistence context. */
    volatile Callable<?> flush = () -> true;
    /** Runs after the database has committed. */
    volatile Callable<?> answer = () -> true;

    boolean rollbackOnly;

    private final DataSource database;
    private final List<Consumer<Boolean>> listeners = new ArrayList<>();
    private Connection current;

    LocalTransactions(DataSource database) {
        this.database = database;
    }

    /** Returns a data source whose connections share the open transaction. */
    DataSource enlisting() {
        return JdbcStepsTest.proxy(
                DataSource.class, (source, get, none) -> active() ? handle() : database.getConnection());
    }

    private Connection handle() {
        Connection shared = current;
        return JdbcStepsTest.proxy(Connection.class, (handle, method, arguments) -> {
            try {
                return switch (method.getName()) {
                    case "close" -> null;
                    case "commit", "rollback", "setAutoCommit" -> throw new AssertionError(method + " under JTA");
                    default -> method.invoke(shared, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    @Override
    public boolean active() {
        return current != null;
    }

    @Override
    public void afterCompletion(Consumer<Boolean> committed) {
        listeners.add(committed);
    }

    @Override
    public Open begin(Duration timeout) throws SQLException {
        current = database.getConnection();
        current.setAutoCommit(false);
        rollbackOnly = false;
        return new Open() {
            private boolean committed;

            @Override
            public boolean rollbackOnly() {
                return rollbackOnly;
            }

            @Override
            public void commit() throws Exception {
                try {
                    flush.call();
                    current.commit();
                    committed = true;
                    answer.call();
                } catch (Exception e) {
                    throw new Exception("rolled back", e);
                }
            }

            @Override
            public void close() {
                try (Connection ended = current) {
                    current = null;
                    listeners.forEach(listener -> listener.accept(committed));
                    listeners.clear();
                    if (!ended.isClosed()) {
                        ended.rollback();
                    }
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }
}
