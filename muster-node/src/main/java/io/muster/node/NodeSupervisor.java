package io.muster.node;

import io.muster.ClusterEvent;
import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.config.ClusterKeys;
import io.muster.discovery.Discovery;
import io.muster.node.call.CallLimiter;
import io.muster.node.client.Readiness;
import io.muster.node.clock.TickClock;
import io.muster.node.components.NodeComponents;
import io.muster.node.events.EventHub;
import io.muster.node.groups.ClientDirectory;
import io.muster.node.groups.GenerationChanges;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.ShardDirectory;
import io.muster.node.heap.HeapMonitor;
import io.muster.node.loop.NodeLoop;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.membership.LeaderBalancer;
import io.muster.node.peer.AddressBook;
import io.muster.node.peer.ConnectedClients;
import io.muster.node.peer.FailureDetector;
import io.muster.node.peer.KnownMembers;
import io.muster.node.peer.MemberLabels;
import io.muster.node.peer.NodeContext;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.resync.Repairs;
import io.muster.node.state.ApplyGate;
import io.muster.node.telemetry.LogSpace;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeThreads;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.wire.DirectCall;
import io.muster.wire.Hello;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Does the node's periodic work and halts the node when a component fails.
 *
 * <p>A halt stops all threads and closes all connections, so the other members elect a leader at once.
 */
final class NodeSupervisor implements NodeLoop.Supervisor, FailureDetector.Listener {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    /**
     * The number of ticks between two checks of whether a group is ready to serve calls. The values that decide
     * readiness change at most once per heartbeat interval, and a heartbeat interval is at least five ticks.
     */
    private static final int CHECK_TICKS = 5;
    /**
     * The divisor that limits how often the list of known members is rebuilt. A rebuild reads the configuration of
     * every group, so a node with {@code n} groups waits {@code n / FOLLOWS_MAX} ticks between rebuilds.
     */
    private static final int FOLLOWS_MAX = 100;
    /** The maximum number of groups whose readiness and quorum are checked in one tick of the event loop. */
    private static final int CHECKS_MAX = 64;

    /**
     * The maximum number of events published for one change in a peer, such as becoming unreachable. The node publishes
     * one event per group, so without a limit a node with many groups would overflow the event queue.
     */
    private static final int MEMBER_EVENTS_MAX = 1024;

    private final MusterConfig config;
    private final Transport transport;
    private final AddressBook addresses;
    private final LongPredicate connected;
    private final NodeHealth health;
    private final KnownMembers knownMembers;
    private final CallLimiter admission;
    private final EventHub events;
    // Why each group was not ready at its last check; empty if it was ready.
    private final Map<String, String> reasons = new TreeMap<>();
    private final @Nullable Discovery discovery;
    private boolean refreshed;
    private int followIn;
    private long nextRefresh;
    private long ticks;
    private Iterator<Map.Entry<String, LocalGroup>> unchecked = Collections.emptyIterator();
    private final PeerAdmission peerAdmission;
    private @Nullable NodeComponents parts;
    private @Nullable NodeThreads threads;
    private @Nullable Repairs repairs;
    private @Nullable GenerationChanges generations;
    private final FailureDetector failureDetector;
    private final List<LongConsumer> tickers = new ArrayList<>();
    private @Nullable ShardDirectory directory;
    private @Nullable ClientDirectory clientDirectory;
    private @Nullable HeapMonitor heap;
    private final ConnectedClients clients;
    private final @Nullable LeaderBalancer balancer;

    NodeSupervisor(
            NodeContext context,
            Transport transport,
            AddressBook addresses,
            @Nullable Discovery discovery,
            NodeHealth health,
            CallLimiter admission,
            EventHub events) {
        this.config = context.config();
        this.peerAdmission = context.peerAdmission();
        this.failureDetector = context.failureDetector();
        this.transport = transport;
        this.connected = context::connected;
        this.clients = context.clients();
        this.addresses = addresses;
        this.discovery = discovery;
        this.health = health;
        this.knownMembers = context.knownMembers();
        this.admission = admission;
        this.events = events;
        boolean balances = config.get(ClusterKeys.LEADERSHIP_BALANCE);
        this.balancer = balances
                ? new LeaderBalancer(
                        context.self(),
                        config.timing(),
                        peer -> context.responsive(peer)
                                && peerAdmission.peerRegistry().mayLead(peer)
                                && peerAdmission.peerRegistry().eagerness(peer)
                                        == config.leadership().eagerness())
                : null;
    }

