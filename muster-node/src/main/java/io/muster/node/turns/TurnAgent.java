package io.muster.node.turns;

import io.muster.ClusterStatus.Phase;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.groups.GroupAccess;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerRegistry;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.SnapshotTurn;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.turns.TurnPeers.Peer;
import io.muster.question.Question;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Takes one replica through a {@link SnapshotTurn}: it waits for the other replicas, transfers leadership, sends reads
 * elsewhere, lets the applier write, and ends when the replica has caught up.
 *
 * <p>Only latency depends on this class: calls wait if the turns of two replicas overlap, or if a replica leads during
 * its turn. Each turn runs on a thread of its own, and each of its waits has a deadline.
 */
public final class TurnAgent {
    /** The topic of the requests, which begin with the id of the group. */
    public static final Question<byte[], byte[]> TURN = TurnPeers.TURN;

    private static final Duration POLL = Duration.ofMillis(50);

    private final LocalGroup group;
    private final SnapshotTurn turn;
    private final TurnPeers peers;
    private final NodePorts node;
    private final GroupAccess access;
    private final Host host;
    private final NodeHealth health;
    private final Duration election;
    private volatile List<String> readers = List.of();

    /** Makes the large snapshots of a group wait for turns. Must be called before the node's threads start. */
    public TurnAgent(GroupAccess remote) {
        this.access = remote;
        this.group = remote.local();
        this.node = remote.node();
        this.host = remote.host();
        this.health = remote.access().health();
        this.turn = group.state().turn();
        this.peers = new TurnPeers(group, node, remote.requests(), host);
        this.election = node.config().timing().electionTimeout();
        turn.coordinateWith(() -> host.system().start("muster-snapshot-turn", this::run));
    }

    /** Returns the ids of the replicas that can run this node's reads during its turn, the leader first. */
    public List<String> readers() {
        return readers.isEmpty() && turn.isHashing()
                ? access.names(access.peers(ReplicaStanding::serves)).stream()
                        .limit(1)
                        .toList()
                : readers;
    }

    /** Answers a peer's request, which carries its place in the queue for turns. The caller has read the group id. */
    public byte[] answer(Unpacker in) {
        long peer = in.integer();
        long ticket = in.integer();
        if (ticket == TurnPeers.TAKING) {
            access.onLoop(() -> group.driver().coordinator().placement().onSnapshotTurn(peer));
        }
        return peers.answer(peer, ticket, health.isStopping());
    }

