package io.muster.cli;

import io.muster.apply.entry.Envelope;
import io.muster.codec.msgpack.MarkedText;
import io.muster.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.msgpack.core.ExtensionTypeHeader;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessagePackException;
import org.msgpack.core.MessageUnpacker;

/** Decodes the commands of a log entry without the application's classes. */
final class CommandDecoder {
    private static final int DEPTH_MAX = 200;

    private final MessageUnpacker in;
    private final int size;

    private CommandDecoder(MessageUnpacker in, int size) {
        this.in = in;
        this.size = size;
    }

    /** Adds the fields {@code time}, {@code commandId} and {@code commands}, or {@code error}. */
    static void describe(ByteBuffer payload, Map<String, @Nullable Object> line) {
        byte[] envelope = new byte[payload.remaining()];
        payload.get(envelope);
        try {
            List<byte[]> commands = Envelope.commands(envelope);
            line.put("time", Instant.ofEpochMilli(ByteBuffer.wrap(envelope).getLong()));
            line.put("commandId", Envelope.commandId(envelope).toString());
            List<@Nullable Object> decoded = new ArrayList<>();
            commands.forEach(command -> decoded.add(decode(command)));
            line.put("commands", decoded);
        } catch (RuntimeException e) {
            line.put("error", e.getMessage());
        }
    }

    /** A command that is not exactly one MessagePack value is shown in Base64. */
    static @Nullable Object decode(byte[] command) {
        try (MessageUnpacker in = MessagePack.newDefaultUnpacker(command)) {
            Object value = new CommandDecoder(in, command.length).value(0);
            return in.hasNext() ? binary(command) : value;
        } catch (IOException | MessagePackException | DateTimeException e) {
            return binary(command);
        }
    }

    private static Map<String, String> binary(byte[] bytes) {
        return Map.of("base64", Base64.getEncoder().encodeToString(bytes));
    }

    /** {@code unpackValue} would allocate whatever length the bytes claim. */
    private @Nullable Object value(int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("nested too deeply");
        }
        return switch (in.getNextFormat().getValueType()) {
            case NIL -> {
                in.unpackNil();
                yield null;
            }
            case BOOLEAN -> in.unpackBoolean();
            case INTEGER -> in.unpackBigInteger();
            case FLOAT -> in.unpackDouble();
            case STRING -> text(bytes(in.unpackRawStringHeader()));
            case BINARY -> binary(bytes(in.unpackBinaryHeader()));
            case ARRAY -> list(depth);
            case MAP -> map(depth);
            case EXTENSION -> {
                ExtensionTypeHeader header = in.unpackExtensionTypeHeader();
                yield header.isTimestampType()
                        ? in.unpackTimestamp(header)
                        : Map.of("extension " + header.getType(), binary(bytes(header.getLength())));
            }
        };
    }

    private List<@Nullable Object> list(int depth) throws IOException {
        List<@Nullable Object> list = new ArrayList<>();
        for (int left = in.unpackArrayHeader(); left > 0; left--) {
            list.add(value(depth + 1));
        }
        return list;
    }

    private Map<String, @Nullable Object> map(int depth) throws IOException {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        for (int left = in.unpackMapHeader(); left > 0; left--) {
            // Each level of keys within keys doubles their escapes, so they count as deep.
            Object key = value(depth + DEPTH_MAX / 8);
            map.put(key instanceof String text ? text : Json.write(key), value(depth + 1));
        }
        return map;
    }

    private byte[] bytes(int length) throws IOException {
        if (length > size) {
            throw new IOException("longer than the command");
        }
        return in.readPayload(length);
    }

    private static String text(byte[] content) {
        String marked = MarkedText.decode(content, 0, content.length);
        return marked != null ? marked : new String(content, StandardCharsets.UTF_8);
    }
}
