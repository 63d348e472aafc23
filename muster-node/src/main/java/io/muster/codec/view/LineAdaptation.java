package io.muster.codec.view;

import io.muster.codec.shape.StoredNames;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lets the current thread convert the lines of an import as a deployment reads stored data: it follows {@code
 * Formerly} and {@code Dropped}, and gives a missing member its initial value. It records what it has changed.
 *
 * <p>Other JSON input stays strict, because the log holds some of it, and a person has typed the rest.
 */
public final class LineAdaptation {
    private static final ScopedValue<Set<String>> CHANGES = ScopedValue.newInstance();
    private static final int CHANGES_MAX = 100;

    private LineAdaptation() {}

    /** Runs a conversion that adapts, and returns a sentence for each member that it has filled or left out. */
    public static List<String> run(Runnable conversion) {
        Set<String> changes = new TreeSet<>();
        ScopedValue.where(CHANGES, changes).run(conversion);
        return List.copyOf(changes);
    }

    static boolean isOpen() {
        return CHANGES.isBound();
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
        if (isOpen() && CHANGES.get().size() < CHANGES_MAX) {
            CHANGES.get().add(change);
        }
    }
}
