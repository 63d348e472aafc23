package io.muster.node.bootstrap;

import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.discovery.Discovery;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.StagedBackup;
import io.muster.node.telemetry.NodeLogger;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.wire.ClusterId;
import io.muster.wire.Hello;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the nodes that hold a backup restores it. The others join the cluster of that node.
 *
 * <p>A node joins a running cluster as soon as it finds one. It restores only when all peers have answered, none has a
 * cluster or another backup, and none with a lower id could restore. So a node that has lost its disk never restores
 * while another node still has data.
 *
 * <p>Not thread-safe.
 */
public final class RestoreFormation implements StartupPhase {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /**
     * How long this node waits before it restores its backup, in case another node with a backup appears. Only one of
     * them may restore. The wait is skipped if the settings list every peer by node id.
     */
    private static final Duration SETTLE = Duration.ofSeconds(5);

    private final MusterConfig config;
    private final RestoredCluster rules;
    private final StagedBackup backup;
    private final Transport transport;
    private final BootstrapHandshake policy;
    private final ClusterFormation peers;
    private final RandomGenerator random;

    // The backup that each peer last announced, by node id. It is kept when the peer stops answering, because the peer
    // may be busy restoring.
    private final Map<String, RestoreOffer> offers = new TreeMap<>();
    private boolean changed = true;
    private long changedAt;

    /**
     * Prepares to agree with the peers on which node restores a backup. From now on, this node's handshakes announce
     * that it holds {@code backup}.
     */
    public RestoreFormation(
            RestoredCluster rules,
            StagedBackup backup,
            Transport transport,
            BootstrapHandshake policy,
            @Nullable Discovery discovery,
            RandomGenerator random) {
        this.config = rules.config();
        this.rules = rules;
        this.backup = backup;
        this.transport = transport;
        this.policy = policy;
        this.random = random;
        offer(rules.mayRestore() ? RestoreOffer.Stage.WAITS : RestoreOffer.Stage.JOINS);
        this.peers = new ClusterFormation(config, transport, policy, discovery);
    }

    private void offer(RestoreOffer.Stage stage) {
        policy.offer(new RestoreOffer(backup.description().sha256(), stage));
    }

    @Override
    public Optional<NodeStorage.Origin> poll(long now) {
        peers.ask(now);
        ClusterId running = peers.cluster();
        if (running.known()) {
            rules.checkJoin(backup, running);
            return Optional.of(NodeStorage.Origin.joining(running));
        }
        if (changed) {
            changed = false;
            changedAt = now;
            if (!different().isEmpty()) {
                LOG.log(Level.ERROR, this::waitReason);
            }
        }
        boolean settled = rules.allNamed() || now - changedAt >= SETTLE.toNanos();
        if (!settled || !isCandidate() || !peers.hasEnoughPeers()) {
            return Optional.empty();
        }
        offer(RestoreOffer.Stage.RESTORES);
        // Keep polling the transport, so that a node that starts during a long restore gets an answer.
        backup.unpack(rules.newCluster(backup, random), () -> transport.poll(0, this));
        return Optional.of(
                NodeStorage.Origin.bootstrapping(rules.voters(), config.node().clusterName()));
    }

    private boolean isCandidate() {
        return rules.mayRestore() && different().isEmpty() && preferred().isEmpty();
    }

    private List<String> different() {
        return select(
                peer -> !peer.getValue().sha256().equals(backup.description().sha256()));
    }

    private List<String> preferred() {
        return select(peer -> switch (peer.getValue().stage()) {
            case JOINS -> false;
            case WAITS -> peer.getKey().compareTo(config.node().id()) < 0;
            case RESTORES -> true;
        });
    }

    private List<String> select(Predicate<Map.Entry<String, RestoreOffer>> condition) {
        return offers.entrySet().stream()
                .filter(condition)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public String waitReason() {
        if (!different().isEmpty()) {
            return NodeCodes.DIFFERENT_BACKUPS + " the nodes " + different()
                    + " hold another backup than this node, which has the " + backup.description()
                    + ": give all nodes the same file, and restart those that had another";
        }
        String awaited;
        if (!peers.hasEnoughPeers()) {
            awaited = peers.waitReason();
        } else if (!preferred().isEmpty()) {
            awaited = "waiting for node '" + preferred().getFirst() + "' to restore it";
        } else {
            awaited = rules.mayRestore() ? "looking for other nodes that hold it" : "waiting for a voter to restore it";
        }
        return "the backup " + backup.file() + " is not restored yet: " + awaited;
    }

    @Override
    public void onIdentified(PeerAddress address, Hello who) {
        peers.onIdentified(address, who);
        if (!who.nodeId().equals(config.node().id())) {
            RestoreOffer offer = RestoreOffer.of(who);
            RestoreOffer before = offer == null ? offers.remove(who.nodeId()) : offers.put(who.nodeId(), offer);
            changed |= !Objects.equals(before, offer);
        }
    }
}
