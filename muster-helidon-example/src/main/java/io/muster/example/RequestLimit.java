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
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * A filter that bounds the requests in progress, and answers 503 to further ones.
 *
 * <p>Thousands of waiting requests would take the heap and the processors from those that are served. Helidon's own
 * {@code server.max-concurrent-requests} would also refuse the probes, so that load would restart the node.
 */
@Dependent
public class RequestLimit {
    private static final Pattern EXEMPT = Pattern.compile("/(health|metrics|muster)(/.*)?");

    private final Semaphore permits;

    /** Creates the filter with the configured bound. */
    @Inject
    public RequestLimit(@ConfigProperty(name = "example.max-concurrent-requests") int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("example.max-concurrent-requests is " + limit + ": use 1 or more");
        }
        this.permits = new Semaphore(limit);
    }

    void register(
            @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) @Initialized(ApplicationScoped.class) Object event,
            Instance<ServerCdiExtension> servers) {
        // A test may start the beans without a server.
        servers.forEach(server -> server.serverRoutingBuilder().addFilter(this::filter));
    }

    private void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        if (EXEMPT.matcher(request.path().path()).matches()) {
            chain.proceed();
        } else if (permits.tryAcquire()) {
            try {
                chain.proceed();
            } finally {
                permits.release();
            }
        } else {
            response.status(Status.SERVICE_UNAVAILABLE_503)
                    .header(HeaderNames.RETRY_AFTER, "1")
                    .header(HeaderNames.CONTENT_TYPE, "application/json")
                    .send("{\"outcome\":\"DEFINITE\",\"message\":\"too many requests are in progress; retry later\"}");
        }
    }
}
