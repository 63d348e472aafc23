package io.muster.codec.shape;

import io.muster.bytecode.ClassFile;
import io.muster.codec.type.MemberAccess;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the only instance of a class, such as that of a Kotlin {@code object}. Decoding returns that instance, because
 * code compares it by identity.
 */
final class Singletons {
    private static final ClassValue<Optional<Object>> INSTANCES = new ClassValue<>() {
        @Override
        protected Optional<Object> computeValue(Class<?> type) {
            return Optional.ofNullable(find(type));
        }
    };

    private Singletons() {}

    /**
     * Returns a decoded key, or a copy if it is a singleton that {@code keys} already contains. A version below
     * format 2 may have decoded a separate copy for each write, so its snapshots may hold
     * several copies as distinct keys.
     */
    @SuppressWarnings("ReferenceEquality") // identity is what defines a singleton
    static @Nullable Object distinctKey(@Nullable Object key, Set<Object> keys) {
        if (key == null || of(key.getClass()) != key || !keys.contains(key)) {
            return key;
        }
        return MemberAccess.factory(key.getClass().getDeclaredConstructors()[0]).make();
    }

    /**
     * Returns the instance of a singleton class, or null for any other class. A singleton class has one constructor,
     * which is private and has no parameters. Only static initializers call it, and one constant holds an instance.
     */
    static @Nullable Object of(Class<?> type) {
        return INSTANCES.get(type).orElse(null);
    }

    private static @Nullable Object find(Class<?> type) {
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        if (constructors.length != 1
                || constructors[0].getParameterCount() > 0
                || !Modifier.isPrivate(constructors[0].getModifiers())) {
            return null;
        }
        Set<Object> instances = Collections.newSetFromMap(new IdentityHashMap<>());
        try {
            for (Class<?> member : type.getNestMembers()) {
                ClassFile file = ClassFile.of(member);
                for (String method : file.methods()) {
                    if (constructs(file.uses(method), type)) {
                        if (!method.startsWith("<clinit>")) {
                            return null;
                        }
                        addConstants(member, type, instances);
                    }
                }
            }
        } catch (IOException | IllegalAccessException | InaccessibleObjectException unknown) {
            return null;
        }
        return instances.size() == 1 ? instances.iterator().next() : null;
    }

    /** Returns whether the values of a shape may be singletons. */
    static boolean canOccurIn(Shape<?> shape) {
        return shape instanceof SumShape || Subclasses.extensible(shape) != null;
    }

    private static boolean constructs(List<ClassFile.Use> uses, Class<?> type) {
        String name = type.getName().replace('.', '/');
        return uses.stream()
                .anyMatch(use -> use.owner().equals(name) && use.name().equals("<init>"));
    }

    private static void addConstants(Class<?> holder, Class<?> type, Set<Object> instances)
            throws IllegalAccessException {
        for (Field field : holder.getDeclaredFields()) {
            int modifiers = field.getModifiers();
            if (Modifier.isStatic(modifiers)
                    && Modifier.isFinal(modifiers)
                    && field.getType().isAssignableFrom(type)) {
                field.setAccessible(true);
                Object value = field.get(null);
                if (value != null && value.getClass() == type) {
                    instances.add(value);
                }
            }
        }
    }
}