    /** Connects the supervisor to the node's components, before the threads start. */
    void begin(
            NodeComponents all,
            NodeThreads ownThreads,
            Repairs ofGroups,
            GenerationChanges changes,
            @Nullable ShardDirectory shards,
            ClientDirectory forClients) {
        clientDirectory = forClients;
        directory = shards;
        parts = all;
        threads = ownThreads;
        repairs = ofGroups;
        generations = changes;

        peerAdmission.clockGuard().begin(all::voters, transport::send);
        failureDetector.tolerate(TickClock.spreadNanos(all.table().names().size()) / 2);
        updateMembers(all, 0);
    }

    /** Sets the monitor of a member that stores state, before the threads start. */
    void watch(HeapMonitor monitor) {
        heap = monitor;
    }

    /** Adds a task that gets the time of each tick, before the threads start. */
    void onTick(LongConsumer ticker) {
        tickers.add(ticker);
    }

    /**
     * Rebuilds the list of cluster members from the configurations of all groups, and updates the address book and the
     * failure detector to match.
     */
    private void updateMembers(NodeComponents all, long now) {
        knownMembers.follow(all.groups().values().stream()
                .map(localGroup -> config.client()
                        ? localGroup.driver().placement().report().members()
                        : localGroup.driver().published().status().membership())
                .toList());
        addresses.follow(now + 2 * config.timing().electionTimeout().toNanos());
        failureDetector.follow(knownMembers.members().keySet(), this);
    }

    @Override
    public void ticked(long now, int elapsed) {
        followIn -= parts != null && knownMembers.isOutdated() ? elapsed : 0;
        if (parts != null && knownMembers.isOutdated() && followIn <= 0) {
            updateMembers(parts, now);
            // An update reads all groups, so updates are spaced out while many groups change in turn.
            followIn = parts.groups().size() / FOLLOWS_MAX;
        }
        if (health.isStopping()) {
            peerAdmission.leave();
        }
        peerAdmission.tick(now);
        if (parts != null && peerAdmission.identity().takeAnnouncement()) {
            addresses.renewAll();
        }
        peerAdmission.takeMoves((member, address) -> {
            if (!connected.test(member)) {
                addresses.onMoved(member, address);
            }
        });
        discover(now);
        List<PeerAddress> changedAddresses = addresses.takeChanged(now);
        if (changedAddresses != null) {
            transport.peers(changedAddresses);
        }
        failureDetector.tick(now, this);
        publishLabelChanges();
        if (directory != null) {
            directory.tick(now);
        }
        if (clientDirectory != null) {
            clientDirectory.tick(now);
            haltIfClusterReplaced(clientDirectory);
        }

        if (parts != null && balancer != null && !health.isStopping() && balancer.isDue(now)) {
            balancer.check(parts.groups().entrySet().stream()
                    .filter(group -> !group.getKey().startsWith("muster-"))
                    .map(Map.Entry::getValue)
                    .toList());
        }
        for (LongConsumer ticker : tickers) {
            ticker.accept(now);
        }
        tickHeap(now);
        ticks += parts == null || unchecked.hasNext() ? 0 : elapsed;
        if (parts != null && (unchecked.hasNext() || ticks % CHECK_TICKS < elapsed)) {
            if (!unchecked.hasNext()) {
                unchecked = parts.groups().entrySet().iterator();
                reasons.keySet().retainAll(parts.groups().keySet());
            }
            for (int i = 0; i < elapsed * CHECKS_MAX && unchecked.hasNext(); i++) {
                Map.Entry<String, LocalGroup> next = unchecked.next();
                checkGroup(next.getKey(), next.getValue(), now);
            }
        }
    }

