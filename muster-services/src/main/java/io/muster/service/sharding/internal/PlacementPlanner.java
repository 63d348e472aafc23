package io.muster.service.sharding.internal;

import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.Member;
import io.muster.MembershipException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.RequestException;
import io.muster.ServiceException;
import io.muster.codec.type.Added;
import io.muster.codes.NodeCodes;
import io.muster.config.ClusterKeys;
import io.muster.internal.NodeInternals;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.question.Replies;
import io.muster.question.Reply;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.sharding.NodeShards;
import io.muster.service.sharding.PlacementStatus;
import io.muster.service.sharding.ShardReplicas;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Moves one shard at a time as {@link PlacementPlan} says, while this node leads the first group of the application.
 * Every node answers the planner's questions and can describe the placement.
 */
final class PlacementPlanner {
    private static final Question<Request, Offer> PLANNER = new Question<>(
            "muster.placement.planner", ServiceCodecs.body(Request.class), ServiceCodecs.body(Offer.class));

    /** A report on no shard. A node with placement serves it even before its planner has started. */
    private static final Question<Empty, Empty> NO_LEADERS =
            new Question<>("muster.placement.leaders", Body.EMPTY, Body.EMPTY);

    private static final Duration ASK = Duration.ofSeconds(1);
    /** The timeout of one request to move a shard. A longer move is requested again, from a fresh view. */
    private static final Duration MOVE = Duration.ofSeconds(10);
    /** The number of failed requests for a move after which its shard is postponed in favor of the others. */
    private static final int TRIES = 6;

    /** The election timeouts for which a leaving node waits while none of its shards can move. */
    private static final int STUCK_TIMEOUTS = 3;

    private static final Duration VACATE_POLL = Duration.ofMillis(250);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    private final Shards shards;
    private final ShardBalancer balancer;
    private final MusterNode node;
    private final Host host;

    /** How long all members must be present before a shard moves only for balance. */
    private final Duration delay;

    private final Driver driver;
    private final int replicas;
    private final String zonePrefix;
    private final Duration grace;
    private final long startedAt;
    private final Map<ShardId, Long> postponed = new TreeMap<>();
    private final Map<ShardId, Integer> failures = new TreeMap<>();

    /**
     * The shards whose leaders have refused a hand-over because work was running. They are asked again when no other
     * hand-over is left.
     */
    private final Set<ShardId> busy = new TreeSet<>();

    private volatile boolean draining;
    private volatile boolean stopped;
    private volatile int misplaced;
    private volatile String problem = "";
    private long settledAt;

    sealed interface Request {}

    record Describe() implements Request {}

    record Drain(boolean draining) implements Request {}

    /**
     * Asks the leader of a shard to transfer its leadership. If {@code optional} is true, the leader does so only if
     * that interrupts no work.
     */
    record HandOver(
            ShardId shard,
            String to,
            @Added(level = Levels.EVICTION) @Nullable Boolean optional) implements Request {}

    /** The answer to every request; {@code bytes} has the sizes of the shards that the node leads. */
    record Offer(boolean ready, boolean draining, boolean mayLead, int weight, Map<String, Long> bytes) {}

    private record Survey(PlacementPlan plan, Map<String, Long> bytes) {}

    PlacementPlanner(Shards shards, ShardBalancer balancer) {
        this.shards = shards;
        this.balancer = balancer;
        this.node = shards.node();
        this.host = node.host();
        this.driver = new Driver(host, "muster-placement");
        MusterConfig config = node.config();
        this.replicas = config.get(ServiceKeys.PLACEMENT_REPLICAS);
        this.zonePrefix = config.get(ServiceKeys.PLACEMENT_ZONE_PREFIX);
        this.grace = config.get(ServiceKeys.PLACEMENT_GRACE);
        this.draining = config.get(ServiceKeys.PLACEMENT_DRAIN);
        this.startedAt = host.nanoTime();
        this.delay = config.get(ServiceKeys.SHARD_REBALANCE_DELAY);
        this.settledAt = Waits.deadline(host, delay);
    }

    void start() {
        if (!shards.placed()) {
            return;
        }
        PLANNER.serve(node.requests(), task -> host.system().execute("muster-placement", task), this::answer);
        node.telemetry().gauge("muster_placement_misplaced", () -> misplaced);
        node.telemetry().gauge("muster_placement_blocked", () -> problem.isEmpty() ? 0 : 1);
        driver.start(this::step);
    }

    void stop() {
        stopped = true;
        driver.stop();
    }

    /**
     * Waits for this node's shards to be moved away, if it is about to leave the cluster. Several members may leave at
     * once, and they may form the majority of a shard.
     */
    void vacate() {
        if (!shards.placed() || !NodeInternals.of(node).leavesAtStop()) {
            return;
        }
        draining = true;
        long deadline = Waits.deadline(host, node.config().get(ClusterKeys.MEMBERS_LEAVE_TIMEOUT));
        Duration patience = node.config().timing().electionTimeout().multipliedBy(STUCK_TIMEOUTS);
        long stuckAt = Waits.deadline(host, patience);
        while (Waits.left(host, deadline).isPositive()
                && Waits.left(host, stuckAt).isPositive()) {
            PlacementPlan plan = survey().plan();
            if (plan.held(node.id()) == 0) {
                return;
            }
            if (plan.canRelieve(node.id()) && node.glance(shards.clusterGroup()).ready()) {
                stuckAt = Waits.deadline(host, patience);
            }
            var _ = Waits.doneUninterruptibly(host, new CompletableFuture<>(), VACATE_POLL);
        }
    }

