package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Samples.Color;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that a restore keeps the class and order of collections that writes created. */
class CollectionFormsTest {
    record Book(Map<Long, String> bids, Map<Long, String> asks) {}

    /** A class whose constructor creates a map with a custom comparator. */
    static final class Ranking {
        private final SortedMap<String, Integer> ranks = new TreeMap<>(Comparator.comparingInt(String::length));
        private Map<String, Integer> plain = new TreeMap<>();
    }

    static final class State {
        private final Map<String, Map<String, Integer>> maps = new LinkedHashMap<>();
        private final Map<String, Set<String>> sets = new LinkedHashMap<>();
        private final Map<String, Queue<Integer>> queues = new LinkedHashMap<>();
        private final List<Collection<Integer>> collections = new ArrayList<>();
        private final Map<Integer, Map<Color, Integer>> colors = new HashMap<>();
        private final List<Set<Color>> palettes = new ArrayList<>();
        private final List<Book> books = new ArrayList<>();
        private final List<Ranking> rankings = new ArrayList<>();

        @Nullable
        private Map<String, Integer> later;
    }

    private static final ObjectState STATE = ObjectState.find(new Codecs(List.of()), State.class, field -> true, "");

    private static byte[] bytes(LiveState live) {
        Packer out = new Packer();
        live.write(out);
        return out.toByteArray();
    }

    /** Saves and restores a state, and checks that the copy encodes to the same bytes. */
    private static State copy(LiveState live) {
        State copy = new State();
        LiveState other = STATE.of(copy);
        Unpacker in = new Unpacker(bytes(live));
        other.read(in);
        in.finish();
        assertArrayEquals(bytes(live), bytes(other));
        return copy;
    }

    @Test
    void collectionsInTheStateKeepTheirClassAndOrderAfterASnapshotRestore() {
        State state = new State();
        LiveState live = STATE.of(state);
        List<Map<String, Integer>> maps = List.of(
                new TreeMap<>(),
                new HashMap<>(),
                new LinkedHashMap<>(),
                new ConcurrentHashMap<>(),
                new TreeMap<>(Comparator.reverseOrder()),
                new TreeMap<>(String.CASE_INSENSITIVE_ORDER),
                new TreeMap<>(Comparator.naturalOrder()));
        maps.forEach(map -> state.maps.put("m" + state.maps.size(), map));
        state.sets.put("sorted", new TreeSet<>());
        state.sets.put("linked", new LinkedHashSet<>());
        state.queues.put("first come", new java.util.ArrayDeque<>());
        state.queues.put("urgent", new PriorityQueue<>(Collections.reverseOrder()));
        state.collections.add(new TreeSet<>());
        state.colors.put(1, new EnumMap<>(Color.class));
        state.palettes.add(EnumSet.noneOf(Color.class));
        state.books.add(new Book(new TreeMap<>(Comparator.reverseOrder()), new TreeMap<>()));
        state.later = new TreeMap<>();
        State copy = copy(live);
        for (State each : List.of(state, copy)) {
            for (String key : List.of("b", "C", "a", "A")) {
                each.maps.values().forEach(map -> map.putIfAbsent(key, 1));
                each.sets.values().forEach(set -> set.add(key));
            }
            for (int i : new int[] {2, 3, 1, 3}) {
                each.queues.values().forEach(queue -> queue.add(i));
                each.collections.forEach(collection -> collection.add(i));
                each.books.forEach(book -> book.bids().put((long) i, "bid"));
                each.books.forEach(book -> book.asks().put((long) i, "ask"));
            }
            each.colors.values().forEach(map -> map.put(Color.GREEN, 1));
            each.colors.values().forEach(map -> map.put(Color.RED, 1));
            each.palettes.forEach(set -> set.addAll(List.of(Color.BLUE, Color.RED)));
        }
        assertEquals(state.maps.toString(), copy.maps.toString());
        assertEquals(state.sets.toString(), copy.sets.toString());
        assertEquals("[1, 2, 3]", copy.collections.get(0).toString());
        assertEquals("{1={RED=1, GREEN=1}}", copy.colors.toString());
        assertEquals("[[RED, BLUE]]", copy.palettes.toString());
        assertEquals("[Book[bids={3=bid, 2=bid, 1=bid}, asks={1=ask, 2=ask, 3=ask}]]", copy.books.toString());
        assertEquals(
                List.of(2, 3), copy.queues.values().stream().map(Queue::peek).toList());
        assertTrue(copy.later instanceof TreeMap);
    }

