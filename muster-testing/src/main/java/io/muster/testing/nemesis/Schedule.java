package io.muster.testing.nemesis;

import io.muster.testing.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The numbered faults of one run: which are enabled and which have occurred. An omitted fault still consumes its number
 * and its random draws, so the other faults stay the same.
 */
public final class Schedule {
    private static final int SHOWN = 40;

    private final @Nullable Set<Integer> kept;
    private final List<Fault> fired = new ArrayList<>();
    private int numbers;

    private Schedule(@Nullable Set<Integer> kept) {
        this.kept = kept;
    }

    /** Returns a schedule that enables all faults. */
    public static Schedule whole() {
        return new Schedule(null);
    }

    /** Returns a schedule that enables only the faults with the given numbers. */
    public static Schedule only(Collection<Integer> numbers) {
        return new Schedule(new TreeSet<>(numbers));
    }

    /**
     * Returns a new number for a planned fault, counting from 1. A rerun uses these numbers to select which faults to
     * inject.
     */
    public int next() {
        return ++numbers;
    }

    /**
     * Injects the planned fault with the given number by running {@code harm}, records it and returns true. Returns
     * false without running it if this schedule omits the fault, as a rerun does to find the faults that cause a
     * failure.
     */
    public boolean fire(SimWorld world, int number, String kind, Runnable harm) {
        if (kept != null && !kept.contains(number)) {
            return false;
        }
        long now = world.scheduler().now();
        Map<String, List<Object>> done = new TreeMap<>();
        world.note("fault " + number + ": " + kind);
        world.trace().listen((who, what) -> {
            List<Object> words = done.computeIfAbsent(who, _ -> new ArrayList<>());
            if (!what.equals("")) {
                words.add(what);
            }
        });
        try {
            harm.run();
        } finally {
            world.trace().listen(null);
            // Record the fault even if it violated an invariant immediately.
            fired.add(new Fault(number, now, kind, text(done)));
        }
        return true;
    }

    /**
     * Returns whether the planned fault with the given number is enabled, and if so records it as injected. The caller
     * must then inject it. A rerun disables some faults to find those that cause a failure.
     */
    public boolean admits(SimWorld world, int number, String what) {
        return fire(world, number, what, () -> {});
    }

    private static String text(Map<String, List<Object>> done) {
        List<String> parts = new ArrayList<>();
        done.forEach((who, what) -> parts.add(
                what.isEmpty()
                        ? who
                        : who + ": "
                                + String.join(
                                        ", ",
                                        what.stream().map(Object::toString).toList())));
        return String.join("; ", parts);
    }

    /** Returns the injected faults in chronological order. */
    public List<Fault> fired() {
        return List.copyOf(fired);
    }

    /** Returns the number of injected faults, followed by the most recent ones, one per line. */
    @Override
    public String toString() {
        int hidden = Math.max(0, fired.size() - SHOWN);
        StringBuilder text = new StringBuilder("faults: " + fired.size() + (hidden == 0 ? "" : ", most recent"));
        fired.stream().skip(hidden).forEach(fault -> text.append('\n').append(fault));
        return text.toString();
    }
}
