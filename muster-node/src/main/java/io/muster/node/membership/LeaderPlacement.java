package io.muster.node.membership;

import io.muster.CommandId;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerRegistry;
import io.muster.node.standing.ReplicaStanding;
import io.muster.raft.Status;
import io.muster.raft.quorum.VoterSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader of one group transfers leadership, and to which voter.
 *
 * <p>A leader transfers on request, when its disk is full, hangs or is slow, when it is a witness, when it does not
 * serve the group and another voter does, and when a voter with a higher priority is available.
 */
@ConfinedTo("loop")
public final class LeaderPlacement {
    private static final long HOLD_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    /** A callback that asks the local Raft replica to transfer leadership to a target node. */
    interface Transfers {
        void submit(long target, MembershipCoordinator.Answer answer);
    }

    private final NodePorts node;
    private final Supplier<Status> status;
    private final LongSupplier uncommitted;
    private final Transfers transfers;
    private final Duration election;
    private final LeaderPriority priority;
    private final LogStallDetector stallDetector = new LogStallDetector();
    private final SlowDiskDetector slowDisk = new SlowDiskDetector(peer -> peers().mayLead(peer));
    private boolean leads;
    private LongFunction<ReplicaStanding> standings = _ -> ReplicaStanding.SERVING;
    // The term in which this node began to transfer its leadership, or 0 if it has not.
    private long transferTerm;
    // The voter that was last asked to take over leadership because this node's disk is full, or 0.
    private long rotatedTo;
    private long rotateAt;
    private long holdNanos;

    LeaderPlacement(NodePorts node, Supplier<Status> status, LongSupplier batched, Transfers transfers) {
        this.node = node;
        this.status = status;
        this.uncommitted = () -> batched.getAsLong() + status.get().backlog().uncommitted();
        this.transfers = transfers;
        this.election = node.config().timing().electionTimeout();
        this.priority = new LeaderPriority(
                node.config(), peer -> node.connected(peer) && serves(peer) ? peers().eagerness(peer) : 0);
    }

    private PeerRegistry peers() {
        return node.peerAdmission().peerRegistry();
    }

    /** Sets the source of the other members' standings. */
    public void judgeBy(LongFunction<ReplicaStanding> known) {
        standings = known;
    }

    private boolean serves(long peer) {
        return standings.apply(peer).leadsWell();
    }

    /** Passes the replica's status to the slow-disk detector. Called whenever the status changes. */
    public void observe(Status seen, long now) {
        slowDisk.observe(seen, now);
    }

    /** Returns whether this node's disk has made it a slow leader. */
    public boolean isSlow(long now) {
        return slowDisk.isSlow(now);
    }

    /**
     * Starts a leadership transfer to a voter whose standing matches {@code wanted}. Returns false if there is no such
     * voter. Does nothing and returns true if this node does not lead or a transfer is in progress.
     */
    public boolean yieldTo(Status seen, Predicate<ReplicaStanding> wanted) {
        if (!leads || seen.successor() != 0) {
            return true;
        }
        Optional<Long> target = best(
                seen,
                candidates(seen).filter(peer -> wanted.test(standings.apply(peer.peer())) && node.alive(peer.peer())));
        target.ifPresent(key -> submit(key, _ -> {}));
        return target.isPresent();
    }

    /**
     * Records that a peer gives up leadership to write a snapshot. This must not delay the transfer back to that peer.
     */
    public void onSnapshotTurn(long peer) {
        priority.excuse(peers().eagerness(peer));
    }

    void leads(boolean self) {
        leads = self;
    }

    /**
     * Returns whether the leader of {@code term} took over through a leadership transfer that this node started.
     * Returns true at most once per transfer.
     */
    public boolean hasTransferred(long term) {
        boolean chosen = transferTerm != 0 && term == transferTerm + 1 && !leads;
        transferTerm = 0;
        return chosen;
    }

    /**
     * Starts a leadership transfer to any suitable voter, if this node is the leader and no transfer is in progress. A
     * failure is ignored, so callers repeat the call until another node leads.
     */
    public void stepAside(Status seen) {
        if (leads && seen.successor() == 0) {
            transfer(0, _ -> {});
        }
    }

    /**
     * Returns the exception with which to reject a command because this leader's disk is full, or null if the command
     * can be appended.
     *
     * <p>If the disk is full, this method also transfers leadership to the next voter in turn, which may have free
     * space. If all disks are full, leadership keeps coming back. Transfers disturb reads, so the delay before the next
     * transfer doubles each time.
     */
    public @Nullable MusterException full(@Nullable CommandId id, long now) {
        MusterException full = node.full(id, uncommitted);
        if (full == null) {
            rotatedTo = 0;
        } else if (rotatedTo == 0 || rotateAt - now <= 0) {
            Status seen = status.get();
            if (seen.successor() == 0) {
                rotate(seen, now);
            }
        }
        return full;
    }

    private void rotate(Status seen, long now) {
        long next = voterAfter(seen, rotatedTo == 0 ? node.self() : rotatedTo);
        if (next != 0) {
            holdNanos = rotatedTo == 0 ? election.toNanos() : Math.min(2 * holdNanos, HOLD_NANOS_MAX);
            rotateAt = now + holdNanos;
            rotatedTo = next;
            // Bypasses the check in transfer() that refuses a slow voter: a slow disk is better than a full one.
            if (standings.apply(next).kind() == ReplicaStanding.Kind.SLOW) {
                submit(next, _ -> {});
            } else {
                transfer(next, _ -> {});
            }
        }
    }

