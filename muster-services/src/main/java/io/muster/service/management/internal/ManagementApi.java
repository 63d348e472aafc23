package io.muster.service.management.internal;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.json.Json;
import io.muster.service.Services;
import io.muster.service.backup.internal.ClusterErasure;
import io.muster.service.internal.Names;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.management.ManagementEvent;
import io.muster.service.management.Setting;
import io.muster.status.HttpStatus;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the requests below {@code /muster}: it authorizes, limits, routes and audits them. Thread-safe. */
public final class ManagementApi {

    private static final Logger AUDIT = System.getLogger("io.muster.audit");
    private static final Set<String> SCRIPTS = Set.of(
            "app.js",
            "common.js",
            "changes.js",
            "filter.js",
            "freshness.js",
            "members.js",
            "locks.js",
            "workflows.js",
            "execution.js",
            "send.js",
            "form.js",
            "queues.js",
            "jobs.js",
            "bulk.js",
            "beans.js",
            "history.js",
            "collections.js",
            "exports.js",
            "writes.js",
            "problems.js",
            "chart.js",
            "work.js",
            "entities.js",
            "selection.js",
            "letters.js",
            "stored-schedules.js");
    private static final Map<String, String> FILES = Map.of(
            "index.html",
            "text/html",
            "app.css",
            "text/css",
            "icon.svg",
            "image/svg+xml",
            "problems.md",
            "text/markdown");

    private final Map<String, Route> routes = new TreeMap<>();
    private final List<Route> all = new ArrayList<>();
    private final Services services;
    private final MusterNode node;
    private final Access access;
    private final EventLog events;
    private final @Nullable ChangeIds changeIds;
    private final long perMinute;
    private final RateLimit changes;
    private final RateLimit refusals;
    private final @Nullable RateLimit reads;
    private final AutoCloseable listener;
    private final WorkTrend trend;
    private final AtomicLong unlogged = new AtomicLong();

    /**
     * Starts to record a node's events.
     *
     * @param services the running services, which may be none
     * @param configured returns the value and source of a key that is set; called only here
     */
    public ManagementApi(Services services, Function<String, Optional<Setting>> configured) {
        this(services, settings(services.node().config(), configured));
    }

    /** Starts to record a node's events. Use it if the sources of the node's configuration are not known. */
    public ManagementApi(Services services) {
        this(services, BuilderSettings.of(services.node().config()));
    }

    private ManagementApi(Services services, List<Setting> settings) {
        this.services = services;
        node = services.node();
        Instant started = node.host().clock().instant();
        access = new Access(node);
        // A client has no route that changes anything.
        changeIds = node.config().client() ? null : new ChangeIds(node);
        EventLog log = new EventLog(node.host(), started);
        log.watch(NodeInternals.of(node).limits());
        events = log;
        perMinute = node.config().get(ServiceKeys.MANAGEMENT_CHANGES_PER_MINUTE);
        changes = new RateLimit(node.host()::nanoTime, perMinute);
        refusals = new RateLimit(node.host()::nanoTime, 60);
        long readsPerMinute = node.config().get(ServiceKeys.MANAGEMENT_READS_PER_MINUTE);
        reads = readsPerMinute == 0 ? null : new RateLimit(node.host()::nanoTime, readsPerMinute);
        listener = node.listen(event -> log.add(event.getClass().getSimpleName(), Json.fields((Record) event)));

        trend = new WorkTrend(services);
        if (!node.config().client()) {
            trend.start();
            all.add(Route.list(Operation.WORK, WorkTrend.Sample.class, _ -> trend.samples()));
            all.add(Route.of(Operation.HEAP, HeapShare.class, _ -> HeapShare.of(node)));
            all.addAll(new ClusterRoutes(services, started).routes());
            ProblemMonitor problems = services.unwrap(ProblemMonitor.class);
            problems.add(access);
            all.add(Route.list(
                    Operation.PROBLEMS, Problem.class, _ -> problems.view().problems()));
        }
        all.add(Route.list(Operation.CONFIG, Setting.class, _ -> settings));
        all.add(Route.list(
                Operation.EVENTS_RECENT,
                ManagementEvent.class,
                in -> log.after(in.text("after")).stream()
                        .filter(EventLog.filter(in.text("type")))
                        .toList()));
        all.add(Route.of(Operation.EVENTS, String.class, in -> {
            String resumed = in.request.header("Last-Event-ID");
            return log.stream(
                    resumed.isEmpty() ? in.text("after") : resumed, EventLog.filter(in.text("type")), in.disclosure);
        }));
        all.add(Route.of(Operation.OPENAPI, Map.class, _ -> OpenApi.describe(all)));
    }

