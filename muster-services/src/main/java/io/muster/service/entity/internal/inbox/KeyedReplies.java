package io.muster.service.entity.internal.inbox;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.service.entity.internal.inbox.Replies.Reply;
import io.muster.service.internal.Bytes;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replies to calls with an idempotency key, which are kept for the idempotency window. A shard may have hundreds of
 * thousands, so they are packed into pages by message id. A page is replaced and never changed, so a snapshot can share
 * it. This class is not thread-safe.
 */
final class KeyedReplies {
    private static final int PAGE_BYTES = 1024;
    private static final Replies.Kind[] KINDS = Replies.Kind.values();

    // The pages by id. Each page holds the ids from its own key up to the key of the next page.
    private final TreeMap<String, Page> pages = new TreeMap<>();
    private final TreeSet<Expiry> firstOfEach = new TreeSet<>();
    private int size;

    /** The position of a reply in the order of expiry. */
    record Expiry(long until, String id) implements Comparable<Expiry> {
        @Override
        public int compareTo(Expiry other) {
            return until != other.until ? Long.compare(until, other.until) : id.compareTo(other.id);
        }
    }

    /** Packed rows in the order of their ids, with the one that expires first and the last id. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Page(byte[] packed, Expiry first, String last) {
        static Page of(SortedMap<String, Reply> rows) {
            Packer out = new Packer();
            rows.forEach((id, reply) -> write(out, id, reply));
            Expiry first = Collections.min(rows.entrySet().stream()
                    .map(row -> new Expiry(row.getValue().until(), row.getKey()))
                    .toList());
            return new Page(out.toByteArray(), first, rows.lastKey());
        }

        @SuppressWarnings("EnumOrdinal") // never stored
        private static void write(Packer out, String id, Reply reply) {
            out.string(id);
            out.integer(reply.kind().ordinal());
            out.binary(reply.body().array());
            out.integer(reply.until());
        }

        Page append(String id, Reply reply) {
            Packer out = new Packer();
            write(out, id, reply);
            byte[] longer = Arrays.copyOf(packed, packed.length + out.size());
            System.arraycopy(out.toByteArray(), 0, longer, packed.length, out.size());
            return new Page(longer, reply.until() < first.until ? new Expiry(reply.until(), id) : first, id);
        }

        TreeMap<String, Reply> rows() {
            TreeMap<String, Reply> rows = new TreeMap<>();
            for (Unpacker in = new Unpacker(packed); !in.isAtEnd(); ) {
                rows.put(in.string(), new Reply(KINDS[(int) in.integer()], Bytes.of(in.binary()), in.integer(), false));
            }
            return rows;
        }
    }

    int size() {
        return size;
    }

    /** Returns the reply that expires first, or null. */
    @Nullable
    Expiry first() {
        return firstOfEach.isEmpty() ? null : firstOfEach.first();
    }

    private Map.@Nullable Entry<String, Page> pageOf(String id) {
        Map.Entry<String, Page> at = pages.floorEntry(id);
        return at == null || id.compareTo(at.getValue().last) > 0 ? null : at;
    }

    @Nullable
    Reply find(String id) {
        Map.Entry<String, Page> at = pageOf(id);
        return at == null ? null : at.getValue().rows().get(id);
    }

    /** Adds a reply whose id is not present. */
    void add(String id, Reply reply) {
        size++;
        Map.Entry<String, Page> at = pages.floorEntry(id);
        if (at != null && id.compareTo(at.getValue().last) < 0) {
            TreeMap<String, Reply> rows = take(at).rows();
            rows.put(id, reply);
            store(rows);
        } else if (at != null && at.getValue().packed.length + reply.body().size() < PAGE_BYTES) {
            put(at.getKey(), take(at).append(id, reply));
        } else {
            store(new TreeMap<>(Map.of(id, reply)));
        }
    }

    /** Removes a reply and returns it, or returns null. */
    @Nullable
    Reply remove(String id) {
        Map.Entry<String, Page> at = pageOf(id);
        if (at == null) {
            return null;
        }
        TreeMap<String, Reply> rows = at.getValue().rows();
        Reply removed = rows.remove(id);
        if (removed != null) {
            size--;
            var _ = take(at);
            store(rows);
        }
        return removed;
    }

    private Page take(Map.Entry<String, Page> at) {
        pages.remove(at.getKey());
        firstOfEach.remove(at.getValue().first);
        return at.getValue();
    }

    private void put(String key, Page page) {
        pages.put(key, page);
        firstOfEach.add(page.first);
    }

    private void store(SortedMap<String, Reply> rows) {
        if (rows.isEmpty()) {
            return;
        }
        Page page = Page.of(rows);
        if (page.packed.length > 2 * PAGE_BYTES && rows.size() > 1) {
            String middle = List.copyOf(rows.keySet()).get(rows.size() / 2);
            store(rows.headMap(middle));
            store(rows.tailMap(middle));
        } else {
            put(rows.firstKey(), page);
        }
    }

    /** Returns an action that passes the present replies to a receiver. Any thread may run it later. */
    Consumer<BiConsumer<String, Reply>> freeze() {
        List<Page> frozen = List.copyOf(pages.values());
        return receiver -> frozen.forEach(page -> page.rows().forEach(receiver));
    }

    void clear() {
        pages.clear();
        firstOfEach.clear();
        size = 0;
    }

    /** Returns the replies in nearly the order of their expiry: page by page. */
    Stream<Reply> byExpiry() {
        return firstOfEach.stream()
                .flatMap(first -> Objects.requireNonNull(pageOf(first.id())).getValue().rows().values().stream());
    }
}
