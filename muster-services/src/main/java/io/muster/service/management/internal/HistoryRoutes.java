package io.muster.service.management.internal;

import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.view.FieldView;
import io.muster.inspect.History;
import io.muster.inspect.Rewindable;
import io.muster.internal.NodeInternals;
import io.muster.json.Json;
import io.muster.platform.MomentText;
import io.muster.service.Services;
import io.muster.service.collection.internal.CollectionHistory;
import io.muster.service.collection.internal.DataModule;
import io.muster.service.internal.operations.Operation;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The routes that list past writes, and that export a past state. */
public final class HistoryRoutes {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    /** A {@link History.LoggedWrite} with its arguments as nested JSON. */
    public record PastWrite(
            long index,
            Instant time,
            String method,
            int calls,
            boolean voided,
            @Nullable Object arguments,
            Optional<Long> repeats) {}

    /** A page of writes. Unless {@code next} is 0, the search continues with that index as {@code from}. */
    public record PastWrites(String group, List<PastWrite> writes, long next, Optional<History.LogStart> logStart) {}

    private final Services services;
    private final MusterNode node;
    private final BeanRoutes beans;

    HistoryRoutes(Services services, BeanRoutes beans) {
        this.services = services;
        this.node = services.node();
        this.beans = beans;
    }

    List<Route> routes() {
        return List.of(
                Route.list(Operation.HISTORY, History.Span.class, _ -> spans()),
                Route.of(Operation.BEANS_HISTORY, PastWrites.class, this::writes),
                Route.of(Operation.REWIND, DataExport.class, this::rewind));
    }

    private History history() {
        return NodeInternals.of(node).replicas().history();
    }

    private List<History.Span> spans() {
        try {
            return history().spans(STATUS_TIMEOUT);
        } catch (MusterException e) {
            // The status includes these, and must also answer on a node whose log is stuck.
            return List.of();
        }
    }

    /** A name that no bean has is taken for a collection, which may exist only in the past. */
    private String group(Arguments in) {
        if (in.text("bean").isEmpty()) {
            return ClusterRoutes.group(node, in);
        }
        List<String> groups = beans.groups(in);
        return groups.contains(CollectionHistory.GROUP)
                        && groups.stream()
                                .noneMatch(group -> beans.namesIn(group).contains(in.text("bean")))
                ? CollectionHistory.GROUP
                : beans.groupOfBean(in);
    }

    private Rewindable code(Arguments in, String group) {
        Rewindable own = history().codeOf(group);
        return group.equals(CollectionHistory.GROUP)
                ? ((DataModule) services.collections()).history(in.text("bean"))
                : own;
    }

    /** Reads a time, or a duration before now. */
    private Optional<Instant> time(Arguments in, String name) {
        try {
            return MomentText.isMeant(in.text(name))
                    ? in.instant(name)
                    : in.duration(name).map(node.host().clock().instant()::minus);
        } catch (Rejection | DateTimeException | ArithmeticException e) {
            throw in.invalid(name, "a time such as 2026-01-31T12:00:00Z, or an age such as 10m");
        }
    }

    private PastWrites writes(Arguments in) {
        int limit = in.number("limit", 100);
        if (limit < 1 || limit > FieldView.LIMIT_MAX) {
            throw in.invalid("limit", "1 to " + FieldView.LIMIT_MAX);
        }
        String group = group(in);
        History.Search search = new History.Search(
                in.text("bean"),
                in.text("method"),
                in.text("text"),
                in.optional("key").map(HistoryRoutes::key).orElse(null),
                time(in, "since").orElse(Instant.MIN),
                time(in, "before").orElse(Instant.MAX),
                in.flag("oldestFirst"),
                in.index("from"),
                limit);
        History.WritePage page = history().writes(group, code(in, group), search, in.timeout());
        return new PastWrites(
                group,
                page.writes().stream()
                        .map(each -> new PastWrite(
                                each.index(),
                                each.time(),
                                each.method(),
                                each.calls(),
                                each.voided(),
                                Json.parseExactly(each.arguments()),
                                Optional.of(each.repeats()).filter(index -> index != 0)))
                        .toList(),
                page.next(),
                Optional.of(page.start()));
    }

    /** Reads a key as a look-up does: as JSON if it is a record, a list or in quotes, and otherwise as a text. */
    private static Object key(String text) {
        try {
            return text.matches("(?s)[\"{\\[].*") ? Objects.requireNonNull(Json.parseExactly(text)) : text;
        } catch (IllegalArgumentException noJson) {
            return text;
        }
    }

    private ApiResponse rewind(Arguments in) {
        boolean unmasked = DataExport.unmasked(node, in);
        boolean byIndex = in.text("at").strip().matches("\\d+|now");
        long index = in.text("at").strip().equals("now") ? History.LATEST : byIndex ? in.index("at") : 0;
        Instant time = byIndex ? null : time(in, "at").orElseThrow();
        Instant now = node.host().clock().instant();
        if (time != null && time.isAfter(now)) {
            throw in.invalid("at", "a time before " + now);
        }
        String group = group(in);
        Rewindable code = code(in, group);
        return beans.exports()
                .lines(
                        unmasked,
                        in.timeout(),
                        export -> history().rewind(group, code, index, time, in.timeout(), past -> {
                            Instant then = time == null ? past.time() : time;
                            export.describe("node", node.id())
                                    .describe("time", then)
                                    .describe("groups", Map.of(group, past.index()));
                            String name = in.text("bean");
                            if (!(code instanceof CollectionHistory collections)) {
                                export.addBeans(
                                        group,
                                        HandlerTraits.of(past.handler()).state().stateObjects(),
                                        name);
                            } else if (name.isEmpty()
                                    || collections.contents(then).info(name).isPresent()) {
                                export.addCollections(collections.contents(then), name);
                            }
                            try {
                                export.spoolAll(past.check());
                            } catch (IOException e) {
                                throw History.refusal("the rewound state was not exported: " + e.getMessage()
                                        + ". Allow more time, or make space in the data directory");
                            }
                            return export;
                        }));
    }
}
