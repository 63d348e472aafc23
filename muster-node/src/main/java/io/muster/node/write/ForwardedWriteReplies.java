package io.muster.node.write;

import io.muster.CommandRejectedException;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.SessionExpiredException;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Envelope;
import io.muster.node.call.RefusalCode;
import io.muster.node.call.RefusalMapper;
import io.muster.node.call.RemoteCall;
import io.muster.node.membership.LeaderPlacement;
import io.muster.node.peer.NodePorts;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Refusal;
import io.muster.wire.Call;
import io.muster.wire.FrameLimits;
import org.jspecify.annotations.Nullable;

/** Answers the writes that other nodes have forwarded to this leader. */
public record ForwardedWriteReplies(int group, NodePorts node, LeaderPlacement placement, WriteAdmission admission) {
    private static final String CONFLICT = IdempotencyConflictException.CODE + " key used before";
    private static final String APPLIED = SessionExpiredException.CODE + " " + RefusalCode.ALREADY_APPLIED_PHRASE;
    private static final String NO_SESSION = SessionExpiredException.CODE + " session unknown";
    private static final String TOO_LARGE = SessionExpiredException.CODE + " result larger than a frame";

    private static final int RELEASE_ENTRY_BYTES = 1024;

    /**
     * Sends the outcome of a write to the node that forwarded it, after this leader has applied the write's log entry.
     */
    public void applied(RemoteCall call, Applied result) {
        switch (result.kind()) {
            case RESULT, DUPLICATE, SESSION_OPENED ->
                send(
                        call,
                        new Call.Reply(
                                group,
                                call.token(),
                                Call.Reply.APPLIED,
                                result.firstIndex(),
                                Payload.wrap(result.result())));
            case SESSION_UNKNOWN -> refuse(call, RefusalCode.SESSION_EXPIRED, NO_SESSION);
            case KEY_CONFLICT -> refuse(call, RefusalCode.KEY_CONFLICT, CONFLICT);
            case ALREADY_APPLIED ->
                send(call, RefusalCode.ALREADY_APPLIED.reply(group, call.token(), Call.Reply.UNKNOWN, APPLIED));
            case REJECTED -> refuse(call, RefusalMapper.rejected(result.result(), null));
            case PAUSED, UNSUPPORTED -> refuse(call, CommandCompatibility.skipped(result, null));
            case STALE -> send(call, resultLost(call, NO_SESSION));
            case NOTHING -> lost(call);
        }
    }

    private void send(RemoteCall to, Call.Reply reply) {
        if (to.awaitsAnswer()) {
            boolean fits = reply.payload().size() <= node.config().limits().frameSize() - FrameLimits.OVERHEAD_BYTES;
            // The caller retries after a dropped reply. An oversized result would never arrive, so report it.
            node.send(to.peer(), fits ? reply : resultLost(to, TOO_LARGE));
        }
    }

    private Call.Reply resultLost(RemoteCall call, String message) {
        return RefusalCode.SESSION_EXPIRED.reply(group, call.token(), Call.Reply.UNKNOWN, message);
    }

    /**
     * Checks whether this leader must refuse a write that another node has forwarded, and if so sends the refusal and
     * returns true. A stopping node refuses every write. An application command is also refused if the disk is full or
     * if a member's release cannot apply the command.
     */
    public boolean declined(RemoteCall call, Call.Propose propose, long now) {
        if (node.stopping()) {
            refuse(call, new Refusal.Halted("the leader stops"));
            return true;
        }
        MusterException refusal = refusal(propose, now);
        if (refusal == null
                && propose.entryKind() == EntryKind.COMMAND.code()
                && node.clients().contains(call.peer())) {
            refusal = admission.refusalOfClient(propose.payload());
        }
        if (refusal != null) {
            refuse(call, refusal);
        }
        return refusal != null;
    }

    private @Nullable MusterException refusal(Call.Propose propose, long now) {
        boolean command = propose.entryKind() == EntryKind.COMMAND.code();
        if (!command && Envelope.isVoid(propose.payload())) {
            return null;
        }
        if (!command && Envelope.isRelease(propose.payload())) {
            // Only large release entries are refused on a full disk. The chunks of a base must not fill the disk, but
            // the entry that aborts their switch must pass.
            return propose.payload().size() > RELEASE_ENTRY_BYTES ? placement.full(null, now) : null;
        }
        MusterException paused = admission.refusalDuringSwitch(null);
        if (paused != null || !command) {
            return paused;
        }
        MusterException full = placement.full(null, now);
        return full == null ? admission.refusal(null, propose.payload()) : full;
    }

    /**
     * Tells the node that forwarded a write that the local Raft replica has refused it, so that the write had no
     * effect.
     */
    public void refuse(RemoteCall call, Refusal refusal) {
        MusterException said = RefusalMapper.of(
                refusal, null, node::nameOf, node.config().timing().electionTimeout());
        refuse(call, said);
    }

    public void refuse(RemoteCall call, MusterException refusal) {
        refuse(call, RefusalCode.of(refusal), refusal.getMessage());
    }

    private void refuse(RemoteCall call, RefusalCode code, String message) {
        send(call, code.reply(group, call.token(), Call.Reply.REFUSED, message));
    }

    /** Tells the node that forwarded a write that the write was rejected as malformed, for the reason {@code why}. */
    public void reject(RemoteCall call, String why) {
        refuse(call, RefusalCode.TOO_LARGE, CommandRejectedException.CODE + " " + why);
    }

    /** Tells the node that forwarded a write that this node does not know whether the write will be applied. */
    public void lost(RemoteCall call) {
        send(call, new Call.Reply(group, call.token(), Call.Reply.UNKNOWN, 0, Payload.EMPTY));
    }
}
