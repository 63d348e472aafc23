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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The classes in the jars or directories of the replicated beans. This class is not thread-safe. */
final class OwnClasses {
    /** A larger application has shaded its libraries in. Its classes are not loaded, but hashed as they are. */
    private static final int CLASSES_MAX = 10_000;

    private static final Set<String> WRAPPER_ANNOTATIONS =
            Set.of("jakarta.interceptor.Interceptor", "jakarta.decorator.Decorator");

    private final Map<String, Class<?>> byName = new HashMap<>();
    private final Map<Class<?>, List<Class<?>>> substitutes = new HashMap<>();
    private final List<Class<?>> services = new ArrayList<>();
    private final Map<Class<?>, NormalizedClass> normalized = new HashMap<>();
    private final boolean tooMany;
    private long notLoaded;
    private @Nullable Long hashOfAll;

    OwnClasses(ApplicationContent content, List<Class<?>> beans) throws IOException {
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

    /** Returns the class with a binary or an internal name, or null if it is not one of these. */
    @Nullable
    Class<?> find(String name) {
        return byName.get(name.replace('/', '.'));
    }

    /** Returns the subtypes of a type, or the interceptors and decorators with an annotation of that type. */
    List<Class<?>> substitutes(Class<?> type) {
        return substitutes.getOrDefault(type, List.of());
    }

    /** Returns the classes that service files name. */
    List<Class<?>> services() {
        return services;
    }

    NormalizedClass normalized(Class<?> type) throws IOException {
        NormalizedClass known = normalized.get(type);
        if (known == null) {
            known = NormalizedClass.of(type);
            normalized.put(type, known);
        }
        return known;
    }

    /** Returns the hash of all methods of all classes. */
    long hashOfAll() throws IOException {
        if (hashOfAll == null) {
            long sum = notLoaded;
            for (Class<?> type : byName.values()) {
                NormalizedClass file = normalized(type);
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
        byName.put(type.getName(), type);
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
        keys.forEach(key ->
                substitutes.computeIfAbsent(key, any -> new ArrayList<>()).add(type));
    }

    private void readServices(String file, Class<?> bean) throws IOException {
        for (URL url : Collections.list(bean.getClassLoader().getResources(file))) {
            URLConnection connection = url.openConnection();
            connection.setUseCaches(false);
            try (InputStream in = connection.getInputStream()) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .map(line -> byName.get(line.replaceFirst("#.*", "").strip()))
                        .filter(Objects::nonNull)
                        .forEach(services::add);
            }
        }
    }
}
