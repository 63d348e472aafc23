package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The view of a connection that user code gets. It cannot end the transaction, and is unusable after the step. */
final class LentConnection implements InvocationHandler, AutoCloseable {
    private final Connection connection;
    private final @Nullable SqlSavepoints savepoints;
    private volatile boolean returned;

    /** Creates the view. {@code enlisted} tells that the connection is in a JTA transaction. */
    LentConnection(Connection connection, boolean enlisted) {
        this.connection = connection;
        this.savepoints = enlisted ? new SqlSavepoints(connection) : null;
    }

    Connection proxy() {
        return (Connection)
                Proxy.newProxyInstance(LentConnection.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        String name = method.getName();
        // Closing is ignored, so that try-with-resources works.
        if (name.equals("close")) {
            return null;
        }
        if (returned && method.getDeclaringClass() != Object.class) {
            throw new SQLException(ServiceCodes.CONNECTION_MISUSED
                    + " the step of this connection has ended: use it only inside the method");
        }
        boolean ends = switch (name) {
            case "commit", "abort" -> true;
            case "rollback" -> arguments == null;
            case "setAutoCommit" -> arguments != null && arguments[0].equals(true);
            default -> false;
        };
        if (ends) {
            throw new SQLException(ServiceCodes.CONNECTION_MISUSED + " " + name
                    + " is not allowed in a method with sql = true: return to commit, or throw to roll back");
        }
        if (savepoints != null && SqlSavepoints.METHODS.contains(name)) {
            return savepoints.call(name, arguments == null ? null : arguments[0]);
        }
        if (savepoints != null && name.equals("setAutoCommit")) {
            // It is off already, and a container may refuse the call.
            return null;
        }
        try {
            return method.invoke(connection, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }

    @Override
    public void close() {
        returned = true;
    }
}
