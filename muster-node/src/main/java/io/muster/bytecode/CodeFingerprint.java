package io.muster.bytecode;

import io.muster.platform.ClassCache;
import java.lang.ref.SoftReference;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Hashes the class files that the code of a workflow, or of replicated beans, can reach. Equal fingerprints mean that
 * no deployment has changed that code or its types.
 */
public final class CodeFingerprint {
    /** Limits on the number of hashed classes, as libraries reach thousands. The application's own come first. */
    private static final int OWN_MAX = 10_000;

    private static final int LIBRARIES_MAX = 500;

    private static final int LIBRARIES_OF_BEANS_MAX = 3_000;
    private static final String FORMERLY_OMITTED = "io\\.muster\\.(cdi\\.|service\\.(\\w+\\.)?)?[A-Z][\\w$]*";

    /** Caches the summaries softly, because the workflows of an application reach mostly the same classes. */
    private static final ClassCache<SoftReference<Summary>> SUMMARIES =
            new ClassCache<>(type -> new SoftReference<>(summarize(type).orElse(null)));

    private final List<Class<?>> roots;
    private final BiPredicate<Class<?>, Class<?>> belongsTo;
    private final Map<Class<?>, List<Class<?>>> producers;
    private final List<Class<?>> implementations;
    private final ArrayDeque<Class<?>> own = new ArrayDeque<>();
    private final ArrayDeque<Class<?>> libraries = new ArrayDeque<>();
    private final Set<String> seen = new HashSet<>();
    private final Set<Class<?>> hashed = new HashSet<>();
    private Predicate<Class<?>> omitted = Classes::isOfMuster;
    private long hash = 1;

    /** The checksum of a class file, and the names of the classes that it refers to. */
    private record Summary(long checksum, List<String> references) {}

    private CodeFingerprint(
            List<Class<?>> roots,
            BiPredicate<Class<?>, Class<?>> belongsTo,
            Collection<Class<?>> implementations,
            Map<Class<?>, List<Class<?>>> producers) {
        this.roots = roots;
        this.belongsTo = belongsTo;
        this.producers = producers;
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
        return new CodeFingerprint(List.of(workflow), Classes::sameDeclaredSource, implementations, Map.of())
                .run(LIBRARIES_MAX);
    }

    /**
     * Returns the fingerprint of the replicated beans of a group.
     *
     * @param implementations classes that the code reaches if it reaches one of their supertypes
     * @param producers further classes that the code reaches if it reaches a type
     */
    public static long of(
            List<Class<?>> beans, Collection<Class<?>> implementations, Map<Class<?>, List<Class<?>>> producers) {
        return ofBeans(beans, implementations, producers).run(LIBRARIES_OF_BEANS_MAX);
    }

    /** A fingerprint, and the classes whose files it covers. */
    public record Covered(long fingerprint, Set<Class<?>> classes) {}

    /**
     * Returns the fingerprint that versions of Muster without outcome files give to the same beans, provided that
     * the classes of Muster which they hashed have not changed since.
     */
    public static Covered former(
            List<Class<?>> beans, Collection<Class<?>> implementations, Map<Class<?>, List<Class<?>>> producers) {
        CodeFingerprint walk = ofBeans(beans, implementations, producers);
        walk.omitted = type -> type.getName().matches(FORMERLY_OMITTED) && !walk.isOwn(type);
        return new Covered(walk.run(LIBRARIES_OF_BEANS_MAX), walk.hashed);
    }

    private static CodeFingerprint ofBeans(
            List<Class<?>> beans, Collection<Class<?>> implementations, Map<Class<?>, List<Class<?>>> producers) {
        // The libraries in an uber-jar count as libraries, or the walk would load all of them.
        BiPredicate<Class<?>, Class<?>> sameSource = Classes::sameDeclaredSource;
        return new CodeFingerprint(beans, sameSource.and(Classes::sameApplication), implementations, producers);
    }

    /** Returns the classes of a workflow's instance and of the values of its fields, for code without a container. */
    public static List<Class<?>> collaborators(Object code) {
        List<Class<?>> found = new ArrayList<>(List.of(code.getClass()));
        for (Class<?> type = code.getClass(); type != null && !Classes.isOfJdk(type); type = type.getSuperclass()) {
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

    private long run(int librariesMax) {
        roots.forEach(this::add);
        int owned = 0;
        int foreign = 0;
        while (true) {
            if (!own.isEmpty() && owned++ < OWN_MAX) {
                visit(own.remove());
            } else if (!libraries.isEmpty() && foreign++ < librariesMax) {
                visit(libraries.remove());
            } else {
                return hash;
            }
        }
    }

    private static Optional<Summary> summaryOf(Class<?> type) {
        return Optional.ofNullable(SUMMARIES.get(type).get()).or(() -> summarize(type));
    }

    private static Optional<Summary> summarize(Class<?> type) {
        return ClassFile.find(type).map(file -> new Summary(file.checksum(), List.copyOf(file.references())));
    }

    private void visit(Class<?> type) {
        hash = hash * 1_000_003 + type.getName().hashCode();
        summaryOf(type).ifPresent(file -> {
            hash = hash * 1_000_003 + file.checksum();
            hashed.add(type);
            file.references().stream()
                    .filter(name -> !seen.contains(name))
                    .forEach(name -> Classes.load(name, type).ifPresent(this::add));
        });
    }

    private void add(Class<?> type) {
        if (!seen.add(type.getName()) || omitted.test(type)) {
            return;
        }
        if (!Classes.isOfJdk(type)) {
            (isOwn(type) ? own : libraries).add(type);
        }
        if (type != Object.class && !isMarker(type)) {
            implementations.stream().filter(type::isAssignableFrom).forEach(this::add);
            producers.getOrDefault(type, List.of()).stream()
                    .sorted(Comparator.comparing(Class::getName))
                    .forEach(this::add);
        }
    }

    private boolean isOwn(Class<?> type) {
        return roots.stream().anyMatch(root -> belongsTo.test(type, root));
    }

    private static boolean isMarker(Class<?> type) {
        return Classes.isOfJdk(type) && type.getMethods().length == 0;
    }
}
