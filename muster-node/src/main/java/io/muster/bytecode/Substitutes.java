package io.muster.bytecode;

import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/** Finds the subtypes of a type in a jar or directory. For an annotation, it finds its interceptors and decorators. */
final class Substitutes {
    private static final Set<String> WRAPPER_ANNOTATIONS =
            Set.of("jakarta.interceptor.Interceptor", "jakarta.decorator.Decorator");

    /**
     * Caches the names of the substitutes by class loader and location, because loading all classes is slow and an
     * application's tests start many nodes. Names do not keep the loader alive.
     */
    private static final Map<ClassLoader, Map<Scope, Map<String, List<String>>>> KNOWN = new WeakHashMap<>();

    private record Scope(Listing listing, String prefix) {}

    private Substitutes() {}

    /** Returns the names of the substitutes that begin with a prefix. The loader of {@code user} loads the classes. */
    static List<String> of(Class<?> type, Listing listing, String prefix, Class<?> user) {
        synchronized (KNOWN) {
            return KNOWN.computeIfAbsent(user.getClassLoader(), _ -> new HashMap<>())
                    .computeIfAbsent(new Scope(listing, prefix), scope -> index(scope, user))
                    .getOrDefault(type.getName(), List.of());
        }
    }

    private static Map<String, List<String>> index(Scope scope, Class<?> user) {
        Map<String, List<String>> index = new HashMap<>();
        scope.listing
                .classNames()
                .filter(name -> name.startsWith(scope.prefix))
                .flatMap(name -> Classes.load(name, user).stream())
                .forEach(type -> replacedBy(type)
                        .forEach(key -> index.computeIfAbsent(key.getName(), _ -> new ArrayList<>())
                                .add(type.getName())));
        return index;
    }

    private static List<Class<?>> replacedBy(Class<?> type) {
        List<Class<?>> keys = new ArrayList<>(Declarations.hierarchy(type));
        List<Class<?>> annotations = Stream.of(type.getDeclaredAnnotations())
                .<Class<?>>map(Annotation::annotationType)
                .toList();
        if (annotations.stream().map(Class::getName).anyMatch(WRAPPER_ANNOTATIONS::contains)) {
            keys.addAll(annotations);
        }
        keys.removeIf(key -> key == type || Classes.isOfJdk(key));
        return keys;
    }
}
