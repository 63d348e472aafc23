package io.muster.service.management.internal;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.json.Json;
import io.muster.service.Services;
import io.muster.service.internal.operations.Operation;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that show this node's log, state, metrics and health. */
public final class InspectionRoutes {
    /** An {@link Administration.LogPage} with the content of each entry as nested JSON, not as a string. */
    public record LogPage(long firstIndex, long lastIndex, long commitIndex, List<LogEntry> entries) {}

    /** An entry of a {@code LogPage}. */
    public record LogEntry(
            long index,
            long term,
            String kind,
            int bytes,
            @Nullable Object content) {}

    /** An {@link Administration.StateExcerpt} with the state as nested JSON, not as a string. */
    public record StateExcerpt(long appliedIndex, @Nullable Object state) {}

    /** The digest of a whole replica, in hexadecimal. */
    public record StateDigest(long appliedIndex, String digest) {}

    private final Services services;
    private final MusterNode node;

    InspectionRoutes(Services services) {
        this.services = services;
        this.node = services.node();
    }

    List<Route> routes() {
        return List.of(
                Route.of(Operation.LOG, LogPage.class, this::log),
                Route.of(Operation.STATE, StateExcerpt.class, this::state),
                Route.of(Operation.STATE_DIGEST, StateDigest.class, this::digest),
                Route.of(Operation.METRICS, Map.class, _ -> node.metrics()),
                Route.of(Operation.HEALTH, Map.class, _ -> new Probes(services).health()));
    }

    private LogPage log(Arguments in) {
        String from = in.optional("from").orElse("0").strip();
        if (!from.matches("\\d{1,18}")) {
            throw in.invalid("from", "a log index");
        }
        Administration.LogPage page = node.administration()
                .log(ClusterRoutes.group(node, in), Long.parseLong(from), in.number("limit", 100), in.timeout());
        List<LogEntry> entries = page.entries().stream()
                .map(each -> new LogEntry(
                        each.index(), each.term(), each.kind(), each.bytes(), Json.parseExactly(each.json())))
                .toList();
        return new LogPage(page.firstIndex(), page.lastIndex(), page.commitIndex(), entries);
    }

    private StateDigest digest(Arguments in) {
        ClusterStatus status = node.status(ClusterRoutes.group(node, in));
        return new StateDigest(status.appliedIndex(), HexFormat.of().toHexDigits(status.digest()));
    }

    private StateExcerpt state(Arguments in) {
        Administration.StateExcerpt excerpt = node.administration()
                .state(ClusterRoutes.group(node, in), in.text("prefix"), in.number("limit", 100), in.timeout());
        return new StateExcerpt(excerpt.appliedIndex(), Json.parseExactly(excerpt.json()));
    }
}
