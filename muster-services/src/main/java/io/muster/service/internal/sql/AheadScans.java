package io.muster.service.internal.sql;

import io.muster.Host;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;

/** Runs the {@link AheadScan} of each recovered shard in the background, until it succeeds. Thread-safe. */
final class AheadScans {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final String cluster;

    /** The latest run for each shard. A shard has no further recovery while its node runs. */
    private final Map<String, Run> runs = new HashMap<>();

    private record Run(CompletableFuture<SqlSteps.Result> result, long notAgainBefore) {}

    AheadScans(String cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the result of a shard's comparison. Starts one if none has run, or if the last has stalled and began at
     * least {@code PAUSE} ago.
     */
    CompletableFuture<SqlSteps.Result> of(SqlSteps.Rewind rewind, DataSource source, Host host) {
        CompletableFuture<SqlSteps.Result> result = new CompletableFuture<>();
        synchronized (this) {
            Run last = runs.get(rewind.shard());
            if (last != null
                    && (!(last.result().getNow(null) instanceof SqlSteps.Stalled)
                            || Waits.left(host, last.notAgainBefore()).isPositive())) {
                return last.result();
            }
            runs.put(rewind.shard(), new Run(result, Waits.deadline(host, PAUSE)));
        }
        host.start("muster-sql-compare", () -> {
            try {
                result.complete(new SqlAttempt(host, TIMEOUT)
                        .run(source, tables -> new AheadScan(tables, cluster, rewind).run()));
            } finally {
                result.complete(new SqlSteps.Stalled("the comparison with the recovered cluster has failed"));
            }
        });
        return result;
    }
}
