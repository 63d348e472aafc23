package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.service.Services;
import io.muster.service.internal.Waits;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.logging.LogRecord;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code that answers an interrupt by returning, and code that ignores it. */
@Tag("slow")
class InterruptedActivityTest extends JournalFixture {
    private static final String SHARD = "muster-shard-0";
    private static final int LETTERS = 20;

    private final CompletableFuture<Boolean> answer = new CompletableFuture<>();
    private final JdbcDataSource database = new JdbcDataSource();

    enum Manner {
        RESTORES_THE_FLAG,
        CLEARS_THE_FLAG,
        HANGS,
        HANGS_OUTSIDE_SERVICES,
        QUICK
    }

    final class Mailing {
        private final Services services;
        private final boolean sql;

        Mailing(Services services, boolean sql) {
            this.services = services;
            this.sql = sql;
        }

        void send(Manner manner) throws SQLException {
            Host host = services.node().host();
            try {
                for (int i = 0; i < LETTERS && manner != Manner.QUICK; i++) {
                    store();
                    host.sleep(Duration.ofMillis(300));
                }
            } catch (InterruptedException e) {
                switch (manner) {
                    case RESTORES_THE_FLAG -> Thread.currentThread().interrupt();
                    case HANGS -> Waits.doneUninterruptibly(host, answer, Duration.ofDays(1));
                    case HANGS_OUTSIDE_SERVICES -> hang(host);
                    default -> {}
                }
            }
        }

        private void store() throws SQLException {
            if (sql) {
                try (var insert = services.workflowRegistry()
                        .activityContext()
                        .connection()
                        .createStatement()) {
                    insert.execute("insert into letters values (1)");
                }
            }
        }

        private void hang(Host host) {
            while (!answer.isDone()) {
                try {
                    host.sleep(SECOND);
                } catch (InterruptedException e) {
                    effects.add("ignored");
                }
            }
        }
    }

    private void deploy(ActivityOptions options) {
        properties.put("muster.shard.rebalance-delay", "10m");
        deployment = services -> {
            services.jobs()
                    .register(new Mailing(services, options.sql()), "send", JobOptions.DEFAULT.withAttempts(options));
            if (options.sql()) {
                services.useDataSource(database);
            }
        };
        workflows = open();
    }

    @SuppressWarnings("serial") // the reference only names the job
    private WorkflowExecution enqueue(Manner manner) {
        return cluster.on("n1").jobs().of(Mailing::send).enqueue(null, manner, StartOptions.DEFAULT);
    }

    private static WorkflowState end(WorkflowExecution job) throws InterruptedException {
        return job.await(LIMIT).state();
    }

    private Connection createLetters() throws SQLException {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        Connection connection = database.getConnection();
        try (var create = connection.createStatement()) {
            create.execute("create table letters (id int)");
        }
        return connection;
    }

    private static int letters(Connection connection) throws SQLException {
        try (var query = connection.createStatement();
                var row = query.executeQuery("select count(*) from letters")) {
            row.next();
            return row.getInt(1);
        }
    }

    @Test
    void anAttemptThatReturnsAfterItsTimeoutHasFailedAndIsRetried() throws Exception {
        deploy(ActivityOptions.DEFAULT.withTimeout(SECOND).withRetries(1));
        for (Manner manner : List.of(Manner.RESTORES_THE_FLAG, Manner.CLEARS_THE_FLAG)) {
            WorkflowExecution job = enqueue(manner);
            assertEquals(WorkflowState.FAILED, end(job));
            assertTrue(job.describe().failure().contains("did not finish within PT1S"), job.describe()::toString);
            assertEquals(2, job.history().getFirst().attempts());
        }
        assertEquals(List.of(), logged("MUSTER-0905"));
    }

    @Test
    void anAttemptThatReturnsAtAShutdownRunsAgain() throws Exception {
        properties.put("muster.shutdown.grace", "500ms");
        deploy(ActivityOptions.DEFAULT);
        String key = enqueue(Manner.CLEARS_THE_FLAG).describe().key();
        pass(SECOND);
        cluster.sim().stop(cluster.sim().leader(SHARD));
        pass(Duration.ofSeconds(3));
        @SuppressWarnings("serial") // the reference only names the job
        WorkflowExecution job =
                cluster.on(cluster.other()).jobs().of(Mailing::send).handle(key);
        assertEquals(WorkflowState.RUNNING, job.describe().state());
        assertEquals(WorkflowState.COMPLETED, end(job));
    }

