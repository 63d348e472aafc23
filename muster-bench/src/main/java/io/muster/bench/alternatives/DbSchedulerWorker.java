package io.muster.bench.alternatives;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import javax.sql.DataSource;

/** Enqueues and runs jobs in db-scheduler, with 20 threads, lock-and-fetch and immediate execution. */
public final class DbSchedulerWorker {
    private static final String SCHEMA = """
            create table scheduled_tasks (
                task_name text, task_instance text, primary key (task_name, task_instance),
                task_data bytea, version bigint, priority smallint, picked boolean, picked_by text,
                consecutive_failures int, execution_time timestamptz, last_heartbeat timestamptz,
                last_success timestamptz, last_failure timestamptz);
            create index on scheduled_tasks (execution_time);
            create index on scheduled_tasks (last_heartbeat)
            """;

    private DbSchedulerWorker() {}

    public static void main(String[] args) throws IOException, InterruptedException, SQLException {
        Worker worker = new Worker(args);
        DataSource pool = Postgres.pool(worker.port);
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(SCHEMA);
        }
        OneTimeTask<Long> task = Tasks.oneTime("job", Long.class).execute((_, _) -> Worker.jobStarted());
        Scheduler scheduler = Scheduler.create(pool, task)
                .schedulerName(new SchedulerName.Fixed("benchmark"))
                .threads(20)
                // Its own benchmark has these limits for 20 threads on two cores.
                .pollUsingLockAndFetch(4.0, 20.0)
                .pollingInterval(Duration.ofSeconds(1))
                .enableImmediateExecution()
                .build();
        scheduler.start();
        worker.on(
                Load.JOB,
                caller -> Worker.check(scheduler.scheduleIfNotExists(
                        task.instance(UUID.randomUUID().toString(), (long) caller), Instant.now())));
        worker.serve();
    }
}
