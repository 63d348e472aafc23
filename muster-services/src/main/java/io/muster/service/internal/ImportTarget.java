package io.muster.service.internal;

import io.muster.WriteOptions;
import io.muster.codec.view.ExportLine;
import io.muster.codec.view.LineOutcome;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A field of a bean, a collection or an entity type, into which one request imports lines.
 *
 * @param <E> a converted line
 */
public interface ImportTarget<E> {
    /** Supplies the options of the commands of a request. */
    interface Commands {
        /** Returns the options of the next command. A repeated request that decides alike gets the same key. */
        WriteOptions next(List<LineOutcome> decided);
    }

    /** Checks and converts a line, or throws {@link IllegalArgumentException}. */
    E convert(ExportLine line);

    /** Returns whether several entries may have the same key. */
    default boolean repeatsKeys() {
        return false;
    }

    /** Returns the bytes that an entry adds to a command. */
    int size(E entry);

    /**
     * Merges entries that fit into one command, and returns the outcome of each.
     *
     * @param commands null for a dry run
     */
    List<LineOutcome> merge(List<E> entries, boolean overwrite, @Nullable Commands commands);

    /** Returns the entries whose outcomes are written. */
    static <E> List<E> written(List<E> entries, List<LineOutcome> outcomes) {
        return IntStream.range(0, entries.size())
                .filter(i -> outcomes.get(i).writes())
                .mapToObj(entries::get)
                .toList();
    }
}
