package io.muster.config;

import io.muster.codes.ServiceCodes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The limits of one node on counts of names, holders and entries. The list of problems names each one before it
 * refuses. This class is thread-safe.
 */
public final class CountLimits {
    private static final int LISTED_PERCENT = 80;

    private final Map<Limit, Supplier<Map<String, Integer>>> watched =
            new ConcurrentSkipListMap<>(Comparator.comparing(Limit::name));

    /**
     * A limit on a count.
     *
     * @param name what is counted, in the plural
     * @param replicated whether the count is part of a replicated state, and so is the same on all nodes
     */
    public record Limit(String name, int max, boolean replicated, String remedy) {
        /** Returns whether a count is high enough to be listed. */
        public boolean isNear(int count) {
            return count > 0 && 100L * count >= (long) LISTED_PERCENT * max;
        }

        /** Returns the message for a count that {@linkplain #isNear is near} this limit. */
        public String message() {
            return ServiceCodes.COUNT_NEAR_LIMIT + " " + LISTED_PERCENT + " % or more of the " + max + " " + name
                    + " are in use: " + remedy;
        }
    }

    /** Sets the source of a count. It is called on any thread that may wait. */
    public void watch(Limit limit, IntSupplier count) {
        watchEach(limit, () -> Map.of("", count.getAsInt()));
    }

    /** Like {@link #watch}, for a limit that applies to each of several names. Low counts may be left out. */
    public void watchEach(Limit limit, Supplier<Map<String, Integer>> countsByName) {
        watched.put(limit, countsByName);
    }

    /** Returns the watched limits. */
    public List<Limit> all() {
        return List.copyOf(watched.keySet());
    }

    /** Returns the highest count of a limit and the name that has it, or empty if it is not near the limit. */
    public Optional<String> nearUse(Limit limit) {
        return watched.getOrDefault(limit, Map::of).get().entrySet().stream()
                .filter(each -> limit.isNear(each.getValue()))
                .max(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry::getKey))
                .map(each -> each.getValue() + " in use" + (each.getKey().isEmpty() ? "" : " by " + each.getKey()));
    }
}