    @Test
    void anSqlStepThatReturnsAtAShutdownCommitsNothingAndRunsAgain() throws Exception {
        properties.put("muster.shutdown.grace", "500ms");
        try (Connection connection = createLetters()) {
            deploy(ActivityOptions.DEFAULT.withSql(true));
            WorkflowExecution job = enqueue(Manner.CLEARS_THE_FLAG);
            pass(SECOND);
            cluster.sim().stop(cluster.sim().leader(SHARD));
            pass(Duration.ofSeconds(3));
            assertEquals(
                    WorkflowState.COMPLETED,
                    end(cluster.on(cluster.other()).workflows().execution(job.type(), job.key())));
            assertEquals(LETTERS, letters(connection));
        }
    }

    @Test
    void anSqlStepThatIgnoresItsTimeoutFailsAndNeverCommits() throws Exception {
        try (Connection connection = createLetters()) {
            deploy(ActivityOptions.DEFAULT.withSql(true).withTimeout(SECOND));
            assertEquals(WorkflowState.FAILED, end(enqueue(Manner.HANGS_OUTSIDE_SERVICES)));
            pass(Duration.ofSeconds(2));
            assertEquals(List.of(1L, 0L), abandonedAndRunning());
            answer.complete(true);
            pass(Duration.ofSeconds(2));
            assertEquals(0, letters(connection));
        }
    }

    private List<Long> abandonedAndRunning() {
        return List.of(metric("muster_activities_abandoned"), metric("muster_activities_running"));
    }

    @Test
    void abandonedThreadsGiveTheirSlotsBackUpToTheirOwnBound() throws Exception {
        properties.put("muster.workflow.max-activities", "1");
        deploy(ActivityOptions.DEFAULT.withTimeout(SECOND));
        for (Manner manner :
                List.of(Manner.HANGS_OUTSIDE_SERVICES, Manner.HANGS, Manner.HANGS, Manner.HANGS_OUTSIDE_SERVICES)) {
            assertEquals(WorkflowState.FAILED, end(enqueue(manner)));
        }
        pass(Duration.ofSeconds(2));
        assertEquals(WorkflowState.COMPLETED, end(enqueue(Manner.QUICK)));
        assertEquals(List.of(4L, 0L), abandonedAndRunning());
        LogRecord line = logged("MUSTER-0905").getFirst();
        assertTrue(line.getMessage().contains("'job:Mailing.send'"), line::getMessage);
        assertTrue(List.of(line.getThrown().getStackTrace()).toString().contains("Mailing.hang"));

        assertEquals(WorkflowState.FAILED, end(enqueue(Manner.HANGS)));
        pass(Duration.ofSeconds(2));
        WorkflowExecution waiting = enqueue(Manner.QUICK);
        pass(Duration.ofSeconds(3));
        assertTrue(waiting.describe().waitingFor().contains("abandoned threads hold 1"), waiting.describe()::toString);

        answer.complete(true);
        assertEquals(WorkflowState.COMPLETED, end(waiting));
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(0L, 0L), abandonedAndRunning());
        assertEquals(5, logged("MUSTER-0905").size());
    }

    @Test
    void aThreadIsAlsoAbandonedAfterATerminationAndAfterTheLossOfItsShard() {
        deploy(ActivityOptions.DEFAULT);
        WorkflowExecution terminated = enqueue(Manner.HANGS_OUTSIDE_SERVICES);
        pass(SECOND);
        terminated.terminate("enough");
        pass(Duration.ofSeconds(8));
        assertEquals(List.of(1L, 0L), abandonedAndRunning());

        enqueue(Manner.HANGS_OUTSIDE_SERVICES);
        pass(SECOND);
        String leader = cluster.sim().leader(SHARD);
        List<String> others = new ArrayList<>(cluster.sim().ids());
        others.remove(leader);
        others.forEach(other -> cluster.sim().cut(other, leader));
        pass(Duration.ofSeconds(15));
        assertEquals(List.of(2L, 0L), abandonedAndRunning());
    }

    @Test
    void anAbandonedThreadDoesNotDelayAStop() throws Exception {
        deploy(ActivityOptions.DEFAULT.withTimeout(SECOND));
        assertEquals(WorkflowState.FAILED, end(enqueue(Manner.HANGS)));
        pass(Duration.ofSeconds(2));
        Duration before = cluster.sim().now();
        cluster.sim().stop(cluster.sim().leader(SHARD));
        Duration took = cluster.sim().now().minus(before);
        assertTrue(took.toSeconds() < 5, took::toString);
    }
}
