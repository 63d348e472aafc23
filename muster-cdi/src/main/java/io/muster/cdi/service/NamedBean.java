package io.muster.cdi.service;

import io.muster.cdi.ReadOnly;
import io.muster.service.Services;
import jakarta.enterprise.inject.literal.NamedLiteral;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.function.Function;

/**
 * An application-scoped bean with a {@code @Named} qualifier, which the container's extension must add. A producer
 * cannot do that, because the name takes part in resolution.
 *
 * @param type its only bean type besides {@code Object}
 * @param name the value of the qualifier
 * @param readOnly whether the qualifier is {@link ReadOnly} instead
 * @param create creates the instance from the running services
 */
public record NamedBean(Type type, String name, boolean readOnly, Function<Services, Object> create) {
    /** Creates a bean with {@code @Named}. */
    public NamedBean(Type type, String name, Function<Services, Object> create) {
        this(type, name, false, create);
    }

    /** Returns the qualifier of a bean with these components. */
    public static Annotation qualifier(String name, boolean readOnly) {
        return readOnly ? ReadOnly.Literal.of(name) : NamedLiteral.of(name);
    }
}
