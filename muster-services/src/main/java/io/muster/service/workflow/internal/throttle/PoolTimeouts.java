package io.muster.service.workflow.internal.throttle;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the exception with which a connection pool ends a wait. JDBC defines no type or SQLSTATE for it. */
public final class PoolTimeouts {
    private static final int CAUSES_MAX = 16;
    private static final Pattern TEXT = Pattern.compile("(?i)time(d )?out");

    private PoolTimeouts() {}

    /** Returns whether a failure comes from a wait for a pool, and not from a database that cannot be reached. */
    public static boolean caused(Throwable failure) {
        List<Throwable> chain = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        return chain.stream().noneMatch(IOException.class::isInstance)
                && chain.stream().anyMatch(PoolTimeouts::endsAWait);
    }

    private static boolean endsAWait(Throwable cause) {
        return cause instanceof SQLException
                && TEXT.matcher(String.valueOf(cause.getMessage())).find()
                && Arrays.stream(cause.getStackTrace()).anyMatch(DatabaseUse::borrows);
    }
}
