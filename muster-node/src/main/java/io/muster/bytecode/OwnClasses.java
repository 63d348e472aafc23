package io.muster.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.net.URL;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The classes in the jars or directories of the replicated beans. It holds only their names, so that it
 * does not keep their loader alive. This class is thread-safe. */
final class OwnClasses {
    /**
     * The maximum number of classes to load. A larger application has shaded its libraries in, so its files are hashed
     * by checksum instead.
     */
    private static final int CLASSES_MAX = 10_000;

    private static final Set<String> WRAPPER_ANNOTATIONS =
            Set.of("jakarta.interceptor.Interceptor", "jakarta.decorator.Decorator");

    /** Caches the instances, because loading all classes is slow and an application's tests start many nodes. */
    private static final Map<ClassLoader, Map<Set<String>, OwnClasses>> KNOWN = new WeakHashMap<>();

    private final Set<String> names = new HashSet<>();
    private final Map<String, List<String>> substitutes = new HashMap<>();
    private final List<String> services = new ArrayList<>();
    private final Map<String, NormalizedClass> normalized = new HashMap<>();
    private final boolean tooMany;
    private long notLoaded;
    private @Nullable Long hashOfAll;

    /** Returns the classes in the jars or directories of {@code beans}, which must not be empty. */
    static OwnClasses of(ApplicationContent content, List<Class<?>> beans) throws IOException {
        if (!content.listsOwnClasses()) {
            // Do not cache: only the reachable classes are known, and they depend on the beans.
            return new OwnClasses(content, beans);
        }
        Set<String> sources = beans.stream().map(ClassPath::codeSource).collect(Collectors.toSet());
        synchronized (KNOWN) {
            Map<Set<String>, OwnClasses> ofLoader =
                    KNOWN.computeIfAbsent(beans.getFirst().getClassLoader(), any -> new HashMap<>());
            OwnClasses known = ofLoader.get(sources);
            if (known == null) {
                known = new OwnClasses(content, beans);
                ofLoader.put(sources, known);
            }
            return known;
        }
    }

    private OwnClasses(ApplicationContent content, List<Class<?>> beans) throws IOException {
        Map<String, Long> files = content.ownFiles();
        tooMany = files.keySet().stream().filter(ContentRules::isClass).count() > CLASSES_MAX;
        files.forEach((file, checksum) -> {
            if (ContentRules.isClass(file)) {
                String name = file.substring(0, file.length() - ".class".length());
                Optional<Class<?>> type = beans.stream()
                        .filter(bean -> !tooMany)
                        .flatMap(bean -> Classes.load(name, bean).stream())
                        .findFirst();
                type.ifPresentOrElse(this::index, () -> notLoaded += Hashes.of(file, checksum));
            }
        });
        for (String file : files.keySet()) {
            if (file.startsWith(Listing.SERVICES)) {
                for (Class<?> bean : beans) {
                    readServices(file, bean);
                }
            }
        }
    }

    /** Returns whether there are too many classes to tell which of them a method reaches. */
    boolean tooMany() {
        return tooMany;
    }

    /** Returns whether a binary or an internal name is that of one of these classes. */
    boolean has(String name) {
        return names.contains(name.replace('/', '.'));
    }

    /**
     * Returns the names of a type's subtypes or, for an annotation, of the interceptors and decorators that have it.
     */
    List<String> substitutes(Class<?> type) {
        return substitutes.getOrDefault(type.getName(), List.of());
    }

    /** Returns the classes that service files name. */
    List<String> services() {
        return services;
    }

    synchronized NormalizedClass normalized(Class<?> type) throws IOException {
        NormalizedClass known = normalized.get(type.getName());
        if (known == null) {
            known = NormalizedClass.of(type);
            normalized.put(type.getName(), known);
        }
        return known;
    }

    /** Returns the hash of all methods of all classes, which {@code loader} finds by their names. */
    synchronized long hashOfAll(Function<String, Optional<Class<?>>> loader) throws IOException {
        if (hashOfAll == null) {
            long sum = notLoaded;
            for (String name : names) {
                NormalizedClass file =
                        normalized(loader.apply(name).orElseThrow(() -> new IOException(name + " is gone")));
                sum += file.declaration().hash;
                sum += file.methods().values().stream()
                        .mapToLong(part -> part.hash)
                        .sum();
            }
            hashOfAll = sum;
        }
        return hashOfAll;
    }

    /** Returns all supertypes of a class. One may occur more than once. */
    static List<Class<?>> supertypes(Class<?> type) {
        List<Class<?>> found = new ArrayList<>(List.of(type.getInterfaces()));
        if (type.getSuperclass() != null) {
            found.add(type.getSuperclass());
        }
        List.copyOf(found).forEach(direct -> found.addAll(supertypes(direct)));
        return found;
    }

    private void index(Class<?> type) {
        names.add(type.getName());
        List<Class<?>> keys = supertypes(type);
        List<Class<?>> annotations = new ArrayList<>();
        for (Annotation annotation : type.getDeclaredAnnotations()) {
            annotations.add(annotation.annotationType());
        }
        if (annotations.stream().map(Class::getName).anyMatch(WRAPPER_ANNOTATIONS::contains)) {
            keys.addAll(annotations);
        }
        // Types such as Object, Record and Serializable would relate almost all classes.
        keys.removeIf(key -> Classes.isOfJdk(key)
                && (!key.isInterface() || key == Annotation.class || key.getMethods().length == 0));
        keys.forEach(key -> substitutes
                .computeIfAbsent(key.getName(), any -> new ArrayList<>())
                .add(type.getName()));
    }

    private void readServices(String file, Class<?> bean) throws IOException {
        for (URL url : Collections.list(bean.getClassLoader().getResources(file))) {
            URLConnection connection = url.openConnection();
            connection.setUseCaches(false);
            try (InputStream in = connection.getInputStream()) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .map(line -> line.replaceFirst("#.*", "").strip())
                        .filter(names::contains)
                        .forEach(services::add);
            }
        }
    }
}
