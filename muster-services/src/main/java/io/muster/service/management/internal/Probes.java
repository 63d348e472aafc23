package io.muster.service.management.internal;

import io.muster.ClusterStatus;
import io.muster.GroupException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.Services;
import io.muster.service.internal.builds.Builds;
import io.muster.status.ProbeRules;
import io.muster.status.Redaction;
import io.muster.status.StatusReport;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The endpoints that need no credentials, for a node without MicroProfile: health, metrics and status. */
public final class Probes {

    private final Services services;
    private final MusterNode node;

    /** Creates the endpoints of a running node. */
    public Probes(Services services) {
        this.services = services;
        this.node = services.node();
    }

    /** Returns why a service keeps its node unready, or empty. */
    public static Optional<String> unready(Services services) {
        return services.unwrap(Builds.class).checks().unready(services.draining());
    }

    /** Answers a request for an absolute path. */
    public ApiResponse answer(String method, String path, String query) {
        if (!method.equals("GET") && !method.equals("HEAD")) {
            return refusal(405, "use GET").with("Allow", "GET, HEAD");
        }
        return switch (path.replaceAll("/$", "")) {
            case "/health" -> health();
            case "/health/live" -> report(List.of(live()));
            case "/health/ready" -> report(List.of(ready()));
            case "/health/started" -> report(List.of(started()));
            case "/metrics" ->
                ApiResponse.of(
                        200,
                        "text/plain; version=0.0.4; charset=utf-8",
                        out -> out.write(PrometheusText.of(node.metrics()).getBytes(StandardCharsets.UTF_8)));
            case "/muster/status" -> status(query);
            default -> refusal(404, "there is no such path: use /health, /metrics or /muster/ui");
        };
    }

    private static ApiResponse refusal(int status, String text) {
        return ApiResponse.error(
                status, ServiceCodes.BAD_REQUEST, Outcome.DEFINITE, ServiceCodes.BAD_REQUEST + " " + text);
    }

    ApiResponse health() {
        return report(List.of(live(), started(), ready()));
    }

    private Map<String, Object> live() {
        return check("muster-live", first(status -> ProbeRules.notLive(status, node.config())));
    }

    private Map<String, Object> started() {
        return check("muster-recovery", first(ProbeRules::notStarted));
    }

    private Map<String, Object> ready() {
        // That the node is stopping comes before all other reasons.
        Optional<String> ofGroup = services.draining() ? Optional.empty() : first(ClusterStatus::reason);
        return check("muster", ofGroup.or(() -> unready(services)));
    }

    private Optional<String> first(Function<ClusterStatus, @Nullable String> problem) {
        for (ClusterStatus status : ClusterRoutes.groups(node)) {
            String found = problem.apply(status);
            if (found != null) {
                return Optional.of(found + " (group " + status.group() + ")");
            }
        }
        return Optional.empty();
    }

    private static Map<String, Object> check(String name, Optional<String> problem) {
        return problem.isEmpty()
                ? Map.of("name", name, "status", "UP")
                : Map.of("name", name, "status", "DOWN", "data", Map.of("reason", Redaction.forAnyone(problem.get())));
    }

    private static ApiResponse report(List<Map<String, Object>> checks) {
        boolean up = checks.stream().allMatch(check -> "UP".equals(check.get("status")));
        return ApiResponse.json(up ? 200 : 503, Map.of("status", up ? "UP" : "DOWN", "checks", checks));
    }

    private ClusterStatus boundedStatus(String group) {
        try {
            return NodeInternals.of(node).replicas().boundedStatus(group);
        } catch (NotReadyException starting) {
            return node.glance(group);
        }
    }

    private ApiResponse status(String query) {
        String group = Stream.of(query.split("&", -1))
                .filter(pair -> pair.startsWith("group="))
                .map(pair -> pair.substring("group=".length()))
                .findFirst()
                .orElseGet(() -> ClusterRoutes.groups(node).getFirst().group());
        ClusterStatus status;
        try {
            status = boundedStatus(group);
        } catch (IllegalArgumentException | GroupException e) {
            return refusal(404, "this node has no such group: omit the parameter for the main group");
        }
        return ApiResponse.json(200, new StatusReport(status).components());
    }
}
