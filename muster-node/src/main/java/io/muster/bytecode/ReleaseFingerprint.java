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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the class files of a state machine and of the application's types that its state and methods use.
 *
 * <p>Two processes with the same fingerprint run the same release of that state machine. No class of the JDK or of
 * Muster counts.
 */
public final class ReleaseFingerprint {
    private static final int CLASSES_MAX = 2_000;
    private static final ClassValue<Long> KNOWN = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
            return new ReleaseFingerprint(Map.of()).run(type);
        }
    };

    // The classes that remain to be hashed, sorted by name because reflection returns members in no defined order.
    private final TreeMap<String, Runnable> pending = new TreeMap<>();
    private final Set<String> seen = new HashSet<>();
    private final CRC32C sum = new CRC32C();
    private final Map<String, FormerClass> ofMuster;
    private boolean ofApplication;

    private ReleaseFingerprint(Map<String, FormerClass> ofMuster) {
        this.ofMuster = ofMuster;
    }

    /**
     * Returns a hash of the class files of a state machine or bean and of the application types that it uses. Nodes
     * with the same class files get the same hash.
     */
    public static long of(Class<?> type) {
        return KNOWN.get(type);
    }

    /** Returns the fingerprints of a class under the versions of Muster that hashed their own classes too. */
    public static List<Long> former(Class<?> type) {
        return FormerClass.versions().stream()
                .map(classes -> new ReleaseFingerprint(classes).run(type))
                .toList();
    }

    private long run(Class<?> root) {
        // The code of a state machine of Muster's own consists of Muster's classes.
        ofApplication = !Classes.isOfMuster(root);
        add(root);
        for (int count = 0; count < CLASSES_MAX && !pending.isEmpty(); count++) {
            pending.pollFirstEntry().getValue().run();
        }
        return sum.getValue();
    }

    private void visit(Class<?> type) {
        try {
            byte[] file = Classes.bytes(type);
            sum.update(file == null ? fields(type) : file);
            follow(type);
        } catch (IOException | LinkageError | TypeNotPresentException e) {
            // A signature may name an optional library that is absent, which is the same on every node.
            sum.update(0);
        }
    }

    private void addOfMuster(String name) {
        FormerClass former = ofMuster.get(name);
        if (former != null && seen.add(name)) {
            pending.put(name, () -> {
                sum.update(former.equivalent());
                former.named().forEach(this::addOfMuster);
            });
        }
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
            case Class<?> plain when ofApplication && Classes.isOfMuster(plain) -> addOfMuster(plain.getName());
            case Class<?> plain -> {
                // JDK classes are not hashed, because nodes may run different JDKs.
                if (!Classes.isOfJdk(plain) && seen.add(plain.getName())) {
                    pending.put(plain.getName(), () -> visit(plain));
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
