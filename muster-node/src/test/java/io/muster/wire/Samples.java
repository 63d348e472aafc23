package io.muster.wire;

import io.muster.node.fixture.Hellos;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** One frame of every kind and of the edges of its fields, shared by the tests of wire and transport. */
public final class Samples {
    static final long FROM = NodeKey.of("n1");
    static final long TO = NodeKey.of("n2");
    private static final Payload MEMBERS = Membership.ofVoters(1, 2, 3).encode();
    static final FrameLimits LIMITS = FrameLimits.DEFAULT;
    static final Hello HELLO = new Hello(
            1,
            1,
            new ClusterId(0x0102030405060708L, 0x090A0B0C0D0E0F10L),
            "orders",
            "n1",
            FROM,
            7,
            Hello.CONTROL,
            "n2",
            64 << 20,
            8 << 20,
            300,
            3000,
            -1,
            0,
            HandshakeInfo.NONE);

    private Samples() {}

    static Payload text(String text) {
        return Payload.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns sample Raft messages from n1 to n2, by name. */
    public static Map<String, Message> messages() {
        Map<String, Message> all = new LinkedHashMap<>();
        List<Entry> entries = List.of(
                new Entry(8, 3, EntryKind.NOOP, Payload.EMPTY),
                new Entry(9, 3, EntryKind.COMMAND, text("receive A 5")),
                new Entry(10, 5, EntryKind.CONFIG, MEMBERS),
                new Entry(11, 5, EntryKind.SESSION, text("s")));
        all.put("append", new Message.Append(1, FROM, TO, 5, 42, new EntryId(7, 2), 6, entries));
        all.put("append-probe", new Message.Append(-1, FROM, TO, 1, -1, EntryId.ZERO, 0, List.of()));
        all.put("append-reply", new Message.AppendReply(1, FROM, TO, 5, 42, true, 11, EntryId.ZERO));
        all.put("append-reply-no", new Message.AppendReply(1, FROM, TO, 5, 42, false, 7, new EntryId(6, 2)));
        all.put("heartbeat", new Message.Heartbeat(1, FROM, TO, 5, 9, 6, 11, false, false));
        all.put("heartbeat-binding", new Message.Heartbeat(1, FROM, TO, 5, 9, 6, 11, true, false));
        all.put("heartbeat-resting", new Message.Heartbeat(1, FROM, TO, 5, 9, 6, 6, false, true));
        all.put("heartbeat-reply", new Message.HeartbeatReply(1, FROM, TO, 5, 9, 11, 10));
        all.put("heartbeat-reply-resting", new Message.HeartbeatReply(1, FROM, TO, 5, 9, 6, 6, true));
        all.put("pre-vote", new Message.Vote(1, FROM, TO, 5, true, 3, new EntryId(11, 5), false));
        all.put("vote", new Message.Vote(1, FROM, TO, 6, false, 4, new EntryId(11, 5), false));
        all.put("asked-vote", new Message.Vote(1, FROM, TO, 6, false, 4, new EntryId(11, 5), true));
        all.put("timeout-now", new Message.TimeoutNow(1, FROM, TO, 5, new EntryId(11, 5)));
        all.put(
                "snapshot-offer",
                new Message.SnapshotOffer(1, FROM, TO, 5, 43, new SnapshotMark(new EntryId(1000, 4), MEMBERS)));
        all.put("pre-vote-reply", new Message.VoteReply(1, FROM, TO, 5, true, 3, true));
        all.put("vote-reply", new Message.VoteReply(1, FROM, TO, 6, false, 4, false));
        all.put("read-index", new Message.ReadIndex(1, FROM, TO, 6, 77, false));
        all.put("read-index-by-lease", new Message.ReadIndex(1, FROM, TO, 6, 78, true));
        all.put("read-index-reply", new Message.ReadIndexReply(1, FROM, TO, 6, 77, true, 12));
        all.put("read-index-reply-no", new Message.ReadIndexReply(1, FROM, TO, 1L << 32, 77, false, 0));
        return all;
    }

    /** Returns sample calls by name. */
    public static Map<String, Call> calls() {
        Map<String, Call> all = new LinkedHashMap<>();
        all.put("propose", new Call.Propose(1, 99, 5000, EntryKind.COMMAND.code(), text("receive A 5")));
        all.put("propose-empty", new Call.Propose(0, -1, 0, 255, Payload.EMPTY));
        all.put("reply", new Call.Reply(1, 99, Call.Reply.APPLIED, 12, text("5")));
        all.put("reply-unknown", new Call.Reply(1, 100, Call.Reply.UNKNOWN, 0, text("the leader has changed")));
        EntryId last = new EntryId(100_000, 3);
        all.put("snapshot-ask", new Call.SnapshotAsk(1, 7, last, 1 << 20, 1 << 20));
        all.put("snapshot-seek", Call.SnapshotAsk.newest(1, 8, 100_000));
        all.put("snapshot-held", new Call.SnapshotHeld(1, 8, new SnapshotMark(last, MEMBERS)));
        all.put("snapshot-piece", new Call.SnapshotPiece(1, 7, true, 1_048_580, 0x89ABCDEF, 1 << 20, text("rest")));
        all.put("snapshot-gone", Call.SnapshotPiece.gone(new Call.SnapshotAsk(1, 7, last, 0, 1)));
        all.put("request", DirectCall.Request.of(-9, 5000, "orders", new byte[] {1, 2}));
        all.put("response", new DirectCall.Response(-9, DirectCall.Response.OK, text("5")));
        all.put("clock", new DirectCall.Clock(-77, true, 1_800_000_000_000L));
        return all;
    }

    /** Returns all encoded sample frames by name. */
    public static Map<String, byte[]> frames() {
        Map<String, byte[]> all = new LinkedHashMap<>();
        messages().forEach((name, message) -> all.put(name, encode(message)));
        calls().forEach((name, call) -> all.put(name, encode(call)));
        ByteBuffer buffer = ByteBuffer.allocate(4096);
        LinkFrames.putPing(123_456_789, buffer);
        all.put("ping", taken(buffer));
        LinkFrames.putPong(-1, buffer);
        all.put("pong", taken(buffer));
        LinkFrames.putGoodbye(new LinkFrames.Goodbye(314, "cluster 'a' here, 'b' there"), buffer);
        all.put("goodbye", taken(buffer));
        all.put("hello", HelloCodec.encode(HELLO, FrameKind.HELLO).array());
        all.put("hello-ok", HelloCodec.encode(HELLO, FrameKind.HELLO_OK).array());
        all.putAll(hellos());
        all.put(
                "tickets",
                new Tickets("n1", Map.of("jwt", Payload.wrap(new byte[] {1, 2, 3})))
                        .encode()
                        .array());
        all.put("hello-client", helloOfClient());
        return all;
    }

    /** A client has no cluster id, no address and no data directory. */
    private static byte[] helloOfClient() {
        String id = "web~0123456789abcdef";
        Hello hello = new Hello(
                1,
                1,
                ClusterId.UNKNOWN,
                "orders",
                id,
                NodeKey.of(id),
                7,
                Hello.BULK,
                "n2",
                64 << 20,
                8 << 20,
                300,
                3000,
                -1,
                0,
                HandshakeInfo.NONE);
        return HelloCodec.encode(hello, FrameKind.HELLO).array();
    }

    /** Returns handshakes with different optional fields. */
    private static Map<String, byte[]> hellos() {
        Map<String, byte[]> all = new LinkedHashMap<>();
        List<String> two = List.of("h2:9993", "h3:1");
        HandshakeInfo.Admission vote = HandshakeInfo.Admission.VOTER;
        HandshakeInfo.Admission none = HandshakeInfo.Admission.NOTHING;
        List<String> no = List.of();
        List<Long> first = List.of();
        Set<Integer> any = Set.of();
        all.put(
                "hello-passport",
                hello(
                        FrameKind.HELLO,
                        new HandshakeInfo(
                                -5,
                                3,
                                "h1:9993",
                                0,
                                vote,
                                0,
                                true,
                                two,
                                0,
                                false,
                                0,
                                no,
                                first,
                                any,
                                0,
                                ClusterTraits.NONE,
                                Map.of(),
                                Map.of(),
                                0)));
        all.put(
                "hello-named",
                hello(
                        FrameKind.HELLO,
                        new HandshakeInfo(
                                9,
                                4,
                                "h1:9993",
                                2,
                                none,
                                77,
                                true,
                                no,
                                0,
                                true,
                                0,
                                no,
                                first,
                                any,
                                0,
                                ClusterTraits.NONE,
                                Map.of(),
                                Map.of(),
                                0)));
        all.put("hello-voter", voterHello());
        all.putAll(hellosOfLaterVersions());
        return all;
    }

    private static byte[] voterHello() {
        return hello(
                FrameKind.HELLO_OK,
                new HandshakeInfo(
                        9,
                        4,
                        "h1:9993",
                        2,
                        HandshakeInfo.Admission.NOTHING,
                        0,
                        true,
                        List.of("h2:1"),
                        3,
                        false,
                        0,
                        List.of(),
                        List.of(),
                        Set.of(),
                        0,
                        ClusterTraits.NONE,
                        Map.of(),
                        Map.of(),
                        0));
    }

    private static Map<String, byte[]> hellosOfLaterVersions() {
        Map<String, byte[]> all = new LinkedHashMap<>();
        all.put("hello-known", hello(-7, List.of(), List.of(), Set.of()));
        all.put("hello-labelled", hello(0, List.of("zone-a", "gpu"), List.of(), Set.of()));
        all.put("hello-again", hello(0, List.of(), List.of(-3L, 1L << 40, 5L), Set.of()));
        all.put("hello-commands", hello(0, List.of(), List.of(), Set.of(-1, 1 << 30, 7)));
        all.put(
                "hello-clock",
                hello(
                        FrameKind.HELLO,
                        new HandshakeInfo(
                                9,
                                4,
                                "h1:9993",
                                1,
                                HandshakeInfo.Admission.NOTHING,
                                0,
                                false,
                                List.of(),
                                0,
                                false,
                                0,
                                List.of(),
                                List.of(),
                                Set.of(),
                                1_800_000_000_000L,
                                ClusterTraits.NONE,
                                Map.of(),
                                Map.of(),
                                0)));
        return all;
    }

    private static byte[] hello(
            long peerDirectoryId, List<String> labels, List<Long> incarnations, Set<Integer> commands) {
        HandshakeInfo.Admission none = HandshakeInfo.Admission.NOTHING;
        return hello(
                FrameKind.HELLO,
                new HandshakeInfo(
                        9,
                        4,
                        "h1:9993",
                        1,
                        none,
                        0,
                        false,
                        List.of(),
                        0,
                        false,
                        peerDirectoryId,
                        labels,
                        incarnations,
                        commands,
                        0,
                        ClusterTraits.NONE,
                        Map.of(),
                        Map.of(),
                        0));
    }

    private static byte[] hello(FrameKind kind, HandshakeInfo info) {
        return HelloCodec.encode(Hellos.with(HELLO, info), kind).array();
    }

    /** Returns the sample frame with the given name. */
    static byte[] frame(String name) {
        return Objects.requireNonNull(frames().get(name), name);
    }

    static byte[] encode(Message message) {
        ByteBuffer buffer = ByteBuffer.allocate(FrameCodec.sizeOf(message));
        FrameCodec.encode(message, buffer);
        return buffer.array();
    }

    static byte[] encode(Call call) {
        ByteBuffer buffer = ByteBuffer.allocate(FrameCodec.sizeOf(call));
        FrameCodec.encode(call, buffer);
        return buffer.array();
    }

    private static byte[] taken(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.flip().remaining()];
        buffer.get(bytes);
        buffer.clear();
        return bytes;
    }

