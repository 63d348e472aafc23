package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The classification of errors, on a connection that its pool has closed. It needs no database. */
class SqlAttemptTest {
    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(SqlAttemptTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static SqlSteps.Result failWith(String state) throws SQLException {
        Connection closed = proxy(Connection.class, (connection, method, arguments) -> {
            if (method.getName().equals("getMetaData")) {
                return proxy(DatabaseMetaData.class, (metadata, productName, none) -> "PostgreSQL");
            }
            throw new SQLException("the connection is closed", "08003");
        });
        return new SqlAttempt(null, Duration.ofSeconds(30))
                .perform(new EffectTables(closed), "step", JdbcStepsTest.step(1, "step"), connection -> {
                    throw new SQLException("the error of the work", state);
                });
    }

    @Test
    void onlyAnErrorThatReportsALostConnectionStallsTheStep() throws SQLException {
        assertInstanceOf(SqlSteps.Failed.class, failWith("0A000"));
        assertInstanceOf(SqlSteps.Stalled.class, failWith("08006"));
    }
}
