package io.muster.node.write;

import io.muster.AlreadyAppliedException;
import io.muster.CommandId;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.OverloadedException;
import io.muster.SessionExpiredException;
import io.muster.apply.entry.Applied;
import io.muster.duty.ConfinedTo;
import io.muster.duty.ExponentialBackoff;
import io.muster.node.call.RefusalCode;
import io.muster.node.call.RefusalMapper;
import io.muster.node.call.UnknownCommandException;
import io.muster.node.call.WriteCall;
import io.muster.node.membership.LeaderPlacement;
import io.muster.node.peer.NodePorts;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Refusal;
import io.muster.wire.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes this node's writes to the leader and retries them until their deadline.
 *
 * <p>Every attempt has the same command id, so a retry is safe. At the deadline the outcome is UNKNOWN if an attempt
 * may be in a log, and otherwise DEFINITE with the last refusal.
 *
 * <p>Refused calls wait in a list that is checked once per tick; there is no timer or thread per call.
 */
@ConfinedTo("loop")
public final class WriteRouter {
    private static final ExponentialBackoff PAUSE =
            ExponentialBackoff.doubling(Duration.ofMillis(10), Duration.ofMillis(80));

    /** The way into the log while this node leads. */
    public record LocalLog(WriteQueue queue, ProposalBatcher proposals) {}

    private final int group;
    private final NodePorts node;
    private final WriteQueue queue;
    private final ProposalBatcher proposals;
    private final LeaderPlacement placement;
    private final SessionOpener sessions;
    private final WriteAdmission admission;
    private final WriteFailures failures;
    private final Duration election;

    private long orders;
    private long openings;
    private long tokens;
    private long leader;
    private boolean leading;
    private boolean woken;
    private final List<WriteCall> outstanding = new ArrayList<>();
    private final TreeMap<Long, WriteCall> waiting = new TreeMap<>();
    // The orders of the calls that wait in the leader's queue.
    private final TreeSet<Long> queued = new TreeSet<>();
    private final Map<Long, WriteCall> remote = new HashMap<>();
    // When each forwarded call that opens one of this node's sessions was sent, by its token.
    private final TreeMap<Long, Long> openingsSent = new TreeMap<>();

    /**
     * Creates the component that sends this node's writes to one group's leader and retries them.
     *
     * @param seed the initial value of the counter that gives each forwarded write its request id. The value differs
     *     for each start of the process, so that a late reply from before a restart is not matched to a new write.
     */
    public WriteRouter(
            int group,
            NodePorts node,
            LocalLog log,
            SessionOpener sessions,
            LeaderPlacement placement,
            WriteAdmission admission,
            long seed) {
        this.group = group;
        this.node = node;
        this.queue = log.queue;
        this.proposals = log.proposals;
        this.placement = placement;
        this.sessions = sessions;
        this.admission = admission;
        this.failures = new WriteFailures(node);
        this.tokens = seed;
        this.election = node.config().timing().electionTimeout();
    }

    /**
     * Sends a new write to the leader. If earlier writes are still waiting to be sent, queues the write behind them to
     * keep the order.
     */
    public void arrive(WriteCall call, long now) {
        call.order = ++orders;
        outstanding.add(call);
        retry(now);
        if (waiting.isEmpty()) {
            dispatch(call, now);
        } else {
            hold(call, now);
        }
    }

    /**
     * Sends the internal write that opens this node's deduplication session. It goes ahead of all queued writes,
     * because they cannot be sent without the session.
     */
    void start(WriteCall call, long now) {
        call.order = --openings;
        outstanding.add(call);
        dispatch(call, now);
    }

    private void dispatch(WriteCall call, long now) {
        if (call.settled()) {
            return;
        }
        if (call.kind == EntryKind.COMMAND && !sessions.ready(call, this, now)) {
            waiting.put(call.order, call);
        } else if (leading && call.kind == EntryKind.COMMAND && !queue.admits(now)) {
            enqueue(call, now);
        } else if (leading) {
            propose(call, now);
        } else if (leader == 0) {
            call.refusal = new NoQuorumException("no leader is known", election, call.id);
            hold(call, 0);
        } else if (!call.forward) {
            call.refusal = new NotLeaderException(node.nameOf(leader), node.addressOf(leader), call.id);
            fail(call, failures.finalFailure(call), now);
        } else {
            send(call, now);
        }
    }

