package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.LargeMap;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.scope.ReplayScope;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests states that change between their capture and their encoding. */
@Tag("slow")
class FrozenTest {
    private static final int MANY = 5 * Packer.DEFERRED_MIN;

    record Chain(int value, @Nullable Chain next) {}

    record Item(String name, long count, @Nullable Chain chain) {}

    static final class Shop {
        private final Map<String, Integer> levels = new HashMap<>();
        private final Map<String, Item> items = new TreeMap<>();
        private final Map<Long, String> names = new LargeMap<>();
        private final Map<String, Map<Long, Integer>> inner = new LinkedHashMap<>();
        private final Deque<String> recent = new ArrayDeque<>();
        private final Map<String, List<String>> notes = new TreeMap<>();
        private int changes;

        void change(int by) {
            for (int i = 0; i < MANY; i++) {
                levels.merge("k" + i % (MANY - by), by, Integer::sum);
                items.put("i" + i, new Item("item " + by, i, new Chain(by, null)));
                names.put((long) i, "name " + by);
                recent.addFirst("r" + by);
            }
            inner.computeIfAbsent("large", n -> new LargeMap<>()).put(1L, by);
            notes.computeIfAbsent("n" + by % 3, n -> new ArrayList<>()).add("note " + by);
            changes += by;
        }
    }

    private static LiveState state(Object instance) {
        return ObjectState.find(new Codecs(List.of()), instance.getClass(), field -> !field.isSynthetic(), "")
                .of(instance);
    }

    private static byte[] written(Frozen frozen) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        frozen.write(bytes);
        return bytes.toByteArray();
    }

    private static byte[] written(LiveState live) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        live.write(out);
        out.flush();
        return bytes.toByteArray();
    }

    @Test
    void aSnapshotExcludesChangesMadeAfterItsCapture() {
        Shop shop = new Shop();
        LiveState live = state(shop);
        for (int i = 1; i < 5; i++) {
            shop.change(i);
            byte[] then = written(live);
            Frozen frozen = Objects.requireNonNull(Frozen.of(live::write));
            shop.change(7);
            shop.levels.clear();
            assertArrayEquals(then, written(frozen));
            assertTrue(frozen.bytes() < 1000, "the rest waits: " + frozen.bytes());
        }
        Shop copy = new Shop();
        Unpacker in = new Unpacker(new ByteArrayInputStream(written(live)));
        state(copy).read(in);
        in.finish();
        assertEquals(shop.items, copy.items);
        assertEquals(shop.changes, copy.changes);
        assertEquals(new ArrayList<>(shop.names.entrySet()), new ArrayList<>(copy.names.entrySet()));
        assertInstanceOf(LargeMap.class, copy.names);
        assertInstanceOf(LargeMap.class, copy.inner.get("large"), "what a command has put there");
    }

    /** Lists are mutable, so their encoding cannot be deferred. */
    static final class Changing {
        private final Map<Integer, List<String>> lists = new HashMap<>();
    }

    @Test
    void capturingAStateReturnsNullIfItsMutableValuesExceedTheBufferLimit() {
        Changing changing = new Changing();
        LiveState live = state(changing);
        String text = "x".repeat(1 << 10);
        for (int i = 0; i < Frozen.BYTES_MAX >> 10; i++) {
            changing.lists.put(i, new ArrayList<>(List.of(text)));
            if (i == MANY) {
                Frozen some = Objects.requireNonNull(Frozen.of(live::write));
                assertTrue(some.bytes() > (long) MANY << 10, "packed at once: " + some.bytes());
                assertArrayEquals(written(live), written(some));
            }
        }
        assertNull(Frozen.of(live::write));
    }

    /** The scope of an entry whose state may have no lone surrogate. */
    private static final class OldEntry extends ReplayScope {
        @Override
        public Instant time() {
            return Instant.EPOCH;
        }

        @Override
        protected RandomGenerator newSequence(int number) {
            return new SplittableRandom(number);
        }

        @Override
        protected boolean isSharedWithOlder() {
            return false;
        }

        @Override
        protected boolean hasOldLimits() {
            return true;
        }
    }

    @Test
    void anEncodingFailureWhileWritingACapturedSnapshotNamesTheField() {
        Shop shop = new Shop();
        LiveState live = state(shop);
        shop.change(1);
        shop.names.put(5L, "\ud800");
        Frozen frozen = Objects.requireNonNull(Frozen.of(live::write));
        ReplayScope outer = ReplayScope.swap(new OldEntry());
        NotEncodableException late;
        try {
            late = assertThrows(NotEncodableException.class, () -> frozen.write(OutputStream.nullOutputStream()));
        } finally {
            ReplayScope.swap(outer);
        }
        assertEquals("Shop.names", late.path());
        assertTrue(String.valueOf(late.getMessage()).contains("lone surrogate"), late::toString);
    }

    @Test
    void deferredSnapshotEncodingTakesRecordsBeyondTheNestingLimit() {
        Shop shop = new Shop();
        LiveState live = state(shop);
        shop.change(1);
        Chain chain = null;
        for (int i = 0; i < Packer.STATE_DEPTH_MAX; i++) {
            chain = new Chain(i, chain);
        }
        shop.items.put("deep", new Item("deep", 1, chain));
        Frozen frozen = Objects.requireNonNull(Frozen.of(live::write));
        assertArrayEquals(written(live), written(frozen));
    }
}
