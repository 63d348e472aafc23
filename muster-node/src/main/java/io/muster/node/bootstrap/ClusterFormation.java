package io.muster.node.bootstrap;

import io.muster.MusterConfig;
import io.muster.codes.ConfigCodes;
import io.muster.config.ClusterName;
import io.muster.discovery.Discovery;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.InitialVoters;
import io.muster.node.storage.NodeStorage;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.wire.ClusterId;
import io.muster.wire.FormatNumber;
import io.muster.wire.Hello;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node without data joins an existing cluster or forms one, by asking each listed address.
 *
 * <p>The node joins as soon as a peer has a cluster. No cluster forms before every listed peer has answered, because a
 * silent peer may hold the data. A peer with damaged data counts as silent for the same reason.
 *
 * <p>With discovery, exactly {@code
 * muster.bootstrap.expect} nodes must answer, and each must report that it has found the same number. So an empty DNS
 * answer never forms a cluster of one, and surplus nodes never form two clusters. A node counts itself only once
 * discovery lists it, so at most one set has the expected size. A silent address may be stale, but may also be a
 * member behind a firewall, so it prevents the formation too.
 *
 * <p>Not thread-safe.
 */
public final class ClusterFormation implements StartupPhase {
    /**
     * The interval at which each peer is asked again for its identity. The question is repeated because the peer may
     * have joined a cluster since its last answer.
     */
    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

    /**
     * How long the node id that an address has reported stays valid. It expires because another node may take over the
     * address.
     */
    private static final long ANSWER_TTL_NANOS = Duration.ofSeconds(10).toNanos();

    private final MusterConfig config;
    private final boolean joins;
    private final Transport transport;
    private final BootstrapHandshake policy;
    private final Set<String> named = new TreeSet<>();
    // The listed addresses of other nodes, each with the node id that the list gives it, if any.
    private final Map<PeerAddress, @Nullable String> configured = new LinkedHashMap<>();
    private final @Nullable Discovery discovery;
    private Set<PeerAddress> listed;
    private boolean lookedUp;
    // The latest answer from each listed address.
    private final Map<PeerAddress, Answer> heard = new HashMap<>();
    // Why the latest answer from an address does not count.
    private final Map<PeerAddress, String> disregarded = new HashMap<>();

    private long askAt;
    private boolean asked;
    // The id of the existing cluster that a peer has reported; unknown until then.
    private ClusterId cluster = ClusterId.UNKNOWN;
    private long knownSince;
    private boolean member;
    // Whether a member knows this node by other data, or has lost data itself.
    private boolean afterLoss;

    private long now;

    /**
     * What a peer reported when this node last asked for its node id.
     *
     * @param bootstraps whether the peer may become one of the new cluster's initial voters
     * @param counts the number of initial voters that the peer knows, or 0 if it did not report one
     * @param restores whether the peer holds a backup from which to restore the cluster
     * @param groups the hash of its groups, or 0 if it runs the previous release
     */
    private record Answer(String id, boolean bootstraps, int counts, boolean restores, long groups, long at) {}

    /**
     * Prepares to ask the configured peer addresses for their node ids, in order to bootstrap or join a cluster. {@code
     * discovery} supplies further addresses, and is null if none is configured.
     */
    public ClusterFormation(
            MusterConfig config, Transport transport, BootstrapHandshake policy, @Nullable Discovery discovery) {
        this.config = config;
        this.joins = !policy.bootstraps();
        this.transport = transport;
        this.policy = policy;
        this.discovery = discovery;
        for (MusterConfig.Peer peer : config.peers().list()) {
            String id = peer.id();
            if (id != null && !joins) {
                named.add(id);
            }
            if (joins || !config.node().id().equals(id)) {
                configured.put(PeerAddress.unnamed(peer.host(), peer.port()), id);
            }
        }
        if (!joins) {
            named.add(config.node().id());
        }
        this.listed = new LinkedHashSet<>(configured.keySet());
    }

