package io.muster.node.turns;

import io.muster.Host;
import io.muster.RequestException;
import io.muster.Requests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.GroupStateMachine;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.question.Reply;
import io.muster.raft.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Exchanges with the other replicas of a group who is writing a large snapshot, and who is waiting to. Thread-safe.
 *
 * <pre>
 * request  int group, int key of the sender, int its ticket
 * answer   int ticket, int applied index or -1 if it serves no calls, int fingerprint of its classes; or nothing
 * </pre>
 */
final class TurnPeers {
    static final Question<byte[], byte[]> TURN = new Question<>("muster.snapshot.turn", Body.BYTES, Body.BYTES);
    /** The ticket of a replica that needs no turn. A lower ticket goes first. */
    static final long NONE = Long.MAX_VALUE;
    /** The ticket of the replica whose turn it is. */
    static final long TAKING = 0;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    /** How long after {@code begin} the members that seem unreachable are still asked. */
    private static final long TURN_NANOS = 3 * TIMEOUT.toNanos();

    /** The answer of a replica. */
    record Peer(long key, String id, long ticket, long applied, boolean sameClasses) {
        boolean serves() {
            return applied >= 0 && ticket != TAKING;
        }
    }

    private final LocalGroup group;
    private final NodePorts node;
    private final Requests requests;
    private final Host host;

    private volatile long ticket = NONE;
    private volatile long classes;
    private volatile long began;

    TurnPeers(LocalGroup group, NodePorts node, Requests requests, Host host) {
        this.group = group;
        this.node = node;
        this.requests = requests;
        this.host = host;
    }

    /**
     * Tells the reachable members this replica's ticket, and returns their answers. Witnesses and members that do not
     * serve {@link #TURN} are left out. A member that may be up and answers too late counts as taking its turn.
     */
    List<Peer> announce(long own) throws InterruptedException {
        ticket = own;
        Packer out = new Packer();
        out.integer(group.driver().id());
        out.integer(node.self());
        out.integer(own);
        Map<String, Long> keys = new LinkedHashMap<>();
        for (Membership.Member member : group.status().membership().members()) {
            if (member.key() != node.self() && mayBeUp(member.key())) {
                keys.put(MemberInfo.of(member).id(), member.key());
            }
        }
        List<Peer> peers = new ArrayList<>();
        for (Asked<byte[]> asked :
                TURN.askAll(requests, keys.keySet(), out.toByteArray(), TIMEOUT).values()) {
            String id = asked.member();
            long key = Objects.requireNonNull(keys.get(id));
            Reply<byte[]> reply = asked.await(host, TIMEOUT);
            if (reply.isSilent(RequestException.Reason.NO_RESPONSE)) {
                peers.add(new Peer(key, id, TAKING, -1, false));
            } else if (reply instanceof Reply.Answered<byte[]>(byte[] answer) && answer.length > 0) {
                Unpacker in = new Unpacker(answer);
                peers.add(new Peer(key, id, in.integer(), in.integer(), in.integer() == classes()));
            }
        }
        return peers;
    }

    /** Starts the period in which members are asked even if they seem unreachable. Called before each turn. */
    void begin() {
        began = host.nanoTime();
    }

    /**
     * Returns whether a member should be asked. One that has only briefly seemed unreachable may be in a garbage
     * collection, especially during its own turn.
     */
    private boolean mayBeUp(long member) {
        return node.alive(member)
                || group.state().peers().of(member, host.nanoTime()).kind() == ReplicaStanding.Kind.SAVING
                || host.nanoTime() - began < TURN_NANOS;
    }

    /** Drops this replica's ticket. The peers learn of it at their next request, or forget the turn. */
    void withdraw() {
        ticket = NONE;
    }

    byte[] answer(long peer, long theirs, boolean stopping) {
        long now = host.nanoTime();
        GroupStateMachine state = group.state();
        ReplicaStanding known = state.peers().of(peer, now);
        if (known.isAvailable() && known.kind() != ReplicaStanding.Kind.DEFERRING) {
            // Derives the peer's standing from its ticket, because its own report arrives later.
            ReplicaStanding.Kind kind = theirs == TAKING ? ReplicaStanding.Kind.SAVING : ReplicaStanding.Kind.SERVING;
            state.peers().record(peer, new ReplicaStanding(kind, known.verdict()), now);
        }
        boolean available = state.standing().isAvailable();
        boolean unfit = stopping || !available || state.defersTo() != 0;
        long own = state.turn().isHashing() ? TAKING : ticket;
        Packer out = new Packer();
        // A replica that hangs in a write would keep its turn, and may need the very snapshot that waits for it.
        out.integer(available ? own : NONE);
        out.integer(unfit ? -1 : state.applied());
        out.integer(classes());
        return out.toByteArray();
    }

    private long classes() {
        if (classes == 0) {
            classes = group.state().handler().release();
        }
        return classes;
    }
}
