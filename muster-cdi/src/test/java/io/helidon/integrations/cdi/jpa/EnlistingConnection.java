package io.helidon.integrations.cdi.jpa;

import jakarta.transaction.Status;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import javax.sql.DataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A connection that behaves like those of Helidon's JPA. Each one joins the thread's transaction by itself, at its
 * first use, and always agrees to commit. It then refuses to end the transaction or to set a savepoint, and closes
 * later.
 */
public final class EnlistingConnection implements InvocationHandler {
    private static final Set<String> REFUSED = Set.of("commit", "rollback", "setSavepoint", "releaseSavepoint");

    private final Connection connection;
    private final TransactionManager manager;
    private boolean enlisted;
    private boolean closed;

    private EnlistingConnection(Connection connection, TransactionManager manager) {
        this.connection = connection;
        this.manager = manager;
    }

    /** Returns a data source that wraps each connection of a pool. */
    public static DataSource source(DataSource pool, TransactionManager manager) {
        return proxy(DataSource.class, (_, method, arguments) -> {
            Object result = call(pool, method, arguments);
            return result instanceof Connection plain
                    ? proxy(Connection.class, new EnlistingConnection(plain, manager))
                    : result;
        });
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        if (name.equals("unwrap") && arguments[0] == Connection.class) {
            return proxy;
        }
        synchronized (this) {
            closed |= name.equals("close");
            if (enlisted && name.equals("close")) {
                return null;
            }
            if (!enlisted && !closed && manager.getStatus() == Status.STATUS_ACTIVE) {
                connection.setAutoCommit(false);
                enlisted = manager.getTransaction().enlistResource(new Resource());
            }
            if (enlisted && REFUSED.contains(name)) {
                throw new SQLException(name + " in a JTA transaction", "25000");
            }
        }
        return call(connection, method, arguments);
    }

    private final class Resource implements XAResource {
        @Override
        public void commit(Xid xid, boolean onePhase) throws XAException {
            finish(true);
        }

        @Override
        public void rollback(Xid xid) throws XAException {
            finish(false);
        }

        @Override
        public int prepare(Xid xid) {
            return XA_OK;
        }

        @Override
        public boolean isSameRM(XAResource other) {
            return equals(other);
        }

        @Override
        public Xid[] recover(int flag) {
            return new Xid[0];
        }

        @Override
        public boolean setTransactionTimeout(int seconds) {
            return false;
        }

        @Override
        public int getTransactionTimeout() {
            return 0;
        }

        @Override
        public void start(Xid xid, int flags) {}

        @Override
        public void end(Xid xid, int flags) {}

        @Override
        public void forget(Xid xid) {}
    }

    private synchronized void finish(boolean commit) throws XAException {
        enlisted = false;
        try (Connection _ = closed ? connection : null) {
            if (commit) {
                connection.commit();
            } else {
                connection.rollback();
            }
            connection.setAutoCommit(true);
        } catch (SQLException e) {
            XAException failure = new XAException(XAException.XA_RBROLLBACK);
            failure.initCause(e);
            throw failure;
        }
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(EnlistingConnection.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