    private Offer answer(Request request) {
        switch (request) {
            case Describe _ -> {}
            case Drain drain -> draining = drain.draining();
            case HandOver handOver ->
                balancer.handOver(handOver.shard(), handOver.to(), !Objects.equals(handOver.optional(), true));
        }
        Map<String, Long> bytes = new TreeMap<>();
        shards.layout().all().stream()
                .filter(id -> shards.leadingTerm(id) > 0)
                .forEach(id -> bytes.put(id.name(), shards.bytesIfKnown(id)));
        return new Offer(
                !stopped && takesShards(),
                draining,
                node.config().leadership().eagerness() > 0,
                balancer.weight(),
                bytes);
    }

    /** A new node may be unready only because a shard needs it as a replica. */
    private boolean takesShards() {
        String reason = node.glance(shards.clusterGroup()).reason();
        return reason == null || reason.startsWith(NodeCodes.ROLLOUT_HELD);
    }

    private Offer call(String member, Request request) {
        return Waits.reply(host, PLANNER.ask(node.requests(), member, request, MOVE), MOVE.plus(ASK))
                .orThrow();
    }

    void drain(String member, boolean value) {
        List<String> members = node.glance(shards.clusterGroup()).members().stream()
                .map(Member::id)
                .toList();
        if (!shards.placed() || !members.contains(member)) {
            throw new ServiceException(
                    NodeCodes.NOT_PLACEABLE,
                    shards.placed() ? ServiceException.Reason.NOT_FOUND : ServiceException.Reason.CONFLICT,
                    shards.placed()
                            ? "there is no member '" + Names.shown(member, 128) + "': use one of " + members
                            : "every node holds every shard, so none can be drained of them: set"
                                    + " muster.placement.enabled=true on all nodes");
        }
        var _ = call(member, new Drain(value));
    }

    private Survey survey() {
        List<Member> members = node.glance(shards.clusterGroup()).members();
        List<String> ids = shards.placed() ? members.stream().map(Member::id).toList() : List.of();
        var asked = PLANNER.askAll(node.requests(), ids, new Describe(), ASK);
        Replies<Offer> replies = Waits.replies(host, asked, ASK.plus(ASK));
        Map<String, Offer> offers = replies.answers();
        Map<String, Long> bytes = new TreeMap<>();
        offers.values().forEach(offer -> bytes.putAll(offer.bytes()));
        List<PlacementPlan.Node> nodes = new ArrayList<>();
        for (Member member : members) {
            boolean disabled = shards.placed()
                    ? replies.byMember().get(member.id()) instanceof Reply.NotServed<?> && lacksPlacement(member.id())
                    : member.state() != Member.State.UNREACHABLE;
            nodes.add(describe(member, offers.get(member.id()), disabled));
        }
        return new Survey(
                new PlacementPlan(
                        nodes,
                        shards.layout().all().stream().map(this::describe).toList(),
                        replicas),
                bytes);
    }

    private boolean lacksPlacement(String member) {
        Asked<Empty> asked = NO_LEADERS.ask(node.requests(), member, Empty.VALUE, ASK);
        return Waits.reply(host, asked, ASK) instanceof Reply.NotServed<?>;
    }

    private PlacementPlan.Node describe(Member member, @Nullable Offer offer, boolean disabled) {
        Set<String> groups = new TreeSet<>(shards.layout().groups());
        groups.removeIf(
                group -> !shards.layout().admits(group, member.labels()) || (offer != null && !offer.mayLead()));
        String zone = member.labels().stream()
                .filter(label -> label.startsWith(zonePrefix))
                .sorted()
                .findFirst()
                .orElse("");
        return new PlacementPlan.Node(
                member.id(), state(member, offer, disabled), zone, groups, offer == null ? 0 : offer.weight());
    }

    private NodeShards.State state(Member member, @Nullable Offer offer, boolean disabled) {
        if (member.role() == Member.Role.WITNESS) {
            return NodeShards.State.WITNESS;
        } else if (disabled) {
            return NodeShards.State.DISABLED;
        } else if (offer != null && offer.draining()) {
            return NodeShards.State.DRAINING;
        } else if (offer != null) {
            return offer.ready() ? NodeShards.State.ACTIVE : NodeShards.State.UNAVAILABLE;
        }
        Duration silence = member.lastContactMillis() < 0
                ? Duration.ofNanos(host.nanoTime() - startedAt)
                : Duration.ofMillis(member.lastContactMillis());
        return silence.compareTo(grace) >= 0 ? NodeShards.State.DEAD : NodeShards.State.UNAVAILABLE;
    }

