package io.muster.wire;

import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import java.nio.ByteBuffer;

/** Encodes and decodes the fields of each {@link Call}. {@link FrameCodec} does the checks common to all frames. */
final class CallFrames {
    private CallFrames() {}

    private static FrameKind kindOf(Call call) {
        return switch (call) {
            case Call.Propose _ -> FrameKind.PROPOSE;
            case Call.Reply _ -> FrameKind.REPLY;
            case Call.SnapshotAsk _ -> FrameKind.SNAPSHOT_ASK;
            case Call.SnapshotPiece _ -> FrameKind.SNAPSHOT_PIECE;
            case Call.SnapshotHeld _ -> FrameKind.SNAPSHOT_HELD;
            case DirectCall.Request _ -> FrameKind.REQUEST;
            case DirectCall.Response _ -> FrameKind.RESPONSE;
            case DirectCall.Clock _ -> FrameKind.CLOCK;
        };
    }

    private static Payload payloadOf(Call call) {
        return switch (call) {
            case Call.Propose propose -> propose.payload();
            case Call.Reply reply -> reply.payload();
            case Call.SnapshotAsk _ -> Payload.EMPTY;
            case Call.SnapshotPiece piece -> piece.payload();
            case Call.SnapshotHeld held -> held.mark().members();
            case DirectCall.Request request -> request.payload();
            case DirectCall.Response response -> response.payload();
            case DirectCall.Clock _ -> Payload.EMPTY;
        };
    }

    static int sizeOf(Call call) {
        return kindOf(call).headerBytes() + payloadOf(call).size();
    }

    static void encode(Call call, ByteBuffer target) {
        FrameKind kind = kindOf(call);
        Payload payload = payloadOf(call);
        int start = target.position();
        int bodySum = FrameCodec.placeBody(kind, payload, target);
        FixedPack.begin(target, kind, call.group(), 0, kind.headerBytes() + payload.size());
        FixedPack.u64(target, call.token());
        switch (call) {
            case Call.Propose propose -> {
                FixedPack.u32(target, propose.timeoutMillis());
                FixedPack.u8(target, propose.entryKind());
            }
            case Call.Reply reply -> {
                FixedPack.u8(target, reply.outcome());
                FixedPack.u64(target, reply.index());
            }
            case Call.SnapshotAsk ask -> {
                FixedPack.u64(target, ask.last().index());
                FixedPack.u64(target, ask.last().term());
                FixedPack.u64(target, ask.offset());
                FixedPack.u32(target, ask.bytes());
            }
            case Call.SnapshotPiece piece -> {
                FixedPack.flag(target, piece.found());
                FixedPack.u64(target, piece.total());
                FixedPack.u32(target, piece.checksum());
                FixedPack.u64(target, piece.offset());
            }
            case Call.SnapshotHeld held -> {
                FixedPack.u64(target, held.mark().last().index());
                FixedPack.u64(target, held.mark().last().term());
            }
            case DirectCall.Request request -> {
                FixedPack.u32(target, request.timeoutMillis());
                FixedPack.u8(target, request.topicBytes());
            }
            case DirectCall.Response response -> FixedPack.u8(target, response.status());
            case DirectCall.Clock clock -> {
                FixedPack.flag(target, clock.response());
                FixedPack.u64(target, clock.millis());
            }
        }
        if (kind.body() == FrameKind.Body.NONE) {
            FixedPack.seal(target, start);
        } else {
            FrameCodec.endWithBody(target, start, bodySum, payload.size());
        }
    }

