package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Implements the savepoints of a connection by SQL statements, because JDBC forbids its own inside JTA. */
final class SqlSavepoints {
    /** The names of the methods of {@link Connection} that take or return a savepoint. */
    static final Set<String> METHODS = Set.of("setSavepoint", "releaseSavepoint", "rollback");

    private final Connection connection;
    private int count;

    /** The application's name never reaches the SQL. */
    private record Numbered(int id, @Nullable String name) implements Savepoint {
        @Override
        public int getSavepointId() {
            return id;
        }

        @Override
        public String getSavepointName() throws SQLException {
            if (name == null) {
                throw new SQLException("this savepoint has no name");
            }
            return name;
        }
    }

    SqlSavepoints(Connection connection) {
        this.connection = connection;
    }

    /** Runs one of {@link #METHODS} with its argument, and returns its result. */
    @Nullable
    Savepoint call(String method, @Nullable Object argument) throws SQLException {
        if (method.equals("setSavepoint")) {
            Numbered made = new Numbered(++count, (String) argument);
            Statements.execute(connection, "savepoint muster_" + made.id);
            return made;
        }
        if (!(argument instanceof Numbered known)) {
            throw new SQLException(
                    ServiceCodes.CONNECTION_MISUSED + " " + method + " needs a savepoint of this step's connection");
        }
        Statements.execute(
                connection, (method.equals("rollback") ? "rollback to" : "release") + " savepoint muster_" + known.id);
        return null;
    }
}
