package io.muster.example;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.microprofile.server.ServerCdiExtension;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * A filter that bounds the requests in progress and their bodies, and answers 503 to further ones.
 *
 * <p>Thousands of waiting requests would take the heap and the processors from those that are served. Helidon's own
 * {@code server.max-concurrent-requests} would also refuse the probes, so that load would restart the node.
 */
@Dependent
public class RequestLimit {
    private static final Pattern EXEMPT = Pattern.compile("/(health|metrics|muster)(/.*)?");

    /** A body is copied several times on its way into the log, so the bodies get only this part of the heap. */
    private static final int HEAP_DIVISOR = 16;

    private final int requestsMax;
    private final long bodyBytesMax;
    private final long bytesMax;
    private int requests;
    private long bytes;

    /** Creates the filter with the configured bounds. */
    @Inject
    public RequestLimit(
            @ConfigProperty(name = "example.max-concurrent-requests") int limit,
            @ConfigProperty(name = "server.max-payload-size") long payloadSize) {
        if (limit < 1) {
            throw new IllegalArgumentException("example.max-concurrent-requests is " + limit + ": use 1 or more");
        }
        long share = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR;
        this.requestsMax = limit;
        this.bodyBytesMax = payloadSize < 0 ? share : payloadSize;
        this.bytesMax = Math.max(share, bodyBytesMax);
    }

    void register(
            @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) @Initialized(ApplicationScoped.class) Object event,
            Instance<ServerCdiExtension> servers) {
        // A test may start the beans without a server.
        servers.forEach(server -> server.serverRoutingBuilder().addFilter(this::filter));
    }

    private void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        long size = bodyBytes(request);
        if (EXEMPT.matcher(request.path().path()).matches()) {
            chain.proceed();
        } else if (enter(size)) {
            try {
                chain.proceed();
            } finally {
                leave(size);
            }
        } else {
            response.status(Status.SERVICE_UNAVAILABLE_503)
                    .header(HeaderNames.RETRY_AFTER, "1")
                    .header(HeaderNames.CONTENT_TYPE, "application/json")
                    .send("{\"outcome\":\"DEFINITE\",\"message\":\"too many requests are in progress; retry later\"}");
        }
    }

    /** Returns the size of a body before it is read. One of unknown length counts as the largest. */
    private long bodyBytes(RoutingRequest request) {
        long unknown = request.content().hasEntity() ? bodyBytesMax : 0;
        return Math.clamp(request.headers().contentLength().orElse(unknown), 0, bodyBytesMax);
    }

    private synchronized boolean enter(long size) {
        if (requests >= requestsMax || bytes + size > bytesMax) {
            return false;
        }
        requests++;
        bytes += size;
        return true;
    }

    private synchronized void leave(long size) {
        requests--;
        bytes -= size;
    }
}
