package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Creates Muster's tables from the resources {@code io/muster/sql/DIALECT/TABLE.sql}. */
final class Schema {
    private static final Duration CREATION_TIME = Duration.ofSeconds(5);

    private Schema() {}

    /**
     * Creates a table if it is missing. It checks first, because the application may have created the table itself and
     * may lack the right to create tables.
     */
    static void require(Connection connection, String table, boolean create) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        if (dialect.hasTable(connection, table)) {
            return;
        }
        String resource = "io/muster/sql/" + dialect.name() + "/" + table + ".sql";
        if (!create) {
            throw new SQLException(ServiceCodes.TABLE_MISSING + " the table " + table + " does not exist, and "
                    + Database.CREATE_TABLES + " is false: run " + resource + " from the jar of muster-services");
        }
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
        try {
            dialect.limitTime(connection, CREATION_TIME);
            dialect.lockCreation(connection);
            // Checks again under the lock: even with "if not exists", creating an index waits for all writers of its
            // table.
            if (!dialect.hasTable(connection, table)) {
                for (String statement : statements(resource)) {
                    Statements.execute(connection, statement);
                }
            }
            connection.commit();
        } finally {
            SqlAttempt.restore(connection, autoCommit);
        }
    }

    private static List<String> statements(String resource) {
        try (InputStream in = Objects.requireNonNull(Schema.class.getResourceAsStream("/" + resource), resource)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceAll("--.*", "");
            return Stream.of(text.split(";", -1))
                    .filter(statement -> !statement.isBlank())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
