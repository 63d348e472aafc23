package io.muster.service.workflow.internal.bytecode;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Hashes the class files that the code of a workflow can reach. Equal fingerprints mean that no deployment has changed
 * that code or its types.
 */
public final class CodeFingerprint {
    /** Libraries reach thousands of classes. Those of the workflow's own jar are always hashed first. */
    private static final int OWN_MAX = 10_000;

    private static final int LIBRARIES_MAX = 500;

    private final Class<?> workflow;
    private final List<Class<?>> implementations;
    private final ArrayDeque<Class<?>> own = new ArrayDeque<>();
    private final ArrayDeque<Class<?>> libraries = new ArrayDeque<>();
    private final Set<String> seen = new HashSet<>();
    private long hash = 1;

    private CodeFingerprint(Class<?> workflow, Collection<Class<?>> implementations) {
        this.workflow = workflow;
        this.implementations = implementations.stream()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    /**
     * Returns the fingerprint of a workflow.
     *
     * @param implementations classes that the code reaches if it reaches one of their supertypes, such as all beans
     */
    public static long of(Class<?> workflow, Collection<Class<?>> implementations) {
        return new CodeFingerprint(workflow, implementations).run();
    }

    /** Returns the classes of a workflow's instance and of the values of its fields, for code without a container. */
    public static List<Class<?>> collaborators(Object code) {
        List<Class<?>> found = new ArrayList<>(List.of(code.getClass()));
        for (Class<?> type = code.getClass(); type != null && !isOfJdk(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                try {
                    Object value = field.trySetAccessible() ? field.get(code) : null;
                    if (value != null && !value.getClass().isHidden() && !Proxy.isProxyClass(value.getClass())) {
                        found.add(value.getClass());
                    }
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(field + " was made accessible", e);
                }
            }
        }
        return found;
    }

    private long run() {
        add(workflow);
        int owned = 0;
        int foreign = 0;
        while (true) {
            if (!own.isEmpty() && owned++ < OWN_MAX) {
                visit(own.remove());
            } else if (!libraries.isEmpty() && foreign++ < LIBRARIES_MAX) {
                visit(libraries.remove());
            } else {
                return hash;
            }
        }
    }

    private void visit(Class<?> type) {
        hash = hash * 1_000_003 + type.getName().hashCode();
        ClassOutline.read(type).ifPresent(outline -> {
            hash = hash * 1_000_003 + outline.checksum();
            outline.references().stream().filter(name -> !seen.contains(name)).forEach(name -> load(name, type)
                    .ifPresent(this::add));
        });
    }

    private void add(Class<?> type) {
        if (!seen.add(type.getName()) || (isOfMuster(type) && !sameSource(type, workflow))) {
            return;
        }
        if (!isOfJdk(type)) {
            (sameSource(type, workflow) ? own : libraries).add(type);
        }
        if (type != Object.class && !isMarker(type)) {
            implementations.stream().filter(type::isAssignableFrom).forEach(this::add);
        }
    }

    private static boolean isMarker(Class<?> type) {
        return isOfJdk(type) && type.getMethods().length == 0;
    }

    private static boolean sameSource(Class<?> one, Class<?> other) {
        return Objects.equals(
                one.getProtectionDomain().getCodeSource(),
                other.getProtectionDomain().getCodeSource());
    }

    /** An upgrade of Muster changes no argument. The walk leaves its classes out, unless they are shaded in. */
    private static boolean isOfMuster(Class<?> type) {
        return type.getName().matches("io\\.muster\\.(cdi\\.|service\\.(\\w+\\.)?)?[A-Z][\\w$]*");
    }

    static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /** Returns the class that another class would get for a name, without initializing it. */
    public static Optional<Class<?>> load(String name, Class<?> user) {
        try {
            return Optional.of(Class.forName(name, false, user.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError absent) {
            return Optional.empty();
        }
    }
}