    /**
     * Refreshes the peer addresses from discovery, and asks each address for its node id. The addresses are asked again
     * after each completed lookup and at a fixed interval.
     */
    void ask(long time) {
        now = time;
        List<PeerAddress> found = discovery == null ? null : discovery.poll(now);
        heard.values().removeIf(answer -> now - answer.at > ANSWER_TTL_NANOS);
        if (found != null) {
            lookedUp = true;
            listed = new LinkedHashSet<>(configured.keySet());
            listed.addAll(found);
            heard.keySet().retainAll(listed);
            disregarded.keySet().retainAll(listed);
        }
        if (found != null || !asked || askAt - now <= 0) {
            asked = true;
            askAt = now + PAUSE_NANOS;
            transport.peers(new ArrayList<>(listed));
        }
        policy.counts(initialVoters().size());
    }

    /**
     * Returns the id of an existing cluster that a peer has reported, or {@link ClusterId#UNKNOWN} if no peer has
     * reported one.
     */
    ClusterId cluster() {
        return cluster;
    }

    @Override
    public Optional<NodeStorage.Origin> poll(long time) {
        ask(time);
        if (joins || afterLoss) {
            return cluster.known() ? Optional.of(NodeStorage.Origin.joining(cluster)) : Optional.empty();
        }
        if (hasEnoughPeers() && restoring().isEmpty()) {
            if (!cluster.known()) {
                ClusterName.onNewCluster(config);
            }
            NodeStorage.Origin initialVoters = NodeStorage.Origin.bootstrapping(
                            InitialVoters.of(initialVoters()), config.node().clusterName())
                    .founding(foundedGroups());
            boolean ours = !cluster.known() || cluster.equals(initialVoters.cluster());
            return Optional.of(ours ? initialVoters : NodeStorage.Origin.joining(cluster));
        }
        // An initial voter waits for the other initial voters only for a limited time.
        long timeoutNanos = 2 * config.timing().electionTimeout().toNanos();
        return cluster.known() && (!member || now - knownSince > timeoutNanos)
                ? Optional.of(NodeStorage.Origin.joining(cluster))
                : Optional.empty();
    }

    /**
     * Returns the ids of the groups that begin with the cluster. If the builds of the initial voters differ, the
     * catalog begins the groups later. The previous release has no catalog.
     */
    private IntPredicate foundedGroups() {
        List<Long> builds = heard.values().stream()
                .filter(Answer::bootstraps)
                .map(Answer::groups)
                .toList();
        if (builds.contains(0L)) {
            return group -> group != GroupIds.CATALOG;
        }
        boolean same = builds.stream().allMatch(hash -> hash == policy.groups());
        return group -> same || group == GroupIds.CATALOG;
    }

    @Override
    public boolean formsListedPeers() {
        return !joins && !config.peers().discovered();
    }

    private List<String> restoring() {
        return heard.values().stream()
                .filter(Answer::restores)
                .map(Answer::id)
                .sorted()
                .toList();
    }

    /**
     * Returns whether enough peers have reported their node ids to bootstrap the cluster. Without discovery, every
     * configured address must have answered. With discovery, exactly {@code muster.bootstrap.expect} initial voters
     * must be known.
     */
    boolean hasEnoughPeers() {
        int count = initialVoters().size();
        boolean all = silent().isEmpty();
        return config.peers().discovered()
                ? all
                        && isListed()
                        && count == config.peers().bootstrapExpect()
                        && heard.values().stream().allMatch(answer -> answer.counts == 0 || answer.counts == count)
                : all;
    }

    private boolean answers(String id) {
        return heard.values().stream().anyMatch(answer -> answer.id.equals(id));
    }

    /**
     * Returns whether this node itself is among the addresses that discovery has found. If discovery reads a file, any
     * successful lookup is enough, because a file lists all peers from the start.
     */
    private boolean isListed() {
        return lookedUp
                && (config.peers().discoveryFile() != null
                        || answers(config.node().id()));
    }

