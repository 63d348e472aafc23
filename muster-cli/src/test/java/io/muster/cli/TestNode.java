package io.muster.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.management.Setting;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.management.internal.ManagementApi;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node with all services behind the JDK's HTTP server. The header Test-Role stands for a container's sign-in. */
final class TestNode implements AutoCloseable {
    static final String ADMIN = "admin-0123456789abcdef0123456789abcdef";
    static final String MONITOR = "monitor-0123456789abcdef0123456789abcdef";
    static final String SECRET = "secret-0123456789abcdef0123456789abcdef";
    /** A setting of the tests that adds the outbox. */
    static final String OUTBOX = "test.outbox";

    /** A setting of the tests that adds topics. */
    static final String TOPICS = "test.topics";

    /** A setting of the tests that adds collections. */
    static final String COLLECTIONS = "test.collections";

    static final AtomicInteger REPORTS = new AtomicInteger();
    static final AtomicBoolean MAIL_WORKS = new AtomicBoolean();
    static final List<String> SENT = new CopyOnWriteArrayList<>();
    static final Set<String> BUGGY = ConcurrentHashMap.newKeySet();
    /** The items for which the stock does not answer. */
    static final Set<String> HANGING = ConcurrentHashMap.newKeySet();

    final Services services;
    final Entities<Mailer> mailers;

    /** Decides what becomes of each request, so that a test can delay it or lose its answer. */
    volatile Interference interference = Interference.NONE;

    final ManagementApi api;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** Stands between the network and the API. */
    interface Interference {
        Interference NONE = (request, api) -> api.handle(request);

        /** Returns the response to send, or null to break the connection off within the response. */
        @Nullable
        ApiResponse handle(ApiRequest request, ManagementApi api);
    }

    public record Add(String item, long amount) {}

    public static final class Sum implements StateMachine<Add, Long> {
        long total;

        @Override
        public Long apply(Add command, ApplyContext context) {
            total += command.amount();
            return total;
        }
    }

    public interface Mailer {
        @Rpc(persisted = true)
        void send(String text);
    }

    public interface Stock {
        String reserve(String item);
    }

    public static final class Order implements WorkflowCode<String, String> {
        private final Stock stock;

        Order(Stock stock) {
            this.stock = stock;
        }

        @Override
        public String run(String item, WorkflowContext wf) {
            stock.reserve(item);
            if (BUGGY.contains(wf.key())) {
                throw new IllegalStateException("a bug");
            }
            return wf.receive("approval", String.class);
        }
    }

    final Sum sum = new Sum();

    TestNode(int httpPort, Map<String, String> own) throws IOException {
        this(httpPort, own, null);
    }

    /** Starts a node whose default group has another state machine, unless that is null. */
    TestNode(int httpPort, Map<String, String> own, @Nullable StateMachine<Add, Long> machine) throws IOException {
        Map<String, String> all = new TreeMap<>(Map.of(
                "muster.preset", "testing",
                "muster.election-timeout", "1s",
                "muster.cluster.name", "shop",
                "muster.shards", "2",
                "muster.log.segment-size", "1MiB",
                "muster.limits.command-size", "128KiB",
                "muster.auth.secret", SECRET,
                "muster.management.admin-token", "old-0123456789abcdef0123456789abcdef, " + ADMIN,
                "muster.management.monitor-token", MONITOR));
        all.putAll(own);
        boolean outbox = all.remove(OUTBOX) != null;
        boolean topics = all.remove(TOPICS) != null;
        List<Service> enabled = new ArrayList<>(List.of(Service.ENTITIES, Service.WORKFLOWS));
        enabled.add(outbox ? Service.OUTBOX : topics ? Service.TOPICS : Service.LOCKS);
        if (all.remove(COLLECTIONS) != null) {
            enabled.add(Service.COLLECTIONS);
        }
        MusterNode.Builder builder = MusterNode.builder().group("default", machine == null ? sum : machine);
        all.forEach(builder::property);
        services = Services.start(builder, enabled.toArray(Service[]::new));
        api = new ManagementApi(
                services, key -> Optional.ofNullable(all.get(key)).map(value -> new Setting(key, value, "test")));
        services.schedules().register("report", Schedule.every(Duration.ofDays(1)), run -> REPORTS.incrementAndGet());
        services.singletons().register("indexer", context -> context.sleep(Duration.ofDays(1)));
        Mailer mailer = text -> {
            if (!MAIL_WORKS.get()) {
                throw new IllegalStateException("<b>no mail server</b>");
            }
            SENT.add(text);
        };
        mailers = services.entities()
                .register(EntityType.builder("mailer", Mailer.class, context -> mailer)
                        .maxDeliveries(1)
                        .build());
        Stock stock =
                services.workflowRegistry().activities(Stock.class, TestNode::reserve, name -> ActivityOptions.DEFAULT);
        services.workflowRegistry().register(Order.class, WorkflowOptions.named("order"), () -> new Order(stock));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), httpPort), 0);
        serveOn(server);
    }

    void serveOn(HttpServer http) {
        http.setExecutor(threads);
        http.createContext("/muster/", this::answer);
        http.start();
    }

    /** Runs a node as a process until its input ends. The arguments are the HTTP port and {@code key=value}. */
    public static void main(String[] args) throws IOException {
        TestNode node = new TestNode(
                Integer.parseInt(args[0]),
                Stream.of(args)
                        .skip(1)
                        .map(pair -> pair.split("=", 2))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
        System.in.readAllBytes();
        node.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String role = exchange.getRequestHeaders().getFirst("Test-Role");
            ApiRequest request = new ApiRequest(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().getPath().substring("/muster/".length()),
                    Objects.toString(exchange.getRequestURI().getRawQuery(), ""),
                    exchange.getRequestHeaders()::getFirst,
                    exchange.getRequestBody(),
                    role == null ? null : "ada",
                    name -> name.equals(role));
            ApiResponse response = interference.handle(request, api);
            if (response == null) {
                // A browser would repeat a request by itself if a reused connection ended before the headers.
                exchange.sendResponseHeaders(200, 1000);
                exchange.getResponseBody().flush();
                return;
            }
            response.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(response.status(), 0);
            response.body().writeTo(exchange.getResponseBody());
        }
    }

    private static String reserve(String item) {
        TestCluster.until("the stock answers", () -> !HANGING.contains(item));
        return item;
    }

    MusterNode node() {
        return services.node();
    }

    long add(String item, long amount) {
        return node().group("default").<Long>write(new Add(item, amount), TestCluster.TIMEOUT);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        services.close();
    }
}
