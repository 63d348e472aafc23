package io.muster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the commands of one bulk write, in the order of their submission. Each command has either a value or
 * a failure; a failure does not undo the other commands.
 *
 * @param <T> the type of the values
 */
public final class BulkResult<T extends @Nullable Object> {
    private final long index;
    private final List<Part<T>> parts = new ArrayList<>();

    private record Part<T extends @Nullable Object>(Optional<Exception> failure, List<T> value) {}

    /**
     * Creates the result of a bulk write. Calls each function in {@code outcomes} once, and stores the value that it
     * returns or the exception that it throws.
     *
     * @param index the index of the log entry that holds the commands
     * @param outcomes for each command, a function that returns its value or throws its failure
     */
    public BulkResult(long index, List<? extends Callable<T>> outcomes) {
        this.index = index;
        for (Callable<T> outcome : outcomes) {
            try {
                parts.add(new Part<>(Optional.empty(), Collections.singletonList(outcome.call())));
            } catch (Exception e) {
                parts.add(new Part<>(Optional.of(e), List.of()));
            }
        }
    }

    /** {@return the log index of the entry that holds all commands} */
    public long index() {
        return index;
    }

    /** {@return the number of commands in the bulk write} */
    public int size() {
        return parts.size();
    }

    /**
     * Returns the value of a command, or rethrows its failure, even a checked exception.
     *
     * @param position the position of the command, from 0
     * @return the value; null for a command without one
     */
    public T get(int position) {
        Part<T> part = parts.get(position);
        if (part.failure.isPresent()) {
            throw BulkResult.<RuntimeException>unchecked(part.failure.get());
        }
        return part.value.getFirst();
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The caller knows what its commands throw.
    private static <E extends Exception> E unchecked(Exception failure) throws E {
        throw (E) failure;
    }

    /**
     * {@return the failure of a command, or empty if it succeeded}
     *
     * @param position the position of the command, from 0
     */
    public Optional<Exception> failure(int position) {
        return parts.get(position).failure;
    }

    /**
     * Returns the values of all commands, or rethrows the first failure like {@link #get}.
     *
     * @return an unmodifiable list, which may contain null
     */
    public List<T> values() {
        List<T> values = new ArrayList<>(size());
        for (int i = 0; i < size(); i++) {
            values.add(get(i));
        }
        return Collections.unmodifiableList(values);
    }

    @Override
    public String toString() {
        long failed = parts.stream().filter(part -> part.failure.isPresent()).count();
        return size() + " results of index " + index + ", " + failed + " failed";
    }
}
