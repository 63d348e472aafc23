package io.muster.codec;

import io.muster.bytecode.Classes;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the exceptions of the JDK, whose fields reflection cannot reach. It searches the public constructors for a
 * call that reproduces the message and the values of the getters, such as {@code getErrorIndex}.
 */
public final class JdkFailures {
    private static final Set<Class<?>> PROPERTY_TYPES = Set.of(String.class, int.class, char.class, Class.class);
    private static final int PARAMETERS_MAX = 4;
    private static final Pattern WORD = Pattern.compile("[^\\s'=,]+");
    private static final int WORDS_MAX = 6;

    private final @Nullable String message;
    private final Map<String, String> properties;
    private final @Nullable Throwable cause;
    private final Class<?> owner;

    /**
     * Describes the exception to rebuild.
     *
     * @param properties the result of {@link #properties}, or empty if it is not known
     * @param owner a class of the application, whose loader finds a class that a property names
     */
    public JdkFailures(
            @Nullable String message, Map<String, String> properties, @Nullable Throwable cause, Class<?> owner) {
        this.message = message;
        this.properties = properties;
        this.cause = cause;
        this.owner = owner;
    }

    /** Returns the values of an exception's own getters as text, by the getter's name. */
    static Map<String, String> properties(Throwable thrown) {
        Map<String, String> values = new TreeMap<>();
        for (Method getter : thrown.getClass().getMethods()) {
            if (getter.getParameterCount() == 0
                    && !Modifier.isStatic(getter.getModifiers())
                    && PROPERTY_TYPES.contains(getter.getReturnType())
                    && !getter.getName().matches("getClass|hashCode|toString|get(Localized)?Message")) {
                try {
                    Object value = getter.invoke(thrown);
                    if (value != null) {
                        String text = value instanceof Class<?> type ? type.getName() : value.toString();
                        values.put(getter.getName(), FailureText.wellFormed(text));
                    }
                } catch (ReflectiveOperationException | RuntimeException e) {
                    // The class is internal to the JDK, so no caller can use the getter either.
                }
            }
        }
        return values;
    }

    /** Returns the closest instance of a class that can be made, or null if there is none. */
    public @Nullable Throwable create(Class<?> type) {
        Throwable made =
                search(type, each -> hasMessage(each) && properties(each).equals(properties) && takesCause(each));
        made = made != null ? made : FailureCopy.allocate(type, message);
        // The class composes its message from values that are not known, but may be words of that message.
        made = made != null ? made : new JdkFailures(message, words(), cause, owner).search(type, this::hasMessage);
        made = made != null ? made : search(type, each -> text(each).contains(String.valueOf(message)));
        return made != null ? made : search(type, each -> !text(each).isEmpty());
    }

    private Map<String, String> words() {
        Map<String, String> words = new TreeMap<>();
        WORD.matcher(String.valueOf(message))
                .results()
                .limit(WORDS_MAX)
                .forEach(word -> words.put(word.group(), word.group()));
        return words;
    }

    private boolean hasMessage(Throwable made) {
        return Objects.equals(FailureText.whole(made), message);
    }

    @SuppressWarnings("ReferenceEquality") // this very object
    private boolean takesCause(Throwable made) {
        // A constructor that has preset another cause makes initCause throw, which ends the attempt.
        return made.getCause() == cause || made.initCause(cause).getCause() == cause;
    }

    private static String text(Throwable made) {
        return Objects.requireNonNullElse(FailureText.whole(made), "");
    }

    private @Nullable Throwable search(Class<?> type, Predicate<Throwable> wanted) {
        return Stream.of(type.getConstructors())
                .filter(each -> each.getParameterCount() <= PARAMETERS_MAX)
                .sorted(Comparator.<Constructor<?>>comparingInt(Constructor::getParameterCount)
                        .thenComparing(Constructor::toString))
                .map(each -> search(each, new Object[each.getParameterCount()], 0, wanted))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Throwable search(
            Constructor<?> constructor, @Nullable Object[] arguments, int next, Predicate<Throwable> wanted) {
        if (next == arguments.length) {
            try {
                Throwable made = (Throwable) constructor.newInstance(arguments);
                return wanted.test(made) ? made : null;
            } catch (ReflectiveOperationException | RuntimeException rejected) {
                return null;
            }
        }
        for (Object candidate : candidates(constructor.getParameterTypes()[next])) {
            arguments[next] = candidate;
            Throwable made = search(constructor, arguments, next + 1, wanted);
            if (made != null) {
                return made;
            }
        }
        return null;
    }

    private List<@Nullable Object> candidates(Class<?> parameter) {
        List<@Nullable Object> found = new ArrayList<>();
        for (String text : properties.values()) {
            if (parameter == int.class && text.matches("-?\\d{1,9}")) {
                found.add(Integer.valueOf(text));
            } else if (parameter == char.class && text.length() == 1) {
                found.add(text.charAt(0));
            } else if (parameter == Class.class) {
                Classes.load(text, owner).ifPresent(found::add);
            } else if (parameter.isInstance(text)) {
                found.add(text);
            }
        }
        // WriteAbortedException appends its cause to the message.
        String bare = message == null || cause == null ? null : message.replace("; " + cause, "");
        for (Object other : Arrays.<@Nullable Object>asList(cause, message, bare, -1, '?', Object.class)) {
            boolean primitive = (parameter == int.class && other instanceof Integer)
                    || (parameter == char.class && other instanceof Character);
            if (primitive || parameter.isInstance(other)) {
                found.add(other);
            }
        }
        found.add(null);
        return found;
    }
}
