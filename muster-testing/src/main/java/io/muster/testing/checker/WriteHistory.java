package io.muster.testing.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The writes that clients have requested and their effects on the state machines, shared by the client-side checkers.
 * Each write has a unique serial, so a value identifies its write. The log orders all writes, so the value of a key at
 * any index is known exactly.
 */
final class WriteHistory {
    /** A write that a client has started. */
    record Attempt(int client, int key) {}

    /**
     * What a client's write did when it was applied to the key-value state.
     *
     * @param index the log index of the write
     * @param client the issuing client, or -1 if there is none
     * @param key the key that was written
     * @param serial the unique number of the write
     * @param sets true if the write set the key, false if it removed the key
     * @param before the number of the write that previously set the key, or 0 if the key was absent
     */
    record Effect(long index, int client, int key, long serial, boolean sets, long before) {}

    private final Map<Long, Attempt> attempts = new HashMap<>();
    private final Map<Long, Effect> bySerial = new HashMap<>();
    private final Map<Long, Effect> byIndex = new HashMap<>();
    private final Map<Integer, List<Effect>> byKey = new HashMap<>();
    private long newest;

    void attempted(long serial, int client, int key) {
        attempts.put(serial, new Attempt(client, key));
    }

    @Nullable
    Attempt attempt(long serial) {
        return attempts.get(serial);
    }

    /** Records what a client's write did to the key-value state when the first node applied it. */
    void add(Effect effect) {
        bySerial.put(effect.serial, effect);
        byIndex.put(effect.index, effect);
        byKey.computeIfAbsent(effect.key, _ -> new ArrayList<>()).add(effect);
        newest = Math.max(newest, effect.index);
    }

    /**
     * Returns what was recorded when the client write with this serial number was applied, including its log index and
     * the value that it overwrote. Returns null if the write has not been applied.
     */
    @Nullable
    Effect of(long serial) {
        return bySerial.get(serial);
    }

    @Nullable
    Effect at(long index) {
        return byIndex.get(index);
    }

    /** Returns the index of the last write that took effect. */
    long newest() {
        return newest;
    }

    /**
     * Returns the value that a key has once the log is applied up to {@code index}, or 0 if the key is absent. The
     * value is the unique number of the write that set it.
     */
    long valueAt(int key, long index) {
        List<Effect> history = byKey.getOrDefault(key, List.of());
        for (int i = history.size() - 1; i >= 0; i--) {
            Effect effect = history.get(i);
            if (effect.index <= index) {
                return effect.sets ? effect.serial : 0;
            }
        }
        return 0;
    }

    /** Returns all keys that were ever written. */
    Iterable<Integer> keys() {
        return byKey.keySet();
    }
}
