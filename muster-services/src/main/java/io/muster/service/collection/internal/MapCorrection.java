package io.muster.service.collection.internal;

import io.muster.WriteOptions;
import io.muster.codec.view.Excerpt;
import io.muster.codec.view.JsonValues;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Puts and removes the entries of a map or set for an administrator. The commands reply only with numbers, because a
 * reply is kept for retries, and would keep a removed value.
 */
public final class MapCorrection {
    private static final Bytes PRESENT =
            Bytes.of(ServiceCodecs.of(Boolean.class).encode(true));

    private final DataAccess access;
    private final CollectionTypes.Shape shape;
    private final boolean set;

    /** An encoded entry. {@code deadline} is in epoch milliseconds, or 0 for none. */
    public record Entry(Bytes key, Bytes value, long deadline) {
        /** Returns the size of the key and the value. */
        public int size() {
            return key.size() + value.size();
        }
    }

    MapCorrection(DataAccess access, CollectionTypes.Shape shape) {
        CollectionLines.Layout layout = CollectionLines.Layout.of(shape.type());
        this.access = access;
        this.shape = shape;
        this.set = layout == CollectionLines.Layout.SET;
        if (!set && layout != CollectionLines.Layout.MAP) {
            throw new IllegalArgumentException("'" + access.name() + "' is a " + shape.type()
                    + ": name a map or a set, or change it through the application");
        }
        new Keys<>(access, shape.first()).checkClass();
    }

    /** Encodes an entry that has the form of a line of an export. */
    public Entry entry(Map<?, ?> line) {
        return new Entry(
                key(line.get("key")),
                set
                        ? PRESENT
                        : encode(
                                shape.last(),
                                JsonValues.fromTree(shape.last().codec(), line.get("value"), "value"),
                                "value"),
                deadline(line.get("expiresAt")));
    }

    /** Encodes a key. */
    public Bytes key(@Nullable Object tree) {
        return encode(shape.first(), JsonValues.keyFromTree(shape.first().codec(), tree, "key"), "key");
    }

    /** Returns a key as masked JSON. */
    public String show(Bytes key) {
        return show(shape.first(), key);
    }

    private static <T> String show(Element<T> element, Bytes key) {
        return Excerpt.ofCommand(element.codec(), element.decode(key));
    }

    @SuppressWarnings("unchecked") // built by the element's shape
    private static <T> Bytes encode(Element<T> element, @Nullable Object value, String role) {
        if (value == null) {
            throw new IllegalArgumentException(role + " is missing or null. Give a " + element.name());
        }
        return element.encode((T) value);
    }

    private static long deadline(@Nullable Object time) {
        try {
            return time == null ? 0 : Math.max(1, Instant.parse(time.toString()).toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("expiresAt is no time. Use one such as 2030-01-31T12:00:00Z", e);
        }
    }

    /** Puts entries with one command, and returns how many were written. */
    public long put(List<Entry> entries, boolean overwrite, WriteOptions options) {
        access.admit(access.group().local(() -> entries.stream()
                .mapToLong(entry -> growth(entry, overwrite))
                .sum()));
        List<Bytes> keys = entries.stream().map(Entry::key).toList();
        List<Bytes> values = entries.stream().map(Entry::value).toList();
        List<Long> deadlines = entries.stream().map(Entry::deadline).toList();
        if (overwrite && deadlines.stream().allMatch(deadline -> deadline == 0)) {
            // Members of every version know this command.
            access.write(new DataCommand.PutAll(access.name(), access.type(), keys, values), options);
            return entries.size();
        }
        return count(
                new DataCommand.PutBack(access.name(), access.type(), keys, values, deadlines, overwrite), options);
    }

    private long growth(Entry entry, boolean overwrite) {
        DataTable.Row row = access.table().find(access.name(), entry.key());
        return row == null
                ? DataTable.ENTRY_OVERHEAD + entry.size()
                : overwrite ? entry.value().size() - row.value().size() : 0;
    }

    /** Removes a key, and returns 1, or 0 if it was absent. */
    public long remove(Bytes key, WriteOptions options) {
        // No encoded key is a prefix of another.
        return count(new DataCommand.RemovePrefix(access.name(), access.type(), key), options);
    }

    private long count(DataCommand.Typed command, WriteOptions options) {
        return ((DataReply.Count) access.write(command, options)).value();
    }
}
