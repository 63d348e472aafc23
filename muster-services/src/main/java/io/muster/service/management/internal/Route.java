package io.muster.service.management.internal;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An operation of the API, from which its OpenAPI description is also made.
 *
 * @param parameters their names; a required one ends with {@code !}
 * @param result the type of the response, or of its elements if {@code many}
 * @param action returns a value for JSON, or an {@link ApiResponse}
 */
record Route(
        String method,
        String path,
        String summary,
        List<String> parameters,
        Class<?> result,
        boolean many,
        Function<Arguments, Object> action) {
    static Route get(
            String path, String parameters, String summary, Class<?> result, Function<Arguments, Object> action) {
        return new Route("GET", path, summary, names(parameters), result, false, action);
    }

    static <T> Route list(
            String path, String parameters, String summary, Class<T> element, Function<Arguments, List<T>> action) {
        return new Route("GET", path, summary, names(parameters), element, true, action::apply);
    }

    static Route post(
            String path, String parameters, String summary, Class<?> result, Function<Arguments, Object> action) {
        return new Route("POST", path, summary, names(parameters), result, false, action);
    }

    static Route change(String path, String parameters, String summary, Consumer<Arguments> action) {
        return new Route("POST", path, summary, names(parameters), Map.class, false, arguments -> {
            action.accept(arguments);
            return Map.of("done", true);
        });
    }

    boolean takes(String name) {
        return parameters.contains(name) || parameters.contains(name + "!");
    }

    static List<String> names(String parameters) {
        return List.of((parameters + " timeout").strip().split(" ", -1));
    }
}
