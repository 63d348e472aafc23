package io.muster.node;

import io.muster.Administration;
import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.Group;
import io.muster.Host;
import io.muster.Requests;
import io.muster.codes.NodeCodes;
import io.muster.node.admin.Administrator;
import io.muster.node.admin.AutomaticRemoval;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.LoopRequest;
import io.muster.node.components.NodeComponents;
import io.muster.node.events.EventHub;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.membership.AdminRequest;
import io.muster.node.membership.MembershipCoordinator;
import io.muster.node.peer.MemberInfo;
import io.muster.node.shutdown.EarlySnapshots;
import io.muster.node.shutdown.QuorumHold;
import io.muster.node.shutdown.StoppingPeers;
import io.muster.node.shutdown.ThreadShutdown;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.spi.RunningNode;
import io.muster.spi.Telemetry;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A running node: implements the node API and shuts the components down in order. */
final class NodeRuntime implements RunningNode {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    /** The fraction of the shutdown timeout that is spent waiting for calls in flight. */
    private static final double DRAIN = 0.7;

    private final NodeComponents parts;
    private final Requests requests;
    private final MetricsCollector metrics;
    private final NodeHealth health;
    private final StoppingPeers stoppingPeers;
    private final EarlySnapshots earlySnapshots;
    private final Host host;
    private final NodeNetwork network;
    private final Administrator administration;
    private final AutomaticRemoval removal;
    private final EventHub events;
    private final CallLimiter admission;
    private final ThreadShutdown threadShutdown;
    private final AtomicBoolean closing = new AtomicBoolean();

    NodeRuntime(
            NodeComponents parts,
            NodeWiring.Shared shared,
            MetricsCollector metrics,
            Administrator administration,
            AutomaticRemoval removal,
            CallLimiter admission,
            ThreadShutdown threadShutdown) {
        this.network = shared.network();
        this.requests = shared.requests();
        this.host = shared.host();
        this.events = shared.events();
        this.parts = parts;
        this.metrics = metrics;
        this.administration = administration;
        this.removal = removal;
        this.admission = admission;
        this.threadShutdown = threadShutdown;
        this.health = parts.health();
        this.earlySnapshots = new EarlySnapshots(parts, closing::get);
        events.describe(id(), parts.table().names());
        this.stoppingPeers = new StoppingPeers(requests, parts.environment(), health::isStopAnnounced);
    }

    @Override
    public String id() {
        return parts.config().node().id();
    }

    @Override
    public Map<String, List<String>> claims(String nodeId) {
        return network.claims(nodeId);
    }

    @Override
    public List<String> groups() {
        return parts.table().names();
    }

    private LocalGroup localGroup(String name) {
        return parts.table().require(name);
    }

    @Override
    public Group group(String name) {
        return localGroup(name).handle();
    }

    @Override
    public ClusterStatus status(String group) {
        LocalGroup localGroup = localGroup(group);
        return parts.view()
                .status(
                        group,
                        localGroup.driver().published(),
                        localGroup.state(),
                        parts.environment().nanoTime());
    }

    @Override
    public ClusterStatus glance(String group) {
        return parts.glance(localGroup(group));
    }

    @Override
    public long leadingTerm(String group) {
        return parts.view()
                .leadingTerm(
                        localGroup(group).driver().published(),
                        parts.environment().nanoTime());
    }

    @Override
    public String awaitLeader(String group, Duration timeout) {
        return localGroup(group).watches().awaitLeader(timeout);
    }

    @Override
    public Conditions when(String group) {
        return localGroup(group).watches();
    }

    @Override
    public Host host() {
        return host;
    }

    @Override
    public Administration administration() {
        return administration;
    }

    @Override
    public Requests requests() {
        return requests;
    }

    @Override
    public AutoCloseable listen(Consumer<ClusterEvent> listener) {
        return events.listen(listener);
    }

    @Override
    public SortedMap<String, Long> metrics() {
        return metrics.collect();
    }

    @Override
    public Telemetry telemetry() {
        return parts.context().metrics().telemetry();
    }

