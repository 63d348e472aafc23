package io.muster.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The classes in the jars or directories of the replicated beans. Of an uber-jar, only those under a bean's root
 * package belong to them. This class is not thread-safe.
 */
public final class OwnClasses {
    private final ApplicationContent content;
    private final Predicate<Field> state;

    /** One bean of each location, by a text that identifies the location's own classes. */
    private final Map<String, Class<?>> locations = new TreeMap<>();

    private final Map<Class<?>, NormalizedClass> normalized = new HashMap<>();

    /** Creates the view of an application. {@code state} tells which fields of its replicated beans are stored. */
    public OwnClasses(ApplicationContent content, Predicate<Field> state) {
        this.content = content;
        this.state = state;
        content.roots().forEach(bean -> locations.putIfAbsent(prefix(bean) + " " + ClassPath.codeSource(bean), bean));
    }

    /** Returns how the names of the own classes in a bean's location begin. */
    static String prefix(Class<?> bean) {
        String root = Classes.rootPackage(bean.getPackageName());
        if (root.isEmpty() || !Classes.sameSource(bean, Classes.class)) {
            return "";
        }
        return (root.equals("io.muster") ? bean.getPackageName() : root) + ".";
    }

    ApplicationContent content() {
        return content;
    }

    boolean contains(Class<?> type) {
        return !Classes.isOfJdk(type)
                && !Classes.isOfMuster(type)
                && locations.values().stream()
                        .anyMatch(bean -> Classes.sameApplication(type, bean)
                                && type.getName().startsWith(prefix(bean)));
    }

    /** Returns whether a class is a replicated bean or one of its superclasses. */
    boolean isReplicated(Class<?> type) {
        return !type.isInterface() && content.roots().stream().anyMatch(type::isAssignableFrom);
    }

    boolean isState(Field field) {
        return state.test(field);
    }

    /** Returns a type's own subtypes or, for an annotation, the interceptors and decorators that have it. */
    List<Class<?>> substitutes(Class<?> type) {
        if (Modifier.isFinal(type.getModifiers())) {
            return List.of();
        }
        List<Class<?>> found = new ArrayList<>();
        for (Class<?> bean : locations.values()) {
            content.listingOf(bean).stream()
                    .flatMap(listing -> Substitutes.of(type, listing, prefix(bean), bean).stream())
                    .forEach(name -> Classes.load(name, bean).ifPresent(found::add));
        }
        found.sort(Comparator.comparing(Class::getName));
        return Collections.unmodifiableList(found);
    }

    /** Returns the providers of a service, also those in libraries. */
    List<Class<?>> providers(String service) throws IOException {
        List<Class<?>> found = new ArrayList<>();
        for (Class<?> bean : locations.values()) {
            for (URL url : Collections.list(bean.getClassLoader().getResources("META-INF/services/" + service))) {
                try (InputStream in = UnlistedFiles.open(url)) {
                    new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .forEach(line -> Classes.load(
                                            line.replaceFirst("#.*", "").strip(), bean)
                                    .ifPresent(found::add));
                }
            }
        }
        return found;
    }

    NormalizedClass normalized(Class<?> type) throws IOException {
        NormalizedClass known = normalized.get(type);
        if (known == null) {
            known = NormalizedClass.of(type);
            normalized.put(type, known);
        }
        return known;
    }
}
