package io.muster.cdi.extension.replica;

import io.muster.codec.Codecs;
import io.muster.codec.FailureCopy;
import io.muster.codec.TypeCodec;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies the exceptions that the results of writes contain only in part, for a caller on this node.
 *
 * <p>All replicas must encode the result of a write to the same bytes, so the encoding lacks what no codec supports,
 * and what an older member leaves out. Confined to the applier.
 */
final class ExceptionCopies {
    private final Codecs codecs = new Codecs();
    private final Map<Field, Optional<TypeCodec<Object>>> fields = new HashMap<>();

    /** Returns a copy of an exception, or null if reflection cannot make one. */
    @Nullable
    Throwable of(Throwable thrown) {
        try {
            return FailureCopy.of(thrown, this::detached);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError | StackOverflowError e) {
            return null;
        }
    }

    /**
     * Copies the value of an exception's field, because it may be part of the state. A value that no codec can copy is
     * shared, as it is in an exception from a read.
     */
    private @Nullable Object detached(Field field, @Nullable Object value) {
        Optional<TypeCodec<Object>> codec = fields.computeIfAbsent(
                field,
                key -> codecs.problems(key.getGenericType(), key.getName()).isEmpty()
                        ? Optional.of(codecs.of(key.getGenericType(), key.getName()))
                        : Optional.empty());
        return codec.isPresent() ? codec.get().copy(value) : value;
    }
}