    /**
     * Returns the routes by path. Most are created at the first request, because loading their classes would slow down
     * every start.
     */
    private synchronized Map<String, Route> routes() {
        if (routes.isEmpty()) {
            if (!node.config().client()) {
                all.addAll(new ServiceRoutes(services).routes());
                all.addAll(new InspectionRoutes(services).routes());
                BeanRoutes beans = new BeanRoutes(node);
                services.unwrap(ClusterErasure.class).onErase(beans.exports()::cancel);
                all.addAll(beans.routes());
                all.addAll(new HistoryRoutes(services, beans).routes());
                all.addAll(new DataRoutes(services, beans).routes());
                all.addAll(new WriteRoutes(services, beans).routes());
            }
            all.forEach(route -> routes.put(route.declared().path(), route));
        }
        return routes;
    }

    private static List<Setting> settings(MusterConfig config, Function<String, Optional<Setting>> configured) {
        Map<String, Setting> settings = new TreeMap<>();
        config.beans().keySet().forEach(name -> configured.apply(name).ifPresent(set -> settings.put(name, set)));
        for (ConfigKeys.Key key : ConfigKeys.all()) {
            settings.put(
                    key.name(),
                    configured
                            .apply(key.name())
                            .map(set -> key.secret() ? new Setting(key.name(), "***", set.source()) : set)
                            .orElseGet(() -> new Setting(key.name(), key.unset().under(config.preset()), "default")));
        }
        String port = Integer.toString(config.node().port());
        settings.computeIfPresent(
                "muster.node.port",
                (key, shown) ->
                        shown.source().equals("default") && !shown.value().equals(port)
                                ? new Setting(key, port, "muster.peers")
                                : shown);
        return List.copyOf(settings.values());
    }

    /**
     * Logs a link that opens the dashboard, if this is a development node on loopback.
     *
     * @param root the path before {@code /muster}
     */
    public void logDashboard(int port, String root) {
        if (Access.isForDevelopment(node.config())) {
            // The token goes in the URL's fragment, which a browser sends to no server.
            String signIn =
                    access.developmentToken().map(token -> "#token=" + token).orElse("");
            System.getLogger("io.muster")
                    .log(Level.INFO, "dashboard: http://127.0.0.1:" + port + root + "/muster/ui" + signIn);
        }
    }

    /** Stops recording events. */
    public void stop() {
        trend.stop();
        try {
            listener.close();
        } catch (Exception e) {
            throw new IllegalStateException("the listener for events was not removed", e);
        }
    }

    /** Answers a request. Failures become responses. */
    public ApiResponse handle(ApiRequest request) {
        boolean change = !request.method().equals("GET");
        if (!change && (request.path().equals("ui") || request.path().startsWith("ui/"))) {
            return dashboard(request.path());
        }
        Arguments arguments = new Arguments(request, access.identify(request));
        boolean privileged = Access.needed(request.method(), request.route()) != Access.Level.MONITOR;
        boolean admitted = false;
        String result = "done";
        ApiResponse response;
        try {
            Access.check(arguments.caller, request);
            // A second copy must not be reported as refused, so this precedes the rate limit.
            if (change && changeIds != null) {
                changeIds.claim(request);
            }
            if (change && !changes.tryAcquire()) {
                throw new Rejection(
                        429,
                        "more than " + perMinute
                                + " changes a minute: wait, or raise muster.management.changes-per-minute");
            }
            if (!change && reads != null && !reads.tryAcquire()) {
                throw new Rejection(429, "too many reads: wait, or raise muster.management.reads-per-minute");
            }
            admitted = true;
            Route route = route(request);
            arguments.read(route.declared());
            Object value = route.action().apply(arguments);
            response = value instanceof ApiResponse raw ? raw : ApiResponse.json(200, arguments.disclosure.of(value));
            if (!arguments.continuation.isEmpty()) {
                response = response.with(
                        "Muster-After",
                        URLEncoder.encode(arguments.continuation, StandardCharsets.UTF_8)
                                .replace("+", "%20"));
            }
            response = change ? response : markMinority(response);
        } catch (RuntimeException e) {
            ApiResponse.Failure failure = failure(e);
            result = failure.code();
            int status = e instanceof Rejection rejection
                    ? rejection.status
                    : e instanceof MusterException known
                            ? HttpStatus.of(known)
                            : e instanceof IllegalArgumentException ? 400 : 500;
            Map<String, @Nullable Object> body = Json.fields(failure);
            body.putAll(arguments.partial);
            arguments.details.putAll(arguments.partial);
            response = ApiResponse.error(status, arguments.disclosure.of(body));
        }
        if (privileged || (!admitted && !request.header("Authorization").isEmpty())) {
            audit(arguments, admitted, response.status(), result);
        }
        return response;
    }

