package io.muster.codec.type;

import java.util.HashMap;
import java.util.Map;

/** The heap that the kept fields of a state would take. A trial counts it, and then only reads it. */
public final class KeptCost {
    /** The weak reference to an object, and its entry in the table. */
    private static final int OWNER_BYTES = 72;

    /** A member, the array of its value and its part of a list, unless objects share them. */
    private static final int MEMBER_BYTES = 56;

    /** For each class and member, the number of objects by the key of an empty value, or by 0 for any other value. */
    private final Map<Class<?>, Map<String, Map<Long, Long>>> counts = new HashMap<>();

    private long unshared;

    void addEmpty(Class<?> type, String member, long key) {
        counts.computeIfAbsent(type, _ -> new HashMap<>())
                .computeIfAbsent(member, _ -> new HashMap<>())
                .merge(key, 1L, Long::sum);
    }

    void add(Class<?> type, String member, int valueBytes) {
        addEmpty(type, member, 0);
        unshared += MEMBER_BYTES + valueBytes;
    }

    /** Returns the bytes under the mark of a switch. The members of an object share its entry. */
    public long bytes(FieldKeeping keeping) {
        long owners = 0;
        for (Map<String, Map<Long, Long>> members : counts.values()) {
            owners += members.values().stream()
                    .mapToLong(values -> values.entrySet().stream()
                            .filter(each -> !keeping.omitted().contains(each.getKey()))
                            .mapToLong(Map.Entry::getValue)
                            .sum())
                    .max()
                    .orElse(0);
        }
        return keeping.keeps() ? owners * OWNER_BYTES + unshared : 0;
    }
}
