package io.muster.cdi.rest;

import io.muster.MusterConfig;
import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.routing.RequestSession;
import io.muster.codes.DeploymentErrors;
import io.muster.options.RequestWrites;
import io.muster.read.ClientSession;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Cookie;
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.ext.Provider;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries a client's session in the {@code Muster-Session} header or cookie, as selected by
 * {@code muster.session.http}. A client that sends back the last value it received reads its own writes and never sees
 * older state, whichever member answers.
 *
 * <p>It also supplies the key for {@link IdempotentWrite}, and keeps {@link MusterExceptionMapper} from inviting the
 * repetition of a request that has written without a key.
 *
 * <p>Runtimes that scan for providers find this class. An application that lists its classes must list this one too.
 */
@Provider
@ApplicationScoped
public class SessionFilter implements ContainerRequestFilter, ContainerResponseFilter {
    /** The name of the header and of the cookie. */
    public static final String NAME = "Muster-Session";

    private static final String PROPERTY = "io.muster.session";
    private static final String WRITES = "io.muster.writes";

    private final RequestSession sessions;
    private final MusterConfig.SessionText carrier;
    private final Predicate<Class<?>> isBean;

    @Context
    @Nullable
    ResourceInfo resource;

    /** For container proxies only. Jakarta REST requires a provider to have a public constructor. */
    @SuppressWarnings("NullAway") // a proxy never reads the fields
    public SessionFilter() {
        this.sessions = null;
        this.carrier = null;
        this.isBean = null;
    }

    @Inject
    SessionFilter(RequestSession sessions, MusterConfig config, BeanManager container) {
        this(
                sessions,
                config.sessions().http(),
                type -> !container.getBeans(type, Any.Literal.INSTANCE).isEmpty());
    }

    SessionFilter(RequestSession sessions, MusterConfig.SessionText carrier, Predicate<Class<?>> isBean) {
        this.isBean = isBean;
        this.sessions = sessions;
        this.carrier = carrier;
    }

    @Override
    public void filter(ContainerRequestContext request) {
        checkIntercepted(request);
        RequestWrites writes = sessions.writes();
        if (writes != null) {
            // The key is derived when the method begins, because a later filter may set the principal.
            writes.takeKeyFrom(() -> HeaderKey.of(request));
            request.setProperty(WRITES, writes);
        }
        if (carrier != MusterConfig.SessionText.OFF) {
            String sessionText = sessionText(request);
            // as long as it was not taken; a request that was refused before it came here has none, and keeps its
            // cookie
            request.setProperty(PROPERTY, "");
            // kept for the answer, which may leave on a thread that belongs to no request
            request.setProperty(PROPERTY, sessions.resume(sessionText == null ? "" : sessionText));
        }
    }

    /** Refuses an annotated resource that has no interceptors. The deployment may not see its class. */
    private void checkIntercepted(ContainerRequestContext request) {
        Method method = resource == null ? null : resource.getResourceMethod();
        Class<?> type = resource == null ? null : resource.getResourceClass();
        if (method == null
                || type == null
                || !(method.isAnnotationPresent(IdempotentWrite.class)
                        || type.isAnnotationPresent(IdempotentWrite.class))) {
            return;
        }
        // Some runtimes create the instance only after the filters.
        boolean intercepted = request.getUriInfo().getMatchedResources().stream()
                .limit(1)
                .filter(type::isInstance)
                .findFirst()
                .map(instance -> ClassMembers.isOfContainer(instance.getClass()))
                .orElseGet(() -> ClassMembers.isOfContainer(type) || isBean.test(type));
        if (!intercepted) {
            throw new IllegalStateException(DeploymentErrors.NO_RESOURCE_METHOD + " " + type.getSimpleName()
                    + " has @IdempotentWrite, but this instance is no CDI bean. Give the class a scope, such as"
                    + " @RequestScoped, and let a locator return an injected instance");
        }
    }

    private @Nullable String sessionText(ContainerRequestContext request) {
        if (carrier == MusterConfig.SessionText.HEADER) {
            return request.getHeaderString(NAME);
        }
        Cookie cookie = request.getCookies().get(NAME);
        return cookie == null ? null : cookie.getValue();
    }

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        if (request.getProperty(WRITES) instanceof RequestWrites writes
                && response.getEntity() instanceof String body) {
            // Not in the mapper, which may run on a thread that belongs to no request.
            ErrorAnswer.afterWrites(response.getStatus(), body, writes.withKey(), writes.withoutKey())
                    .ifPresent(answer -> replace(response, answer));
        }
        Object known = request.getProperty(PROPERTY);
        if (carrier == MusterConfig.SessionText.OFF || known == null) {
            return;
        }
        String text = known instanceof ClientSession session ? session.text() : "";
        if (carrier == MusterConfig.SessionText.HEADER) {
            if (!text.isEmpty()) {
                response.getHeaders().putSingle(NAME, text);
            }
        } else if (!text.equals(sessionText(request) == null ? "" : sessionText(request))) {
            // a session that was refused has no text: its cookie goes, else the next request would fail as well
            response.getHeaders().add("Set-Cookie", cookie(text, request.getSecurityContext()));
        }
    }

    private static void replace(ContainerResponseContext response, ErrorAnswer answer) {
        if (answer.status() != response.getStatus()) {
            HiddenFailures.logReplaced(answer);
            response.setStatus(answer.status());
            List.of("Retry-After", "Muster-Leader", "Muster-Command-Id").forEach(response.getHeaders()::remove);
        }
        response.setEntity(answer.body());
    }

    private static String cookie(String text, @Nullable SecurityContext security) {
        return NAME + "=" + text + "; Path=/; HttpOnly; SameSite=Lax"
                + (text.isEmpty() ? "; Max-Age=0" : "")
                + (security != null && security.isSecure() ? "; Secure" : "");
    }
}
