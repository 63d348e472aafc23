package io.muster.cdi.service;

import io.muster.service.Services;
import java.lang.reflect.Type;
import java.util.function.Function;

/**
 * An application-scoped bean with a {@code @Named} qualifier, which the container's extension must add. A producer
 * cannot do that, because the name takes part in resolution.
 *
 * @param type its only bean type besides {@code Object}
 * @param name the value of the qualifier
 * @param create creates the instance from the running services
 */
public record NamedBean(Type type, String name, Function<Services, Object> create) {}
