package io.muster.bench;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import io.muster.testing.process.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The jobs of {@link JobBenchmark} on db-scheduler, in its fastest mode: lock-and-fetch with immediate execution. */
public final class DbSchedulerJobs implements JobRunner {
    private static final int THREADS = 50;
    private static final String TABLE = """
            create table scheduled_tasks (
                task_name text, task_instance text, task_data bytea, execution_time timestamptz not null,
                picked boolean not null, picked_by text, last_success timestamptz, last_failure timestamptz,
                consecutive_failures int, last_heartbeat timestamptz, version bigint not null, priority smallint,
                primary key (task_name, task_instance));
            create index on scheduled_tasks (execution_time);
            create index on scheduled_tasks (last_heartbeat)""";

    private final HikariDataSource pool = new HikariDataSource();
    private final OneTimeTask<Long> task =
            Tasks.oneTime("count", Long.class).execute((job, context) -> JobBenchmark.started());
    private final Scheduler scheduler;

    private DbSchedulerJobs(String jdbcUrl) throws SQLException {
        pool.setJdbcUrl(jdbcUrl);
        pool.setMaximumPoolSize(THREADS + 5);
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(TABLE);
        }
        scheduler = Scheduler.create(pool, task)
                .threads(THREADS)
                .pollUsingLockAndFetch(1.0, 4.0)
                .enableImmediateExecution()
                .pollingInterval(Duration.ofMillis(100))
                .build();
        scheduler.start();
    }

    /**
     * Runs the comparison.
     *
     * @param arguments as described for {@link JobBenchmark}
     * @throws Exception if a job is lost
     */
    public static void main(String[] arguments) throws Exception {
        PostgresServer database = PostgresServer.start();
        // The server is a process of its own, which must also end after Ctrl-C.
        Runtime.getRuntime().addShutdownHook(new Thread(database::close));
        JobBenchmark.run(arguments, () -> new DbSchedulerJobs(database.jdbcUrl()));
    }

    @Override
    public String name() {
        return "db-scheduler";
    }

    @Override
    public void enqueue(long id) {
        scheduler.scheduleIfNotExists(task.instance(Long.toString(id), id), Instant.now());
    }

    @Override
    public void enqueueAll(List<Long> ids) {
        scheduler.scheduleBatch(
                ids.stream()
                        .<TaskInstance<?>>map(id -> task.instance(Long.toString(id), id))
                        .toList(),
                Instant.now());
    }

    @Override
    public boolean idle() {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select 1 from scheduled_tasks limit 1")) {
            return !rows.next();
        } catch (SQLException e) {
            throw new IllegalStateException("the jobs cannot be counted", e);
        }
    }

    @Override
    public void close() {
        scheduler.stop();
        pool.close();
    }
}
