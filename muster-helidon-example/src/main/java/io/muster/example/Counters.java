package io.muster.example;

import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.util.HashMap;
import java.util.Map;

/** Replicated counters that start at zero. */
@Replicated
public class Counters {
    private final Map<String, Long> values = new HashMap<>();

    /** Adds to a counter and returns its new value. On overflow, throws and changes nothing. */
    @Write
    public long add(String name, long delta) {
        long value = Math.addExact(values.getOrDefault(name, 0L), delta);
        values.put(name, value);
        return value;
    }

    /** Returns the value of a counter. By default the read sees every acknowledged write. */
    @Read
    public long value(String name) {
        return values.getOrDefault(name, 0L);
    }
}