    /**
     * Decodes a non-Raft message, such as a forwarded write, from a frame whose header has been checked. Consumes the
     * whole frame.
     */
    static Call decode(FrameKind kind, ByteBuffer frame) {
        int group = FrameCodec.groupOf(frame);
        FrameCodec.skipToFields(frame);
        long token = FixedPack.u64(frame);
        Call call = switch (kind) {
            case PROPOSE -> propose(frame, group, token);
            case REPLY -> reply(frame, group, token);
            case SNAPSHOT_ASK -> ask(frame, group, token);
            case SNAPSHOT_PIECE -> piece(frame, group, token);
            case SNAPSHOT_HELD -> held(frame, group, token);
            case REQUEST -> request(frame, token);
            case RESPONSE -> response(frame, token);
            case CLOCK -> new DirectCall.Clock(token, FixedPack.flag(frame), FixedPack.number(frame));
            default -> throw new FrameException(FrameException.Reason.MISPLACED_KIND, kind + " is not a call");
        };
        FrameCodec.checkValue(call.group() == group, "direct calls must not have a group");
        frame.position(frame.limit());
        return call;
    }

    private static Call propose(ByteBuffer frame, int group, long token) {
        int timeoutMillis = FixedPack.u32(frame);
        int entryKind = FixedPack.u8(frame);
        Payload payload = FrameCodec.body(frame);
        FrameCodec.checkValue(timeoutMillis >= 0, "negative timeout");
        return new Call.Propose(group, token, timeoutMillis, entryKind, payload);
    }

    private static Call reply(ByteBuffer frame, int group, long token) {
        int outcome = FixedPack.u8(frame);
        long index = FixedPack.number(frame);
        FrameCodec.checkValue(outcome <= Call.Reply.UNKNOWN, "unknown outcome");
        return new Call.Reply(group, token, outcome, index, FrameCodec.body(frame));
    }

    private static Call request(ByteBuffer frame, long token) {
        int timeoutMillis = FixedPack.u32(frame);
        int topicBytes = FixedPack.u8(frame);
        Payload payload = FrameCodec.body(frame);
        FrameCodec.checkValue(
                DirectCall.Request.isValid(timeoutMillis, topicBytes, payload.size()),
                "invalid timeout, topic or body");
        return new DirectCall.Request(token, timeoutMillis, topicBytes, payload);
    }

    private static Call response(ByteBuffer frame, long token) {
        int status = FixedPack.u8(frame);
        FrameCodec.checkValue(status <= DirectCall.Response.FAILED, "unknown status");
        return new DirectCall.Response(token, status, FrameCodec.body(frame));
    }

    private static Call ask(ByteBuffer frame, int group, long token) {
        EntryId last = new EntryId(FixedPack.number(frame), FixedPack.number(frame));
        long offset = FixedPack.number(frame);
        int bytes = FixedPack.u32(frame);
        FrameCodec.checkValue(last.index() > 0, "a snapshot of an empty log");
        FrameCodec.checkValue(
                bytes > 0 && bytes <= Call.SnapshotPiece.BYTES_MAX,
                "a chunk of " + Integer.toUnsignedLong(bytes) + " bytes");
        return new Call.SnapshotAsk(group, token, last, offset, bytes);
    }

    private static Call held(ByteBuffer frame, int group, long token) {
        EntryId last = new EntryId(FixedPack.number(frame), FixedPack.number(frame));
        FrameCodec.checkValue(last.index() > 0, "a snapshot of an empty log");
        Payload members = FrameCodec.body(frame);
        MessageFrames.checkMembers(members, last);
        return new Call.SnapshotHeld(group, token, new SnapshotMark(last, members));
    }

    private static Call piece(ByteBuffer frame, int group, long token) {
        boolean found = FixedPack.flag(frame);
        long total = FixedPack.number(frame);
        int checksum = FixedPack.u32(frame);
        long offset = FixedPack.number(frame);
        Payload payload = FrameCodec.body(frame);
        FrameCodec.checkValue(
                Call.SnapshotPiece.isWithin(total, offset, payload.size()),
                "a chunk of " + payload.size() + " bytes at " + offset + " of " + total);
        FrameCodec.checkValue(found || (total | checksum | offset) == 0, "a chunk of a missing snapshot");
        return new Call.SnapshotPiece(group, token, found, total, checksum, offset, payload);
    }
}
