package io.muster.testing.nemesis;

import io.muster.Administration;
import io.muster.MemberChange;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Status;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Simulates an operator who changes the cluster every few seconds: promotes and demotes nodes, transfers leadership, or
 * replaces a member with a new node of the same name. Unlike other faults it runs between events, because each
 * administration call blocks and advances time.
 */
public final class Churn {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration HALF_TIMEOUT = TIMEOUT.dividedBy(2);
    /**
     * The minimum time between two requests to change the membership or transfer leadership. The time is longer than
     * the request timeout, so a request never delays the next one. When a failed simulation is rerun with some requests
     * disabled, the remaining requests therefore keep their start times.
     */
    private static final long PAUSE_MICROS_MIN = 2_200_000;

    private static final long PAUSE_MICROS_SPREAD = 2_000_000;
    private static final Duration FINAL_TIMEOUT = Duration.ofSeconds(10);
    private static final long LAST_PAUSE_MICROS = 500_000;
    private static final long LATE_MICROS = 2_000_000;
    private static final int LAST_TRIES = 12;
    private static final int REPLACED_ONE_IN = 6;

    /** A planned membership change or leadership transfer. */
    private record PlannedFault(long time, int number, SplittableRandom random) {}

    private final SimWorld world;
    private final Schedule schedule;
    private final List<PlannedFault> plannedFaults = new ArrayList<>();

    /** Plans the random times at which the simulation requests a membership change or a leadership transfer. */
    public Churn(SimWorld world, Schedule schedule, SplittableRandom random) {
        this.world = world;
        this.schedule = schedule;
        long time = random.nextLong(PAUSE_MICROS_MIN);
        while (time < Swarm.LONGEST_MICROS) {
            plannedFaults.add(new PlannedFault(time, schedule.next(), random.split()));
            time += PAUSE_MICROS_MIN + random.nextLong(PAUSE_MICROS_SPREAD);
        }
    }

    /**
     * Runs the simulation until {@code end}, requesting each planned membership change or leadership transfer when it
     * is due.
     *
     * @param end when to stop, in simulated microseconds
     */
    public void runUntil(long end) {
        for (PlannedFault strike : plannedFaults) {
            if (strike.time < end) {
                world.scheduler().runUntil(strike.time);
                strike(strike.number, strike.random);
            }
        }
        world.scheduler().runUntil(end);
    }

    private void strike(int number, SplittableRandom own) {
        SimNode asked = Nemesis.victim(world, own);
        // A witness cannot supply a snapshot, so the data of a replaced node might still be needed.
        if (own.nextInt(REPLACED_ONE_IN) == 0 && world.options().witness() == 0) {
            SimNode old = Nemesis.victim(world, own);
            if (schedule.fire(world, number, "members", () -> world.note(asked, "is asked to remove " + old.name()))) {
                replace(asked, old, own);
            }
            return;
        }
        boolean leader = own.nextInt(3) == 0;
        String successor = Nemesis.victim(world, own).name();
        List<MemberChange> changes = draw(own);
        String what = leader ? "is asked to transfer leadership to " + successor : "is asked for " + changes;
        if (schedule.fire(world, number, "members", () -> world.note(asked, what))) {
            world.counts().add(leader ? "churn: transfers" : "churn: changes");
            ask(
                    asked,
                    leader
                            ? admin -> admin.transfer(MusterNode.DEFAULT_GROUP, successor, TIMEOUT)
                            : admin -> admin.change(changes, TIMEOUT));
        }
    }

    private void replace(SimNode asked, SimNode old, SplittableRandom own) {
        world.counts().add("churn: removals");
        if (ask(asked, admin -> admin.remove(old.name(), HALF_TIMEOUT))) {
            old.crash(SimDisk.Loss.ALL);
            // A joining node may have requested admission again before it was stopped.
            SimNode other = asked == old ? Nemesis.victim(world, own) : asked;
            if (ask(other, admin -> admin.remove(old.name(), HALF_TIMEOUT))) {
                renew(old);
            }
        }
    }

    /** Crashes a node that was removed from the cluster and erases its data, so that it restarts as a new node. */
    private void renew(SimNode removed) {
        world.counts().add("churn: nodes replaced");
        removed.crash(SimDisk.Loss.ALL);
        removed.data().renew();
    }

    /**
     * Returns a non-empty random list of promotions to voter and demotions to learner. The list may demote every voter,
     * in which case the cluster rejects the request.
     */
    private List<MemberChange> draw(SplittableRandom own) {
        List<MemberChange> changes = new ArrayList<>();
        while (changes.isEmpty()) {
            for (SimNode node : world.nodes()) {
                if (own.nextInt(3) == 0) {
                    changes.add(
                            own.nextInt(3) == 0 ? MemberChange.demote(node.name()) : MemberChange.promote(node.name()));
                }
            }
        }
        return changes;
    }

