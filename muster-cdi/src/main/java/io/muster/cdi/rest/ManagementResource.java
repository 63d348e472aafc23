package io.muster.cdi.rest;

import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.core.StreamingOutput;
import jakarta.ws.rs.core.UriInfo;
import java.io.InputStream;
import java.util.Objects;

/**
 * The management API and the dashboard below {@code /muster}. Callers need the role {@code muster-monitor} or {@code
 * muster-admin}, or a configured bearer token.
 *
 * <p>Runtimes that scan for resources find this class. An application that lists its classes must list this one too.
 */
@Path("/muster")
@ApplicationScoped
public class ManagementResource {
    private final ServiceRuntime runtime;

    /** For container proxies only. Jakarta REST requires a resource to have a public constructor. */
    @SuppressWarnings("NullAway") // a proxy never reads the field
    public ManagementResource() {
        this.runtime = null;
    }

    @Inject
    ManagementResource(ServiceRuntime runtime) {
        this.runtime = runtime;
    }

    /** Answers a request that reads; called by the container. */
    @GET
    @Path("{route:.+}")
    public Response read(
            @PathParam("route") String route,
            @Context UriInfo uri,
            @Context HttpHeaders headers,
            @Context SecurityContext security) {
        return answer("GET", route, uri, headers, security, InputStream.nullInputStream());
    }

    /** Answers a request that changes something; called by the container. */
    @POST
    @Path("{route:.+}")
    public Response change(
            @PathParam("route") String route,
            @Context UriInfo uri,
            @Context HttpHeaders headers,
            @Context SecurityContext security,
            InputStream body) {
        return answer("POST", route, uri, headers, security, body);
    }

    private Response answer(
            String method, String route, UriInfo uri, HttpHeaders headers, SecurityContext security, InputStream body) {
        String name = HeaderKey.user(security);
        String query = Objects.requireNonNullElse(uri.getRequestUri().getRawQuery(), "");
        ApiResponse answer = runtime.management()
                .handle(new ApiRequest(
                        method, route, query, headers::getHeaderString, body, name, security::isUserInRole));
        StreamingOutput entity = answer.body()::writeTo;
        Response.ResponseBuilder response = Response.status(answer.status()).entity(entity);
        // Jakarta REST would resolve a relative location against the application's root, not against the request.
        answer.headers()
                .forEach((header, value) -> response.header(
                        header,
                        header.equals("Location") ? uri.getAbsolutePath().resolve(value) : value));
        return response.build();
    }
}
