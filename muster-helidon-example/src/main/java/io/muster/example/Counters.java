package io.muster.example;

import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.HashMap;
import java.util.Map;

/** Counters that start at zero. The annotation on {@link #add} makes this ordinary service a replicated bean. */
@ApplicationScoped
public class Counters {
    private final Map<String, Long> values = new HashMap<>();

    /** Adds to a counter and returns its new value. On overflow, throws and changes nothing. */
    @Replicated
    public long add(String name, long delta) {
        long value = Math.addExact(values.getOrDefault(name, 0L), delta);
        values.put(name, value);
        return value;
    }

    /** Returns the value of a counter. By default the read sees every acknowledged write. */
    public long value(String name) {
        return values.getOrDefault(name, 0L);
    }
}
