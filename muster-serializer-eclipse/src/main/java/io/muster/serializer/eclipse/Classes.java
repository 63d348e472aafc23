package io.muster.serializer.eclipse;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Reflects on the classes of a graph. */
final class Classes {
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> at = type; !isJdk(at); at = at.getSuperclass()) {
                Arrays.stream(at.getDeclaredFields())
                        .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                        .forEach(fields::add);
                if (at.isInterface()) {
                    break;
                }
            }
            fields.forEach(Field::trySetAccessible);
            return List.copyOf(fields);
        }
    };

    private Classes() {}

    static boolean isJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /** Returns the saved fields of an application's class, in the order of their declaration. */
    static List<Field> fields(Class<?> type) {
        return FIELDS.get(type);
    }

    /** Returns whether a class may inherit state from the JDK, as a subclass of {@code ArrayList} does. */
    static boolean extendsJdk(Class<?> type) {
        Class<?> at = type;
        while (at != null && !isJdk(at)) {
            at = at.getSuperclass();
        }
        return at != null && at != Object.class && at != Record.class && at != Enum.class && at != Number.class;
    }

    /** Returns whether a class keeps content in transient fields that only its own serialization code saves. */
    static boolean hidesState(Class<?> type) {
        boolean transients = false;
        boolean custom = false;
        for (Class<?> at = type; at != null && !isJdk(at); at = at.getSuperclass()) {
            transients |=
                    Arrays.stream(at.getDeclaredFields()).anyMatch(field -> Modifier.isTransient(field.getModifiers()));
            custom |= Arrays.stream(at.getDeclaredMethods())
                    .anyMatch(method -> method.getName().matches("write(Object|Replace|External)"));
        }
        return transients && custom;
    }

    /** Describes the saved fields. It is empty for the classes that are stored by content, such as enums. */
    static String shape(Class<?> type) {
        if (Enum.class.isAssignableFrom(type) || type.isArray() || JdkTypes.supports(type)) {
            return "";
        }
        return (type.isRecord() ? "record: " : "")
                + fields(type).stream()
                        .map(field -> field.getGenericType().getTypeName() + " "
                                + field.getDeclaringClass().getSimpleName() + "." + field.getName())
                        .collect(Collectors.joining(", "));
    }
}
