package io.muster.service.collection.internal;

import io.muster.codec.TypeCodec;
import io.muster.codec.view.JsonLines;
import io.muster.service.internal.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Entries of one collection at one moment. It holds references to the rows, and decodes each when it is written. */
public final class CollectionLines implements JsonLines.Part {
    private final String source;
    private final Layout layout;
    private final @Nullable TypeCodec<?> keyCodec;
    private final @Nullable TypeCodec<?> valueCodec;
    private final int offset;
    private final Bytes[] keys;
    private final DataTable.Row[] rows;
    private long @Nullable [] deadlines;
    private int size;
    private int next;

    /** What the key and the value of a row mean. */
    enum Layout {
        MAP,
        SET,
        PAIRS,
        RANKED,
        POSITIONS,
        SINGLE;

        static Layout of(String type) {
            return switch (type.split("<", 2)[0]) {
                case "map" -> MAP;
                case "set" -> SET;
                case "multimap" -> PAIRS;
                case "queue" -> RANKED;
                case "list", "fifo" -> POSITIONS;
                default -> SINGLE;
            };
        }
    }

    CollectionLines(
            CollectionContents.CollectionInfo info, CollectionTypes.@Nullable Shape shape, int offset, int capacity) {
        this.source = JsonLines.source("collection", info.name());
        this.layout = Layout.of(info.type());
        this.keyCodec = shape == null ? null : shape.first().codec();
        this.valueCodec = shape == null ? null : shape.last().codec();
        this.offset = offset;
        this.keys = new Bytes[capacity];
        this.rows = new DataTable.Row[capacity];
    }

    void add(Bytes key, DataTable.Row row, long deadline) {
        if (deadline != 0) {
            deadlines = deadlines == null ? new long[keys.length] : deadlines;
            deadlines[size] = deadline;
        }
        keys[size] = key;
        rows[size++] = row;
    }

    void continueAt(int position) {
        next = position;
    }

    /** Returns the number of entries. */
    public int size() {
        return size;
    }

    /** Returns the position of the next page, or 0 after the last. */
    public int next() {
        return next;
    }

    /** Returns a task for each key and value that decodes it, or none if this node lacks their classes. */
    Stream<Runnable> decoders() {
        return IntStream.range(0, size).boxed().flatMap(i -> {
            Bytes value = layout == Layout.SET ? keys[i] : rows[i].value();
            return switch (layout) {
                case SET, POSITIONS, SINGLE -> decoder(valueCodec, value);
                case PAIRS ->
                    Stream.concat(decoder(keyCodec, MultimapView.keyOf(keys[i], value)), decoder(valueCodec, value));
                case MAP, RANKED -> Stream.concat(decoder(keyCodec, keys[i]), decoder(valueCodec, value));
            };
        });
    }

    private static Stream<Runnable> decoder(@Nullable TypeCodec<?> codec, Bytes bytes) {
        return codec == null
                ? Stream.empty()
                : Stream.of(() -> {
                    var _ = codec.decodeStored(bytes.array());
                });
    }

    @Override
    public void writeTo(JsonLines out) throws IOException {
        for (int i = 0; i < size; i++) {
            Bytes value = layout == Layout.SET ? keys[i] : rows[i].value();
            out.begin(source);
            if (layout == Layout.POSITIONS) {
                out.position(offset + i);
            } else if (layout != Layout.SINGLE) {
                out.stored(
                        "key",
                        keyCodec,
                        (layout == Layout.PAIRS ? MultimapView.keyOf(keys[i], value) : keys[i]).array());
            }
            out.stored("value", valueCodec, value.array());
            if (layout == Layout.RANKED) {
                out.plain("priority", rows[i].priority());
            }
            if (deadlines != null && deadlines[i] != 0) {
                out.plain("expiresAt", Instant.ofEpochMilli(deadlines[i]));
            }
            out.end();
        }
    }
}