    @Override
    public void prepareToClose() {
        health.announceStop();
        earlySnapshots.start(host);
    }

    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        long deadline = parts.environment().nanoTime()
                + parts.config().shutdownTimeout().toNanos();
        // Draining ends early to leave time for the threads, which must end before the directory is unlocked.
        long drained = deadline - (long) (parts.config().shutdownTimeout().toNanos() * (1 - DRAIN));
        // A deployment that only retires a group may be stopped as soon as it has started.
        await(this::awaitsRetirement, drained);
        health.stopping();
        parts.releases().stop();
        if (health.failure() == null) {
            publishStopping();
            awaitBriefly(parts.releases()::endPreparations, drained);
            transferLeaderships(drained);
            awaitBriefly(
                    () -> parts.groups().values().stream()
                            .anyMatch(
                                    localGroup -> changesVoters(status(localGroup)) && !parts.isAbandoned(localGroup)),
                    drained);
        }
        admission.shut(health::refusal);
        if (health.failure() == null) {
            // Waits for accepted calls, both local and forwarded.
            await(this::busy, drained);
            // leave() and QuorumHold have their own deadlines, so their time is added to the shutdown deadline.
            long began = parts.environment().nanoTime();
            if (!removal.leave()) {
                new QuorumHold(parts, stoppingPeers, host).await();
            }
            deadline += parts.environment().nanoTime() - began;
            // A standby may have begun to prepare another release switch meanwhile.
            awaitBriefly(parts.releases()::endPreparations, deadline);
        }
        threadShutdown.run(deadline);
        network.close();
        health.stopped();
        parts.groups().values().forEach(localGroup -> localGroup.watches().close(health.refusal(null)));
        LOG.log(Level.INFO, () -> "node " + id() + " has stopped");
    }

    private boolean awaitsRetirement() {
        return parts.context().peerAdmission().catalog().isRetiring()
                && !status(parts.table().primary())
                        .membership()
                        .electorate()
                        .blockedBy(key -> !parts.context().alive(key));
    }

    private void publishStopping() {
        parts.groups().forEach((name, localGroup) -> {
            long term = localGroup.driver().published().status().term();
            events.publish(
                    new ClusterEvent.NodeNotReady(name, term, id(), NodeCodes.NOT_READY + " this node is stopping"));
        });
    }

    /**
     * Transfers the leadership of each group that this node leads to another voter before shutdown, so that the peers
     * do not have to wait for an election timeout. The node still accepts application calls during the transfers.
     */
    private void transferLeaderships(long deadline) {
        Set<LocalGroup> led = ConcurrentHashMap.newKeySet();
        for (LocalGroup localGroup : parts.groups().values()) {
            MembershipCoordinator.Answer answer = refusal -> {
                if (refusal != null) {
                    led.remove(localGroup);
                }
            };
            if (parts.config().leadership().transferOnStop() && leads(localGroup)) {
                led.add(localGroup);
                if (!parts.loop()
                        .offer(new LoopRequest.Run(() -> localGroup.driver().ask(AdminRequest.leader(0), answer)))) {
                    led.remove(localGroup);
                }
            }
        }
        awaitBriefly(
                () -> led.stream()
                        .anyMatch(localGroup ->
                                (leads(localGroup) || status(localGroup).leader() == 0) && hasSuccessor(localGroup)),
                deadline);
    }

    /** Returns whether the group has another reachable voter that is not stopping, and so could become leader. */
    private boolean hasSuccessor(LocalGroup localGroup) {
        PublishedStatus seen = localGroup.driver().published();
        Membership members = seen.status().membership();
        return !parts.isAbandoned(localGroup)
                && members.members().stream()
                        .filter(member -> members.electorate().contains(member.key())
                                && parts.view().reached(seen, member.key()))
                        .map(member -> MemberInfo.of(member).id())
                        .anyMatch(voter -> !voter.equals(id()) && !stoppingPeers.contains(voter));
    }

    /**
     * Returns whether the group is changing its voters through a joint configuration.
     *
     * <p>A joint configuration needs a majority of both the old and the new voters (Raft thesis, section 4.3). For
     * example, a group that grows from two voters to three loses its quorum if either old voter stops during the
     * change.
     */
    private static boolean changesVoters(Status seen) {
        return seen.membership().electorate().joint()
                || seen.committed().electorate().joint();
    }

    /**
     * Waits until {@code busy} returns false, the deadline passes or one election timeout has elapsed. Used for
     * shutdown steps that should take only a few network round trips.
     */
    private void awaitBriefly(BooleanSupplier busy, long deadline) {
        long enough = parts.environment().nanoTime()
                + parts.config().timing().electionTimeout().toNanos();
        await(busy, Math.min(deadline, enough));
    }

    private static boolean leads(LocalGroup localGroup) {
        return status(localGroup).role() == Role.LEADER;
    }

    private static Status status(LocalGroup localGroup) {
        return localGroup.driver().published().status();
    }

    private void await(BooleanSupplier busy, long until) {
        threadShutdown.pollUntil(() -> busy.getAsBoolean() && health.failure() == null, until);
    }

    private boolean busy() {
        for (LocalGroup localGroup : parts.groups().values()) {
            if (localGroup.driver().published().proposals() > 0 && !parts.isAbandoned(localGroup)) {
                return true;
            }
        }
        return admission.calls() > 0;
    }
}
