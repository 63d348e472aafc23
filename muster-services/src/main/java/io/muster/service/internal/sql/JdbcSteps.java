package io.muster.service.internal.sql;

import io.muster.Host;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Implements {@link SqlSteps} on the application's {@link DataSource}. */
public final class JdbcSteps implements SqlSteps {
    private static final Duration KEPT = Duration.ofDays(7);
    private static final Duration SWEEP_EVERY = Duration.ofHours(1);
    private static final Duration WARN_EVERY = Duration.ofSeconds(30);
    private static final Duration INDEX_WARN_EVERY = Duration.ofDays(1);

    private final Map<String, Long> fences = new ConcurrentHashMap<>();
    private final Map<String, Long> dueAt = new ConcurrentHashMap<>();
    private final String cluster;
    private volatile @Nullable Host host;
    private volatile @Nullable DataSource source;
    private volatile boolean tablesExist;

    /** Creates the steps of a cluster, still without a host and a database. */
    public JdbcSteps(String cluster) {
        this.cluster = cluster;
    }

    /** Sets the threads and clocks. */
    public void start(Host nodeHost) {
        host = nodeHost;
    }

    /** Sets the database. Until then all steps stall. */
    public void use(DataSource database) {
        source = database;
    }

    private Host host() {
        return Objects.requireNonNull(host, "the node has not started");
    }

    @Override
    public Result run(Step step, Work work) {
        DataSource database = source;
        Result result;
        if (database == null) {
            result = new Stalled("there is no database: set muster.sql.data-source, or call Services.useDataSource");
        } else {
            SqlAttempt attempt = new SqlAttempt(host(), step.timeout());
            result = attempt.run(database, tables -> prepared(tables, step, attempt, work));
        }
        if (result instanceof Stalled stalled && due("warning", WARN_EVERY)) {
            Driver.LOG.log(
                    Level.WARNING, "MUSTER-0865 SQL steps are stalled and will be repeated: {0}", stalled.reason());
        }
        return result;
    }

    private Result prepared(EffectTables tables, Step step, SqlAttempt attempt, Work work) throws SQLException {
        String shard = cluster + "/" + step.shard();
        if (!tablesExist) {
            tables.create();
            tablesExist = true;
        }
        if (fences.getOrDefault(shard, 0L) < step.token()) {
            if (!tables.raiseFence(shard, step.token(), step.timeout())) {
                return new Stalled("a transaction of an earlier leader holds the row of " + shard + " in muster_fence");
            }
            fences.merge(shard, step.token(), Math::max);
        }
        tables.limitTime(step.timeout());
        long fence = step.token() == 0 ? 0 : tables.fence(shard);
        if (fence > step.token()) {
            return new Fenced();
        }
        if (fence < step.token()) {
            fences.remove(shard);
            return new Stalled("the row of " + shard + " in muster_fence was lowered or removed");
        }
        String key = cluster + "/" + step.key();
        EffectTables.Effect earlier = tables.claim(key, shard, host().clock().millis());
        SqlOperation operation = step.operation();
        if (earlier != null) {
            return operation == null ? new Committed(earlier.result()) : operation.outcomeIn(earlier, key);
        }
        return attempt.perform(tables, key, operation, work);
    }

    private boolean due(String what, Duration period) {
        long now = host().nanoTime();
        Long at = dueAt.get(what);
        return at == null
                ? dueAt.putIfAbsent(what, now + period.toNanos()) == null
                : now - at >= 0 && dueAt.replace(what, at, now + period.toNanos());
    }

    @Override
    public void sweep(String shard, String prefix, Predicate<String> open) {
        DataSource database = source;
        if (database == null || !tablesExist || !due(shard + "/" + prefix, SWEEP_EVERY)) {
            return;
        }
        long before = host().clock().millis() - KEPT.toMillis();
        int own = cluster.length() + 1;
        host().start("muster-sql-sweep", () -> {
            Result result = new SqlAttempt(host(), SWEEP_EVERY.dividedBy(2)).run(database, tables -> {
                index(tables);
                tables.sweep(
                        cluster + "/" + shard,
                        before,
                        key -> key.startsWith(prefix, own) && !open.test(key.substring(own)));
                return new Committed(Bytes.EMPTY);
            });
            if (result instanceof Stalled stalled) {
                Driver.LOG.log(Level.DEBUG, "muster_effect was not swept: {0}", stalled.reason());
            }
        });
    }

    /** The sweep works without the index, so a failure is only reported. */
    private void index(EffectTables tables) {
        if (!due("index", SWEEP_EVERY)) {
            return;
        }
        try {
            tables.index();
        } catch (SQLException e) {
            if (due("index warning", INDEX_WARN_EVERY)) {
                Driver.LOG.log(
                        Level.WARNING,
                        "MUSTER-0867 muster_effect lacks the index of the hourly sweep ({0}): as the owner of the"
                                + " table, run: create index concurrently {1}",
                        Names.shown(e.toString(), 300),
                        SweepIndex.DEFINITION);
            }
        }
    }
}
