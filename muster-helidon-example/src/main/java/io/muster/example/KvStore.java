package io.muster.example;

import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A replicated key-value store with versions: an ordinary bean whose map is the same on every member. */
@Replicated
public class KvStore {
    /** A value and its change count. A deleted key keeps a null value, so that its version never decreases. */
    public record Versioned(@Nullable String value, long version) {}

    /** Whether {@link #compareAndSet} made the update, and the value after the call. */
    public record Swap(boolean swapped, @Nullable String value) {}

    private final Map<String, Versioned> values = new TreeMap<>();

    /** Sets a value and returns its version. */
    @Write
    public long put(String key, String value) {
        return change(key, value);
    }

    /** Removes a key and returns its new version, or empty if the key was absent. */
    @Write
    public Optional<Long> delete(String key) {
        return valueOf(key) == null ? Optional.empty() : Optional.of(change(key, null));
    }

    /** Sets a value if the current value is the expected one. Null expects an absent key. */
    @Write
    public Swap compareAndSet(String key, @Nullable String expect, String update) {
        boolean swapped = Objects.equals(valueOf(key), expect);
        if (swapped) {
            change(key, update);
        }
        return new Swap(swapped, valueOf(key));
    }

    /** Appends an element to a comma-separated list and returns the new version. */
    @Write
    public long append(String key, String element) {
        String value = valueOf(key);
        return change(key, value == null ? element : value + "," + element);
    }

    /** Returns the value of a key. The read is linearizable unless the caller selects a weaker consistency level. */
    @Read
    public Optional<Versioned> get(String key) {
        return Optional.ofNullable(values.get(key)).filter(found -> found.value() != null);
    }

    private @Nullable String valueOf(String key) {
        return get(key).map(Versioned::value).orElse(null);
    }

    private long change(String key, @Nullable String value) {
        var after = values.merge(key, new Versioned(value, 1), (old, _) -> new Versioned(value, old.version() + 1));
        return after.version();
    }
}
