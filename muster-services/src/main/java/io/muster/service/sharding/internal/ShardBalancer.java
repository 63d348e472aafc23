package io.muster.service.sharding.internal;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.codec.type.Added;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Definition;
import io.muster.service.internal.builds.WaitingWork;
import io.muster.service.internal.config.ServiceKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership of each shard that this node leads but {@link ShardAssignment} assigns to another node. With
 * placement, the {@link PlacementPlanner} spreads the leaders, and this class only hands over the shards that this node
 * must not lead.
 */
final class ShardBalancer {
    private static final Question<Empty, Offer> OFFER =
            new Question<>("muster.shards.offer", Body.EMPTY, ServiceCodecs.body(Offer.class));
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    /** How long a hand-over to a node with another build waits for the shard's running work before interrupting it. */
    private static final Duration WAIT_FOR_CODE_MAX = Duration.ofMinutes(5);

    private static final Duration ASK = Duration.ofMillis(500);

    private final Shards shards;
    private final MusterNode node;
    private final Collection<ShardRunner> runners;
    private final Driver driver;
    private final Duration delay;
    private final Duration interval;
    private final Map<String, Map<ShardId, String>> owners = new TreeMap<>();
    private final WaitingWork waiting;

    /** The shards that this node has handed over because its build cannot run their work, with what it lacked. */
    private final Map<String, Definition> declined = new TreeMap<>();

    private final Map<ShardId, Long> nextMove = new TreeMap<>();
    private final Map<ShardId, Long> urgentMove = new TreeMap<>();
    private volatile int weight;
    private volatile Offer own = Offer.NONE;
    private volatile boolean stopped;
    private SortedMap<String, SortedMap<String, Integer>> weights = new TreeMap<>();
    private volatile long settledAt;

    /**
     * What a node tells the others.
     *
     * @param weight its weight, 0 if it cannot lead now
     * @param groups the shard groups that it may lead
     * @param view a hash of the weights that it knows; nodes with different views would pass a shard back and forth
     * @param declined the shards with work that its build cannot run, or null
     */
    record Offer(
            int weight,
            List<String> groups,
            int view,
            @Added(level = Levels.PURE_STEPS) @Nullable List<String> declined) {
        static final Offer NONE = new Offer(0, List.of(), 0, null);

        Offer declining(Collection<String> shards) {
            return new Offer(weight, groups, view, shards.isEmpty() ? null : List.copyOf(shards));
        }

        boolean declines(ShardId shard) {
            return declined != null && declined.contains(shard.name());
        }
    }

    ShardBalancer(Shards shards, Collection<ShardRunner> runners, WaitingWork waiting) {
        this.waiting = waiting;
        this.shards = shards;
        this.node = shards.node();
        this.runners = runners;
        this.delay = node.config().get(ServiceKeys.SHARD_REBALANCE_DELAY);
        this.interval = node.config().get(ServiceKeys.SHARD_REBALANCE_INTERVAL);
        this.driver = new Driver(node.host(), "muster-shard-balancer");
        this.weight = node.config().get(ServiceKeys.SHARD_WEIGHT);
    }

    void start() {
        OFFER.serve(node.requests(), _ -> stopped ? Offer.NONE : own);
        driver.start(this::step);
    }

    int weight() {
        return weight;
    }

    void setWeight(int value) {
        weight = value;
        driver.wake();
    }

    void stop() {
        stopped = true;
        driver.stop();
    }

    private Duration step() {
        ClusterStatus status =
                node.glance(shards.placed() ? shards.clusterGroup() : new ShardId(ShardId.DEFAULT_GROUP, 0).name());
        List<String> voters = voters(status);
        boolean able = status.ready()
                && (shards.placed() || voters.contains(node.id()))
                && node.config().leadership().eagerness() > 0;
        List<String> groups = runners.stream()
                .filter(runner -> runner.id().number() == 0 && runner.eligible())
                .map(runner -> runner.id().group())
                .toList();
        declined.values().removeIf(waiting.builds()::has);
        own = new Offer(able ? weight : 0, groups, weights.hashCode(), null).declining(declined.keySet());
        Map<String, Map<String, Definition>> wanted = waiting.ableMembers();
        runners.forEach(runner ->
                giveAwayForCode(runner, wanted.getOrDefault(runner.id().name(), Map.of())));
        if (shards.placed()) {
            shards.queries().forgetOld();
            runners.forEach(this::giveAwayIfUnfit);
            return Driver.IDLE;
        }
        Map<String, Offer> offers = ask(voters);
        observe(offers);
        boolean settled = !Waits.left(node.host(), settledAt).isPositive();
        for (ShardRunner runner : runners) {
            String owner = owners.getOrDefault(runner.id().group(), Map.of()).get(runner.id());
            Offer offer = owner == null || owner.equals(node.id()) ? null : offers.get(owner);
            if (stopped || owner == null || offer == null || shards.leadingTerm(runner.id()) == 0) {
                continue;
            }
            if (isUnfit(runner)) {
                handOver(runner, owner);
            } else if (settled
                    && offer.view() == weights.hashCode()
                    && !offer.declines(runner.id())
                    && runner.quiesce()) {
                handOver(runner, owner);
                settledAt = Waits.deadline(node.host(), interval);
                return interval;
            }
        }
        return Driver.IDLE;
    }

