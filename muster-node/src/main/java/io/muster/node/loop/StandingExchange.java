package io.muster.node.loop;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.membership.LeaderPlacement;
import io.muster.node.standing.PeerStandings;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleasedState;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Payload;
import io.muster.raft.Status;
import io.muster.wire.Call;
import java.lang.System.Logger.Level;
import java.util.function.Supplier;

/**
 * Sends this node's {@link ReplicaStanding} to the members and clients of one group, and records their standings. A
 * leader that does not serve the group transfers leadership to a member that does.
 *
 * <p>The message is a reply with {@link #TOKEN}. It holds the names of the standing's kind and verdict, the exact kind,
 * whether the member cannot catch up, its release, and whether the exact kind is {@code DEFERRING}, which the previous
 * release knows as {@code SERVING}. Old clients read only the first two, and know {@code BLOCKED}
 * and {@code STALLED} as {@code STOPPED}. A healthy group sends no such messages.
 */
@ConfinedTo("loop")
final class StandingExchange {
    static final long TOKEN = Long.MIN_VALUE + 3;
    private static final long REPEAT_NANOS = PeerStandings.VALID.toNanos() / 6;

    private final GroupContext group;
    private final Supplier<Status> status;
    private final LeaderPlacement placement;
    private ReplicaStanding sent = ReplicaStanding.SERVING;
    private long sentAt;
    private long commit = -1;
    private long committedAt;
    private long durable = -1;
    private long followedAt;
    private boolean behind;

    StandingExchange(GroupContext group, Supplier<Status> status, LeaderPlacement placement) {
        this.group = group;
        this.status = status;
        this.placement = placement;
        placement.judgeBy(
                key -> group.state().peers().of(key, group.environment().nanoTime()));
    }

    /** Sends this node's standing if it has changed or must be repeated, and gives up leadership if necessary. */
    void check() {
        long now = group.environment().nanoTime();
        followCommit(now);

        ReplicaStanding own = own();
        boolean wasBehind = behind;
        followLog(own, now);
        boolean repeats = behind != wasBehind
                || ((behind || !own.equals(ReplicaStanding.SERVING)) && now - sentAt >= REPEAT_NANOS);
        if (own.kind() == ReplicaStanding.Kind.SLOW && sent.kind() != own.kind()) {
            System.getLogger(NodeLogger.NAME)
                    .log(
                            Level.WARNING,
                            NodeCodes.SLOW_DISK
                                    + " this node stores entries much later than its peers, and gives up the"
                                    + " leadership of group " + group.name() + ". Check its disk");
        }
        if (!group.state().isWitness() && (repeats || !own.equals(sent))) {
            sent = own;
            sentAt = now;
            sendToAll();
        }
        maybeHandOver(own);
    }

    private void sendToAll() {
        Status seen = status.get();
        seen.membership().members().forEach(member -> send(member.key()));
        // The log of a member that cannot catch up lacks the members that have joined since.
        if (seen.leader() != 0 && seen.membership().member(seen.leader()) == null) {
            send(seen.leader());
        }
        group.node().clients().all().forEach(this::send);
    }

    /**
     * Records whether the commit index has stalled. Members that wait for a disputed snapshot still answer the leader,
     * so only a stalled commit index shows that the group needs them.
     */
    private void followCommit(long now) {
        Status seen = status.get();
        if (seen.commit() != commit || seen.commit() == seen.last()) {
            commit = seen.commit();
            committedAt = now;
        }
        group.state().peers().commitStalled(now - committedAt > PeerStandings.GRACE.toNanos());
    }

    /** Records whether this member has been unable to store committed entries, or has lacked a usable state. */
    private void followLog(ReplicaStanding own, long now) {
        Status seen = status.get();
        // The length of the log proves nothing, because a former leader may hold entries that were never committed.
        boolean stores = seen.durable() != durable || Math.min(seen.durable(), seen.commit()) >= seen.leaderCommit();
        if (stores && !own.differs() && own.kind() != ReplicaStanding.Kind.OVERTAKEN) {
            followedAt = now;
        }
        durable = seen.durable();
        behind = now - followedAt > PeerStandings.GRACE.toNanos();
    }

    void onConnected(long peer) {
        if (!sent.equals(ReplicaStanding.SERVING)) {
            send(peer);
        }
    }

    private void send(long peer) {
        if (peer != group.node().self()) {
            Packer out = new Packer();
            boolean defers = sent.kind() == ReplicaStanding.Kind.DEFERRING;
            ReplicaStanding.Kind kind = defers ? ReplicaStanding.Kind.SERVING : sent.kind();
            out.string((sent.waitsWithGroup() ? ReplicaStanding.Kind.STOPPED : kind).name());
            out.string(sent.verdict().name());
            out.string(kind.name());
            out.bool(behind);
            out.integer(
                    group.state() instanceof ReleasedState released
                            ? released.release().id()
                            : 0);
            out.bool(defers);
            group.node()
                    .send(
                            peer,
                            new Call.Reply(group.id(), TOKEN, Call.Reply.APPLIED, 0, Payload.wrap(out.toByteArray())));
        }
    }

    void onReport(long peer, Payload report) {
        try {
            Unpacker in = new Unpacker(report.toArray());
            in.skip();
            ReplicaStanding.Verdict verdict = ReplicaStanding.Verdict.valueOf(in.string());
            ReplicaStanding.Kind exact = ReplicaStanding.Kind.valueOf(in.string());
            boolean lags = in.bool();
            long release = in.integer();
            exact = in.bool() ? ReplicaStanding.Kind.DEFERRING : exact;
            long now = group.environment().nanoTime();
            group.state().peers().record(peer, new ReplicaStanding(exact, verdict), now);
            group.state().peers().recordBehind(peer, lags, release, now);
        } catch (MalformedValueException | IllegalArgumentException e) {
            System.getLogger(NodeLogger.NAME).log(Level.DEBUG, "ignored an unreadable standing", e);
        }
        maybeHandOver(own());
    }

    private ReplicaStanding own() {
        ReplicaStanding ofState = group.state().standing();
        return ofState.equals(ReplicaStanding.SERVING)
                        && placement.isSlow(group.environment().nanoTime())
                ? new ReplicaStanding(ReplicaStanding.Kind.SLOW, ofState.verdict())
                : ofState;
    }

    private void maybeHandOver(ReplicaStanding own) {
        // Keeps leadership during a release switch, which changes who serves. A transfer would lengthen its pause.
        boolean switches = group.state() instanceof ReleasedState released && released.isSwitching();
        boolean slow = own.kind() == ReplicaStanding.Kind.SLOW || own.kind() == ReplicaStanding.Kind.BLOCKED;
        if (slow && group.node().isPausing(group.environment().nanoTime())) {
            return;
        }
        if (own.kind() == ReplicaStanding.Kind.SLOW && !switches) {
            placement.yieldTo(status.get(), ReplicaStanding::leadsWell);
        }
        if (!own.yieldsLeadership() || (!switches && placement.yieldTo(status.get(), ReplicaStanding::serves))) {
            return;
        }
        // Tries a member that has stopped at a failed write. Only such a leader can void the write without the promises
        // of the members that were never sent it.
        boolean handled =
                (own.isStandby() || own.differs()) && placement.yieldTo(status.get(), ReplicaStanding::waitsWithGroup);
        if (!handled && own.verdict() == ReplicaStanding.Verdict.REJECTED) {
            // This node's state was rejected, and a lagging member needs a leader whose snapshot may be copied.
            placement.yieldTo(status.get(), each -> each.givesSnapshot() && each.kind() != ReplicaStanding.Kind.SAVING);
        }
    }
}
