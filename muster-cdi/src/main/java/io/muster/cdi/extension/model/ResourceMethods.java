package io.muster.cdi.extension.model;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Flow;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognizes the methods that answer HTTP requests. Jakarta REST is optional, so its types are matched by name. */
public final class ResourceMethods {
    private static final ClassValue<Set<String>> OF_CLASS = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return new Overrides(type)
                    .declared().stream()
                            .filter(ResourceMethods::hasVerb)
                            .map(method -> signature(type, method))
                            .collect(Collectors.toUnmodifiableSet());
        }
    };

    private ResourceMethods() {}

    /** Returns whether a method, or one that it overrides in a class, has an annotation such as {@code @POST}. */
    public static boolean contains(Class<?> type, Method method) {
        return hasVerb(method) || OF_CLASS.get(type).contains(signature(type, method));
    }

    /** Returns whether a method answers after its return, other than through a stage or a {@code Uni}. */
    public static boolean answersLater(Method method) {
        return Flow.Publisher.class.isAssignableFrom(method.getReturnType())
                || Stream.concat(Stream.of(method.getReturnType()), Stream.of(method.getParameterTypes()))
                        .map(Class::getName)
                        .anyMatch(List.of(
                                "jakarta.ws.rs.container.AsyncResponse",
                                "jakarta.ws.rs.sse.SseEventSink",
                                "jakarta.ws.rs.core.StreamingOutput")::contains);
    }

    private static String signature(Class<?> type, Method method) {
        return method.getName() + Overrides.parameters(type, method);
    }

    private static boolean hasVerb(Method method) {
        return Stream.of(method.getAnnotations())
                .flatMap(each -> Stream.of(each.annotationType().getAnnotations()))
                .anyMatch(mark -> mark.annotationType().getName().equals("jakarta.ws.rs.HttpMethod"));
    }
}