    private void enqueue(WriteCall call, long now) {
        QueuedWrite write = new QueuedWrite(
                call.id, Payload.wrap(call.envelope), call.deadline, at -> proceed(call, at), (refusal, at) -> {
                    queued.remove(call.order);
                    refused(call, refusal, at);
                });
        if (queue.add(write, now)) {
            queued.add(call.order);
        }
    }

    /** Proposes a write whose turn has come, unless it must now follow an earlier one or go to another leader. */
    private void proceed(WriteCall call, long now) {
        // A retry joins the queue behind its successors. Only an urgent write, which never waits there, may pass it.
        boolean overtakes = queued.remove(call.order) && queued.lower(call.order) != null;
        if (call.settled()) {
            return;
        }
        if (leading && !overtakes && (waiting.isEmpty() || waiting.firstKey() > call.order)) {
            propose(call, now);
        } else {
            hold(call, now);
            woken = true;
        }
    }

    private void propose(WriteCall call, long now) {
        MusterException refusal = admission.refusalDuringSwitch(call.id);
        if (refusal == null && call.kind == EntryKind.COMMAND) {
            refusal = placement.full(call.id, now);
        }
        if (refusal == null && call.kind == EntryKind.COMMAND) {
            refusal = admission.refusal(call.id, Payload.wrap(call.envelope));
        }
        if (refusal == null) {
            call.underway = true;
            TraceAnnouncer.announce(node, call);
            // A retry stamps a copy, because an earlier attempt may still be writing the array to a disk or socket.
            proposals.propose(call, call.kind, call.attempted ? call.envelope.clone() : call.envelope);
            call.attempted = true;
        } else {
            // Retried until there is disk space or another leader.
            refused(call, refusal, now);
        }
    }

    private void send(WriteCall call, long now) {
        Payload envelope = Payload.wrap(call.envelope);
        MusterException refusal = call.kind == EntryKind.COMMAND
                ? admission.compatibility().refusalToForward(leader, call.id, envelope)
                : null;
        if (refusal != null) {
            refused(call, refusal, now);
            return;
        }
        long left = Math.min(Integer.MAX_VALUE, Math.max(0, call.deadline - now) / 1_000_000);
        long token = ++tokens;
        Call.Propose propose = new Call.Propose(group, token, (int) left, call.kind.code(), envelope);
        TraceAnnouncer.announce(node, call);
        if (node.send(leader, propose)) {
            call.underway = true;
            call.attempted = true;
            call.token = token;
            call.peer = leader;
            remote.put(token, call);
            if (call.kind == EntryKind.SESSION && call.session != null) {
                openingsSent.put(token, now);
            }
        } else {
            call.refusal =
                    new NoQuorumException("no connection to the leader " + node.nameOf(leader), election, call.id);
            hold(call, now + PAUSE.first().toNanos());
        }
    }

    private void hold(WriteCall call, long retryAt) {
        call.retryAt = retryAt;
        waiting.put(call.order, call);
    }

    /**
     * Records a change of leader, and schedules the pending writes for a retry. A write that was forwarded to the old
     * leader counts as possibly applied. {@code self} is true if this node is the new leader.
     */
    public void leaderIs(long key, boolean self, long now) {
        leader = key;
        leading = self;
        for (Iterator<WriteCall> all = remote.values().iterator(); all.hasNext(); ) {
            WriteCall call = all.next();
            if (call.peer != key && key != 0) {
                all.remove();
                lost(call, now);
            }
        }
        wake(now);
    }

    /** Schedules an immediate retry of the queued writes if {@code peer}, which has just connected, is the leader. */
    public void callsConnected(long peer, long now) {
        if (peer == leader) {
            wake(now);
        }
    }

    /**
     * Schedules a retry of the unanswered writes that were forwarded to a peer which has now disconnected. These writes
     * count as possibly applied.
     */
    public void callsDisconnected(long peer, long now) {
        for (Iterator<WriteCall> all = remote.values().iterator(); all.hasNext(); ) {
            WriteCall call = all.next();
            if (call.peer == peer) {
                all.remove();
                lost(call, now);
            }
        }
    }

    /**
     * Schedules a retry of a write whose latest attempt has an unknown outcome, and records that the write may already
     * be in a log.
     */
    public void lost(WriteCall call, long now) {
        call.underway = false;
        call.ambiguous = true;
        if (!call.settled()) {
            hold(call, now);
            woken = true;
        }
    }

    /** Retries or fails a write that the local Raft replica has refused to append to the log. */
    public void refused(WriteCall call, Refusal refusal, long now) {
        refused(call, RefusalMapper.of(refusal, call.id, node::nameOf, election), now);
    }

