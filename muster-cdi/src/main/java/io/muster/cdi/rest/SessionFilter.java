package io.muster.cdi.rest;

import io.muster.MusterConfig;
import io.muster.cdi.extension.routing.RequestSession;
import io.muster.read.ClientSession;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.Cookie;
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.ext.Provider;
import org.jspecify.annotations.Nullable;

/**
 * Carries a client's session in the {@code Muster-Session} header or cookie, as selected by
 * {@code muster.session.http}. A client that sends back the last value it received reads its own writes and never sees
 * older state, whichever member answers.
 *
 * <p>Runtimes that scan for providers find this class. An application that lists its classes must list this one too.
 */
@Provider
@ApplicationScoped
public class SessionFilter implements ContainerRequestFilter, ContainerResponseFilter {
    /** The name of the header and of the cookie. */
    public static final String NAME = "Muster-Session";

    private static final String PROPERTY = "io.muster.session";

    private final RequestSession sessions;
    private final MusterConfig.SessionText carrier;

    /** For container proxies only. Jakarta REST requires a provider to have a public constructor. */
    @SuppressWarnings("NullAway") // a proxy never reads the fields
    public SessionFilter() {
        this.sessions = null;
        this.carrier = null;
    }

    @Inject
    SessionFilter(RequestSession sessions, MusterConfig config) {
        this(sessions, config.sessions().http());
    }

    SessionFilter(RequestSession sessions, MusterConfig.SessionText carrier) {
        this.sessions = sessions;
        this.carrier = carrier;
    }

    @Override
    public void filter(ContainerRequestContext request) {
        if (carrier != MusterConfig.SessionText.OFF) {
            String sessionText = sessionText(request);
            // as long as it was not taken; a request that was refused before it came here has none, and keeps its
            // cookie
            request.setProperty(PROPERTY, "");
            // kept for the answer, which may leave on a thread that belongs to no request
            request.setProperty(PROPERTY, sessions.resume(sessionText == null ? "" : sessionText));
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

    private static String cookie(String text, @Nullable SecurityContext security) {
        return NAME + "=" + text + "; Path=/; HttpOnly; SameSite=Lax"
                + (text.isEmpty() ? "; Max-Age=0" : "")
                + (security != null && security.isSecure() ? "; Secure" : "");
    }
}
