package io.muster.service.management.internal;

import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An operation with the code that a node runs for it.
 *
 * @param result the type of the response, or of its elements if {@code many}
 * @param action returns a value for JSON, or an {@link ApiResponse}
 */
record Route(Declaration declared, Class<?> result, boolean many, Function<Arguments, Object> action) {
    static Route of(Operation operation, Class<?> result, Function<Arguments, Object> action) {
        return new Route(operation.declaration(), result, false, action);
    }

    static <T> Route list(Operation operation, Class<T> element, Function<Arguments, List<T>> action) {
        return new Route(operation.declaration(), element, true, action::apply);
    }

    static Route change(Operation operation, Consumer<Arguments> action) {
        return of(operation, Map.class, arguments -> {
            action.accept(arguments);
            return Map.of("done", true);
        });
    }

    /** Returns a change that may find nothing to do. The action returns whether there was something. */
    static Route changeIfNeeded(Operation operation, Predicate<Arguments> action) {
        return of(
                operation,
                Map.class,
                arguments -> new TreeMap<>(Map.of("done", true, "changed", action.test(arguments))));
    }
}