    private PlacementPlan.Shard describe(ShardId id) {
        ClusterStatus status = node.glance(id.name());
        PlacementPlan.Shard shard = new PlacementPlan.Shard(id, status.leaderId(), new TreeSet<>(), new TreeSet<>());
        status.members().forEach(member -> (member.voter() ? shard.voters() : shard.learners()).add(member.id()));
        return shard;
    }

    PlacementStatus status() {
        Survey survey = survey();
        PlacementPlan plan = survey.plan();
        boolean placed = shards.placed();
        Optional<String> blocked = placed ? plan.problem() : Optional.empty();
        boolean led = plan.shards().stream().allMatch(shard -> shard.leader() != null);
        return new PlacementStatus(
                placed,
                !placed
                        || (led
                                && blocked.isEmpty()
                                && plan.calm()
                                && plan.repairs().isEmpty()
                                && plan.improvement().isEmpty()),
                blocked,
                plan.nodes().stream()
                        .map(each -> new NodeShards(
                                each.id(), each.zone(), each.state(), plan.held(each.id()), plan.led(each.id())))
                        .toList(),
                plan.shards().stream()
                        .map(shard -> new ShardReplicas(
                                shard.id().name(),
                                Optional.ofNullable(shard.leader()),
                                List.copyOf(shard.voters()),
                                List.copyOf(shard.learners()),
                                survey.bytes().getOrDefault(shard.id().name(), shards.bytesIfKnown(shard.id()))))
                        .toList());
    }

    private Duration step() {
        if (!node.isLeader(shards.clusterGroup())) {
            misplaced = 0;
            problem = "";
            settledAt = Waits.deadline(host, delay);
            return Driver.IDLE;
        }
        PlacementPlan plan = survey().plan();
        misplaced = plan.repairs().size();
        report(plan.problem().orElse(""));
        if (!plan.calm()) {
            settledAt = Waits.deadline(host, delay);
        }
        postponed.values().removeIf(until -> !Waits.left(host, until).isPositive());
        boolean balances = misplaced == 0
                && postponed.isEmpty()
                && !Waits.left(host, settledAt).isPositive();
        Optional<PlacementPlan.Move> move =
                plan.repair(postponed::containsKey).or(() -> balances ? plan.improvement() : Optional.empty());
        if (move.isPresent()) {
            return carryOut(move.get(), plan, balances) ? Duration.ZERO : Driver.IDLE;
        }
        if (balances) {
            plan.handover(busy::contains)
                    .ifPresentOrElse(
                            handover -> {
                                if (!handOver(handover.shard(), handover.to(), true)) {
                                    busy.add(handover.shard().id());
                                }
                            },
                            busy::clear);
        }
        return Driver.IDLE;
    }

    private void report(String found) {
        if (!found.isEmpty() && !found.equals(problem)) {
            Driver.LOG.log(Level.WARNING, found);
        }
        problem = found;
    }

    /** Carries out a move. Returns false if the move is optional and has to wait for running work. */
    private boolean carryOut(PlacementPlan.Move move, PlacementPlan plan, boolean optional) {
        PlacementPlan.Shard shard = move.shard();
        String leader = shard.leader();
        if (leader != null && !move.nodes().contains(leader)) {
            boolean kept = plan.nodes().stream()
                    .filter(each -> each.state() == NodeShards.State.ACTIVE && each.weight() > 0)
                    .map(PlacementPlan.Node::id)
                    .filter(id -> shard.voters().contains(id) && move.nodes().contains(id))
                    .min(Comparator.comparingInt(plan::led))
                    .map(to -> !handOver(shard, to, optional))
                    .orElse(false);
            if (kept && optional) {
                return false;
            }
        }
        try {
            node.administration().place(shard.id().name(), move.nodes(), MOVE);
            failures.remove(shard.id());
            node.telemetry().counter("muster_placement_moves_total").increment();
            Driver.LOG.log(Level.INFO, () -> "moved " + move);
            return true;
        } catch (MembershipException e) {
            if (failures.merge(shard.id(), 1, Integer::sum) >= TRIES) {
                failures.remove(shard.id());
                postponed.put(shard.id(), Waits.deadline(host, MOVE.multipliedBy(TRIES)));
                Driver.LOG.log(
                        Level.WARNING,
                        NodeCodes.SLOW_MOVE + " the move of " + move + " is postponed for a minute: " + e.getMessage());
            }
            throw e;
        }
    }

    /** Asks a shard's leader to transfer its leadership, and returns whether it no longer leads the shard. */
    private boolean handOver(PlacementPlan.Shard shard, String to, boolean optional) {
        try {
            return !call(Objects.requireNonNull(shard.leader()), new HandOver(shard.id(), to, optional ? true : null))
                    .bytes()
                    .containsKey(shard.id().name());
        } catch (RequestException e) {
            // Each attempt interrupts the shard's work, so delay the next rebalancing.
            settledAt = Waits.deadline(host, Waits.max(delay, AFTER_FAILURE));
            Driver.LOG.log(Level.DEBUG, () -> shard.id().name() + " was not handed over: " + e.getMessage());
            return false;
        }
    }
}
