package io.muster.service.internal.sql;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/**
 * Lists, for operators, the executions and entities whose SQL has committed but was lost from the log in a recovery.
 * Their SQL is <em>ahead</em> of the log. Each call throws {@link ServiceException} if the database fails.
 *
 * @param source the database
 * @param cluster the name of the cluster
 * @param host the clock and the threads
 */
public record AheadList(DataSource source, String cluster, Host host) {
    /** The id that stands for all entries. */
    public static final String ALL = "all";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PAGE_MAX = 1000;

    /** An execution or entity whose SQL is ahead of the log, and the time at which the last of its steps began. */
    public record Entry(String id, StepOwner owner, Instant committed) {}

    private interface Use {
        void run(AheadRows rows) throws SQLException;
    }

    /** Returns the entries after an id, in the order of their ids. */
    public List<Entry> page(String after, int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("a page of " + limit + " entries: use 1 to " + PAGE_MAX);
        }
        List<Entry> page = new ArrayList<>();
        use(rows -> page.addAll(rows.page(after, limit)));
        return page;
    }

    /** Removes the entry {@code id}, or every entry if it is {@link #ALL}. Returns false if there is no such entry. */
    public boolean dismiss(String id) {
        AtomicInteger removed = new AtomicInteger();
        use(rows -> removed.set(id.equals(ALL) ? rows.deleteAll() : rows.delete(id)));
        return removed.get() > 0 || id.equals(ALL);
    }

    private void use(Use use) {
        SqlSteps.Result result = new SqlAttempt(host, TIMEOUT).run(source, tables -> {
            if (tables.exist()) {
                tables.limitTime(TIMEOUT);
                use.run(new AheadRows(tables.connection(), cluster));
                tables.connection().commit();
            }
            return new SqlSteps.Committed(Bytes.EMPTY);
        });
        if (result instanceof SqlSteps.Stalled stalled) {
            throw new ServiceException(
                    ServiceCodes.SQL_AHEAD_FAILED,
                    ServiceException.Reason.UNAVAILABLE,
                    "the database has failed a statement on muster_effect, so repeat the call: " + stalled.reason());
        }
    }
}
