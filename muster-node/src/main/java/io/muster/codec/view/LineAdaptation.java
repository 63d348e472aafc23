package io.muster.codec.view;

import io.muster.codec.shape.StoredNames;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets the current thread convert the lines of an import as a deployment reads stored data: it follows {@code
 * Formerly} and {@code Dropped}, and gives a missing member its initial value. It records what it has changed.
 *
 * <p>Other JSON input stays strict, because the log holds some of it, and a person has typed the rest.
 */
public final class LineAdaptation implements AutoCloseable {
    private static final ThreadLocal<@Nullable LineAdaptation> CURRENT = new ThreadLocal<>();
    private static final int CHANGES_MAX = 100;

    private final Set<String> changes = new TreeSet<>();

    private LineAdaptation() {}

    /** Begins to adapt, until the result is closed. */
    public static LineAdaptation open() {
        LineAdaptation opened = new LineAdaptation();
        CURRENT.set(opened);
        return opened;
    }

    static boolean isOpen() {
        return CURRENT.get() != null;
    }

    /** Returns the names under which a line may give something. */
    static List<String> accepted(StoredNames names) {
        return isOpen() ? names.accepted() : List.of(names.current());
    }

    /** Records that a member, such as {@code Booking.cents}, has got its initial value. */
    static void onFilled(String member) {
        add(member + " is missing in the file, and gets its initial value");
    }

    /** Records that the values of a member are left out. */
    public static void onDropped(String member) {
        add(member + " is @Dropped, and is left out");
    }

    private static void add(String change) {
        LineAdaptation open = CURRENT.get();
        if (open != null && open.changes.size() < CHANGES_MAX) {
            open.changes.add(change);
        }
    }

    /** Returns a sentence for each member that was filled or left out. */
    public List<String> changes() {
        return List.copyOf(changes);
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
