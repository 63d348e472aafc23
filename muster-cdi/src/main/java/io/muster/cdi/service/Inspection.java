package io.muster.cdi.service;

import io.muster.MusterConfig;
import io.muster.cdi.extension.model.Problems;
import io.muster.codec.type.TypeVariables;
import io.muster.service.Service;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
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

    /** Returns the parameter classes of a method, with the type arguments that a bean gives to its supertypes. */
    static List<Class<?>> parameters(Class<?> bean, Method method) {
        return Arrays.stream(new TypeVariables(bean).resolve(method.getGenericParameterTypes()))
                .<Class<?>>map(TypeVariables::erasure)
                .toList();
    }

    /**
     * Returns whether two methods have the same signature in a bean. Type variables are resolved first, because an
     * override of {@code save(T)} has other parameter classes.
     */
    static boolean sameSignature(Class<?> bean, Method one, Method other) {
        return one.getName().equals(other.getName()) && parameters(bean, one).equals(parameters(bean, other));
    }
}
