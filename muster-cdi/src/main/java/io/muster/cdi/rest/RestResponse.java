package io.muster.cdi.rest;

import io.muster.cdi.result.GenericType;
import io.muster.cdi.result.ResultForms;
import io.muster.codec.ResultForm;
import jakarta.ws.rs.core.GenericEntity;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The content of a Jakarta REST response. Stored results contain the names of its components.
 *
 * @param reason the reason phrase, or null if it is the usual one
 */
record RestResponse(
        int status,
        @Nullable String reason,
        SortedMap<String, List<String>> headers,
        @Nullable Object entity) {
    /**
     * Begins the name of a header without values, whose rest is the type of a generic entity. Older versions ignore it.
     */
    private static final String TYPE = "#type ";

    /**
     * Supplies the form of a response or a generic entity. {@code ResultForms} finds it by name, because Jakarta REST
     * is optional.
     */
    public record Form(Type declared, Class<?> bean) implements Supplier<ResultForm> {
        @Override
        public ResultForm get() {
            return declared == Response.class
                    ? new ResultForm(
                            RestResponse.class,
                            true,
                            result -> of((Response) result),
                            content -> ((RestResponse) content).build(bean))
                    : new ResultForm(
                            Typed.class,
                            true,
                            result -> new Typed((GenericEntity<?>) result),
                            content -> ((Typed) content).build(bean));
        }
    }

    /** The content of a generic entity. */
    record Typed(String type, Object entity) {
        Typed(GenericEntity<?> generic) {
            this(GenericType.encode(generic.getType()), generic.getEntity());
        }

        Object build(Class<?> bean) {
            return new GenericEntity<>(entity, GenericType.decode(type, bean));
        }
    }

    private static RestResponse of(Response response) {
        SortedMap<String, List<String>> headers = new TreeMap<>();
        response.getStringHeaders().forEach((name, values) -> headers.put(name, new ArrayList<>(values)));
        Response.StatusType status = response.getStatusInfo();
        Object entity =
                response.getEntity() instanceof GenericEntity<?> generic ? generic.getEntity() : response.getEntity();
        if (entity != null && !ResultForms.omitsResponses() && entityType(response) instanceof ParameterizedType type) {
            headers.put(TYPE + GenericType.encode(type), List.of());
        }
        return new RestResponse(
                status.getStatusCode(),
                status instanceof Response.Status ? null : status.getReasonPhrase(),
                headers,
                entity);
    }

    /**
     * Returns the type of the entity, or null. Jersey and RESTEasy unwrap a generic entity, and the API cannot ask for
     * its type.
     */
    private static @Nullable Object entityType(Response response) {
        if (response.getEntity() instanceof GenericEntity<?> generic) {
            return generic.getType();
        }
        Object jersey = property(response, "getContext");
        return jersey == null ? property(response, "getGenericType") : property(jersey, "getEntityType");
    }

    private static @Nullable Object property(Object owner, String getter) {
        try {
            return owner.getClass().getMethod(getter).invoke(owner);
        } catch (ReflectiveOperationException otherRuntime) {
            return null;
        }
    }

    private Response build(Class<?> bean) {
        Response.ResponseBuilder builder = reason == null ? Response.status(status) : Response.status(status, reason);
        headers.forEach((name, values) -> values.forEach(value -> addHeader(builder, name, value)));
        for (String name : headers.keySet()) {
            if (entity != null && name.startsWith(TYPE)) {
                return builder.entity(new Typed(name.substring(TYPE.length()), entity).build(bean))
                        .build();
            }
        }
        return builder.entity(entity).build();
    }

    private static void addHeader(Response.ResponseBuilder builder, String name, String value) {
        try {
            if (name.equalsIgnoreCase(HttpHeaders.LOCATION)) {
                // The builder resolves a relative location against the caller's request, which a write does not have.
                builder.location(new URI(value));
            } else {
                builder.header(name, value);
            }
        } catch (URISyntaxException e) {
            builder.header(name, value);
        }
    }
}