    private Set<String> initialVoters() {
        Set<String> all = new TreeSet<>(named);
        heard.values().stream().filter(answer -> answer.bootstraps).forEach(answer -> all.add(answer.id));
        return all;
    }

    private List<PeerAddress> silent() {
        return listed.stream().filter(address -> !heard.containsKey(address)).toList();
    }

    private String describe(PeerAddress address) {
        String id = configured.get(address);
        return (id == null ? "" : id + "=") + address + disregarded.getOrDefault(address, "");
    }

    @Override
    public String waitReason() {
        String open = silent().isEmpty()
                ? ""
                : "waiting for an answer from "
                        + silent().stream().map(this::describe).toList();
        String refused = policy.rejections();
        if (joins) {
            return (open.isEmpty() ? "waiting for a cluster at " + listed : open) + " to join their cluster" + refused;
        }
        if (!policy.offers() && !restoring().isEmpty()) {
            return "waiting for " + restoring() + " to restore a backup" + (open.isEmpty() ? "" : "; " + open);
        }
        if (!config.peers().discovered()) {
            return open + " to form a cluster, because a silent node may hold its data. Start every node in"
                    + " muster.peers; for a new cluster, you can also list only the running nodes, and add the"
                    + " others later" + refused;
        }
        int expect = config.peers().bootstrapExpect();
        if (expect == 0) {
            return ConfigCodes.VOTERS_UNKNOWN + " no node that answered has a cluster to join; to bootstrap one,"
                    + " muster.bootstrap.expect must give the number of initial voters"
                    + (open.isEmpty() ? "" : "; " + open)
                    + failureSuffix();
        }
        int count = initialVoters().size();
        return "muster.bootstrap.expect is " + expect + ", and " + count + " nodes have answered: " + initialVoters()
                + (count > expect ? "; that is too many to bootstrap a cluster: correct the key or the addresses" : "")
                + (open.isEmpty() ? "" : "; " + open + ", which may hold the data: start them, or unlist them")
                + (lookedUp && !isListed() ? "; the address of this node is not listed yet" : "")
                + failureSuffix();
    }

    private String failureSuffix() {
        return (discovery == null || discovery.failure().isEmpty() ? "" : "; " + discovery.failure())
                + policy.rejections();
    }

    @Override
    public void onIdentified(PeerAddress address, Hello who) {
        String flaw = flawOf(address, who);
        if (listed.contains(address) && flaw != null) {
            heard.remove(address);
            disregarded.put(address, flaw);
        } else if (listed.contains(address)) {
            disregarded.remove(address);
            boolean bootstraps = !who.info().requestedAdmission().joins();
            int counts = bootstraps && !who.cluster().known() ? who.info().voters() : 0;
            heard.put(
                    address,
                    new Answer(
                            who.nodeId(),
                            bootstraps,
                            counts,
                            RestoreOffer.of(who) != null,
                            who.format() < FormatNumber.CURRENT ? 0 : who.info().groups(),
                            now));
        }
        if (who.cluster().known()) {
            knownSince = cluster.known() ? knownSince : now;
            cluster = who.cluster();
            member |= who.info().knowsPeer();

            // As initial voters, a majority of wiped nodes could elect an empty leader. Nodes without storage start
            // over unless a catalog has had a leader.
            afterLoss |= config.storage().dataDirectory() == null
                    ? who.info().groupTerms().containsKey(GroupIds.CATALOG)
                    : who.info().peerDirectoryId() != 0
                            || who.info().requestedAdmission().isQuarantined();
        }
    }

    /** Returns why an answer does not show that the listed node is without data, or null if it does. */
    private @Nullable String flawOf(PeerAddress address, Hello who) {
        String id = configured.get(address);
        if (id != null && !id.equals(who.nodeId())) {
            return " (which answers as '" + who.nodeId() + "')";
        }
        return !who.cluster().known() && who.info().requestedAdmission().isQuarantined()
                ? " (whose data is damaged)"
                : null;
    }
}
