package io.muster.testing.host;

import io.muster.ConfigKeys;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.NormalScope;
import jakarta.enterprise.inject.Stereotype;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bean classes of a simulated application.
 *
 * @param discovery whether the container discovers beans as in production
 * @param classes the classes that discovery would not find, or all classes if discovery is off
 */
public record Beans(boolean discovery, List<Class<?>> classes) {
    static final String REPLICATED = "io.muster.cdi.Replicated";
    private static final String ARCHIVE = "META-INF/beans.xml";

    public Beans {
        classes = List.copyOf(classes);
    }

    /**
     * Specifies that the simulated application consists of exactly the given bean classes. If the list is empty, the
     * beans are found by CDI discovery instead.
     */
    public static Beans named(List<Class<?>> classes) {
        return new Beans(classes.isEmpty(), classes);
    }

    /**
     * Returns the beans of a test's application: those that CDI discovers, the bean classes nested in the test class,
     * and the classes of its bean parameters. The last two are added explicitly, because tests rarely have the {@code
     * beans.xml} that discovery needs.
     *
     * @param asked the annotation that marks a method parameter as a bean
     */
    public static Beans of(Class<?> test, Class<? extends Annotation> asked) {
        Set<Class<?>> seen = new LinkedHashSet<>();
        for (Class<?> around = test; around != null; around = around.getEnclosingClass()) {
            for (Class<?> at = around; at != null && at != Object.class; at = at.getSuperclass()) {
                for (Class<?> inner : at.getDeclaredClasses()) {
                    if (isBean(inner)) {
                        seen.add(inner);
                    }
                }
                for (Method method : at.getDeclaredMethods()) {
                    for (Parameter parameter : method.getParameters()) {
                        if (parameter.isAnnotationPresent(asked)
                                && !parameter.getType().isInterface()) {
                            seen.add(parameter.getType());
                        }
                    }
                }
            }
        }
        seen.removeIf(Beans::isFound);
        return new Beans(true, new ArrayList<>(seen));
    }

    /**
     * Returns whether a property from the application's configuration files should be passed to a simulated node.
     * Authentication and TLS properties are excluded, because simulated nodes have no sockets. Properties of beans that
     * the test does not deploy are also excluded, because a node rejects settings for unknown beans.
     */
    boolean isPassedToNode(String key) {
        // Simulated nodes have no sockets, and the credential files of production need not exist here.
        if (key.matches("(%[^.]+\\.)?muster\\.(auth|tls)\\..*")) {
            return false;
        }
        return discovery
                || !key.startsWith(ConfigKeys.BEAN_PREFIX)
                || classes.stream().anyMatch(type -> key.startsWith(ConfigKeys.BEAN_PREFIX + nameOf(type) + "."));
    }

    /**
     * Returns the name of a replicated bean. Uses reflection, because this module does not depend on {@code
     * muster-cdi}.
     */
    private static String nameOf(Class<?> type) {
        // On a method, the annotation has no name.
        Annotation replicated = findReplicated(type, new HashSet<>());
        try {
            String name = replicated == null
                    ? ""
                    : String.valueOf(
                            replicated.annotationType().getMethod("value").invoke(replicated));
            return name.isEmpty() ? type.getSimpleName() : name;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the annotation of a class, or else that of one of its stereotypes. */
    private static @Nullable Annotation findReplicated(Class<?> type, Set<Class<?>> seen) {
        return Stream.of(type.getAnnotations())
                .filter(Beans::isReplicated)
                .findFirst()
                .or(() -> Stream.of(type.getAnnotations())
                        .map(Annotation::annotationType)
                        .filter(kind -> kind.isAnnotationPresent(Stereotype.class) && seen.add(kind))
                        .flatMap(kind -> Stream.ofNullable(findReplicated(kind, seen)))
                        .findFirst())
                .orElse(null);
    }

    private static boolean isReplicated(Annotation annotation) {
        return annotation.annotationType().getName().equals(REPLICATED);
    }

    /** Returns whether a class declares or inherits a method that makes it a replicated bean. */
    private static boolean hasReplicatedMethod(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                        .flatMap(method -> Stream.of(method.getAnnotations()))
                        .anyMatch(Beans::isReplicated)
                || Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .anyMatch(Beans::hasReplicatedMethod);
    }

    /** Returns whether a class has a bean-defining annotation (CDI 4.0, section 2.5.1) or a replicated method. */
    private static boolean isBean(Class<?> type) {
        if (type.isInterface() || !Modifier.isStatic(type.getModifiers())) {
            return false;
        }
        for (Annotation each : type.getAnnotations()) {
            Class<? extends Annotation> kind = each.annotationType();
            if (kind == Dependent.class
                    || kind.isAnnotationPresent(NormalScope.class)
                    || kind.isAnnotationPresent(Stereotype.class)) {
                return true;
            }
        }
        return !Modifier.isAbstract(type.getModifiers()) && hasReplicatedMethod(type);
    }

    /**
     * Returns whether the JAR or directory that holds the class has a {@code beans.xml}, so that CDI scans it for
     * beans.
     */
    private static boolean isFound(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        String path = type.getName().replace('.', '/') + ".class";
        URL own = loader == null ? null : loader.getResource(path);
        if (loader == null || own == null) {
            return false;
        }
        String place = own.toString();
        String archive = place.substring(0, place.length() - path.length()) + ARCHIVE;
        try {
            return Collections.list(loader.getResources(ARCHIVE)).stream()
                    .anyMatch(each -> each.toString().equals(archive));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot look for " + ARCHIVE, e);
        }
    }
}
