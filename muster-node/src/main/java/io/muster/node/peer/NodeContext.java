package io.muster.node.peer;

import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.node.clock.TickClock;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.release.PreviousBuild;
import io.muster.transport.Transport;
import io.muster.wire.Call;
import io.muster.wire.ClusterId;
import io.muster.wire.NodeKey;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Gives the groups of a node access to its transport, peers, health and metrics. */
public final class NodeContext implements NodePorts {
    /**
     * The divisor that limits pending writes on a nearly full disk. When no further log segment fits on the disk, new
     * writes are refused while more than {@code segmentSize / UNDERWAY} bytes are waiting to be written. The limit
     * protects the log space that is reserved for votes and membership changes.
     */
    private static final int UNDERWAY = 16;

    private final MusterConfig config;
    private final long self;
    private final KnownMembers knownMembers;
    private final UUID cluster;
    private final AddressBook addresses;
    private final Transport transport;
    private final FailureDetector failureDetector;
    private final NodeHealth health;
    private final NodeMetrics metrics;
    private final PeerAdmission peerAdmission;
    private final PreviousBuild previousBuild;
    private final ConnectedClients clients;
    private final boolean usesReserve;

    public NodeContext(
            MusterConfig config,
            ClusterId cluster,
            AddressBook addresses,
            Transport transport,
            PeerAdmission peerAdmission,
            NodeHealth health,
            NodeMetrics metrics) {
        this.config = config;
        this.self = NodeKey.of(config.node().id());
        this.cluster = new UUID(cluster.high(), cluster.low());
        this.knownMembers = addresses.knownMembers();
        this.addresses = addresses;
        this.transport = transport;
        this.failureDetector = new FailureDetector(
                config, transport, new TickClock(0, config.timing(), true).silence(config.timing()));
        this.health = health;
        this.metrics = metrics;
        this.peerAdmission = peerAdmission;
        this.previousBuild = new PreviousBuild();
        this.clients = new ConnectedClients();
        this.usesReserve = false;
    }

    private NodeContext(NodeContext node) {
        this.config = node.config;
        this.self = node.self;
        this.cluster = node.cluster;
        this.knownMembers = node.knownMembers;
        this.addresses = node.addresses;
        this.transport = node.transport;
        this.failureDetector = node.failureDetector;
        this.health = node.health;
        this.metrics = new NodeMetrics();
        this.peerAdmission = node.peerAdmission;
        this.previousBuild = node.previousBuild;
        this.clients = node.clients;
        this.usesReserve = true;
    }

    /**
     * Returns the context of the catalog. Its calls are not in the application's metrics. Its entries are taken while
     * the disk or the heap is nearly full, because retiring a group frees space.
     */
    public NodeContext ofCatalog() {
        return new NodeContext(this);
    }

    @Override
    public boolean isPausing(long now) {
        return failureDetector.isPausing(now);
    }

    @Override
    public PreviousBuild previousBuild() {
        return previousBuild;
    }

    public NodeHealth health() {
        return health;
    }

    public KnownMembers knownMembers() {
        return knownMembers;
    }

    @Override
    public long self() {
        return self;
    }

    @Override
    public UUID cluster() {
        if (!config.client()) {
            return cluster;
        }
        ClusterId met = peerAdmission.asClient().cluster();
        return new UUID(met.high(), met.low());
    }

    @Override
    public ConnectedClients clients() {
        return clients;
    }

    @Override
    public MusterConfig config() {
        return config;
    }

    @Override
    public boolean send(long peer, Call call) {
        return transport.send(peer, call);
    }

    @Override
    public long silenceNanos(long peer) {
        return transport.silenceNanos(peer);
    }

    @Override
    public boolean connected(long peer) {
        return failureDetector.connected(peer);
    }

    @Override
    public boolean responsive(long peer) {
        return failureDetector.responsive(peer);
    }

    public FailureDetector failureDetector() {
        return failureDetector;
    }

    @Override
    public @Nullable String nameOf(long key) {
        return key == self ? config.node().id() : knownMembers.nameOf(key);
    }

    @Override
    public @Nullable String addressOf(long key) {
        return key == self ? config.node().advertise() : addresses.addressOf(key);
    }

    @Override
    public void membersChanged() {
        knownMembers.outdated();
    }

    @Override
    public PeerAdmission peerAdmission() {
        return peerAdmission;
    }

    @Override
    public void distrust(long key) {
        peerAdmission.peerRegistry().markRolledBack(key);
        addresses.renew(List.of(key));
    }

    @Override
    public boolean stopping() {
        return health.isStopping();
    }

    @Override
    public boolean alive(long key) {
        return failureDetector().alive(key);
    }

    @Override
    public boolean stopAnnounced() {
        return health.isStopAnnounced();
    }

    @Override
    public @Nullable MusterException full(@Nullable CommandId id, LongSupplier underway) {
        return usesReserve
                ? null
                : health.full(id, () -> underway.getAsLong() > config.storage().segmentSize() / UNDERWAY);
    }

    @Override
    public NodeMetrics metrics() {
        return metrics;
    }

    @Override
    public long toleranceNanos() {
        return failureDetector().tolerance();
    }
}
