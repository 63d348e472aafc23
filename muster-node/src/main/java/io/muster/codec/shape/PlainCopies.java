package io.muster.codec.shape;

import io.muster.codec.type.Containers;
import io.muster.codec.type.Pairs;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Copies a container of {@linkplain Shape#isPlain plain} values without encoding them. */
public final class PlainCopies {
    private PlainCopies() {}

    /**
     * Captures the references in a container. The supplier puts them into the container that decoding would create.
     * Returns null if the value must be encoded.
     */
    @SuppressWarnings("unchecked") // the value has the type of the shape
    public static @Nullable Supplier<Object> begin(Shape<?> shape, Object value) {
        if (shape instanceof CollectionShape of
                && takesAll(of.kind(), value)
                && of.inner().isPlain()) {
            List<Object> held = Arrays.asList(((Collection<?>) value).toArray());
            return () -> {
                Collection<Object> copy = of.kind().make().apply(null);
                // One by one, so that a hash table grows and iterates as a decoded one does.
                held.forEach(copy::add);
                return copy;
            };
        }
        if (shape instanceof MapShape of
                && takesAll(of.kind(), value)
                && of.key().isPlain()
                && of.inner().isPlain()) {
            Map<Object, Object> held = Pairs.of((Map<Object, Object>) value);
            return () -> {
                Map<Object, Object> copy = of.kind().make().apply(null);
                held.forEach(copy::put);
                return copy;
            };
        }
        return null;
    }

    /** The encoder has the rules for sort orders and for nulls. */
    private static boolean takesAll(Containers.Kind<?> kind, Object value) {
        return kind.nullKeys() && kind.nullValues() && !SortOrders.isSorted(value);
    }
}
