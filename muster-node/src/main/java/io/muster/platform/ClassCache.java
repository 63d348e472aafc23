package io.muster.platform;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A value for each class, computed once, that may refer to Muster's classes. This class is thread-safe.
 *
 * <p>A {@link ClassValue} stores its value in the class. In a class of the JDK or of an application server, such a
 * value would keep Muster's class loader after an undeployment. This cache therefore keeps those values itself.
 *
 * @param <T> the type of the values
 */
public final class ClassCache<T> {
    private final Function<Class<?>, T> compute;
    private final Map<Class<?>, T> ofOuterClasses = new ConcurrentHashMap<>();

    private final ClassValue<Optional<T>> ofInnerClasses = new ClassValue<>() {
        @Override
        protected Optional<T> computeValue(Class<?> type) {
            return retainsMuster(type) ? Optional.of(compute.apply(type)) : Optional.empty();
        }
    };

    /** Creates a cache. Racing threads may each call {@code compute}, and then all get one of the results. */
    public ClassCache(Function<Class<?>, T> compute) {
        this.compute = compute;
    }

    private static boolean retainsMuster(Class<?> type) {
        ClassLoader own = ClassCache.class.getClassLoader();
        return Stream.iterate(type.getClassLoader(), Objects::nonNull, ClassLoader::getParent)
                .anyMatch(loader -> loader.equals(own));
    }

    /** Returns the value of a class. */
    public T get(Class<?> type) {
        Optional<T> inner = ofInnerClasses.get(type);
        if (inner.isPresent()) {
            return inner.get();
        }
        T known = ofOuterClasses.get(type);
        if (known != null) {
            return known;
        }
        T computed = compute.apply(type);
        return Objects.requireNonNullElse(ofOuterClasses.putIfAbsent(type, computed), computed);
    }
}
