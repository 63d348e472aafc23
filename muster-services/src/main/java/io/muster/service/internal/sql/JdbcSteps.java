package io.muster.service.internal.sql;

import io.muster.Host;
import io.muster.codec.view.Secrets;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Implements {@link SqlSteps} on the application's {@link DataSource}. */
public final class JdbcSteps implements SqlSteps {
    private static final Duration KEPT = Duration.ofDays(7);
    private static final Duration SWEEP_EVERY = Duration.ofHours(1);
    private static final Duration WARN_EVERY = Duration.ofSeconds(30);
    private static final Duration INDEX_WARN_EVERY = Duration.ofDays(1);
    private static final Duration COMPARISON_WAIT = Duration.ofSeconds(2);

    private final Map<String, Long> fences = new ConcurrentHashMap<>();
    private final Map<String, Long> dueAt = new ConcurrentHashMap<>();
    private final Repetitions repetitions = new Repetitions();
    private final AheadScans comparisons;
    private final String cluster;
    private volatile @Nullable Host host;
    private final Database database;
    private volatile boolean tablesExist;

    /** What to do with a step whose row this transaction has inserted. */
    private interface Claimed {
        Result run(String key) throws SQLException;
    }

    /**
     * Creates the runner of a cluster's SQL steps. Call {@code start} before use. Steps stall while there is no data
     * source.
     */
    public JdbcSteps(String cluster, Database database) {
        this.cluster = cluster;
        this.database = database;
        this.comparisons = new AheadScans(cluster);
    }

    /** Sets the threads and clocks. */
    public void start(Host nodeHost) {
        host = nodeHost;
    }

    private Host host() {
        return Objects.requireNonNull(host, "the node has not started");
    }

