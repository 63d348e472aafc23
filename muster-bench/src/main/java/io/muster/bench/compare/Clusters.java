package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The warm clusters of a run. Each starts at its first use, and is idle while another is measured. Suspending it would
 * cause an election, which discards compiled code.
 */
final class Clusters implements AutoCloseable {
    private static final int WARM_UP_SECONDS = 240;

    private record Key(Entrant entrant, Workload workload, List<String> flags) {}

    private final Map<Key, ProcessCluster> running = new HashMap<>();
    private final Path directory;
    private final Delays delays;
    private @Nullable ProcessCluster current;
    private int started;

    Clusters(Path directory) throws IOException {
        this.directory = directory;
        this.delays = new Delays(directory);
    }

    /** Returns a warm cluster under the delays of a load, once the previous cluster has come to rest. */
    ProcessCluster use(Entrant entrant, Load load, Options options) throws IOException, InterruptedException {
        Key key = new Key(entrant, load.workload, options.all("flag"));
        ProcessCluster cluster = running.get(key);
        if (current != null && !current.equals(cluster)) {
            current.awaitRest(ProcessCluster.LONG_REST);
        }
        current = cluster;
        if (cluster == null) {
            started++;
            cluster =
                    new ProcessCluster(directory.resolve(Options.name(entrant) + "-" + started), delays.environment());
            current = cluster;
            running.put(key, cluster);
            delays.impose(false);
            cluster.startForRequests(key.entrant, key.workload, key.flags, options.seconds("warm-up", WARM_UP_SECONDS));
        }
        delays.impose(load.cloud);
        cluster.followLeader();
        return cluster;
    }

    /** Returns the CPU time that the clusters which are not in use have taken so far. */
    long idleMicros() {
        return running.values().stream()
                .filter(each -> !each.equals(current))
                .mapToLong(ProcessCluster::cpuMicros)
                .sum();
    }

    /** Ends the cluster in use, so that the next use starts a new one. */
    void discard() throws IOException {
        if (current != null) {
            running.values().remove(current);
            current.close();
            current = null;
        }
    }

    @Override
    public void close() throws IOException {
        for (ProcessCluster cluster : running.values()) {
            cluster.close();
        }
    }
}