    private boolean ask(SimNode node, Consumer<Administration> call) {
        Boolean done = node.call(running -> {
            try {
                call.accept(running.administration());
                world.counts().add("churn: done");
                return true;
            } catch (MusterException refused) {
                world.counts().add("churn: refused or not finished, " + refused.code());
                return false;
            }
        });
        return done != null && done;
    }

    /**
     * Promotes nodes until all are voters again. Called after fault injection has ended.
     *
     * @param healthyNodes the nodes that were restored after the faults
     * @param suspend stops the client load; run only if the nodes cannot catch up under load
     * @throws InvariantViolation if no leader is elected within ten election timeouts (invariant L1), or a node cannot
     *     be promoted (invariant L8)
     */
    public void settle(List<SimNode> healthyNodes, Runnable suspend) {
        long ledBy = world.scheduler().now() + 10 * world.options().electionMicros();
        // Wait for delayed requests, which could undo the promotions.
        world.scheduler().runUntil(world.scheduler().now() + LATE_MICROS);
        awaitLeaders(healthyNodes, ledBy);
        if (promoteAll(healthyNodes)) {
            return;
        }
        // A learner that replicates no faster than the write rate catches up only once the load stops.
        world.counts().add("votes that came back only without load");
        suspend.run();
        if (!promoteAll(healthyNodes)) {
            throw new InvariantViolation(
                    "L8", "all nodes are healed and there are no writes, but not all became voters: " + healthyNodes);
        }
    }

    private boolean promoteAll(List<SimNode> healthyNodes) {
        List<MemberChange> all = world.nodes().stream()
                .map(node -> MemberChange.promote(node.name()))
                .toList();
        boolean done = false;
        for (int i = 0; i < LAST_TRIES && !done; i++) {
            for (SimNode node : healthyNodes) {
                replaceRemoved(node, healthyNodes, healthyNodes.get((i + node.index()) % healthyNodes.size()));
            }
            done = ask(healthyNodes.get(i % healthyNodes.size()), admin -> admin.change(all, FINAL_TIMEOUT));
            world.scheduler().runUntil(world.scheduler().now() + LAST_PAUSE_MICROS);
        }
        return done;
    }

    /**
     * Waits until a majority follows a leader in each group. It does not wait for all nodes, because removed nodes may
     * not have rejoined yet.
     */
    private void awaitLeaders(List<SimNode> healthyNodes, long end) {
        for (int group = 0; group < world.groups().size(); group++) {
            while (!isLed(healthyNodes, group)) {
                if (!world.scheduler().runNext(end)) {
                    throw new InvariantViolation(
                            "L1", "all nodes are healed, but no majority follows a leader: " + healthyNodes);
                }
            }
        }
    }

    private static boolean isLed(List<SimNode> healthyNodes, int group) {
        return healthyNodes.stream()
                .filter(node -> node.leads(group))
                .anyMatch(leader -> leader.view(group)
                        .status()
                        .membership()
                        .electorate()
                        .decidedBy(voter -> healthyNodes.stream()
                                .anyMatch(node -> node.key() == voter
                                        && node.running()
                                        && node.view(group).status().leader() == leader.key())));
    }

    /**
     * Completes the removal of {@code node} from the cluster if a fault interrupted the removal. If every Raft group
     * has removed the node, the node is wiped and restarted as a new member. If only some groups have removed the node,
     * the removal request is sent again, to the node {@code other}.
     */
    private void replaceRemoved(SimNode node, List<SimNode> healthyNodes, SimNode other) {
        int all = world.groups().size();
        long groups = IntStream.range(0, all)
                .filter(group -> isRemoved(node, healthyNodes, group))
                .count();
        boolean believes = IntStream.range(0, all)
                .anyMatch(group -> node.view(group).status().membershipIndex() > 0);
        if (groups == all && believes) {
            renew(node);
            node.start();
        } else if (groups > 0 && groups < all) {
            // It may be the only voter of a group in which it remains.
            if (!ask(other, admin -> admin.remove(node.name(), FINAL_TIMEOUT))) {
                List<MemberChange> changes = new ArrayList<>(List.of(MemberChange.remove(node.name())));
                world.nodes().stream()
                        .filter(each -> each != node)
                        .forEach(each -> changes.add(MemberChange.promote(each.name())));
                ask(other, admin -> admin.change(changes, FINAL_TIMEOUT));
            }
        }
    }

    private static boolean isRemoved(SimNode node, List<SimNode> healthyNodes, int group) {
        Status newest = healthyNodes.stream()
                .map(each -> each.view(group).status())
                .max(Comparator.comparingLong(Status::commit))
                .orElseThrow();
        return newest.commit() >= newest.membershipIndex()
                && newest.membership().member(node.key()) == null;
    }
}
