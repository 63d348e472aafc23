package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** The choice of a dialect and its reading of errors. It needs no database. */
class DialectTest {
    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(DialectTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns a connection on which every statement fails with an error code. */
    private static Connection connection(String product, int code) {
        return proxy(Connection.class, (connection, method, arguments) -> {
            if (method.getName().equals("getMetaData")) {
                return proxy(DatabaseMetaData.class, (metadata, productName, none) -> product);
            }
            throw new SQLException("refused", "23000", code);
        });
    }

    @Test
    void anotherDatabaseIsRefusedByName() throws SQLException {
        assertEquals("mysql", Dialect.of(connection("MySQL", 0)).name());
        String message = assertThrows(SQLException.class, () -> Dialect.of(connection("Oracle", 0)))
                .getMessage();
        assertTrue(message.contains("connects to Oracle"), message);
    }

    @Test
    void onlyADuplicateKeyMeansThatARowExists() throws SQLException {
        Dialect dialect = new MySqlDialect();
        assertFalse(dialect.insertIfAbsent(connection("MariaDB", 1062), "insert"));
        assertThrows(SQLException.class, () -> dialect.insertIfAbsent(connection("MariaDB", 1048), "insert"));
    }
}
