package io.muster.service.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.DeploymentRejectedException;
import io.muster.codes.ServiceCodes;
import io.muster.config.JdkModules;
import io.muster.service.Services;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.management.internal.ManagementApi;
import io.muster.service.management.internal.Probes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Serves health, metrics, the management API and the dashboard of a node without CDI, on the JDK's HTTP server.
 *
 * <pre>{@code
 * try (Services services = Services.start(MusterNode.builder().group("default", new Ledger()));
 *         ManagementServer server = ManagementServer.start(services, 8080)) {
 *     runApplication(services.node());
 * }
 * }</pre>
 *
 * <p>{@code /health}, {@code /metrics} and {@code /muster/status} are open. The API needs a configured token. The
 * server has no TLS, and keeps the JVM alive until it is closed. This class is thread-safe.
 */
public final class ManagementServer implements AutoCloseable {
    private static final int THREADS_MAX = 64;
    private static final int CHECKS_PER_TIMEOUT = 10;
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30);
    private static final String API = "/muster/";

    private final HttpServer server;
    private final InetSocketAddress address;
    private final ManagementApi api;
    private final Probes probes;
    private final ClientDeadlines deadlines;
    private final ExecutorService threads;
    private final ScheduledExecutorService timer;

    ManagementServer(Services services, InetSocketAddress wanted, Duration clientTimeout) {
        api = new ManagementApi(services);
        probes = new Probes(services);
        deadlines = new ClientDeadlines(clientTimeout);
        // Otherwise each answer of more than a few kB waits 40 ms for an acknowledgement. The JDK has no option for a
        // single server, and reads this one when it creates its first.
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        try {
            server = HttpServer.create(wanted, 0);
        } catch (IOException e) {
            api.stop();
            throw new DeploymentRejectedException(
                    List.of(ServiceCodes.SERVER_CANNOT_LISTEN + " the management server cannot listen on " + wanted
                            + " (" + e.getMessage() + "): choose a free port and an address of this host"));
        }
        address = server.getAddress();
        // Platform threads, so that probes are answered while the application's virtual threads compute.
        ThreadFactory factory = Thread.ofPlatform().daemon().name("muster-http").factory();
        threads = new ThreadPoolExecutor(0, THREADS_MAX, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), factory);
        timer = Executors.newSingleThreadScheduledExecutor(factory);
        long period = clientTimeout.toNanos() / CHECKS_PER_TIMEOUT;
        var _ = timer.scheduleWithFixedDelay(deadlines::interruptLate, period, period, TimeUnit.NANOSECONDS);
        server.setExecutor(exchange -> threads.execute(() -> run(exchange)));
        server.createContext("/", this::handle);
        server.start();
    }

    /**
     * Starts a server on the loopback address.
     *
     * @param services the node, from {@link Services#start}; it need not run any service
     * @param port the port, or 0 for any free one
     * @return the running server
     * @throws DeploymentRejectedException if the port is in use, or the settings of the tokens are invalid
     */
    public static ManagementServer start(Services services, int port) {
        return start(services, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /**
     * Starts a server on any address of this host.
     *
     * @param services the node, from {@link Services#start}; it need not run any service
     * @param address the address to bind
     * @return the running server
     * @throws DeploymentRejectedException if the address cannot be bound, or the settings of the tokens are invalid
     */
    public static ManagementServer start(Services services, InetSocketAddress address) {
        JdkModules.require("ManagementServer", "jdk.httpserver");
        ManagementServer started =
                new ManagementServer(services, Objects.requireNonNull(address, "address"), CLIENT_TIMEOUT);
        started.api.logDashboard(started.address.getPort(), "");
        return started;
    }

    /** {@return the bound address and port} */
    public InetSocketAddress address() {
        return address;
    }

    private void run(Runnable exchange) {
        deadlines.begin();
        try {
            exchange.run();
        } finally {
            deadlines.end();
        }
    }

    /**
     * Handles one request. On a failure the exchange is not closed, so the server breaks the connection and the client
     * cannot mistake a partial body for a complete one.
     */
    private void handle(HttpExchange exchange) throws IOException {
        deadlines.end();
        ApiResponse response = answer(exchange);
        response.headers().forEach(exchange.getResponseHeaders()::set);
        boolean head = exchange.getRequestMethod().equals("HEAD");
        deadlines.begin();
        exchange.sendResponseHeaders(response.status(), head ? -1 : 0);
        deadlines.end();
        if (!head) {
            response.body().writeTo(deadlines.limit(exchange.getResponseBody()));
        }
        deadlines.begin();
        exchange.close();
    }

    private ApiResponse answer(HttpExchange exchange) {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        String query = Objects.toString(exchange.getRequestURI().getRawQuery(), "");
        if (!path.startsWith(API) || path.matches("/muster/status/?")) {
            return probes.answer(method, path, query);
        }
        return api.handle(new ApiRequest(
                method,
                path.substring(API.length()),
                query,
                exchange.getRequestHeaders()::getFirst,
                deadlines.limit(exchange.getRequestBody()),
                null,
                _ -> false));
    }

    /** Closes the port and ends the requests in progress. The node keeps running. Further calls have no effect. */
    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
        timer.shutdownNow();
        api.stop();
    }
}
