package io.muster.release;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of loading another release's state with this node's code.
 *
 * @param index the index of the state
 * @param failure why it could not be loaded or migrated, or null
 * @param losses the stored values that the code has no place for
 * @param nanos how long it took
 */
public record Trial(long index, @Nullable String failure, List<String> losses, long nanos) {

    /** How a problem begins if an operator can accept it. */
    public static final String LOSS = "it would lose ";

    /** Leaves room for the remedy in a log entry. */
    private static final int NAMES_CHARS_MAX = 180;

    /** Returns why the release must not take the state, with the remedy, or null if it may. */
    public @Nullable String problem(boolean lossAccepted) {
        if (failure != null || losses.isEmpty() || lossAccepted) {
            return failure;
        }
        String names = String.join(", ", losses);
        return LOSS + (names.length() <= NAMES_CHARS_MAX ? names : names.substring(0, NAMES_CHARS_MAX) + "..")
                + ". Keep it in the code, name it in @Formerly or @Dropped, or run 'muster release accept-loss'";
    }
}
