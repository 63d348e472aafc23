package io.muster.node.write;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.apply.entry.Envelope;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.CallFuture;
import io.muster.node.call.NodeSession;
import io.muster.node.call.NodeSessions;
import io.muster.node.call.WriteCall;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.EntryKind;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.function.LongSupplier;

/**
 * Opens this node's session with its first command, and replaces the session when it has expired.
 *
 * <p>It keeps the ids of failed calls for a while, so that a retry still finds its result.
 */
@ConfinedTo("loop")
public final class SessionOpener {
    private static final long HOLD_NANOS = Duration.ofSeconds(60).toNanos();
    /**
     * The maximum number of failed writes whose command ids stay reserved, so that their callers can retry them. It
     * equals the maximum number of unanswered commands in one session.
     */
    private static final int HELD_MAX = NodeSession.WINDOW;

    private static final long FOR_EVER = Long.MAX_VALUE / 4;

    private record Held(NodeSession session, long number) {}

    private final int group;
    private final NodeSessions sessions;
    private final Duration timeout;
    private final LongSupplier committed;
    private final NodeEnvironment environment;
    // When each id is released, the earliest first.
    private final LinkedHashMap<Held, Long> held = new LinkedHashMap<>();

    /**
     * Creates the component that registers this node's deduplication session with the replicas of one group.
     *
     * @param timeout idle time after which the replicas may forget a session
     * @param committed supplies the highest known commit index, by which replicas distinguish a new session from an
     *     expired one
     */
    public SessionOpener(
            int group, NodeSessions sessions, Duration timeout, LongSupplier committed, NodeEnvironment environment) {
        this.group = group;
        this.sessions = sessions;
        this.timeout = timeout;
        this.committed = committed;
        this.environment = environment;
    }

    /**
     * Returns whether a write may be sent to the leader now. Each write belongs to a session, which the replicas use to
     * detect duplicates, and must wait until that session has been opened. If the session is new, this method starts
     * opening it.
     */
    boolean ready(WriteCall call, WriteRouter calls, long now) {
        NodeSession session = call.session;
        if (session == null) {
            return true;
        }
        if (session.state == NodeSession.State.GONE && call.ownId && !call.ambiguous) {
            session = rebind(call);
        }
        open(session, calls, now);
        // A call of an expired session is sent too, so that the replicas decide its outcome.
        return session.state == NodeSession.State.OPEN || session.state == NodeSession.State.GONE;
    }

    private void open(NodeSession session, WriteRouter calls, long now) {
        if (session.state == NodeSession.State.NEW) {
            session.state = NodeSession.State.OPENING;
            calls.start(opening(session, now), now);
        }
    }

    /** Opens the session of the ids that refusals carry, so that any node can retry with them. */
    void openSpare(WriteRouter calls, long now) {
        NodeSession spare = sessions.spare();
        if (spare != null) {
            open(spare, calls, now);
        }
    }

    OverloadedException exchangeId(WriteCall call, OverloadedException refusal, long now) {
        return sessions.exchangeId(call.session, call.id, refusal, timeout, now);
    }

    private WriteCall opening(NodeSession session, long now) {
        byte[] envelope = Envelope.open(session.id, Math.max(1, timeout.toMillis()), committed.getAsLong());
        WriteCall.Options options = new WriteCall.Options(
                EntryKind.SESSION, envelope, new CommandId(session.id, 1), session, true, now + FOR_EVER, true, null);
        return new WriteCall(group, options, new CallFuture<>(environment), null);
    }

    /**
     * Marks this node's deduplication session as open, so that writes can be sent in it. {@code call} is the internal
     * write that has just registered the session with the replicas.
     */
    void opened(WriteCall call) {
        NodeSession session = call.session;
        if (session != null && session.state == NodeSession.State.OPENING) {
            session.state = NodeSession.State.OPEN;
        }
    }

    /**
     * Marks the deduplication session under which a write was sent as expired, so that later writes use a new session.
     */
    void gone(WriteCall call) {
        NodeSession session = call.session;
        if (session != null) {
            session.state = NodeSession.State.GONE;
        }
    }

    /**
     * Moves a write from an expired session to this node's current session, and returns the current session. The write
     * gets a new command id, so the replicas cannot recognize it as a duplicate. The caller must therefore be certain
     * that no earlier attempt of the write was applied.
     */
    NodeSession rebind(WriteCall call) {
        NodeSessions.Allocation allocation = sessions.allocateAndClaim();
        call.session = allocation.session();
        call.id = allocation.id();
        call.envelope = Envelope.rebound(
                call.envelope, allocation.id(), allocation.session().ackBelow());
        return allocation.session();
    }

    /**
     * Handles the command id of a failed write. If the failure is retryable or the write may have been applied, the id
     * stays reserved for a minute, so that the caller can safely retry with the same id. Otherwise the id is released
     * at once.
     */
    void failed(WriteCall call, MusterException failure, long now) {
        NodeSession session = call.session;
        if (session == null || call.kind != EntryKind.COMMAND) {
            return;
        }
        if (!failure.retryable() && !call.ambiguous) {
            session.resolve(call.id.sequence());
            return;
        }
        hold(session, call.id.sequence(), now);
    }

    private void hold(NodeSession session, long number, long now) {
        // The minute begins again, because a write that waits repeats its id for longer.
        held.putLast(new Held(session, number), now + HOLD_NANOS);
        if (held.size() > HELD_MAX) {
            release(held.pollFirstEntry().getKey());
        }
    }

    public void tick(long now) {
        sessions.takeRefused(call -> hold(call.session(), call.id().sequence(), now));
        while (!held.isEmpty() && held.firstEntry().getValue() - now <= 0) {
            release(held.pollFirstEntry().getKey());
        }
        sessions.current().advance();
    }

    private static void release(Held id) {
        id.session.resolve(id.number);
    }
}
