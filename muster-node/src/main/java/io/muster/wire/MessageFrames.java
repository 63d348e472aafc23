package io.muster.wire;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the fields of each Raft message. {@link FrameCodec} does the checks common to all frames. */
final class MessageFrames {
    /** The fields that all Raft messages share. */
    private record Head(int group, long from, long to, long term, long request) {}

    private MessageFrames() {}

    static FrameKind kindOf(Message message) {
        return switch (message) {
            case Message.Append _ -> FrameKind.APPEND;
            case Message.AppendReply _ -> FrameKind.APPEND_REPLY;
            case Message.Vote vote ->
                vote.pre() ? FrameKind.PRE_VOTE : vote.asked() ? FrameKind.ASKED_VOTE : FrameKind.VOTE;
            case Message.VoteReply reply -> reply.pre() ? FrameKind.PRE_VOTE_REPLY : FrameKind.VOTE_REPLY;
            case Message.Heartbeat beat ->
                beat.binding()
                        ? FrameKind.BINDING_HEARTBEAT
                        : beat.resting() ? FrameKind.RESTING_HEARTBEAT : FrameKind.HEARTBEAT;
            case Message.HeartbeatReply reply -> reply.resting() ? FrameKind.RESTING_REPLY : FrameKind.HEARTBEAT_REPLY;
            case Message.SnapshotOffer _ -> FrameKind.SNAPSHOT_OFFER;
            case Message.TimeoutNow _ -> FrameKind.TIMEOUT_NOW;
            case Message.ReadIndex ask -> ask.lease() ? FrameKind.LEASE_INDEX : FrameKind.READ_INDEX;
            case Message.ReadIndexReply _ -> FrameKind.READ_INDEX_REPLY;
        };
    }

