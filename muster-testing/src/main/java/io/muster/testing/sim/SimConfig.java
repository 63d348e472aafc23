package io.muster.testing.sim;

import io.muster.MusterConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Builds the configuration of simulated nodes, with sizes and times below the minimums that operators may set. */
final class SimConfig {
    private static final int COMMAND_BYTES = 7 << 10;
    private static final Duration WINDOW = Duration.ofHours(1);

    private SimConfig() {}

    private static MusterConfig parse(SimOptions options, String node, boolean joins) {
        Map<String, String> keys = new TreeMap<>();
        keys.put("muster.preset", "testing");
        keys.put("muster.node.id", node);
        keys.put("muster.node.port", "9993");
        keys.put("muster.data.dir", Path.of("/simulated", node).toString());
        keys.put("muster.autopilot.repair", "false"); // Clock errors must reach log time, so that the checkers see
        // their effect on sessions.
        keys.put("muster.clock.max-skew", System.getProperty("muster.sim.max-skew", "366d"));
        // Probes are not part of the Raft protocol. Simulations of applications and services do send them.
        keys.put("muster.members.probe-interval", "0s");
        keys.put("muster.bootstrap.join", joins ? "true" : "auto");
        keys.put("muster.role", node.equals("n" + options.witness()) ? "witness" : "voter");
        if (options.nodes() > 1) {
            StringBuilder peers = new StringBuilder();
            for (int i = 1; i <= options.nodes(); i++) {
                String id = "n" + i;
                peers.append(i == 1 ? "" : ",")
                        .append(id)
                        .append('=')
                        .append(id)
                        .append(":9993");
            }
            keys.put("muster.peers", peers.toString());
        }
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    static MusterConfig of(SimOptions options, String node, boolean joins) {
        MusterConfig read = parse(options, node, joins);
        MusterConfig.Limits limits = read.limits();
        return new MusterConfig(
                read.preset(),
                read.node(),
                read.peers(),
                read.membership(),
                read.leadership(),
                timing(options, read),
                read.replication(),
                storage(options, read.storage()),
                new MusterConfig.Snapshots(
                        options.snapshotEntries(),
                        read.snapshots().bytes(),
                        read.snapshots().logRatio(),
                        Duration.ofSeconds(10),
                        options.snapshotEntries() / 10,
                        read.snapshots().throttle()),
                new MusterConfig.Limits(
                        COMMAND_BYTES,
                        limits.frameSize(),
                        limits.inflightBytes(),
                        limits.queue(),
                        limits.waits(),
                        limits.groups(),
                        limits.connections(),
                        limits.handshakeTimeout()),
                read.calls(),
                new MusterConfig.Sessions(
                        Duration.ofMillis(options.sessionMillis()),
                        WINDOW,
                        read.sessions().idempotencyMax(),
                        read.sessions().http()),
                read.health(),
                read.shutdownTimeout(),
                read.beans());
    }

    private static MusterConfig.Storage storage(SimOptions options, MusterConfig.Storage read) {
        return new MusterConfig.Storage(
                read.dataDirectory(),
                MusterConfig.Fsync.GROUP,
                options.segmentBytes(),
                read.lowWatermark(),
                read.retired());
    }

    private static MusterConfig.Timing timing(SimOptions options, MusterConfig read) {
        Duration tick = Duration.ofNanos(options.tickMicros() * 1_000);
        return new MusterConfig.Timing(
                tick.multipliedBy(options.timing().heartbeatTicks()),
                tick.multipliedBy(options.timing().electionTicks()),
                options.timing().jitterTicks() / (double) options.timing().electionTicks(),
                read.timing().clockDrift());
    }
}