    @Override
    public Result run(Step step, Supplier<List<String>> secrets, Work work) {
        DataSource source = database.source();
        SqlAttempt attempt = new SqlAttempt(host(), step.timeout());
        Result result;
        if (source == null) {
            result = new Stalled("there is no database: set muster.sql.data-source, or call Services.useDataSource");
        } else if (awaitComparison(step.rewind(), source) instanceof Stalled stalled) {
            result = stalled;
        } else {
            result = inTransaction(source, step, work, attempt);
        }
        if (result instanceof Stalled quoting) {
            result = new Stalled(Secrets.masked(quoting.reason(), secrets.get()));
        }
        Throwable wasted = attempt.wasted();
        if (!(result instanceof Stalled)) {
            repetitions.ended(step.key(), result instanceof Committed);
        } else if (wasted != null) {
            repetitions.stalled(step.key(), wasted, host().nanoTime());
        }
        if (result instanceof Stalled stalled && due("warning", WARN_EVERY)) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.SQL_STEP_REPEATED + " SQL steps are stalled and will be repeated: {0}",
                    stalled.reason());
        }
        return result;
    }

    @Override
    public boolean compare(Rewind rewind) {
        DataSource source = database.source();
        return rewind.recovery() == 0
                || (source != null && comparisons.of(rewind, source, host()).getNow(null) instanceof Committed);
    }

    /**
     * Waits briefly for the {@code AheadScan} of a recovered shard, and returns {@code Stalled} if it is not complete.
     * Until then, a step cannot know whether it would repeat the SQL of a lost execution.
     */
    private Result awaitComparison(@Nullable Rewind rewind, DataSource source) {
        if (rewind == null || rewind.recovery() == 0) {
            return new Committed(Bytes.EMPTY);
        }
        CompletableFuture<Result> comparison = comparisons.of(rewind, source, host());
        return Waits.doneUninterruptibly(host(), comparison, COMPARISON_WAIT)
                ? Waits.result(comparison)
                : new Stalled("muster_effect is being compared with the recovered cluster");
    }

    /** Runs a step in a transaction of the container if the data source joins one, and otherwise on a connection. */
    private Result inTransaction(DataSource source, Step step, Work work, SqlAttempt attempt) {
        try {
            if (database.joinsTransactions()) {
                return inContainer(source, step, work, attempt);
            }
        } catch (SQLException | RuntimeException e) {
            return attempt.stalled(e);
        }
        if (step.transactional() && database.hasTransactions()) {
            return new Stalled(ServiceCodes.DATA_SOURCE_WITHOUT_JTA + " a @Transactional step cannot run, because "
                    + Database.OUTSIDE_JTA);
        }
        return CurrentTransaction.ofStep(() -> attempt.run(source, tables -> {
            Result prepared = prepare(tables, step);
            return prepared instanceof Committed
                    ? claim(tables, step, key -> attempt.perform(tables, key, step, work))
                    : prepared;
        }));
    }

    private Result inContainer(DataSource source, Step step, Work work, SqlAttempt attempt) {
        if (!tablesExist || fences.getOrDefault(shard(step), 0L) < step.token()) {
            // Creates the tables and raises the fence before the container's transaction, because those statements
            // commit on their own.
            Result prepared = new SqlAttempt(host(), step.timeout()).run(source, tables -> prepare(tables, step));
            if (!(prepared instanceof Committed)) {
                return prepared;
            }
        }
        return attempt.runIn(
                database.transactions(),
                source,
                tables -> claim(tables, step, key -> attempt.perform(tables, key, step, work)),
                // After a failed commit, inserts the step's row again, which waits for a commit that is still under
                // way. If the insert succeeds, nothing has committed.
                cause -> new SqlAttempt(host(), step.timeout())
                        .run(source, tables -> claim(tables, step, _ -> new Failed(cause))));
    }

    private String shard(Step step) {
        return cluster + "/" + step.shard();
    }

    /** Creates the tables and raises the fence, if necessary. */
    private Result prepare(EffectTables tables, Step step) throws SQLException {
        String shard = shard(step);
        if (!tablesExist) {
            tables.create(database);
            tablesExist = true;
        }
        if (fences.getOrDefault(shard, 0L) < step.token()) {
            if (!tables.raiseFence(shard, step.token(), step.timeout())) {
                return new Stalled("a transaction of an earlier leader holds the row of " + shard + " in muster_fence");
            }
            fences.merge(shard, step.token(), Math::max);
        }
        return new Committed(Bytes.EMPTY);
    }

    private Result claim(EffectTables tables, Step step, Claimed claimed) throws SQLException {
        String shard = shard(step);
        tables.beginStep(step.timeout());
        long fence = step.token() == 0 ? 0 : tables.fence(shard);
        if (fence > step.token()) {
            return new Fenced();
        }
        if (fence < step.token()) {
            fences.remove(shard);
            return new Stalled("the row of " + shard + " in muster_fence was lowered or removed");
        }
        String key = cluster + "/" + step.key();
        EffectTables.Effect earlier =
                tables.claim(key, shard, LogClock.timeOfDay(host()).toEpochMilli());
        SqlOperation operation = step.operation();
        if (earlier != null) {
            return operation == null ? new Committed(earlier.result()) : operation.outcomeIn(earlier, key);
        }
        Rewind rewind = step.rewind();
        if (rewind != null && rewind.recovery() != 0 && operation != null && operation.owner() != null) {
            Parked refusal = new AheadRows(tables.connection(), cluster).refusal(operation.owner());
            if (refusal != null) {
                return refusal;
            }
        }
        // Checks the limit on repetitions only now, when the database is known to be reachable and no earlier run has
        // committed.
        SQLException exhausted = repetitions.exhausted(step.key());
        return exhausted != null ? new Failed(exhausted) : claimed.run(key);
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
        DataSource source = database.source();
        if (source == null || !tablesExist || !due(shard + "/" + prefix, SWEEP_EVERY)) {
            return;
        }
        long before = LogClock.timeOfDay(host()).toEpochMilli() - KEPT.toMillis();
        int own = cluster.length() + 1;
        host().start("muster-sql-sweep", () -> {
            Result result = new SqlAttempt(host(), SWEEP_EVERY.dividedBy(2)).run(source, tables -> {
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

    /**
     * Creates the index for the sweep if it is missing. A failure is only logged, because the sweep works without it.
     */
    private void index(EffectTables tables) {
        if (!database.createsTables() || !due("index", SWEEP_EVERY)) {
            return;
        }
        try {
            tables.index();
        } catch (SQLException e) {
            if (due("index warning", INDEX_WARN_EVERY)) {
                Driver.LOG.log(
                        Level.WARNING,
                        ServiceCodes.EFFECT_INDEX_MISSING
                                + " muster_effect lacks the index of the hourly sweep ({0}): as the owner of the"
                                + " table, run: create index concurrently {1}",
                        Names.shown(e.toString(), 300),
                        SweepIndex.DEFINITION);
            }
        }
    }
}
