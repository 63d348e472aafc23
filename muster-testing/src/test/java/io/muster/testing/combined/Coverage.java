package io.muster.testing.combined;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Records which pairs of mechanisms have met in one run, and which situations the run has reached. */
final class Coverage {
    /** Two mechanisms meet if they are observed within this time of each other. */
    private static final long OVERLAP = 1_000;

    private final LongSupplier clock;
    private final Map<Mechanism, Long> lastSeen = new EnumMap<>(Mechanism.class);
    private final Map<Mechanism, Set<Mechanism>> met = new EnumMap<>(Mechanism.class);
    private final SortedMap<String, Integer> situations = new TreeMap<>();

    Coverage(LongSupplier clock) {
        this.clock = clock;
        for (Mechanism each : Mechanism.values()) {
            met.put(each, EnumSet.noneOf(Mechanism.class));
        }
    }

    void observe(Mechanism mechanism) {
        long now = clock.getAsLong();
        lastSeen.forEach((other, at) -> {
            if (now - at <= OVERLAP) {
                met.get(mechanism).add(other);
                met.get(other).add(mechanism);
            }
        });
        lastSeen.put(mechanism, now);
    }

    void count(String situation) {
        situations.merge(situation, 1, Integer::sum);
    }

    int counted(String situation) {
        return situations.getOrDefault(situation, 0);
    }

    /** The sums of many runs. */
    static final class Totals {
        private final SortedMap<String, Integer> pairs = new TreeMap<>();
        private final SortedMap<String, Integer> situations = new TreeMap<>();

        void add(Coverage run) {
            run.met.forEach((one, others) -> {
                for (Mechanism other : Mechanism.values()) {
                    if (one.compareTo(other) < 0) {
                        pairs.merge(one + "+" + other, others.contains(other) ? 1 : 0, Integer::sum);
                    }
                }
            });
            run.situations.forEach((name, count) -> situations.merge(name, count, Integer::sum));
        }

        /** Returns each pair with the number of seeds in which it has met, the rarest first. */
        List<Map.Entry<String, Integer>> pairs() {
            List<Map.Entry<String, Integer>> all = new ArrayList<>(pairs.entrySet());
            all.sort(Map.Entry.comparingByValue());
            return all;
        }

        List<String> pairsThatNeverMet() {
            return pairs.keySet().stream().filter(pair -> pairs.get(pair) == 0).toList();
        }

        SortedMap<String, Integer> situations() {
            return situations;
        }
    }
}