    private void tickHeap(long now) {
        if (parts != null) {
            parts.context().metrics().keyBudget().tick(now);
        }
        if (heap != null) {
            heap.tick(now);
        }
    }

    /**
     * Halts this client if its members now belong to another cluster, as after a restore. Its sessions, leases and
     * knowledge of the log would be wrong in that cluster.
     */
    private void haltIfClusterReplaced(ClientDirectory reports) {
        String other = peerAdmission.asClient().takeOtherCluster();
        String evidence = other != null && failureDetector.reached() == 1 ? other : reports.regression();
        if (evidence != null) {
            fail(
                    NodeHealth.Part.NODE,
                    new ServiceException(
                            NodeCodes.CLUSTER_REPLACED,
                            ServiceException.Reason.UNAVAILABLE,
                            evidence + ": the cluster or a group was restored or created anew. Restart this client"));
        }
    }

    private void publishLabelChanges() {
        MemberLabels labels = peerAdmission.peerRegistry().labels();
        for (long key : labels.takeChanged()) {
            if (parts != null && knownMembers.nameOf(key) != null) {
                forEachGroup((name, term, id) -> new ClusterEvent.MemberUpdated(name, term, id, labels.of(key)), key);
            }
        }
    }

    /**
     * Adds newly discovered peer addresses to the address book. Also periodically connects to each address for which no
     * node id is known, to learn which node listens there.
     */
    private void discover(long now) {
        Discovery name = discovery;
        List<PeerAddress> found = name == null ? null : name.poll(now);
        if (found != null) {
            addresses.lookedUp(found);
        }
        if (found != null || !refreshed || nextRefresh - now <= 0) {
            if (refreshed) {
                addresses.probeUnreachable(failureDetector::alive);
            }
            refreshed = true;
            // A node keeps asking to join until it is a member of all groups.
            boolean joins = parts != null && peerAdmission.awaitsAdmission();
            boolean asks = joins || (parts != null && knownMembers.members().isEmpty());
            if (joins) {
                addresses.probeAll();
            }
            Set<Long> leaders = new TreeSet<>();
            if (parts != null) {
                parts.staticGroups().forEach(status -> leaders.add(status.leader()));
                if (config.client()) {
                    for (LocalGroup group : parts.groups().values()) {
                        boolean led = parts.view().quorum(group.driver().published(), now);
                        leaders.add(led ? group.driver().placement().report().leader() : 0);
                    }
                }
            }
            addresses.leadersAre(leaders);
            Duration pause = asks
                    ? config.timing().heartbeatInterval()
                    : leaders.contains(0L)
                            ? config.timing().electionTimeout()
                            : config.peers().pollInterval();
            if (config.client()) {
                pause = peerAdmission
                        .asClient()
                        .nextProbePause(pause, config.peers().pollInterval());
            }
            nextRefresh = now + pause.toNanos();
            addresses.refresh(failureDetector::alive);
        }
    }

    /**
     * Checks one group's quorum and readiness, and publishes an event if either has changed. Also evaluates the
     * conditions that callers wait for, and acts on a full log and on the replica's standing.
     */
    private void checkGroup(String name, LocalGroup localGroup, long now) {
        // Checking all groups takes several ticks, so this one may have been deleted.
        if (parts == null
                || repairs == null
                || generations == null
                || !localGroup.equals(parts.groups().get(name))) {
            return;
        }
        localGroup.watches().evaluate();
        ApplyGate gate = localGroup.state().gate();
        if (gate != null) {
            gate.observe(now);
        }
        repairs.check(localGroup);
        generations.check(localGroup, now);
        localGroup.driver().checkStanding();
        localGroup.driver().shrinkKeys();
        PublishedStatus seen = localGroup.driver().published();
        if (health.logSpace() == LogSpace.NONE) {
            localGroup.driver().coordinator().placement().stepAside(seen.status());
        }
        localGroup.driver().quorum(parts.view().quorum(seen, now));
        Readiness.Reason unready = parts.view().readiness(seen, localGroup.state(), now);
        String reason = unready == null ? null : unready.toString();
        String before = reasons.put(name, reason == null ? "" : reason);
        long term = seen.status().term();
        boolean wasReady = "".equals(before);
        if (unready != null && unready.code().equals(Readiness.NO_ELIGIBLE_LEADER) && !Objects.equals(reason, before)) {
            LOG.log(Level.WARNING, reason);
        }
        if (reason == null && !wasReady) {
            events.publish(new ClusterEvent.NodeReady(name, term, config.node().id()));
        } else if (reason != null && wasReady && !health.isStopping()) {
            events.publish(
                    new ClusterEvent.NodeNotReady(name, term, config.node().id(), reason));
        }
    }

