#set($quarkus = $runtime.equalsIgnoreCase("quarkus"))
package ${package};

#if($quarkus)
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.ext.web.RoutingContext;
#else
import io.helidon.microprofile.server.ServerCdiExtension;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
#end
import jakarta.enterprise.context.Dependent;
#if(!$quarkus)
import jakarta.enterprise.context.Initialized;
#end
import jakarta.enterprise.event.Observes;
#if(!$quarkus)
import jakarta.enterprise.inject.Instance;
#end
import jakarta.inject.Inject;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Bounds the requests in progress, and answers 503 to further ones. The server's own limit would also refuse the
 * probes, so that load would restart the node.
 */
@Dependent
public class RequestLimit {
#if($quarkus)
    private static final Pattern EXEMPT = Pattern.compile("/(q|muster)(/.*)?");
#else
    private static final Pattern EXEMPT = Pattern.compile("/(health|metrics|muster)(/.*)?");
#end
    private static final String REFUSAL = "too many requests are in progress; retry later\n";

    private final Semaphore permits;

    @Inject
    public RequestLimit(@ConfigProperty(name = "app.max-concurrent-requests") int limit) {
        permits = new Semaphore(limit);
    }

#if($quarkus)
    void register(@Observes Filters filters) {
        filters.register(this::filter, 1);
    }

    private void filter(RoutingContext context) {
        if (EXEMPT.matcher(context.normalizedPath()).matches()) {
            context.next();
        } else if (permits.tryAcquire()) {
            context.addEndHandler(ended -> permits.release());
            context.next();
        } else {
            context.response().setStatusCode(503).putHeader("Retry-After", "1").end(REFUSAL);
        }
    }
#else
    void register(
            @Observes @Priority(1) @Initialized(ApplicationScoped.class) Object event,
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
            response.status(503).header("Retry-After", "1").send(REFUSAL);
        }
    }
#end
}
