package io.muster.service.outbox;

import java.sql.SQLException;

/**
 * Writes calls into one transaction of a JDBC connection. The calls of one instance keep their order. An instance is
 * for one thread at a time, like its connection, and never closes that connection.
 */
public interface ConnectionOutbox extends OutboxWriter {
    /**
     * Commits the connection, and relays the rows at once. If other code commits instead, this node finds the rows by
     * looking for them at growing intervals.
     *
     * @throws SQLException if the commit fails; the rows are relayed if the database has committed nevertheless
     */
    void commit() throws SQLException;
}
