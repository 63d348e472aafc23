#set($quarkus = $runtime.equalsIgnoreCase("quarkus"))
package ${package};

#if(!$quarkus)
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
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
#end
import jakarta.inject.Inject;
#if($quarkus)
import jakarta.ws.rs.core.Response;
#end
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;
#if($quarkus)
import org.jboss.resteasy.reactive.server.ServerRequestFilter;
import org.jboss.resteasy.reactive.server.spi.ResteasyReactiveContainerRequestContext;
#end

/**
 * Bounds the requests in progress and their bodies, and answers 503 to further ones. The server's own limit would also
 * refuse the probes, so that load would restart the node.
 */
@Dependent
public class RequestLimit {
    private static final Pattern EXEMPT = Pattern.compile("/(health|metrics|muster)(/.*)?");
    private static final String REFUSAL = "too many requests are in progress; retry later\n";

    /** The server's limit on one body. */
    private static final long BODY_BYTES_MAX = 4 << 20;

    /** A body is copied several times on its way into the log. */
    private static final long BYTES_MAX = Math.max(BODY_BYTES_MAX, Runtime.getRuntime().maxMemory() / 16);

    private final int requestsMax;
    private int requests;
    private long bytes;

    @Inject
    public RequestLimit(@ConfigProperty(name = "app.max-concurrent-requests") int limit) {
        requestsMax = limit;
    }

#if($quarkus)
    @ServerRequestFilter(preMatching = true)
    Response filter(ResteasyReactiveContainerRequestContext request) {
        if (EXEMPT.matcher(request.getUriInfo().getPath()).matches()) {
            return null;
        }
        // HTTP/2 announces a body of unknown length only by its type.
        boolean hasBody = request.getHeaderString("Transfer-Encoding") != null
                || (request.getHeaderString("Content-Type") != null && !request.getMethod().equals("GET"));
        long size = size(request.getLength(), hasBody);
        if (!enter(size)) {
            return Response.status(503).header("Retry-After", "1").entity(REFUSAL).build();
        }
        // This callback waits for the method, which goes on after its caller has left.
        request.getServerRequestContext().registerCompletionCallback(failure -> leave(size));
        return null;
    }
#else
    void register(
            @Observes @Priority(1) @Initialized(ApplicationScoped.class) Object event,
            Instance<ServerCdiExtension> servers) {
        // A test may start the beans without a server.
        servers.forEach(server -> server.serverRoutingBuilder().addFilter(this::filter));
    }

    private void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        long size = size(request.headers().contentLength().orElse(-1), request.content().hasEntity());
        if (EXEMPT.matcher(request.path().path()).matches()) {
            chain.proceed();
        } else if (enter(size)) {
            try {
                chain.proceed();
            } finally {
                leave(size);
            }
        } else {
            response.status(503).header("Retry-After", "1").send(REFUSAL);
        }
    }
#end

    /** A body of unknown length counts as the largest. */
    private static long size(long length, boolean hasBody) {
        return length >= 0 ? Math.min(length, BODY_BYTES_MAX) : hasBody ? BODY_BYTES_MAX : 0;
    }

    private synchronized boolean enter(long size) {
        if (requests >= requestsMax || bytes + size > BYTES_MAX) {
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