    /** Recomputes the checksums of a frame, except those of its records. */
    public static void reseal(byte[] frame) {
        ByteBuffer buffer = ByteBuffer.wrap(frame);
        for (FrameKind kind : FrameKind.values()) {
            if (frame.length < kind.headerBytes() || frame[6] != (byte) kind.code()) {
                continue;
            }
            int end = kind.headerBytes();
            switch (kind.body()) {
                case MAP -> buffer.putInt(end - 4, RecordFormat.crc(buffer, end, frame.length - end));
                case NONE -> buffer.putInt(end - 4, RecordFormat.crc(buffer, 4, end - 9));
                case BYTES -> {
                    buffer.putInt(end - 14, RecordFormat.crc(buffer, end, frame.length - end));
                    buffer.putInt(end - 9, RecordFormat.crc(buffer, 4, end - 14));
                }
                case RECORDS -> buffer.putInt(end - 9, RecordFormat.crc(buffer, 4, end - 14));
            }
        }
    }

    /** Decodes a frame with the decoder for its kind. */
    static Object decode(byte[] frame) {
        return decode(ByteBuffer.wrap(frame));
    }

    /** Decodes and consumes the remaining bytes of a buffer. */
    public static Object decode(ByteBuffer buffer) {
        if (buffer.remaining() < 7) {
            return FrameCodec.decodeMessage(buffer, FROM, TO, LIMITS);
        }
        FrameKind kind = FrameCodec.kindOf(buffer);
        return switch (kind.family()) {
            case HANDSHAKE -> kind == FrameKind.TICKETS ? Tickets.decode(buffer) : HelloCodec.decode(buffer);
            case LINK ->
                kind == FrameKind.GOODBYE ? LinkFrames.goodbye(buffer, LIMITS) : LinkFrames.nanos(buffer, LIMITS);
            case MESSAGE -> FrameCodec.decodeMessage(buffer, FROM, TO, LIMITS);
            case CALL -> FrameCodec.decodeCall(buffer, LIMITS);
        };
    }
}
