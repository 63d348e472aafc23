package io.muster.bytecode;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the class files of a state machine and of the application's types that its state and methods use.
 *
 * <p>Two processes with the same fingerprint run the same release of that state machine.
 */
public final class ReleaseFingerprint {
    private static final int CLASSES_MAX = 2_000;
    private static final ClassValue<Long> KNOWN = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
            ReleaseFingerprint walk = new ReleaseFingerprint();
            walk.add(type);
            return walk.run();
        }
    };

    // The classes that remain to be hashed, sorted by name because reflection returns members in no defined order.
    private final TreeMap<String, Class<?>> pending = new TreeMap<>();
    private final Set<Class<?>> seen = new HashSet<>();

    private ReleaseFingerprint() {}

    /**
     * Returns a hash of the class files of a state machine or bean and of the application types that it uses. Nodes
     * with the same class files get the same hash.
     */
    public static long of(Class<?> type) {
        return KNOWN.get(type);
    }

    private long run() {
        CRC32C sum = new CRC32C();
        for (int count = 0; count < CLASSES_MAX && !pending.isEmpty(); count++) {
            Class<?> type = pending.pollFirstEntry().getValue();
            try {
                byte[] file = Classes.bytes(type);
                sum.update(file == null ? fields(type) : file);
                follow(type);
            } catch (IOException | LinkageError | TypeNotPresentException e) {
                // A signature may name an optional library that is absent, which is the same on every node.
                sum.update(0);
            }
        }
        return sum.getValue();
    }

    private static byte[] fields(Class<?> type) {
        return Arrays.stream(type.getDeclaredFields())
                .map(field -> field.getName() + " " + field.getGenericType().getTypeName())
                .sorted()
                .collect(Collectors.joining(","))
                .getBytes(StandardCharsets.UTF_8);
    }

    private void follow(Class<?> type) {
        add(type.getGenericSuperclass());
        addAll(type.getGenericInterfaces());
        if (type.isSealed()) {
            addAll(type.getPermittedSubclasses());
        }
        for (Field field : type.getDeclaredFields()) {
            add(field.getGenericType());
        }
        for (Method method : type.getDeclaredMethods()) {
            add(method.getGenericReturnType());
            addAll(method.getGenericParameterTypes());
            addAll(method.getGenericExceptionTypes());
        }
    }

    private void addAll(Type[] types) {
        for (Type type : types) {
            add(type);
        }
    }

    private void add(@Nullable Type type) {
        switch (type) {
            case Class<?> array when array.isArray() -> add(array.getComponentType());
            case Class<?> plain -> {
                // JDK classes are not hashed, because nodes may run different JDKs.
                if (!Classes.isOfJdk(plain) && seen.add(plain)) {
                    pending.put(plain.getName(), plain);
                }
            }
            case ParameterizedType generic -> {
                add(generic.getRawType());
                addAll(generic.getActualTypeArguments());
            }
            case GenericArrayType array -> add(array.getGenericComponentType());
            case WildcardType wildcard -> addAll(wildcard.getUpperBounds());
            case null, default -> {
                // The arguments of a type variable are reached where the type is used.
            }
        }
    }
}