    private void refused(WriteCall call, MusterException refusal, long now) {
        refused(call, RefusalCode.of(refusal), UnknownCommandException.forCaller(refusal), now);
    }

    private void refused(WriteCall call, RefusalCode code, MusterException refusal, long now) {
        call.underway = false;
        call.refusal = refusal;
        failures.onRefusal(refusal, orders);
        if (call.settled()) {
            return;
        }
        // As at this node's own limits, only a blocking call waits. A retry of another might follow its successors.
        boolean fails = code == RefusalCode.FORWARDED_FULL
                ? !call.blocking || failsFast(call)
                : code.isFinal() || (code == RefusalCode.OVERLOADED && failsFast(call));
        if (fails) {
            fail(call, failures.finalFailure(call), now);
        } else {
            hold(call, now + PAUSE.after(++call.refusals).toNanos());
        }
    }

    /**
     * Returns whether a write that an overloaded leader has refused should fail immediately instead of being retried.
     * That is the case for a command if the node is configured not to wait under overload, and no earlier attempt of
     * the command can still be committed.
     */
    private boolean failsFast(WriteCall call) {
        return !node.config().limits().waits() && call.kind == EntryKind.COMMAND && !call.ambiguous;
    }

    /**
     * Completes, fails or retries a write according to the result of its applied entry. Called only if the thread that
     * applied the entry has not already answered the caller.
     */
    public void applied(WriteCall call, Applied result, long now) {
        call.underway = false;
        switch (result.kind()) {
            case RESULT, DUPLICATE -> call.succeed(result.firstIndex(), result.result());
            case SESSION_OPENED -> opened(call, now);
            case SESSION_UNKNOWN -> sessionUnknown(call, now);
            case STALE -> stale(call, "is no longer kept", now);
            case KEY_CONFLICT -> conflict(call, now);
            case ALREADY_APPLIED -> fail(call, new AlreadyAppliedException(call.id), now);
            case REJECTED -> fail(call, RefusalMapper.rejected(result.result(), call.id), now);
            case PAUSED, UNSUPPORTED -> refused(call, CommandCompatibility.skipped(result, call.id), now);
            case NOTHING -> lost(call, now);
        }
    }

    private void opened(WriteCall call, long now) {
        sessions.opened(call);
        call.succeed(0, new byte[0]);
        wake(now);
    }

    private void sessionUnknown(WriteCall call, long now) {
        sessions.gone(call);
        if (call.settled()) {
            return;
        }
        if (call.kind == EntryKind.SESSION) {
            // The commands that wait for this session will get ids of a new one.
            fail(call, WriteFailures.sessionExpired(call), now);
            wake(now);
        } else if (call.ownId && !call.ambiguous) {
            sessions.rebind(call);
            hold(call, now);
            woken = true;
        } else {
            fail(call, WriteFailures.sessionExpired(call), now);
        }
    }

    private void stale(WriteCall call, String why, long now) {
        fail(call, new SessionExpiredException("the answer to this command id " + why, call.id), now);
    }

    private void conflict(WriteCall call, long now) {
        fail(call, new IdempotencyConflictException(call.key == null ? "" : call.key, call.id), now);
    }

    /**
     * Completes, fails or retries a write that this node forwarded to the leader, according to the leader's reply. The
     * reply is ignored if no write awaits it.
     */
    public void reply(Call.Reply reply, long now) {
        WriteCall call = remote.remove(reply.token());
        if (call == null) {
            return;
        }
        call.underway = false;
        switch (reply.outcome()) {
            case Call.Reply.APPLIED -> {
                if (call.kind == EntryKind.SESSION) {
                    opened(call, now);
                } else {
                    node.metrics().written();
                    call.succeed(reply.index(), reply.payload().toArray());
                }
            }
            case Call.Reply.REFUSED -> refusedByLeader(call, reply, now);
            default -> {
                RefusalCode code = RefusalCode.of(reply);
                if (code == RefusalCode.ALREADY_APPLIED) {
                    fail(call, new AlreadyAppliedException(call.id), now);
                } else if (code == RefusalCode.SESSION_EXPIRED) {
                    stale(call, "is unavailable; the leader says: " + RefusalCode.message(reply), now);
                } else {
                    lost(call, now);
                }
            }
        }
    }

    private void refusedByLeader(WriteCall call, Call.Reply reply, long now) {
        RefusalCode code = RefusalCode.of(reply);
        switch (code) {
            case SESSION_EXPIRED -> sessionUnknown(call, now);
            case KEY_CONFLICT -> conflict(call, now);
            // VOIDED is the stored result of the command id, so earlier attempts had no effect either.
            case VOIDED -> fail(call, RefusalCode.exception(reply, call.id, election), now);
            default -> refused(call, code, RefusalCode.exception(reply, call.id, election), now);
        }
    }