    private ApiResponse markMinority(ApiResponse response) {
        return node.glance(node.groups().getFirst()).inMinority()
                ? response.with(OperationSender.MINORITY, node.id())
                : response;
    }

    private static ApiResponse.Failure failure(RuntimeException e) {
        if (e instanceof MusterException known) {
            return new ApiResponse.Failure(known.code(), known.outcome(), String.valueOf(known.getMessage()));
        } else if (e instanceof Rejection || e instanceof IllegalArgumentException) {
            String code = e instanceof Rejection rejection ? rejection.code : ServiceCodes.BAD_REQUEST;
            return new ApiResponse.Failure(code, Outcome.DEFINITE, code + " " + e.getMessage());
        }
        System.getLogger("io.muster")
                .log(Level.WARNING, ServiceCodes.SERVER_FAILED + " a management request failed", e);
        return new ApiResponse.Failure(
                ServiceCodes.SERVER_FAILED,
                Outcome.UNKNOWN,
                ServiceCodes.SERVER_FAILED + " the request failed: see the node's log");
    }

    private Route route(ApiRequest request) {
        Route route = routes().get(request.route());
        if (route == null && node.config().client()) {
            throw new ServiceException(
                    ServiceCodes.ROUTE_ON_CLIENT,
                    ServiceException.Reason.MISUSE,
                    "node '" + node.id()
                            + "' is a client, and shows only its own configuration and events: ask a member");
        } else if (route == null) {
            throw new Rejection(
                    404, "there is no route '" + Names.shown(request.path(), 60) + "': see /muster/openapi.json");
        } else if (!route.declared().method().equals(request.method())) {
            throw new Rejection(405, "use " + route.declared().method() + " for /muster/" + request.route());
        }
        return route;
    }

    /**
     * Logs a request to the audit trail. Refused requests have their own rate limit, so that they neither flood the log
     * nor block an administrator.
     */
    private void audit(Arguments arguments, boolean admitted, int status, String result) {
        if (!admitted && !refusals.tryAcquire()) {
            unlogged.incrementAndGet();
            return;
        }
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("caller", arguments.caller.name());
        entry.put("route", Names.shown(arguments.request.path(), 60));
        entry.put("arguments", arguments.values);
        entry.put("status", status);
        entry.put("result", result);
        if (admitted && !arguments.request.method().equals("GET")) {
            events.add(ManagementEvent.CHANGE, entry);
        }
        entry.putAll(arguments.details);
        long skipped = unlogged.getAndSet(0);
        if (skipped > 0) {
            entry.put("refusalsNotLogged", skipped);
        }
        AUDIT.log(admitted ? Level.INFO : Level.WARNING, Json.write(entry));
    }

    /**
     * Serves a file of the dashboard without authentication. The files are the same for every cluster and hold no data.
     */
    private static ApiResponse dashboard(String path) {
        if (path.equals("ui/")) {
            return ApiResponse.json(302, Map.of()).with("Location", "../ui");
        }
        String name = path.equals("ui") ? "index.html" : path.substring(3);
        String type = SCRIPTS.contains(name) ? "text/javascript" : FILES.get(name);
        if (type == null) {
            return ApiResponse.error(
                    404,
                    ServiceCodes.BAD_REQUEST,
                    Outcome.DEFINITE,
                    ServiceCodes.BAD_REQUEST + " the dashboard has no such file");
        }
        return ApiResponse.of(200, type + "; charset=utf-8", out -> {
            try (InputStream in = Objects.requireNonNull(ManagementApi.class.getResourceAsStream(name), name)) {
                in.transferTo(out);
            }
        });
    }
}
