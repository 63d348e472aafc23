package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.workflow.internal.Fault;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Stores the stack traces and messages that several failed executions of a shard have in common. Since command level 8.
 *
 * <p>A <em>packed</em> body is the byte 0xC1, which MessagePack never uses, and a sequence of parts. Each part is a
 * length, that many bytes of the body, and except in the last part the hash of the text that follows them.
 */
final class SharedCauses {
    private static final byte PACKED = (byte) 0xC1;
    private static final int TEXT_MIN = 24;
    private static final int TEXTS_MAX = 16;

    private final Table<Long, Bytes> texts;
    private final Table<Long, Long> uses;

    SharedCauses(PartTables tables) {
        texts = tables.table("causes", Long.class, Bytes.class, (_, text) -> 200L + text.size());
        uses = tables.table("cause-uses", Long.class, Long.class, (_, _) -> 0);
    }

    /**
     * Replaces the texts of a failure's body that are stored here, or that an earlier failure has too. A unique text
     * stays in its body, which may be on disk.
     */
    Bytes pack(Bytes body, JournalTables.Copy copy, Bytes earlier) {
        String all = asChars(body);
        String other = asChars(earlier);
        BitSet taken = new BitSet();
        SortedMap<Integer, Long> found = new TreeMap<>();
        for (Bytes text : textsOf(copy)) {
            long hash = Bytes.hash64(text.array());
            Bytes known = texts.find(hash);
            String wanted = asChars(text);
            boolean shared = known == null ? other.contains(wanted) : known.equals(text);
            for (int at = shared ? all.indexOf(wanted) : -1; at >= 0; at = all.indexOf(wanted, at + text.size())) {
                if (taken.get(at, at + text.size()).isEmpty()) {
                    taken.set(at, at + text.size());
                    found.put(at, hash);
                    use(hash, text);
                }
            }
        }
        return found.isEmpty() ? body : without(body, found);
    }

    private void use(long hash, Bytes text) {
        Long count = uses.find(hash);
        if (count == null) {
            texts.put(hash, text);
        }
        uses.put(hash, count == null ? 1 : count + 1);
    }

    private Bytes without(Bytes body, SortedMap<Integer, Long> found) {
        byte[] bytes = body.array();
        ByteBuffer out = ByteBuffer.allocate(bytes.length).put(PACKED);
        int from = 0;
        for (Map.Entry<Integer, Long> each : found.entrySet()) {
            int length = each.getKey() - from;
            out.putInt(length).put(bytes, from, length).putLong(each.getValue());
            from = each.getKey() + texts.require(each.getValue()).size();
        }
        out.putInt(bytes.length - from).put(bytes, from, bytes.length - from);
        return Bytes.of(Arrays.copyOf(out.array(), out.position()));
    }

    /** Returns the longest texts first, because they may contain the others. */
    private static List<Bytes> textsOf(JournalTables.Copy copy) {
        Stream<Fault> faults = Stream.concat(
                Stream.ofNullable(copy.execution().fault()),
                copy.slots().values().stream().flatMap(slot -> Stream.ofNullable(slot.fault())));
        return Stream.concat(Stream.of(copy.execution().failure()), faults.flatMap(SharedCauses::textsOf))
                .filter(text -> text.length() >= TEXT_MIN)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()))
                .limit(TEXTS_MAX)
                .map(text -> Bytes.of(text.getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    private static Stream<String> textsOf(Fault fault) {
        return Stream.concat(
                Stream.of(fault.type(), fault.message(), Objects.requireNonNullElse(fault.stack(), "")),
                Stream.ofNullable(fault.cause()).flatMap(SharedCauses::textsOf));
    }

    private static String asChars(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    boolean isEmpty() {
        return texts.size() == 0;
    }

    /** Returns the original bytes of a body, whether or not it is packed. */
    byte[] unpack(Bytes body) {
        return unpack(body, _ -> {});
    }

    private byte[] unpack(Bytes body, LongConsumer afterUse) {
        ByteBuffer in = ByteBuffer.wrap(body.array());
        if (in.get() != PACKED) {
            return body.array();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (in.hasRemaining()) {
            byte[] part = new byte[in.getInt()];
            in.get(part);
            out.writeBytes(part);
            if (in.hasRemaining()) {
                long hash = in.getLong();
                out.writeBytes(texts.require(hash).array());
                afterUse.accept(hash);
            }
        }
        return out.toByteArray();
    }

    /** Removes the texts that only a removed body has used. */
    void release(Bytes body) {
        var _ = unpack(body, hash -> {
            long left = uses.require(hash) - 1;
            if (left == 0) {
                uses.remove(hash);
                texts.remove(hash);
            } else {
                uses.put(hash, left);
            }
        });
    }
}