    /**
     * Returns whether this node should transfer leadership away if it is the leader. It should if its log writes are
     * stuck, or if it is a witness, which votes but keeps no application state. Called on every tick.
     */
    boolean isUnfit(Status seen, long now) {
        // Acts after half an election timeout. After a whole one, the leader would step down without a successor.
        boolean hangs = stallDetector.lasts(seen, now) > election.toNanos() / 2 + 2 * node.toleranceNanos();
        return (hangs && !node.isPausing(now)) || node.config().membership().witness();
    }

    /** Transfers leadership if a voter with a higher priority has been available for long enough. */
    void maybeYield(Status seen, long now) {
        long preferred = priority.due(seen, now);
        if (preferred != 0) {
            transfer(preferred, _ -> {});
        }
    }

    /**
     * Starts a leadership transfer to the voter with the given key. Does nothing if the Raft replica refuses the
     * transfer.
     */
    public void yieldTo(long key) {
        transfer(key, _ -> {});
    }

    /**
     * Starts a leadership transfer to the voter with the given key, or to the most suitable voter if the key is 0.
     * {@code answer} learns whether the transfer has started.
     */
    void transfer(long key, MembershipCoordinator.Answer answer) {
        long target = key == 0 ? bestTarget() : key;
        String why = key != 0 && standings.apply(key).isStandby()
                ? "'" + node.nameOf(key) + "' is on standby, because it does not run the active release"
                : whyNotLeader(target, key != 0);
        if (target == node.self()) {
            answer.accept(null);
        } else if (why != null) {
            answer.accept(new MembershipException(MembershipException.Reason.IMPOSSIBLE, why));
        } else {
            submit(target, answer);
        }
    }

    private void submit(long target, MembershipCoordinator.Answer answer) {
        transfers.submit(target, refusal -> {
            transferTerm = refusal == null ? status.get().term() : 0;
            answer.accept(refusal);
        });
    }

    /**
     * Returns the reason why leadership cannot be transferred to the given node, or null if the transfer is possible.
     *
     * <p>One reason is that the node is configured never to lead. Such a node would ignore the transfer, and the group
     * would accept no writes until the transfer timed out. A node that is writing a snapshot is refused only if
     * the caller has {@code chosen} it, because it is better than no leader.
     */
    private @Nullable String whyNotLeader(long key, boolean chosen) {
        if (key == 0) {
            return "no other voter that may lead can be reached";
        }
        String name = node.nameOf(key);
        if (name == null || !status.get().membership().electorate().contains(key)) {
            return (name == null ? "the requested node" : "'" + name + "'") + " does not vote in this group";
        }
        if (chosen && standings.apply(key).kind() == ReplicaStanding.Kind.SAVING) {
            return "'" + name + "' is writing a snapshot; try again when it has finished";
        }
        if (chosen && standings.apply(key).kind() == ReplicaStanding.Kind.SLOW) {
            return "'" + name + "' has a slow disk; try again when it has recovered";
        }
        return peers().mayLead(key) ? null : "'" + name + "' never leads because of its muster.leadership.preference";
    }

    /**
     * Returns the key of the connected voter that is the best target for a leadership transfer, or 0 if there is none.
     * Voters with an up-to-date log are preferred, and among them those that responded recently.
     */
    private long bestTarget() {
        Status seen = status.get();
        return best(seen, candidates(seen)).orElse(0L);
    }

    private Optional<Long> best(Status seen, Stream<Status.PeerStatus> candidates) {
        VoterSet voters = seen.membership().electorate().voters();
        // Includes voters that are about to lose their vote, because one of them may be the only one that has caught
        // up.
        return candidates
                .max(Comparator.comparing((Status.PeerStatus peer) -> Autopilot.holdsLog(seen, peer))
                        .thenComparing(peer -> node.responsive(peer.peer()))
                        .thenComparing(peer -> voters.contains(peer.peer()))
                        .thenComparing(peer -> standings.apply(peer.peer()).isAvailable())
                        .thenComparing(peer -> serves(peer.peer()))
                        .thenComparingInt(peer -> peers().eagerness(peer.peer()))
                        .thenComparingLong(Status.PeerStatus::match))
                .map(Status.PeerStatus::peer);
    }

    /**
     * Returns the key of the next connected voter that may become leader, in round-robin order after the node key
     * {@code last}. Returns 0 if there is no such voter.
     */
    private long voterAfter(Status seen, long last) {
        return candidates(seen)
                .map(Status.PeerStatus::peer)
                .filter(seen.membership().electorate().voters()::contains)
                .min(Comparator.comparing((Long peer) -> peer <= last).thenComparing(Comparator.naturalOrder()))
                .orElse(0L);
    }

    private Stream<Status.PeerStatus> candidates(Status seen) {
        return seen.peers().stream()
                .filter(peer -> seen.membership().electorate().contains(peer.peer()))
                .filter(peer -> node.connected(peer.peer()) && peers().mayLead(peer.peer()));
    }
}
