package io.muster.release;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a group of this node may ask the operator to start the previous build again, as after a crash of all
 * nodes. That build may run any earlier version of Muster, and must be able to read all that is stored meanwhile:
 *
 * <ul>
 *   <li>A leader adds no command level and no mark that the data of its group lacks.
 *   <li>A group below its floor takes no command and no snapshot, because its data may be of any age.
 * </ul>
 *
 * <p>This class is thread-safe.
 */
public final class PreviousBuild {
    private final List<Map.Entry<String, BooleanSupplier>> groups = new CopyOnWriteArrayList<>();

    /** Adds a group with releases, before the node's threads start. */
    public void watch(String group, BooleanSupplier mayAsk) {
        groups.add(Map.entry(group, mayAsk));
    }

    /** Returns a group that may ask for the previous build, or null. */
    public @Nullable String askedBy() {
        for (Map.Entry<String, BooleanSupplier> group : groups) {
            if (group.getValue().getAsBoolean()) {
                return group.getKey();
            }
        }
        return null;
    }

    /** Returns whether some group may ask for the previous build. */
    public boolean mayReturn() {
        return askedBy() != null;
    }
}
