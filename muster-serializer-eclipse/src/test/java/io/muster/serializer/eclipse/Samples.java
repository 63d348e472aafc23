package io.muster.serializer.eclipse;

import io.muster.ObjectGraph;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** A graph with each kind of object. */
final class Samples {
    @ObjectGraph(allow = {Station.class, Mixed.class, Key.class, Color.class, ByLength.class})
    Map<String, Object> field;

    enum Color {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "with a body";
            }
        },
        BLUE
    }

    static final class Station {
        final String name;
        final Set<Track> tracks = new HashSet<>();
        Line line;

        Station(String name) {
            this.name = name;
        }
    }

    record Track(Station from, Station to, int minutes) {}

    record Line(List<Station> stops) {
        Line {
            if (stops.isEmpty()) {
                throw new IllegalArgumentException("no stops");
            }
            stops = List.copyOf(stops);
        }
    }

    record Mixed(byte a, String b, long c, boolean d, char e, Object f, short g, double h, int i, float j) {}

    record Key(Set<String> names) {}

    static final class ByLength implements Comparator<String> {
        @Override
        public int compare(String a, String b) {
            return a.length() - b.length();
        }
    }

    @SuppressWarnings("JdkObsolete") // Libraries hold linked lists.
    static Map<String, Object> values() {
        Map<String, Object> all = new HashMap<>();
        all.put("record", new Mixed((byte) 1, "b", 1L << 40, true, 'é', null, (short) -7, 0.5, 1 << 20, 1.5f));
        all.put("enumMap", new EnumMap<>(Map.of(Color.GREEN, "g", Color.BLUE, "b")));
        all.put("emptyEnumMap", new EnumMap<>(DayOfWeek.class));
        all.put("enumSet", EnumSet.of(Color.RED, Color.GREEN));
        all.put("emptyEnumSet", EnumSet.noneOf(Color.class));
        all.put("keys", new HashSet<>(Set.of(new Key(Set.of("a")), new Key(new HashSet<>(Set.of("b", "c"))))));
        all.put(
                "immutable",
                List.of(
                        List.of(),
                        List.of(1),
                        Set.of(1, 2, 3),
                        Map.of("k", 1),
                        Map.of(1, 2, 3, 4),
                        Stream.of(1, null).toList(),
                        Collections.emptyList()));
        all.put(
                "time",
                List.of(
                        Instant.ofEpochSecond(5, 6),
                        LocalDate.of(2024, 2, 29),
                        Duration.ofMillis(1500),
                        ZonedDateTime.of(2024, 10, 27, 2, 30, 0, 0, ZoneId.of("Europe/Berlin")),
                        DayOfWeek.MONDAY));
        all.put("values", List.of(new UUID(1, 2), new BigDecimal("1.50"), Optional.of("x"), Optional.empty(), 1000L));
        Set<String> shared = new HashSet<>(Set.of("s"));
        all.put(
                "shared",
                List.of(
                        List.of(new HashSet<>(Set.of(new Key(shared), new Key(Set.of())))),
                        shared,
                        new HashSet<>(Set.of(new Key(shared)))));
        all.put("linked", new LinkedList<>(List.of("a", "b")));
        TreeMap<String, Integer> byLength = new TreeMap<>(new ByLength());
        byLength.putAll(Map.of("ccc", 3, "z", 1));
        all.put("sorted", byLength);
        TreeSet<Integer> descending = new TreeSet<>(Comparator.reverseOrder());
        descending.addAll(List.of(1, 2));
        all.put("descending", descending);
        return all;
    }

    static Map<String, Object> all() {
        Map<String, Object> all = values();
        Station a = new Station("a");
        Station b = new Station("b");
        a.tracks.add(new Track(a, b, 3));
        b.tracks.add(new Track(b, a, 4));
        a.line = new Line(new ArrayList<>(List.of(a, b)));
        b.line = a.line;
        all.put("station", a);
        all.put("arrays", new Object[] {new int[] {1, 2}, new Station[] {b}, new ArrayDeque<>(List.of(a))});
        Map<String, Integer> recent = new LinkedHashMap<>(16, 0.75f, true);
        List.of("x", "y").forEach(key -> recent.put(key, 0));
        all.put("recent", recent);
        PriorityQueue<String> queue = new PriorityQueue<>(new ByLength());
        queue.addAll(List.of("aaa", "z", "bb"));
        all.put("queue", queue);
        return all;
    }
}
