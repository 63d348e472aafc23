package io.muster.wire;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Encodes and decodes the handshake frame. It is a map, so later versions can add fields: unknown keys are skipped with
 * any value, within {@link #FRAME_BYTES_MAX} and a depth of {@value Packer#DEPTH_MAX}.
 *
 * <pre>
 * 0      4  5     7      12
 * |length|93|CC 01|CE crc| map {min, max, cluster (bin 16), name, node, key, inc, lane, to, maxFrame, maxEntry,
 *                                beat, election, schema, format, data, starts, at, leads, wish, knows, members,
 *                                voters, witness, yours, labels, lives, commands (bin, 4 bytes each),
 *                                requests, clock, level, heap, traits, terms, places (bin, 4 + 8 bytes each),
 *                                groups}
 * </pre>
 *
 * <p>{@code crc} is the CRC32C of the map. {@code to} and all keys from {@code beat} on are optional.
 */
public final class HelloCodec {
    /** The maximum size of a handshake frame, including its length prefix. */
    public static final int FRAME_BYTES_MAX = 4 << 10;

    private static final int KEYS_MAX = 64;
    private static final int CLUSTER_BYTES = 16;
    private static final int TERM_BYTES = Integer.BYTES + Long.BYTES;

    private HelloCodec() {}

    /**
     * Encodes a handshake message as a {@link FrameKind#HELLO} or {@link FrameKind#HELLO_OK} frame, in a buffer that is
     * flipped for reading.
     */
    public static ByteBuffer encode(Hello hello, FrameKind kind) {
        byte[] map = map(hello);
        int size = kind.headerBytes() + map.length;
        if (kind.family() != FrameKind.Family.HANDSHAKE || size > FRAME_BYTES_MAX) {
            throw new IllegalArgumentException(kind + " of " + size + " bytes is not a handshake");
        }
        ByteBuffer frame = ByteBuffer.allocate(size);
        frame.putInt(size - Integer.BYTES).put(kind.arrayByte());
        FixedPack.u8(frame, kind.code());
        FixedPack.u32(frame, RecordFormat.crc(ByteBuffer.wrap(map), 0, map.length));
        return frame.put(map).flip();
    }

    private static byte[] map(Hello hello) {
        Packer packer = new Packer();
        boolean shown = !hello.info().equals(HandshakeInfo.NONE);
        packer.map((shown ? 21 + more(hello.info()) : 14) + (hello.format() > 0 ? 1 : 0));
        put(packer, "min", hello.versionMin());
        put(packer, "max", hello.versionMax());
        packer.string("cluster");
        packer.binary(ByteBuffer.allocate(CLUSTER_BYTES)
                .putLong(hello.cluster().high())
                .putLong(hello.cluster().low())
                .array());
        put(packer, "name", hello.clusterName());
        put(packer, "node", hello.nodeId());
        put(packer, "key", hello.key());
        put(packer, "inc", hello.incarnation());
        put(packer, "lane", hello.lane());
        put(packer, "to", hello.expects());
        put(packer, "maxFrame", hello.frameBytes());
        put(packer, "maxEntry", hello.entryBytes());
        put(packer, "beat", hello.heartbeatMillis());
        put(packer, "election", hello.electionMillis());
        put(packer, "schema", hello.schema());
        if (hello.format() > 0) {
            put(packer, "format", hello.format());
        }
        if (shown) {
            put(packer, hello.info());
        }
        packer.end();
        return packer.toByteArray();
    }

    /** Returns the number of optional entries that {@code info} adds to the encoded handshake map. */
    private static int more(HandshakeInfo info) {
        return (info.membershipVersion() > 0 ? 1 : 0)
                + (info.voters() > 0 ? 1 : 0)
                + (info.witness() ? 1 : 0)
                + (info.clockMillis() > 0 ? 1 : 0)
                + (info.traits().bits() != 0 ? 1 : 0)
                + (info.peerDirectoryId() != 0 ? 1 : 0)
                + (info.groupTerms().isEmpty() ? 0 : 1)
                + (info.places().isEmpty() ? 0 : 1)
                + (info.groups() == 0 ? 0 : 1)
                + (info.labels().isEmpty() ? 0 : 1)
                + (info.incarnations().isEmpty() ? 0 : 1)
                + (info.commands().isEmpty() ? 0 : 1);
    }

    private static void put(Packer packer, HandshakeInfo info) {
        put(packer, "data", info.directoryId());
        put(packer, "starts", info.starts());
        put(packer, "at", info.address());
        put(packer, "leads", info.leaderRank());
        put(packer, "wish", info.requestedAdmission().code());
        if (info.membershipVersion() > 0) {
            put(packer, "named", info.membershipVersion());
        }
        put(packer, "knows", info.knowsPeer() ? 1 : 0);
        put(packer, "members", info.members());
        if (info.voters() > 0) {
            put(packer, "voters", info.voters());
        }
        if (info.witness()) {
            put(packer, "witness", 1);
        }
        if (info.peerDirectoryId() != 0) {
            put(packer, "yours", info.peerDirectoryId());
        }
        if (!info.labels().isEmpty()) {
            put(packer, "labels", info.labels());
        }
        if (!info.incarnations().isEmpty()) {
            packer.string("lives");
            packer.array(info.incarnations().size());
            info.incarnations().forEach(packer::integer);
            packer.end();
        }
        if (!info.commands().isEmpty()) {
            ByteBuffer numbers =
                    ByteBuffer.allocate(Integer.BYTES * info.commands().size());
            info.commands().stream().sorted().forEach(numbers::putInt);
            packer.string("commands");
            packer.binary(numbers.array());
        }
        if (info.clockMillis() > 0) {
            put(packer, "clock", info.clockMillis());
        }
        if (info.traits().bits() != 0) {
            put(packer, "traits", info.traits().bits());
        }
        put(packer, "terms", info.groupTerms());
        put(packer, "places", info.places());
        if (info.groups() != 0) {
            put(packer, "groups", info.groups());
        }
    }

    private static void put(Packer packer, String key, Map<Integer, Long> values) {
        if (!values.isEmpty()) {
            ByteBuffer pairs = ByteBuffer.allocate(TERM_BYTES * values.size());
            new TreeMap<>(values).forEach((id, value) -> pairs.putInt(id).putLong(value));
            packer.string(key);
            packer.binary(pairs.array());
        }
    }

    private static void put(Packer packer, String key, List<String> values) {
        packer.string(key);
        packer.array(values.size());
        values.forEach(packer::string);
        packer.end();
    }

    private static void put(Packer packer, String key, long value) {
        packer.string(key);
        packer.integer(value);
    }

    private static void put(Packer packer, String key, String value) {
        packer.string(key);
        packer.string(value);
    }

    /**
     * Decodes a handshake message from a frame, and consumes the frame.
     *
     * @param frame one whole frame, with its length prefix
     * @throws FrameException if the frame is not a valid handshake message
     */
    public static Hello decode(ByteBuffer frame) {
        if (frame.remaining() > FRAME_BYTES_MAX) {
            throw new FrameException(FrameException.Reason.TOO_LARGE, "handshake of " + frame.remaining() + " bytes");
        }
        FrameKind kind = FrameCodec.checkWhole(frame, FrameLimits.DEFAULT, FrameKind.Family.HANDSHAKE);
        int crcAt = frame.position() + kind.headerBytes() - Integer.BYTES;
        byte[] map = new byte[frame.remaining() - kind.headerBytes()];
        frame.get(frame.position() + kind.headerBytes(), map);
        if (frame.getInt(crcAt) != RecordFormat.crc(ByteBuffer.wrap(map), 0, map.length)) {
            throw new FrameException(FrameException.Reason.CHECKSUM, kind + " with a wrong checksum");
        }
        try {
            Unpacker unpacker = new Unpacker(map);
            Hello hello = hello(fields(unpacker));
            unpacker.finish();
            frame.position(frame.limit());
            return hello;
        } catch (MalformedValueException | IllegalArgumentException e) {
            throw new FrameException(
                    FrameException.Reason.BAD_HELLO,
                    "handshake: " + LinkFrames.printable(String.valueOf(e.getMessage())));
        }
    }

    /** Reads the handshake map, decoding the values of known keys and skipping the others. */
    private static Map<String, Object> fields(Unpacker in) {
        int keys = in.map();
        if (keys > KEYS_MAX) {
            throw new FrameException(FrameException.Reason.BAD_HELLO, "handshake with " + keys + " keys");
        }
        Map<String, Object> fields = new HashMap<>();
        for (int i = 0; i < keys; i++) {
            String key = in.string();
            switch (key) {
                case "min", "max", "key", "inc", "lane", "maxFrame", "maxEntry", "beat", "election", "schema" ->
                    fields.put(key, in.integer());
                case "data",
                        "starts",
                        "leads",
                        "wish",
                        "named",
                        "knows",
                        "voters",
                        "witness",
                        "yours",
                        "clock",
                        "traits",
                        "groups",
                        "format" -> fields.put(key, in.integer());
                case "members", "labels" -> fields.put(key, list(in, in::string));
                case "lives" -> fields.put(key, list(in, in::integer));
                case "name", "node", "to", "at" -> fields.put(key, in.string());
                case "cluster" -> fields.put(key, cluster(in.binary()));
                case "commands" -> fields.put(key, numbers(in.binary()));
                case "terms", "places" -> fields.put(key, terms(in.binary()));
                default -> in.skip();
            }
        }
        in.end();
        return fields;
    }

    private static <T> List<T> list(Unpacker in, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int left = in.array(); left > 0; left--) {
            list.add(element.get());
        }
        in.end();
        return list;
    }

    private static Set<Integer> numbers(byte[] bytes) {
        Set<Integer> numbers = new HashSet<>();
        for (ByteBuffer left = ByteBuffer.wrap(bytes); left.remaining() >= Integer.BYTES; ) {
            numbers.add(left.getInt());
        }
        return numbers;
    }

    private static Map<Integer, Long> terms(byte[] bytes) {
        Map<Integer, Long> terms = new HashMap<>();
        for (ByteBuffer left = ByteBuffer.wrap(bytes); left.remaining() >= TERM_BYTES; ) {
            terms.put(left.getInt(), left.getLong());
        }
        return terms;
    }

    private static ClusterId cluster(byte[] bytes) {
        if (bytes.length != CLUSTER_BYTES) {
            throw new FrameException(FrameException.Reason.BAD_HELLO, "cluster id of " + bytes.length + " bytes");
        }
        ByteBuffer id = ByteBuffer.wrap(bytes);
        return new ClusterId(id.getLong(), id.getLong());
    }

    private static Hello hello(Map<String, Object> fields) {
        return new Hello(
                number(fields, "min"),
                number(fields, "max"),
                (ClusterId) needed(fields, "cluster"),
                (String) needed(fields, "name"),
                (String) needed(fields, "node"),
                (long) needed(fields, "key"),
                (long) needed(fields, "inc"),
                number(fields, "lane"),
                (String) fields.getOrDefault("to", ""),
                number(fields, "maxFrame"),
                number(fields, "maxEntry"),
                (long) fields.getOrDefault("beat", 0L),
                (long) fields.getOrDefault("election", 0L),
                (long) fields.getOrDefault("schema", 0L),
                count(fields, "format"),
                info(fields));
    }

    @SuppressWarnings("unchecked") // fields() has put nothing else under these keys
    private static HandshakeInfo info(Map<String, Object> fields) {
        return new HandshakeInfo(
                (long) fields.getOrDefault("data", 0L),
                (long) fields.getOrDefault("starts", 0L),
                (String) fields.getOrDefault("at", ""),
                (int) Math.min(Integer.MAX_VALUE, (long) fields.getOrDefault("leads", 1L)),
                HandshakeInfo.Admission.of((long) fields.getOrDefault("wish", 0L)),
                (long) fields.getOrDefault("named", 0L),
                (long) fields.getOrDefault("knows", 0L) != 0,
                (List<String>) fields.getOrDefault("members", List.of()),
                (int) Math.min(Integer.MAX_VALUE, (long) fields.getOrDefault("voters", 0L)),
                (long) fields.getOrDefault("witness", 0L) != 0,
                (long) fields.getOrDefault("yours", 0L),
                (List<String>) fields.getOrDefault("labels", List.of()),
                (List<Long>) fields.getOrDefault("lives", List.of()),
                (Set<Integer>) fields.getOrDefault("commands", Set.of()),
                (long) fields.getOrDefault("clock", 0L),
                ClusterTraits.of((long) fields.getOrDefault("traits", 0L)),
                (Map<Integer, Long>) fields.getOrDefault("terms", Map.of()),
                (Map<Integer, Long>) fields.getOrDefault("places", Map.of()),
                (long) fields.getOrDefault("groups", 0L));
    }

    private static int count(Map<String, Object> fields, String key) {
        return Math.clamp((long) fields.getOrDefault(key, 0L), 0, Integer.MAX_VALUE);
    }

    private static Object needed(Map<String, Object> fields, String key) {
        Object value = fields.get(key);
        if (value == null) {
            throw new FrameException(FrameException.Reason.BAD_HELLO, "handshake without '" + key + "'");
        }
        return value;
    }

    private static int number(Map<String, Object> fields, String key) {
        long value = (long) needed(fields, key);
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new FrameException(FrameException.Reason.BAD_HELLO, "handshake with '" + key + "' of " + value);
        }
        return (int) value;
    }
}
