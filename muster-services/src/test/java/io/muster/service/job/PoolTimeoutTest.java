package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import java.net.ConnectException;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs whose connection pool times out. */
@Tag("slow")
class PoolTimeoutTest {
    private int runs;

    record Fault(String kind, int times) {}

    final class Invoices {
        void write(Fault fault) {
            try {
                if (++runs <= fault.times()) {
                    if (fault.kind().equals("query")) {
                        throw new SQLException("the statement has timed out");
                    }
                    getConnection(fault.kind().equals("outage"));
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        private void getConnection(boolean outage) throws SQLException {
            throw new SQLTransientConnectionException(
                    "Connection is not available, request timed out after 30000ms.",
                    outage ? new ConnectException() : null);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "pool, 5, 1, COMPLETED, 6",
        "pool, 99, 1, FAILED, 22",
        "pool, 5, 0, FAILED, 1",
        "outage, 5, 1, FAILED, 2",
        "query, 5, 1, FAILED, 2"
    })
    void onlyAWaitForThePoolUsesUpNoRetry(String kind, int times, int retries, WorkflowState end, int expectedRuns) {
        JobOptions options = JobOptions.DEFAULT.withAttempts(
                new ActivityOptions(retries, Backoff.CONSTANT, Duration.ofSeconds(1), Duration.ofMinutes(1), false));
        try (ServiceCluster cluster = new ServiceCluster(
                1,
                Map.of("muster.shards", "1"),
                services -> services.jobs().register(new Invoices(), "write", options),
                Service.WORKFLOWS)) {
            // A move of the shard would begin the attempt again.
            cluster.sim().runFor(Duration.ofSeconds(30));
            JobType<Fault> job = cluster.on(cluster.other()).jobs().of(Invoices::write);
            job.enqueue("a", new Fault(kind, times), StartOptions.DEFAULT);
            cluster.sim().runFor(Duration.ofSeconds(40));
            assertEquals(end, job.handle("a").describe().state());
            assertEquals(expectedRuns, runs);
        }
    }
}
