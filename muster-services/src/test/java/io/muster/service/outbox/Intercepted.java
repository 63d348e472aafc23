package io.muster.service.outbox;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/** Makes data sources that show each prepared statement to a test, which may fail or delay it. */
final class Intercepted {
    private Intercepted() {}

    interface Hook {
        void before(String sql) throws SQLException;
    }

    static DataSource source(Callable<Connection> connections, Hook hook) {
        return proxy(DataSource.class, (source, getConnection, none) -> connection(connections.call(), hook, true));
    }

    static Connection connection(Connection real, Hook hook, boolean closes) {
        return proxy(Connection.class, (connection, method, arguments) -> {
            if (method.getName().equals("prepareStatement")) {
                hook.before((String) arguments[0]);
            }
            try {
                return method.getName().equals("close") && !closes ? null : method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(Intercepted.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