    private static List<String> voters(ClusterStatus status) {
        return status.members().stream()
                .filter(member -> member.role() == Member.Role.VOTER)
                .map(Member::id)
                .toList();
    }

    /** Gives a shard to one of the members that can run its waiting work. */
    private void giveAwayForCode(ShardRunner runner, Map<String, Definition> able) {
        ShardId id = runner.id();
        if (able.isEmpty() || stopped || shards.leadingTerm(id) == 0) {
            urgentMove.remove(id);
            return;
        }
        long urgentAt = urgentMove.computeIfAbsent(id, _ -> Waits.deadline(node.host(), WAIT_FOR_CODE_MAX));
        Long notBefore = nextMove.get(id);
        if (notBefore != null && Waits.left(node.host(), notBefore).isPositive()) {
            return;
        }
        // Delay the next hand-over: two builds may each have work that only the other can run, and each needs time for
        // its own.
        nextMove.put(id, Waits.deadline(node.host(), AFTER_FAILURE));
        successor(
                        id,
                        voters(node.glance(id.name())).stream()
                                .filter(able::containsKey)
                                .toList())
                .filter(_ -> !Waits.left(node.host(), urgentAt).isPositive() || runner.quiesce())
                .ifPresent(voter -> {
                    declined.put(id.name(), Objects.requireNonNull(able.get(voter)));
                    own = own.declining(declined.keySet());
                    handOver(runner, voter);
                });
    }

    private boolean isUnfit(ShardRunner runner) {
        return weight == 0 || !runner.eligible();
    }

    private void giveAwayIfUnfit(ShardRunner runner) {
        ShardId id = runner.id();
        if (!stopped && shards.leadingTerm(id) > 0 && isUnfit(runner)) {
            successor(id, voters(node.glance(id.name()))).ifPresent(voter -> handOver(runner, voter));
        }
    }

    private Optional<String> successor(ShardId id, List<String> candidates) {
        return ask(candidates).entrySet().stream()
                .filter(offer -> !offer.getKey().equals(node.id())
                        && offer.getValue().weight() > 0
                        && offer.getValue().groups().contains(id.group()))
                .map(Map.Entry::getKey)
                .min(Comparator.comparingLong(voter -> ShardLayout.hash(id.name(), voter)));
    }

    /** Transfers the leadership of a shard, if this node leads it. Only an urgent transfer interrupts running work. */
    void handOver(ShardId id, String to, boolean urgent) {
        if (ask(List.of(to)).getOrDefault(to, Offer.NONE).declines(id)) {
            return;
        }
        runners.stream()
                .filter(runner -> runner.id().equals(id) && !stopped && shards.leadingTerm(id) > 0)
                .filter(runner -> urgent || runner.quiesce())
                .forEach(runner -> handOver(runner, to));
    }

    private Map<String, Offer> ask(List<String> voters) {
        List<String> others =
                voters.stream().filter(voter -> !voter.equals(node.id())).toList();
        Map<String, Offer> offers = new TreeMap<>(Map.of(node.id(), own));
        var asked = OFFER.askAll(node.requests(), others, Empty.VALUE, ASK);
        offers.putAll(Waits.replies(node.host(), asked, Driver.IDLE).answers());
        return offers;
    }

    private void observe(Map<String, Offer> offers) {
        SortedMap<String, SortedMap<String, Integer>> seen = new TreeMap<>();
        offers.forEach((voter, offer) -> {
            for (String group : offer.groups()) {
                if (offer.weight() > 0 && shards.layout().groups().contains(group)) {
                    seen.computeIfAbsent(group, _ -> new TreeMap<>()).put(voter, offer.weight());
                }
            }
        });
        if (!seen.equals(weights)) {
            weights = seen;
            settledAt = Waits.deadline(node.host(), delay);
            owners.clear();
            seen.forEach((group, nodes) ->
                    owners.put(group, ShardAssignment.of(shards.layout().of(group), nodes)));
        }
    }

    private void handOver(ShardRunner runner, String owner) {
        try {
            runner.suspend();
            node.administration()
                    .transfer(runner.id().name(), owner, node.config().timing().electionTimeout());
        } catch (MusterException e) {
            // Each attempt interrupts the shard's work, so delay the next rebalancing.
            settledAt = Waits.deadline(node.host(), Waits.max(delay, AFTER_FAILURE));
            throw e;
        } finally {
            if (!stopped) {
                runner.resume();
            }
        }
    }
}