    /** Fails the writes whose deadline has passed, and sends again those that are due for a retry. */
    public void tick(long now) {
        MusterException ahead = waiting.isEmpty() ? null : waiting.firstEntry().getValue().refusal;
        int kept = 0;
        for (int i = 0; i < outstanding.size(); i++) {
            WriteCall call = outstanding.get(i);
            if (!call.settled() && call.deadline - now <= 0) {
                failures.explain(call, ahead);
                expire(call, now);
            }
            if (!call.settled()) {
                outstanding.set(kept++, call);
            }
        }
        while (outstanding.size() > kept) {
            outstanding.removeLast();
        }
        sessions.tick(now);
        sessions.openSpare(this, now);
        resendOpening(now);
        retry(now);
    }

    /** Fails all pending writes as if their deadlines had passed. */
    public void expireAll(long now) {
        for (WriteCall call : List.copyOf(outstanding)) {
            if (!call.settled() && call.kind == EntryKind.COMMAND) {
                expire(call, now);
            }
        }
    }

    /** Fails the pending writes that are in no log, with the exception that {@code refusal} creates. */
    public void refuseAll(Function<@Nullable CommandId, MusterException> refusal, long now) {
        for (WriteCall call : List.copyOf(outstanding)) {
            if (!call.settled() && call.kind == EntryKind.COMMAND && !call.attempted) {
                fail(call, refusal.apply(call.id), now);
            }
        }
    }

    /**
     * Resends the request that opens this node's deduplication session, if the leader has not replied within an
     * election timeout. A reply can be dropped even though the connection stays open. The request has no deadline and
     * all writes wait for the session, so a dropped reply would otherwise block writes indefinitely.
     */
    private void resendOpening(long now) {
        while (!openingsSent.isEmpty() && now - openingsSent.firstEntry().getValue() >= election.toNanos()) {
            WriteCall call = remote.remove(openingsSent.pollFirstEntry().getKey());
            if (call != null) {
                lost(call, now);
            }
        }
    }

    /**
     * Returns whether any write is pending. If so, the group needs timer ticks to retry writes and enforce their
     * deadlines.
     */
    public boolean waits() {
        return !outstanding.isEmpty() || !waiting.isEmpty() || !openingsSent.isEmpty();
    }

    /** Cancels the retry delay of every queued write, so that the event loop retries the writes immediately. */
    private void wake(long now) {
        woken = true;
        for (WriteCall call : waiting.values()) {
            call.retryAt = now;
        }
    }

    /**
     * Retries the waiting writes if something has unblocked them since the last call. Examples are the election of a
     * new leader and the opening of this node's deduplication session.
     */
    public void retryUnblocked(long now) {
        if (woken) {
            woken = false;
            retry(now);
        }
    }

    /**
     * Resends the queued writes in the order of their submission. Stops at the first write that cannot be sent yet, so
     * that no later write overtakes it.
     */
    private void retry(long now) {
        while (!waiting.isEmpty()) {
            WriteCall first = waiting.firstEntry().getValue();
            if (!first.settled() && first.retryAt - now > 0) {
                return;
            }
            waiting.remove(first.order);
            dispatch(first, now);
            if (waiting.containsKey(first.order)) {
                return;
            }
        }
    }

    private void expire(WriteCall call, long now) {
        remote.remove(call.token);
        fail(call, failures.finalFailure(call), now);
    }

    private void fail(WriteCall call, MusterException failure, long now) {
        waiting.remove(call.order);
        if (call.unnamed && failure instanceof OverloadedException refusal && !call.settled()) {
            call.fail(sessions.exchangeId(call, refusal, now));
            node.metrics().failed(failure.outcome());
        } else if (call.fail(failure)) {
            sessions.failed(call, failure, now);
            node.metrics().failed(failure.outcome());
        }
    }

    /**
     * Fails all pending writes. A write that may have reached a log fails with an unknown outcome. Every other write
     * certainly had no effect, and fails with the exception that {@code definite} creates.
     */
    public void close(Function<@Nullable CommandId, MusterException> definite) {
        for (WriteCall call : outstanding) {
            call.fail(call.ambiguous || call.underway ? failures.finalFailure(call) : definite.apply(call.id));
        }
        outstanding.clear();
        waiting.clear();
        remote.clear();
    }
}
