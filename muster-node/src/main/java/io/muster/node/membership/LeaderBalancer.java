package io.muster.node.membership;

import io.muster.MusterConfig;
import io.muster.duty.ConfinedTo;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Spreads the leaders of many groups evenly over the nodes.
 *
 * <p>Once per election timeout, each node counts how many groups every node leads. If it leads clearly more than an
 * eligible peer at {@value #CHECKS} checks in a row, it transfers leaderships until its count is the mean. Small
 * differences are left alone, so that a transfer by an operator lasts.
 *
 * <p>A peer that gives up all its leaderships while it stays reachable counts as drained. It receives none until it has
 * been unreachable or leads a group again.
 */
@ConfinedTo("loop")
public final class LeaderBalancer {
    static final int CHECKS = 3;

    private static final int TOLERANCE = 4;
    private static final int TOLERANCE_PERCENT = 5;
    /**
     * The maximum number of leadership transfers that one round of balancing starts. Each transfer causes an election.
     */
    private static final int TRANSFERS_MAX = 256;

    /** A Raft group whose leadership the balancer may transfer to another node. */
    public interface Movable {
        Status status();

        void transferTo(long node);
    }

    private final long self;
    private final LongPredicate eligible;
    private final long pause;
    private final Set<Long> leaders = new HashSet<>();
    private final Set<Long> drained = new HashSet<>();
    private boolean checked;
    private long checkAt;
    private int uneven;

    /**
     * Creates the balancer of one node. {@code eligible} tests whether a peer is reachable and has the same leadership
     * priority as this node.
     */
    public LeaderBalancer(long self, MusterConfig.Timing timing, LongPredicate eligible) {
        this.self = self;
        this.eligible = eligible;
        this.pause = timing.electionTimeout().toNanos();
    }

    /**
     * Returns whether it is time to call {@link #check}, which balances the groups' leaders across the nodes. A result
     * of true starts the next waiting period. Called on every tick.
     */
    public boolean isDue(long now) {
        leaders.removeIf(peer -> !eligible.test(peer));
        drained.removeIf(peer -> !eligible.test(peer));
        boolean due = !checked || checkAt - now <= 0;
        if (due) {
            checked = true;
            checkAt = now + pause;
        }
        return due;
    }

    /**
     * Counts how many of the given groups each node leads. If this node has led clearly more groups than a peer at
     * several consecutive checks, starts to transfer the leadership of some groups to peers.
     */
    public void check(Collection<? extends Movable> groups) {
        Map<Long, Integer> led = new HashMap<>();
        groups.forEach(group -> led.merge(group.status().leader(), 1, Integer::sum));
        drained.addAll(leaders);
        drained.removeAll(led.keySet());
        leaders.clear();
        led.keySet().stream().filter(node -> node != 0 && node != self).forEach(leaders::add);
        int own = led.getOrDefault(self, 0);
        if (own <= TOLERANCE || led.getOrDefault(0L, 0) > TOLERANCE + groups.size() / 100) {
            // This node leads too few groups to give any away, or elections are still deciding the counts.
            uneven = 0;
            return;
        }
        Map<Long, Integer> peers = new HashMap<>();
        for (Movable group : groups) {
            successors(group.status()).forEach(peer -> peers.put(peer, led.getOrDefault(peer, 0)));
        }
        int mean = (own + peers.values().stream().mapToInt(Integer::intValue).sum()) / (peers.size() + 1);
        int fewest = peers.values().stream().min(Comparator.naturalOrder()).orElse(own);
        uneven = own - fewest > TOLERANCE + mean * TOLERANCE_PERCENT / 100 ? uneven + 1 : 0;
        if (uneven >= CHECKS) {
            transfer(groups, peers, own, mean);
        }
    }

    private void transfer(Collection<? extends Movable> groups, Map<Long, Integer> peers, int own, int mean) {
        // Moves only half of the excess, because other nodes may transfer to the same peer at the same time.
        int left = Math.min(TRANSFERS_MAX, (own - mean + 1) / 2);
        for (Movable group : groups) {
            if (left <= 0) {
                return;
            }
            long to = successors(group.status()).stream()
                    .filter(peer -> peers.getOrDefault(peer, mean) < mean)
                    .min(Comparator.comparing((Long peer) -> peers.getOrDefault(peer, mean))
                            .thenComparing(Comparator.naturalOrder()))
                    .orElse(0L);
            if (to != 0) {
                group.transferTo(to);
                peers.merge(to, 1, Integer::sum);
                left--;
            }
        }
    }

    /**
     * Returns the keys of the eligible, caught-up voters to which this node could transfer a group's leadership now.
     * The list is empty if this node is not the leader or a transfer is already in progress.
     */
    private List<Long> successors(Status status) {
        if (status.role() != Role.LEADER || status.successor() != 0) {
            return List.of();
        }
        return status.peers().stream()
                .filter(peer -> status.membership().electorate().voters().contains(peer.peer()))
                .filter(peer -> eligible.test(peer.peer())
                        && !drained.contains(peer.peer())
                        && Autopilot.holdsLog(status, peer))
                .map(Status.PeerStatus::peer)
                .toList();
    }
}
