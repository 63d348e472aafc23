package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;

/** What differs among the supported databases. Implementations have no state. */
public sealed interface Dialect permits PostgresDialect, MySqlDialect, H2Dialect {
    /**
     * Returns the dialect of a connection.
     *
     * @throws SQLFeatureNotSupportedException if the database is not supported; the message names it
     */
    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> new PostgresDialect();
            case "MariaDB", "MySQL" -> new MySqlDialect();
            case "H2" -> new H2Dialect();
            default ->
                throw new SQLFeatureNotSupportedException(
                        ServiceCodes.DATABASE_UNSUPPORTED + " the data source connects to " + product
                                + ", which Muster does not support: use PostgreSQL, MariaDB or MySQL");
        };
    }

    /** Returns {@code postgresql}, {@code mysql} or {@code h2}, which is also the directory of the DDL resources. */
    String name();

    /** Returns the number of the connection's session in the database. */
    long session(Connection connection) throws SQLException;

    /** Returns whether a table exists. The call leaves an open transaction usable. */
    boolean hasTable(Connection connection, String table) throws SQLException;

    /** Waits for other nodes that create a table, if the database needs that. The lock ends with the transaction. */
    default void lockCreation(Connection connection) throws SQLException {}

    /**
     * Runs an insert of one row, unless its key exists. It waits for a conflicting row that is not committed yet.
     *
     * @return whether the row is new
     */
    boolean insertIfAbsent(Connection connection, String insert, Object... values) throws SQLException;

    /** Returns the clause that makes a query take shared locks and read the latest rows, with a leading space. */
    String shareLock();

    /** Returns the time of the database in microseconds since the epoch. It grows from one transaction to the next. */
    long micros(Connection connection) throws SQLException;

    /** Returns the connection's current setting for resolving table names, such as its schema or search path. */
    String schema(Connection connection) throws SQLException;

    /** Returns the name of an existing table in a form that does not depend on the selected schema. */
    String qualified(Connection connection, String table) throws SQLException;

    /**
     * Switches back to a schema that {@link #schema} returned earlier, unless a rollback does that in this database.
     *
     * @return whether this call has changed the schema
     */
    boolean returnTo(Connection connection, String schema) throws SQLException;

    /** Calls {@link #limitTime}, and returns the {@link #schema}. */
    default String beginStep(Connection connection, Duration timeout) throws SQLException {
        limitTime(connection, timeout);
        return schema(connection);
    }

    /**
     * Runs an update in {@code home}, the schema with which a step began. The session has that schema after the
     * transaction.
     *
     * @param last whether the commit follows without a flush by the container; deferred constraints are then checked
     *     now
     * @return the number of changed rows
     */
    default int endStep(Connection connection, String home, boolean last, String update, Object... values)
            throws SQLException {
        if (returnTo(connection, home) && !last) {
            // Fails, because the container's flush would go to the wrong schema, and Muster cannot use the connection
            // after that flush.
            throw new SQLException(ServiceCodes.SCHEMA_CHANGED
                    + " the @Transactional method has returned with another schema selected" + " than '" + home
                    + "': flush in the method, and select that schema again before it returns");
        }
        return Statements.execute(connection, update, values);
    }

    /**
     * Makes the database end the open transaction if its node freezes, and end a statement for which nobody waits any
     * longer. The caller must call {@link #removeLimits} before the connection returns to its pool.
     */
    default void limitTime(Connection connection, Duration timeout) throws SQLException {}

    /** Limits each wait for a row lock in the open transaction. Call it after {@link #limitTime}. */
    default void limitLockWaits(Connection connection, int seconds) throws SQLException {}

    /** Removes the limits that would outlast the transaction. */
    default void removeLimits(Connection connection) throws SQLException {}

    /** Returns whether an error reports the end of a wait for a lock. */
    default boolean isLockTimeout(SQLException error) {
        return false;
    }
}