    private void run() {
        try {
            peers.begin();
            long due = group.state().applied();
            List<Peer> others = awaitTurn(due);
            if (turn.isRequested() && others.stream().anyMatch(Peer::serves) && stopLeading(others, due)) {
                leave(others);
            }
            turn.grant();
            wakeApplier();
            awaitReturn();
            peers.announce(TurnPeers.NONE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            peers.withdraw();
            readers = List.of();
            turn.reset();
            wakeApplier();
        }
    }

    /**
     * Waits until no other replica is taking its turn or is ahead in the queue, and until a replica that could take
     * over has applied the index {@code due}. Returns the peers' latest answers.
     */
    private List<Peer> awaitTurn(long due) throws InterruptedException {
        long deadline = host.nanoTime() + SnapshotTurn.WAIT_MAX.toNanos();
        if (leads() && !peers.announce(TurnPeers.NONE).isEmpty()) {
            // The followers become due at about the same index. If they go first, leadership moves only once.
            host.sleep(election);
        }
        long ticket = 2 * group.state().applied() + (leads() ? 2 : 1);
        long committed = group.status().commit();
        while (turn.isRequested() && isRunning(deadline)) {
            if (isNeededByFollower(committed)) {
                peers.withdraw();
                committed = group.status().commit();
                deadline = host.nanoTime() + SnapshotTurn.WAIT_MAX.toNanos();
                host.sleep(POLL);
                continue;
            }
            List<Peer> waiting = peers.announce(ticket);
            if (waiting.stream().noneMatch(peer -> precedes(peer, ticket)) && !areBehind(waiting, due)) {
                // Claims the turn and checks again, because a peer may have drawn a lower ticket since it answered. If
                // two replicas claim the turn, at least one sees the other.
                List<Peer> others = peers.announce(TurnPeers.TAKING);
                if (others.stream().noneMatch(peer -> peer.ticket() == TurnPeers.TAKING)) {
                    return others;
                }
                peers.announce(ticket);
            }
            host.sleep(POLL);
        }
        return peers.announce(TurnPeers.TAKING);
    }

    /**
     * Returns whether this node leads a follower that catches up from a snapshot, and has not reached an index. A turn
     * moves the leadership, and no other replica keeps the entries after that snapshot. A full disk, a stop, and a
     * caller who waits for this snapshot come first.
     */
    private boolean isNeededByFollower(long index) {
        return !turn.isDemanded()
                && !health.isDiskLow()
                && !health.isStopping()
                && group.status().peers().stream().anyMatch(peer -> peer.restoring() && peer.match() < index);
    }

    private boolean areBehind(List<Peer> others, long due) {
        List<Peer> able =
                others.stream().filter(leads() ? this::mayLead : Peer::serves).toList();
        return !able.isEmpty() && able.stream().allMatch(peer -> peer.applied() < due);
    }

    private boolean precedes(Peer peer, long ticket) {
        return peer.ticket() < ticket || (peer.ticket() == ticket && peer.key() < node.self());
    }

    /** Returns true when another node leads, or false if none has taken over within ten election timeouts. */
    private boolean stopLeading(List<Peer> answers, long due) throws InterruptedException {
        long deadline = host.nanoTime() + 10 * election.toNanos();
        for (List<Peer> others = answers; leads(); others = peers.announce(TurnPeers.TAKING)) {
            if (!isRunning(deadline)
                    || answers.stream()
                            .noneMatch(peer -> mayLead(peer)
                                    && access.standingOf(peer.key()).isAvailable())) {
                return false;
            }
            transfer(others, due);
            host.sleep(POLL);
        }
        return true;
    }

    /** Starts a transfer to a voter that has applied the index {@code due}, preferably one that has had its turn. */
    private void transfer(List<Peer> others, long due) {
        Optional<Peer> successor = others.stream()
                .filter(peer -> mayLead(peer) && peer.applied() >= due)
                .max(Comparator.comparingInt((Peer peer) -> registry().eagerness(peer.key()))
                        .thenComparingLong(Peer::ticket)
                        .thenComparingLong(Peer::applied));
        if (group.status().successor() == 0) {
            successor.ifPresent(peer -> access.onLoop(() -> group.transferTo(peer.key())));
        }
    }

    private boolean mayLead(Peer peer) {
        return peer.serves()
                && group.status().membership().electorate().voters().contains(peer.key())
                && registry().mayLead(peer.key());
    }

    /** Sends new reads elsewhere, and lets the calls finish that already wait for the local state. */
    private void leave(List<Peer> others) throws InterruptedException {
        chooseReaders(others);
        turn.leave();
        host.sleep(POLL);
        try {
            group.handle().catchUp(election.multipliedBy(5));
        } catch (MusterException e) {
            // Goes ahead anyway: without a quorum the calls wait in any case, and the log still needs the snapshot.
            return;
        }
    }

    private void chooseReaders(List<Peer> others) {
        long leader = group.status().leader();
        List<String> able = others.stream()
                .filter(peer -> peer.serves() && peer.sameClasses())
                .sorted(Comparator.comparing(peer -> peer.key() != leader))
                .map(Peer::id)
                .toList();
        // Keeps the old list if no peer has answered in time. Local reads would wait for the whole snapshot.
        readers = able.isEmpty() ? readers : able;
    }

    /** Waits until the applier has finished, and is at most one poll behind the commit index. */
    private void awaitReturn() throws InterruptedException {
        long deadline = host.nanoTime() + SnapshotTurn.WAIT_MAX.toNanos();
        while (isRunning(deadline)) {
            boolean written = !turn.isGranted();
            Status seen = group.status();
            long committed = Math.max(seen.commit(), seen.leaderCommit());
            host.sleep(POLL);
            if (!written) {
                // Extends the deadline while the snapshot is being written. The health check detects an applier that
                // hangs.
                deadline = host.nanoTime() + SnapshotTurn.WAIT_MAX.toNanos();
            } else if (group.state().standing().kind() != ReplicaStanding.Kind.SAVING
                    || group.state().applied() >= committed) {
                return;
            }
            chooseReaders(peers.announce(TurnPeers.TAKING));
        }
    }

    private boolean isRunning(long deadline) {
        return deadline - host.nanoTime() > 0 && health.phase() != Phase.STOPPED && health.failure() == null;
    }

    private boolean leads() {
        return group.status().role() == Role.LEADER;
    }

    private PeerRegistry registry() {
        return node.peerAdmission().peerRegistry();
    }

    private void wakeApplier() {
        access.onApplier(() -> {});
    }
}
