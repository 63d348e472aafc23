package io.muster.example;

import io.helidon.http.RequestException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.Provider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * A filter that answers 413 to a chunked body beyond {@code server.max-payload-size}. Helidon stops reading such a
 * body, but closing its stream then fails, which would give status 500.
 */
@ApplicationScoped
@Provider
public class ChunkedBodies implements ContainerRequestFilter {
    /** Creates the filter. */
    public ChunkedBodies() {}

    @Override
    public void filter(ContainerRequestContext request) throws IOException {
        if (request.getHeaderString("Transfer-Encoding") == null) {
            return;
        }
        try {
            request.setEntityStream(
                    new ByteArrayInputStream(request.getEntityStream().readAllBytes()));
        } catch (RequestException refusal) {
            String message = "the body is malformed, or larger than server.max-payload-size";
            request.setEntityStream(InputStream.nullInputStream());
            request.abortWith(Response.fromResponse(Rest.json(refusal.status().code(), "message", message))
                    .header("Connection", "close")
                    .build());
        }
    }
}
