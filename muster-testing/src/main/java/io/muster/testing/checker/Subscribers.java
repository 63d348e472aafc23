package io.muster.testing.checker;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;

/**
 * The checkers that subscribe to one {@link Checker} event, indexed by the event's kind. A checker is skipped if it
 * does not override the method or if its {@link Only} annotation excludes the kind.
 */
final class Subscribers {
    private final Checker[] all;
    private final String event;
    private final Class<?>[] parameters;
    // The event kinds seen so far. There are so few that a linear search is faster than a map.
    private Class<?>[] kinds = new Class<?>[0];
    private Checker[][] listeners = new Checker[0][];

    Subscribers(List<Checker> all, String event, Class<?>... parameters) {
        this.event = event;
        this.parameters = parameters;
        this.all = all.stream()
                .filter(checker -> method(checker).getDeclaringClass() != Checker.class)
                .toArray(Checker[]::new);
    }

    private Method method(Checker checker) {
        try {
            return checker.getClass().getMethod(event, parameters);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("Checker has no method " + event, e);
        }
    }

    /**
     * Returns all invariant checkers that override the {@code Checker} callback that this object represents. This
     * includes checkers whose {@code Only} annotation restricts the callback to certain argument types.
     */
    Checker[] all() {
        return all;
    }

    /**
     * Returns the invariant checkers that want to be notified about an object of the class {@code kind}. That class is
     * a type of replica input, message or storage write.
     */
    Checker[] of(Class<?> kind) {
        for (int i = 0; i < kinds.length; i++) {
            if (kinds[i] == kind) {
                return listeners[i];
            }
        }
        Checker[] found =
                Arrays.stream(all).filter(checker -> wants(checker, kind)).toArray(Checker[]::new);
        kinds = Arrays.copyOf(kinds, kinds.length + 1);
        listeners = Arrays.copyOf(listeners, kinds.length);
        kinds[kinds.length - 1] = kind;
        listeners[kinds.length - 1] = found;
        return found;
    }

    private boolean wants(Checker checker, Class<?> kind) {
        Only only = method(checker).getAnnotation(Only.class);
        return only == null || Arrays.stream(only.value()).anyMatch(each -> each.isAssignableFrom(kind));
    }
}