    @Override
    public void identified(PeerAddress address, Hello who) {
        if (config.client()) {
            peerAdmission.asClient().onIdentified(address, who);
        }
        addresses.identified(address, who);
        peerAdmission.onAnswer(who);
    }

    @Override
    public void clientChanged(long peer, boolean connected) {
        clients.changed(peer, connected);
    }

    @Override
    public void clockReceived(long peer, DirectCall.Clock call) {
        peerAdmission.clockGuard().received(peer, call);
    }

    @Override
    public boolean mayProcessMessages(long peer) {
        return peerAdmission.peerRegistry().mayProcessMessages(peer);
    }

    @Override
    public void halt(String reason) {
        fail(NodeHealth.Part.NODE, new InvariantViolation("node", reason));
    }

    @Override
    public MusterException closing(@Nullable CommandId id) {
        return health.refusal(id);
    }

    /** Halts the node because a component has failed. Any thread may call this. */
    void fail(NodeHealth.Part part, Throwable thrown) {
        if (!health.fail(part, thrown) || parts == null || threads == null) {
            return;
        }
        String text = String.valueOf(health.failure());
        LOG.log(Level.ERROR, text + ": this node takes no further part until it is restarted", thrown);
        admission.shut(health::refusal);
        threads.stop();
        parts.groups().forEach((name, localGroup) -> {
            publishFailure(part, name, localGroup.driver().published(), text);
            localGroup.watches().close(health.refusal(null));
        });
    }

    private void publishFailure(NodeHealth.Part part, String group, PublishedStatus seen, String text) {
        String self = config.node().id();
        long term = seen.status().term();
        switch (part) {
            case LOG -> events.publish(new ClusterEvent.StorageFailed(group, term, self, text));
            case APPLIER -> events.publish(new ClusterEvent.ApplyHalted(group, term, self, text));
            case NODE -> {
                // The NodeNotReady event below is sufficient.
            }
        }
        events.publish(new ClusterEvent.NodeNotReady(group, term, self, text));
    }

    @Override
    public void joined(long peer) {
        forEachGroup((name, term, id) -> new ClusterEvent.MemberJoined(name, term, id), peer);
    }

    @Override
    public void suspected(long peer) {
        forEachGroup((name, term, id) -> new ClusterEvent.MemberSuspected(name, term, id), peer);
    }

    @Override
    public void silent(long peer, boolean is) {
        if (parts != null) {
            Input input = new Input.PeerSilent(peer, is);
            parts.groups().values().forEach(localGroup -> localGroup.driver().onPeerChange(input));
        }
    }

    /** A constructor of a {@link ClusterEvent} that concerns one member of a group. */
    private interface AboutMember {
        ClusterEvent event(String group, long term, String member);
    }

    /**
     * Publishes an event about a peer once for each group that was declared at startup. Groups created at run time are
     * left out, because thousands of equal events would delay the event loop.
     */
    private void forEachGroup(AboutMember about, long peer) {
        if (parts != null) {
            String known = knownMembers.nameOf(peer);
            String id = known == null ? "?" : known;
            parts.table().staticGroups().entrySet().stream()
                    .limit(MEMBER_EVENTS_MAX)
                    .forEach(group -> events.publish(about.event(
                            group.getKey(), group.getValue().status().term(), id)));
        }
    }
}
