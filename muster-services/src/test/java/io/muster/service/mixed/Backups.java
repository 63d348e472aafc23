package io.muster.service.mixed;

import io.muster.MusterException;
import io.muster.service.Services;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Takes backups through random nodes while the load and the faults run. They may overlap, and faults may end them. */
final class Backups {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final MixedCluster cluster;
    private final SplittableRandom random;
    private final Tally tally;
    private final List<byte[]> written = new ArrayList<>();
    private Duration next = Duration.ZERO;

    Backups(MixedCluster cluster, SplittableRandom random, Tally tally) {
        this.cluster = cluster;
        this.random = random;
        this.tally = tally;
    }

    /** Starts a backup if one is due. */
    void tick() {
        List<String> running = cluster.running();
        if (running.isEmpty() || cluster.sim().now().compareTo(next) < 0) {
            return;
        }
        boolean first = next.isZero();
        next = cluster.sim().now().plusMillis(random.nextLong(600, 6000));
        if (!first) {
            Services services = cluster.on(running.get(random.nextInt(running.size())));
            services.node().host().start("backup", () -> take(services));
        }
    }

    private void take(Services services) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            services.backup(out, TIMEOUT);
            written.add(out.toByteArray());
            tally.count("backup: written");
        } catch (MusterException e) {
            tally.count("backup: failed");
        }
    }

    boolean isEmpty() {
        return written.isEmpty();
    }

    byte[] any() {
        return written.get(random.nextInt(written.size()));
    }
}
