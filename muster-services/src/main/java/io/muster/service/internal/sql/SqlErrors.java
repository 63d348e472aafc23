package io.muster.service.internal.sql;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes the database errors that a step has not caused: conflicts and lost connections. It examines the whole
 * chain of causes.
 */
final class SqlErrors {
    /** Serialization failure and deadlock. */
    private static final Set<String> CONFLICTS = Set.of("40001", "40P01");

    /**
     * MariaDB's error code for a write conflict under {@code innodb_snapshot_isolation}. Its SQL state is the generic
     * HY000.
     */
    private static final int RECORD_CHANGED = 1020;

    /**
     * The states that report the loss of an open connection, the end of its session or the end of the server, and the
     * codes of MariaDB and H2 for these. The state 08003 is absent, because it also follows when a pool has closed
     * the connection. PostgreSQL's {@code transaction_timeout}, 25P04, is absent because the step has caused it.
     */
    private static final Pattern CONNECTION_LOST =
            Pattern.compile("0800[067]|08S01|57P0.|70100|25P03|90067|90098|90121");

    /** MariaDB's {@code max_statement_time}, which has the same state as a killed connection. */
    private static final int STATEMENT_TIMEOUT = 1969;

    private static final int CAUSES_MAX = 20;

    private SqlErrors() {}

    /** Returns whether the database asks for a repetition because of a concurrent transaction. */
    static boolean conflict(Throwable failure) {
        return has(
                failure,
                e -> CONFLICTS.contains(state(e)) || (e.getErrorCode() == RECORD_CHANGED && state(e).equals("HY000")));
    }

    static boolean connectionLost(Throwable failure) {
        return has(failure, e -> CONNECTION_LOST.matcher(state(e)).matches() && e.getErrorCode() != STATEMENT_TIMEOUT);
    }

    private static String state(SQLException error) {
        return String.valueOf(error.getSQLState());
    }

    private static boolean has(Throwable failure, Predicate<SQLException> test) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> cause instanceof SQLException sql && test.test(sql));
    }
}
