package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SortOrdersTest {
    record Bids(NavigableSet<Integer> values) {}

    record Plain(Set<Integer> values) {}

    record Headers(Map<String, String> values) {}

    record Ranks(SortedMap<String, String> values) {}

    record Heap(PriorityQueue<Integer> values) {}

    record Line(Queue<Integer> values) {}

    static final class Ranking {
        private SortedMap<String, Integer> byLength = new TreeMap<>(Comparator.comparingInt(String::length));
    }

    static final class State {
        private SortedMap<String, String> view = new TreeMap<>();
    }

    private static <T> TypeCodec<T> codec(Class<T> type) {
        return new Codecs(List.of()).of(type, "value");
    }

    private static <C extends Collection<Integer>> C filled(C empty) {
        empty.addAll(List.of(10, 30, 20));
        return empty;
    }

    private static NavigableMap<String, String> letters(Comparator<String> order) {
        TreeMap<String, String> map = new TreeMap<>(order);
        map.putAll(Map.of("A", "1", "B", "2"));
        return map;
    }

    private static void assertRefused(Object value, String expected) {
        TypeCodec<Object> codec = new Codecs(List.of()).of(value.getClass(), "value");
        String message = assertThrows(NotEncodableException.class, () -> codec.encode(value))
                .getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Test
    void encodingFailsAndNamesTheComparatorIfDecodingCouldNotRestoreIt() {
        assertRefused(
                new Bids(filled(new TreeSet<>(Comparator.reverseOrder()))),
                "Bids.values: a TreeSet with the comparator Comparator.reverseOrder()");
        assertRefused(new Bids(filled(new TreeSet<Integer>()).descendingSet()), "reverseOrder");
        assertRefused(new Ranks(Collections.unmodifiableSortedMap(letters(Comparator.reverseOrder()))), "reverseOrder");
        assertRefused(new Headers(letters(String.CASE_INSENSITIVE_ORDER)), "String.CASE_INSENSITIVE_ORDER");
        assertRefused(new Heap(filled(new PriorityQueue<>((a, b) -> b - a))), "SortOrdersTest (a lambda)");
        assertRefused(new Line(filled(new PriorityQueue<>())), "Declare a PriorityQueue");
    }

    @Test
    void aReverseSortedSetIsRejectedByStrictEncodingAndAcceptedByLenientEncoding() {
        ArgumentsCodec codec = new Codecs(List.of()).arguments(new Type[] {Bids.class}, new String[] {"bids"}, "place");
        Object[] arguments = {new Bids(filled(new TreeSet<>(Comparator.reverseOrder())))};
        assertThrows(NotEncodableException.class, () -> codec.encode(arguments));
        assertEquals(arguments[0], codec.decode(codec.encodeInAnyOrder(arguments))[0]);
    }

    @Test
    void aTreeSetKeepsItsOrderIfItIsNaturallyOrderedOrDeclaredAsAPlainSet() {
        TypeCodec<Bids> bids = codec(Bids.class);
        Bids natural = new Bids(filled(new TreeSet<>(Comparator.naturalOrder())));
        assertEquals(10, bids.decode(bids.encode(natural)).values().first());
        TypeCodec<Plain> plain = codec(Plain.class);
        Plain reversed = new Plain(filled(new TreeSet<>(Comparator.reverseOrder())));
        assertEquals(
                List.of(30, 20, 10),
                List.copyOf(plain.decode(plain.encode(reversed)).values()));
    }

    @Test
    void encodingFailsIfASortedFieldWasGivenADifferentComparatorAfterConstruction() {
        TypeCodec<Ranking> codec = codec(Ranking.class);
        Ranking ranking = new Ranking();
        ranking.byLength.putAll(Map.of("aa", 1, "z", 2));
        assertEquals("z", codec.decode(codec.encode(ranking)).byLength.firstKey());
        ranking.byLength = new TreeMap<>();
        assertRefused(ranking, "Comparator.naturalOrder()");
    }

    @Test
    void copyingASortedMapKeepsItsReverseOrCaseInsensitiveComparator() {
        assertEquals(
                "B",
                codec(Ranks.class)
                        .copy(new Ranks(letters(null).descendingMap()))
                        .values()
                        .firstKey());
        assertEquals(
                "1",
                codec(Headers.class)
                        .copy(new Headers(letters(String.CASE_INSENSITIVE_ORDER)))
                        .values()
                        .get("a"));
        Ranks own = new Ranks(letters(Comparator.comparingInt(String::hashCode)));
        assertThrows(NotEncodableException.class, () -> codec(Ranks.class).copy(own));
    }

    @Test
    void strictDecodingRejectsASortedSetWhoseComparatorWasLost() {
        TreeSet<Integer> reversed = filled(new TreeSet<>(Comparator.reverseOrder()));
        TypeCodec<Bids> codec = codec(Bids.class);
        byte[] bytes = codec.encodeInAnyOrder(new Bids(reversed));
        assertArrayEquals(codec(Plain.class).encode(new Plain(reversed)), bytes);
        assertEquals(10, codec.decode(bytes).values().first());
        assertThrows(NotEncodableException.class, () -> codec.decodeInSameOrder(bytes, 0));
        TypeCodec<Heap> heaps = codec(Heap.class);
        byte[] natural = heaps.encodeInAnyOrder(new Heap(filled(new PriorityQueue<>())));
        assertEquals(10, heaps.decodeInSameOrder(natural, 0).values().peek());
    }

    @Test
    void aDescendingMapViewKeepsItsOrderWhenRestoredFromASnapshot() {
        ObjectState fields = ObjectState.find(new Codecs(List.of()), State.class, field -> true, "");
        State saved = new State();
        LiveState live = fields.of(saved);
        saved.view = letters(null).descendingMap();
        Packer out = new Packer();
        live.write(out);
        State restored = new State();
        fields.of(restored).read(new Unpacker(out.toByteArray()));
        assertEquals("B", restored.view.firstKey());
    }
}
