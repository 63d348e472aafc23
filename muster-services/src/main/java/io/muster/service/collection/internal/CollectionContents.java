package io.muster.service.collection.internal;

import io.muster.codec.TypeCodec;
import io.muster.codec.view.FieldView;
import io.muster.codec.view.JsonValues;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The collections of one replica, as an administrator sees them. The replica must not change during a call. */
public record CollectionContents(DataTable table, CollectionTypes types, Instant now, Consumer<String> guard) {

    /** A collection that has entries. {@code bytes} is what counts against {@code muster.collections.max-bytes}. */
    public record CollectionInfo(String name, String type, int size, long bytes) {}

    static IllegalArgumentException unknownClasses(String name) {
        return new IllegalArgumentException("the application has not opened a collection '" + Names.shown(name, 100)
                + "' on this node, so its classes are unknown: check the name, or ask a node that uses it");
    }

    /** Returns the collections by name. Latches and barriers are left out, because they hold no data. */
    public Stream<CollectionInfo> list() {
        return table.names().stream().flatMap(name -> info(name).stream());
    }

    /** Describes a collection, unless it is empty. */
    public Optional<CollectionInfo> info(String name) {
        return Optional.ofNullable(table.type(name))
                .filter(type -> !type.equals("latch") && !type.equals("barrier"))
                .map(type -> new CollectionInfo(
                        name,
                        type,
                        table.usage(name).entries(),
                        table.usage(name).bytes()));
    }

    /** Captures all entries of a collection. */
    public CollectionLines all(CollectionInfo info) {
        return capture(info, ordered(info), 0, info.size(), Long.MAX_VALUE);
    }

    /** Captures up to {@code limit} entries from a position on, and about 1 MiB at most. */
    public CollectionLines page(CollectionInfo info, int offset, int limit) {
        return capture(info, ordered(info), offset, limit, DataAccess.PAGE_BYTES);
    }

    private Iterator<Bytes> ordered(CollectionInfo info) {
        return (info.type().startsWith("queue<") ? table.ranks(info.name()).values() : table.keys(info.name()))
                .iterator();
    }

    /** Captures the entries with a key, of which only a multimap has several. */
    public CollectionLines find(CollectionInfo info, String key) {
        return switch (CollectionLines.Layout.of(info.type())) {
            case SINGLE -> page(info, 0, 1);
            case POSITIONS -> {
                if (!key.matches("\\d{1,9}")) {
                    throw new IllegalArgumentException(
                            "the key of '" + info.name() + "' is a position: use a number from 0");
                }
                yield page(info, Integer.parseInt(key), 1);
            }
            default -> {
                CollectionTypes.Shape shape = types.find(info.name(), info.type());
                if (shape == null) {
                    throw unknownClasses(info.name());
                }
                yield capture(
                        info,
                        table.keysWithPrefix(info.name(), encode(shape.first().codec(), key))
                                .iterator(),
                        0,
                        FieldView.LIMIT_MAX,
                        DataAccess.PAGE_BYTES);
            }
        };
    }

    @SuppressWarnings("unchecked") // built by the codec's shape
    private static <T> Bytes encode(TypeCodec<T> codec, String key) {
        return Bytes.of(codec.encode((T) JsonValues.keyFromTree(codec, key, "the key")));
    }

    private CollectionLines capture(CollectionInfo info, Iterator<Bytes> keys, int offset, int limit, long bytesMax) {
        guard.accept(info.name());
        CollectionLines lines = new CollectionLines(info, types.find(info.name(), info.type()), offset, limit);
        long bytes = 0;
        int position = 0;
        for (; keys.hasNext() && lines.size() < limit && bytes < bytesMax; position++) {
            Bytes key = keys.next();
            if (position < offset) {
                continue;
            }
            long deadline = table.deadline(info.name(), key);
            if (deadline == 0 || deadline > now.toEpochMilli()) {
                DataTable.Row row = table.require(info.name(), key);
                lines.add(key, row, deadline);
                bytes += key.size() + row.value().size();
            }
        }
        lines.continueAt(keys.hasNext() ? position : 0);
        return lines;
    }
}
