package io.muster.cdi.service;

import io.muster.MusterConfig;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.codes.DeploymentWarnings;
import io.muster.service.Service;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a {@link ServiceBinding} can use and report at deployment. */
public final class Inspection {
    private static final Pattern EXPRESSION = Pattern.compile("\\$\\{([^:}]+)(?::([^}]*))?}");

    private final MusterConfig config;
    private final Function<String, Optional<String>> properties;
    private final Problems problems;
    private final DeclaredNames names = new DeclaredNames();
    private final Set<Service> enabled = EnumSet.noneOf(Service.class);
    private final List<DatabaseUser> databaseUsers = new ArrayList<>();

    Inspection(MusterConfig config, Function<String, Optional<String>> properties, Problems problems) {
        this.config = config;
        this.properties = properties;
        this.problems = problems;
    }

    /** Returns the node's configuration. */
    public MusterConfig config() {
        return config;
    }

    /** Returns where to report errors and warnings. */
    public Problems problems() {
        return problems;
    }

    /** Records that the application uses a service. */
    public void enable(Service service) {
        enabled.add(service);
    }

    /** Records that the application needs its data source. */
    void requireDatabase(DatabaseUser user) {
        databaseUsers.add(user);
    }

    List<DatabaseUser> databaseUsers() {
        return databaseUsers;
    }

    DeclaredNames names() {
        return names;
    }

    Set<Service> enabled() {
        return enabled;
    }

    /**
     * Replaces {@code ${key}} and {@code ${key:default}} in an annotation's value.
     *
     * @throws IllegalArgumentException if a key has neither a value nor a default
     */
    public String expand(String text) {
        return EXPRESSION
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(properties
                        .apply(found.group(1).strip())
                        .or(() -> Optional.ofNullable(found.group(2)))
                        .orElseThrow(() -> new IllegalArgumentException("the property " + found.group(1)
                                + " is not set: set it, or write ${" + found.group(1) + ":default}"))))
                .strip();
    }

    /**
     * Returns the methods of a bean that have an annotation, inherited and default ones included. Warns of an
     * annotation that has no effect, because the method is overridden without it.
     */
    List<Method> annotated(Class<?> bean, Class<? extends Annotation> annotation) {
        if (!Overrides.mentions(bean, annotation)) {
            return List.of();
        }
        Overrides overrides = new Overrides(bean);
        // This list keeps a generic method that is overridden with other parameter classes. A call reaches the
        // override.
        List<Method> ofClasses = ClassMembers.methods(bean);
        List<Method> found = new ArrayList<>();
        for (Method method : overrides.declared()) {
            Method implementation = overrides.implementation(method);
            boolean runs = implementation.equals(method);
            if (!method.isAnnotationPresent(annotation) || (!runs && implementation.isAnnotationPresent(annotation))) {
                continue;
            }
            if (ofClasses.contains(method) || (runs && method.isDefault())) {
                found.add(method);
            } else {
                problems.places().add(bean);
                problems.warning(
                        DeploymentWarnings.ANNOTATION_OVERRIDDEN,
                        bean.getSimpleName() + "." + method.getName(),
                        "overrides a @" + annotation.getSimpleName() + " of "
                                + method.getDeclaringClass().getSimpleName()
                                + " without the annotation, so Muster never calls it. Repeat the annotation");
            }
        }
        return Collections.unmodifiableList(found);
    }
}
