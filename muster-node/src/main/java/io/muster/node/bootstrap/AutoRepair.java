package io.muster.node.bootstrap;

import io.muster.DataDirectory;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.StorageException;
import io.muster.codes.NodeCodes;
import io.muster.discovery.Discovery;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.OfflineDataDirectory;
import io.muster.node.telemetry.NodeLogger;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.wire.ClusterId;
import io.muster.wire.Hello;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Moves the damaged data of a node aside so that the node can resynchronize from its peers.
 *
 * <p>It acts only while a majority of the voters confirms that it runs without this node. One power failure can damage
 * all disks, and then the damaged data is the best copy left.
 */
public final class AutoRepair implements StartupPhase {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final MusterConfig config;
    private final StorageException damage;
    private final OfflineDataDirectory data;
    private final ClusterId cluster;
    private final Transport transport;
    private final @Nullable Discovery discovery;
    private final Set<PeerAddress> configured = new LinkedHashSet<>();
    private List<PeerAddress> found = List.of();
    private List<PeerAddress> reported = List.of();
    // The ids of the voters that have confirmed this node's membership in the current round of probes.
    private final Set<String> healthyPeers = new TreeSet<>();
    private int voters;
    private boolean asked;
    private long askedAt;

    /**
     * Creates the startup phase for a node whose data is damaged. The phase asks the peers whether a majority of the
     * voters is running without this node, and only then moves the damaged data aside. {@code discovery} supplies
     * further peer addresses, and is null if discovery is not configured.
     */
    public AutoRepair(
            MusterConfig config,
            StorageException damage,
            OfflineDataDirectory data,
            ClusterId cluster,
            Transport transport,
            @Nullable Discovery discovery) {
        this.config = config;
        this.damage = damage;
        this.data = data;
        this.cluster = cluster;
        this.transport = transport;
        this.discovery = discovery;
        for (MusterConfig.Peer peer : config.peers().list()) {
            configured.add(PeerAddress.unnamed(peer.host(), peer.port()));
        }
    }

    @Override
    public Optional<NodeStorage.Origin> poll(long now) {
        List<PeerAddress> lookup = discovery == null ? null : discovery.poll(now);
        found = lookup == null ? found : lookup;
        if (!asked || now - askedAt > config.timing().electionTimeout().toNanos()) {
            asked = true;
            askedAt = now;
            ask();
        }
        if (!majorityHasConfirmed()) {
            return Optional.empty();
        }
        DataDirectory.Repair done;
        try {
            done = data.repair(true);
        } catch (DeploymentRejectedException e) {
            LOG.log(Level.INFO, "another process has the directory open, so the repair waits", e);
            return Optional.empty();
        }
        LOG.log(
                Level.WARNING,
                () -> NodeCodes.LOG_DAMAGED + " node " + config.node().id() + " gets its data from " + healthyPeers
                        + " again. "
                        + done.findings() + " Check the disk"
                        + done.aside().map(path -> ", then delete " + path).orElse(""));
        return Optional.of(NodeStorage.Origin.joining(cluster));
    }

    /**
     * Asks all known peers again whether they are running as voters, to learn whether a majority is available without
     * this node. Earlier answers are discarded, because their senders may have failed since.
     */
    private void ask() {
        Set<PeerAddress> all = new LinkedHashSet<>(configured);
        all.addAll(found);
        all.addAll(reported);
        healthyPeers.clear();
        voters = 0;
        transport.peers(List.of());
        transport.peers(List.copyOf(all));
    }

    private boolean majorityHasConfirmed() {
        return voters > 0 && healthyPeers.size() > voters / 2;
    }

    @Override
    public String waitReason() {
        return damage.getMessage() + ". Nothing was changed yet: this node gets its data from the others as soon as a"
                + " majority of the voters runs without it; running voters that list it as a member: " + healthyPeers;
    }

    @Override
    public void onIdentified(PeerAddress address, Hello who) {
        if (who.cluster().equals(cluster)
                && who.info().knowsPeer()
                && !who.info().requestedAdmission().isQuarantined()
                && !who.nodeId().equals(config.node().id())) {
            if (who.info().voters() > 0) {
                healthyPeers.add(who.nodeId());
                voters = Math.max(voters, who.info().voters());
            }
            reported = who.info().members().stream()
                    .flatMap(each -> Optional.ofNullable(PeerAddress.parse("", each)).stream())
                    .toList();
        }
    }
}