    static int sizeOf(Message message) {
        long bytes = kindOf(message).headerBytes();
        if (message instanceof Message.Append append) {
            List<Entry> entries = append.entries();
            for (int i = 0; i < entries.size(); i++) {
                bytes += RecordFormat.sizeOf(entries.get(i));
            }
        } else if (message instanceof Message.SnapshotOffer offer) {
            bytes += offer.mark().members().size();
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    static void encode(Message message, ByteBuffer target) {
        int start = target.position();
        int size = sizeOf(message);
        int bodySum = message instanceof Message.SnapshotOffer offer
                ? FrameCodec.placeBody(FrameKind.SNAPSHOT_OFFER, offer.mark().members(), target)
                : 0;
        FixedPack.begin(target, kindOf(message), message.group(), message.term(), size);
        switch (message) {
            case Message.Append append -> {
                FixedPack.u64(target, append.request());
                id(target, append.prev());
                FixedPack.u64(target, append.commit());
                FixedPack.u32(target, append.entries().size());
            }
            case Message.AppendReply reply -> {
                FixedPack.u64(target, reply.request());
                FixedPack.flag(target, reply.accepted());
                FixedPack.u64(target, reply.match());
                id(target, reply.hint());
            }
            case Message.Vote vote -> {
                FixedPack.u64(target, vote.round());
                id(target, vote.last());
            }
            case Message.VoteReply reply -> {
                FixedPack.u64(target, reply.round());
                FixedPack.flag(target, reply.granted());
            }
            case Message.Heartbeat beat -> {
                FixedPack.u64(target, beat.round());
                FixedPack.u64(target, beat.commit());
                FixedPack.u64(target, beat.sent());
            }
            case Message.HeartbeatReply reply -> {
                FixedPack.u64(target, reply.round());
                FixedPack.u64(target, reply.sent());
                FixedPack.u64(target, reply.verified());
            }
            case Message.SnapshotOffer offer -> {
                FixedPack.u64(target, offer.request());
                id(target, offer.mark().last());
                FrameCodec.endWithBody(target, start, bodySum, size - FrameKind.SNAPSHOT_OFFER.headerBytes());
                return;
            }
            case Message.TimeoutNow now -> id(target, now.last());
            case Message.ReadIndex ask -> FixedPack.u64(target, ask.read());
            case Message.ReadIndexReply reply -> {
                FixedPack.u64(target, reply.read());
                FixedPack.flag(target, reply.granted());
                FixedPack.u64(target, reply.index());
            }
        }
        FixedPack.seal(target, start);
        if (message instanceof Message.Append append) {
            FixedPack.bin(target, size - FrameKind.APPEND.headerBytes());
            for (int i = 0; i < append.entries().size(); i++) {
                RecordFormat.put(append.entries().get(i), append.group(), target);
            }
        }
    }

    private static void id(ByteBuffer target, EntryId id) {
        FixedPack.u64(target, id.index());
        FixedPack.u64(target, id.term());
    }

    /** Decodes a Raft message from a frame whose header has been checked, and consumes the whole frame. */
    static Message decode(FrameKind kind, ByteBuffer frame, long from, long to, FrameLimits limits) {
        int group = FrameCodec.groupOf(frame);
        long term = FrameCodec.termOf(frame);
        FrameCodec.skipToFields(frame);
        long id = FixedPack.u64(frame);
        Message message = switch (kind) {
            case APPEND -> append(frame, new Head(group, from, to, term, id), limits);
            case APPEND_REPLY -> appendReply(frame, new Head(group, from, to, term, id));
            case PRE_VOTE, VOTE, ASKED_VOTE -> vote(kind, frame, new Head(group, from, to, term, id));
            case PRE_VOTE_REPLY, VOTE_REPLY ->
                new Message.VoteReply(
                        group, from, to, term, kind == FrameKind.PRE_VOTE_REPLY, id, FixedPack.flag(frame));
            case HEARTBEAT, BINDING_HEARTBEAT, RESTING_HEARTBEAT ->
                heartbeat(kind, frame, new Head(group, from, to, term, id));
            case HEARTBEAT_REPLY, RESTING_REPLY ->
                new Message.HeartbeatReply(
                        group,
                        from,
                        to,
                        term,
                        id,
                        FixedPack.number(frame),
                        FixedPack.number(frame),
                        kind == FrameKind.RESTING_REPLY);
            case SNAPSHOT_OFFER -> new Message.SnapshotOffer(group, from, to, term, id, mark(frame, term));
            case TIMEOUT_NOW -> new Message.TimeoutNow(group, from, to, term, id(id, FixedPack.number(frame), term));
            case READ_INDEX, LEASE_INDEX ->
                new Message.ReadIndex(group, from, to, term, id, kind == FrameKind.LEASE_INDEX);
            case READ_INDEX_REPLY ->
                new Message.ReadIndexReply(group, from, to, term, id, FixedPack.flag(frame), FixedPack.number(frame));
            default -> throw new FrameException(FrameException.Reason.MISPLACED_KIND, kind + " is not a message");
        };
        frame.position(frame.limit());
        return message;
    }

    private static Message appendReply(ByteBuffer frame, Head head) {
        boolean accepted = FixedPack.flag(frame);
        long match = FixedPack.number(frame);
        EntryId hint = id(frame, head.term());
        return new Message.AppendReply(
                head.group(), head.from(), head.to(), head.term(), head.request(), accepted, match, hint);
    }

    private static Message vote(FrameKind kind, ByteBuffer frame, Head head) {
        boolean pre = kind == FrameKind.PRE_VOTE;
        boolean asked = kind == FrameKind.ASKED_VOTE;
        EntryId last = id(frame, head.term());
        return new Message.Vote(head.group(), head.from(), head.to(), head.term(), pre, head.request(), last, asked);
    }

    private static Message.Heartbeat heartbeat(FrameKind kind, ByteBuffer frame, Head head) {
        return new Message.Heartbeat(
                head.group,
                head.from,
                head.to,
                head.term,
                head.request,
                FixedPack.number(frame),
                FixedPack.number(frame),
                kind == FrameKind.BINDING_HEARTBEAT,
                kind == FrameKind.RESTING_HEARTBEAT);
    }

    /**
     * Reads the index and term of a log entry. The entry's term must not exceed {@code term}, the term of the enclosing
     * message.
     */
    private static EntryId id(ByteBuffer frame, long term) {
        return id(FixedPack.number(frame), FixedPack.number(frame), term);
    }

    private static SnapshotMark mark(ByteBuffer frame, long term) {
        EntryId last = id(frame, term);
        FrameCodec.checkValue(last.index() > 0, "a snapshot of an empty log");
        Payload members = FrameCodec.body(frame);
        checkMembers(members, last);
        return new SnapshotMark(last, members);
    }

    private static EntryId id(long index, long entryTerm, long term) {
        FrameCodec.checkValue(index >= 0, "a negative number");
        EntryId id = new EntryId(index, entryTerm);
        FrameCodec.checkValue(id.term() <= term, "an entry with a higher term than its message");
        return id;
    }

    private static Message append(ByteBuffer frame, Head head, FrameLimits limits) {
        EntryId prev = id(frame, head.term());
        long commit = FixedPack.number(frame);
        int count = FixedPack.u32(frame);
        FixedPack.u32(frame);
        frame.get();
        int bytes = frame.getInt();
        // Check the count against the body size before allocating the list.
        if (count < 0 || (long) count * RecordFormat.HEADER > bytes || (count > 0) != (bytes > 0)) {
            throw new FrameException(
                    FrameException.Reason.BAD_VALUE,
                    "append that claims " + Integer.toUnsignedLong(count) + " records in " + bytes + " bytes");
        }
        List<Entry> entries = records(frame, head, prev, count, limits);
        return new Message.Append(
                head.group(), head.from(), head.to(), head.term(), head.request(), prev, commit, entries);
    }

    private static List<Entry> records(ByteBuffer frame, Head head, EntryId prev, int count, FrameLimits limits) {
        List<Entry> entries = new ArrayList<>(count);
        EntryId last = prev;
        while (frame.hasRemaining()) {
            int length = RecordFormat.validLength(frame);
            if (length == 0 || entries.size() == count) {
                throw bad(last, length == 0 ? "a record that is damaged or truncated" : "more records than it claims");
            }
            if (length - RecordFormat.HEADER > limits.entryBytes()) {
                throw new FrameException(
                        FrameException.Reason.TOO_LARGE,
                        "entry of " + (length - RecordFormat.HEADER) + " bytes, at most " + limits.entryBytes());
            }
            entries.add(record(frame, head, last));
            last = entries.getLast().id();
            frame.position(frame.position() + length);
        }
        if (entries.size() != count) {
            throw bad(last, "fewer records than it claims");
        }
        return entries;
    }

    private static Entry record(ByteBuffer frame, Head head, EntryId last) {
        int at = frame.position();
        long term = RecordFormat.term(frame, at);
        if (RecordFormat.group(frame, at) != head.group()) {
            throw bad(last, "a record of another group");
        }
        if (RecordFormat.index(frame, at) != last.index() + 1) {
            throw bad(last, "a record out of order");
        }
        if (term < Math.max(1, last.term()) || term > head.term()) {
            throw bad(last, "a record with a decreasing or future term");
        }
        try {
            EntryKind.of(RecordFormat.type(frame, at));
        } catch (IllegalArgumentException e) {
            throw bad(last, "an unknown record type; its sender is newer than this node");
        }
        Entry entry = RecordFormat.entry(frame, at);
        if (entry.kind() == EntryKind.CONFIG) {
            checkMembers(entry.payload(), last);
        }
        return entry;
    }

    /**
     * Throws {@link FrameException} unless a received cluster membership can be decoded. The Raft core uses the
     * membership without checking it again.
     */
    static void checkMembers(Payload members, EntryId last) {
        try {
            Membership.decode(members);
        } catch (IllegalArgumentException e) {
            throw bad(last, "a " + e.getMessage());
        }
    }

    private static FrameException bad(EntryId last, String what) {
        return new FrameException(
                FrameException.Reason.BAD_RECORD,
                "a frame holds, after index " + last.index() + " term " + last.term() + ", " + what);
    }
}