    @Test
    void aMapWithACustomComparatorCanBeSavedOnlyIfAConstructorRecreatesThatMap() {
        State state = new State();
        LiveState live = STATE.of(state);
        Ranking ranking = new Ranking();
        ranking.ranks.put("aa", 1);
        ranking.plain = new HashMap<>(Map.of("x", 1));
        state.rankings.add(ranking);
        Ranking copy = copy(live).rankings.get(0);
        assertTrue(copy.ranks.containsKey("bb"), "compared by length");
        assertEquals(HashMap.class, copy.plain.getClass());
        state.maps.put("own", new TreeMap<>(Comparator.comparingInt(String::length)));
        NotEncodableException e = assertThrows(NotEncodableException.class, () -> bytes(live));
        assertEquals("a TreeMap with a custom comparator, which cannot be restored", e.reason());
        assertEquals("State.maps", e.path());
    }

    static class Before {
        static class Held {
            Map<String, Integer> map = Map.of();
        }
    }

    static class Held {
        SortedMap<String, Integer> map = new TreeMap<>();
    }

    @Test
    void aMapSavedBeforeItsFieldChangedTypeIsRestoredAsTheNewType() {
        Before.Held old = new Before.Held();
        LiveState live = ObjectState.find(new Codecs(List.of()), Before.Held.class, f -> true, "")
                .of(old);
        old.map = new HashMap<>(Map.of("b", 2, "a", 1));
        Held now = new Held();
        ObjectState.find(new Codecs(List.of()), Held.class, f -> true, "")
                .of(now)
                .read(new Unpacker(bytes(live)));
        assertEquals("{a=1, b=2}", now.map.toString());
    }

    @Test
    void aTreeMapArgumentEncodesToTheSameBytesAsAnEqualHashMap() {
        TypeCodec<Map<String, Integer>> codec = new Samples.TypeOf<Map<String, Integer>>() {}.codec();
        byte[] sorted = codec.encode(new TreeMap<>(Map.of("a", 1)));
        assertArrayEquals(codec.encode(new HashMap<>(Map.of("a", 1))), sorted);
        Packer form = new Packer();
        form.tuple(2);
        form.string("TreeMap");
        form.map(0);
        assertThrows(MalformedValueException.class, () -> codec.decode(form.toByteArray()));
    }

    /** A restored replica would stop evicting entries, and diverge. */
    @Test
    void aMapSubclassThatEvictsEntriesCannotBeSavedInASnapshot() {
        State state = new State();
        LiveState live = STATE.of(state);
        Map<String, Integer> harmless = new HashMap<>() {
            private static final long serialVersionUID = 1L;

            {
                put("a", 1);
            }
        };
        state.maps.put("ann", harmless);
        assertEquals(Map.of("a", 1), copy(live).maps.get("ann"));
        state.collections.add(new AbstractList<>() {
            @Override
            public Integer get(int index) {
                return index;
            }

            @Override
            public int size() {
                return 2;
            }
        });
        assertEquals(List.of(0, 1), copy(live).collections.getFirst(), "a list like any other");
        state.maps.put("bob", new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Integer> eldest) {
                return size() > 20;
            }
        });
        NotEncodableException refused = assertThrows(NotEncodableException.class, () -> bytes(live));
        assertTrue(String.valueOf(refused.getMessage()).contains("overrides its superclass"), refused::toString);
    }
}
