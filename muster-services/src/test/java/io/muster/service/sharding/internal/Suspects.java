package io.muster.service.sharding.internal;

import io.muster.service.Services;
import java.lang.reflect.Field;

/** Reads the {@link AttemptGate} of a node, which no API shows. */
public final class Suspects {
    private Suspects() {}

    /** Returns whether the node runs work that is suspected of crashing the JVM, so that other suspects must wait. */
    public static boolean runOn(Services services) {
        Object value = services;
        for (String name : new String[] {"shards", "started", "gate", "suspects"}) {
            try {
                Field field = value.getClass().getDeclaredField(name);
                field.setAccessible(true);
                value = field.get(value);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
        return (int) value > 0;
    }
}
