package io.muster.cdi.extension;

import io.muster.ClusterStatus;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.codes.ConfigCodes;
import io.muster.inspect.JoinWait;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * Keeps an application that loses or forks data from creating a cluster. In an existing cluster, the node compares the
 * {@code BuildFindings} with those of the deployed build.
 *
 * <p>The node of such an application starts as with {@code muster.bootstrap.join=true}. It can open its own data,
 * restore a backup or join its peers. A refused node stores nothing, so its next start is refused too.
 */
final class HazardGate {
    /** How long a node without data looks for a cluster among its peers. */
    private static final Duration SEARCH = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(50);
    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private HazardGate() {}

    /**
     * Starts a node.
     *
     * @throws DeploymentRejectedException if there are hazards, and the node finds no existing cluster
     */
    static MusterNode start(MusterConfig config, List<String> hazards, Function<MusterConfig, MusterNode> starter) {
        boolean mayCreate = !config.membership().join() && config.membership().votes();
        MusterNode node = hazards.isEmpty() || !mayCreate ? starter.apply(config) : join(config, hazards, starter);
        hazards.forEach(
                hazard -> LOG.log(Level.WARNING, hazard + ". This is tolerated only if the cluster runs it already"));
        return node;
    }

    private static MusterNode join(
            MusterConfig config, List<String> hazards, Function<MusterConfig, MusterNode> starter) {
        MusterNode node;
        try {
            node = starter.apply(joining(config));
        } catch (DeploymentRejectedException e) {
            boolean alone = config.peers().single()
                    && e.problems().getFirst().startsWith(ConfigCodes.INCONSISTENT + " muster.role");
            throw alone ? new DeploymentRejectedException(hazards) : e;
        }
        if (!findsCluster(node)) {
            node.close();
            LOG.log(
                    Level.INFO,
                    "no peer has a cluster. If one exists, start this node with muster.bootstrap.join=true");
            throw new DeploymentRejectedException(hazards);
        }
        return node;
    }

    private static boolean findsCluster(MusterNode node) {
        String group = node.groups().getFirst();
        long start = node.host().nanoTime();
        try {
            while (node.glance(group).phase() == ClusterStatus.Phase.STARTING
                    && node.host().nanoTime() - start < SEARCH.toNanos()) {
                node.host().sleep(POLL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return !(node.group(group) instanceof JoinWait starting && starting.waitsToJoin());
    }

    private static MusterConfig joining(MusterConfig config) {
        MusterConfig.Membership own = config.membership();
        return new MusterConfig(
                config.preset(),
                config.node(),
                config.peers(),
                new MusterConfig.Membership(true, own.votes(), own.witness(), own.autopilot()),
                config.leadership(),
                config.timing(),
                config.replication(),
                config.storage(),
                config.snapshots(),
                config.limits(),
                config.calls(),
                config.sessions(),
                config.health(),
                config.shutdownTimeout(),
                config.beans());
    }
}
