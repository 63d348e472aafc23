package io.muster.cdi.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.cdi.extension.routing.RequestSession;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.core.MultivaluedHashMap;
import jakarta.ws.rs.core.MultivaluedMap;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The session filter without a REST runtime: one request and its answer, with headers and properties only. */
public final class FilterProbe {
    private final SessionFilter filter;

    public FilterProbe(RequestSession sessions, MusterConfig.SessionText carrier) {
        this.filter = new SessionFilter(sessions, carrier, type -> true);
    }

    /** Makes a request and returns the session of its answer, empty if it has none. */
    public String request(@Nullable String session, Runnable resource) {
        Map<String, @Nullable Object> properties = new HashMap<>();
        MultivaluedMap<String, Object> answer = new MultivaluedHashMap<>();
        ContainerRequestContext request = stub(ContainerRequestContext.class, (name, arguments) -> switch (name) {
            case "getHeaderString" -> session;
            case "setProperty" -> properties.put((String) arguments[0], arguments[1]);
            case "getProperty" -> properties.get((String) arguments[0]);
            default -> throw new AssertionError(name);
        });
        filter.filter(request);
        resource.run();
        filter.filter(
                request,
                stub(ContainerResponseContext.class, (name, arguments) -> name.equals("getEntity") ? null : answer));
        Object text = answer.getFirst(SessionFilter.NAME);
        return text == null ? "" : text.toString();
    }

    /** Whether an answer of which the filter has seen no request changes the session of the client. */
    public boolean answersWithoutRequest() {
        MultivaluedMap<String, Object> answer = new MultivaluedHashMap<>();
        filter.filter(
                stub(ContainerRequestContext.class, (name, arguments) -> {
                    // Cookies need a REST runtime. A filter that looked for one here would go on to delete it.
                    assertEquals("getProperty", name, "all that is asked of such a request");
                    return null;
                }),
                stub(ContainerResponseContext.class, (name, arguments) -> answer));
        return !answer.isEmpty();
    }

    private interface Answers {
        @Nullable
        Object to(String method, Object[] arguments);
    }

    private static <T> T stub(Class<T> type, Answers answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.to(method.getName(), arguments)));
    }
}
