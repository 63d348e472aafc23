package io.muster.cdi.service;

import io.muster.cdi.extension.model.Addon;
import io.muster.service.Services;
import java.lang.reflect.Type;
import java.util.function.Function;

/** A bean that becomes an {@link Addon.Named} once the services exist, from which {@code create} makes its instance. */
public record NamedBean(Type type, String name, boolean readOnly, Function<Services, Object> create) {
    /** Creates a bean with {@code @Named}. */
    public NamedBean(Type type, String name, Function<Services, Object> create) {
        this(type, name, false, create);
    }
}
