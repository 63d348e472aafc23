package io.muster.service.management.internal;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.codec.view.FieldView;
import io.muster.codec.view.JsonLines;
import io.muster.json.Json;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.collection.internal.CollectionContents;
import io.muster.service.collection.internal.CollectionContents.CollectionInfo;
import io.muster.service.collection.internal.CollectionLines;
import io.muster.service.collection.internal.DataModule;
import io.muster.service.entity.internal.EntityLines;
import io.muster.service.internal.operations.Operation;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes that show collections, and that export all data. */
public final class DataRoutes {
    /** Entries in the form of an export's lines. {@code next} is the offset of the next page, or 0 after the last. */
    public record CollectionPage(String type, int size, int next, List<Object> entries) {}

    private record Captured(CollectionInfo info, CollectionLines lines) {}

    private final Services services;
    private final MusterNode node;
    private final BeanRoutes beans;

    DataRoutes(Services services, BeanRoutes beans) {
        this.services = services;
        this.node = services.node();
        this.beans = beans;
    }

    List<Route> routes() {
        return List.of(
                Route.list(Operation.COLLECTIONS, CollectionInfo.class, this::list),
                Route.of(Operation.COLLECTIONS_ENTRIES, CollectionPage.class, this::page),
                Route.of(Operation.COLLECTIONS_ENTRY, CollectionPage.class, this::find),
                Route.of(Operation.EXPORT, DataExport.class, this::export));
    }

    private static Consistency level(Arguments in) {
        return in.flag("local") ? Consistency.LOCAL : Consistency.LINEARIZABLE;
    }

    private <T> T read(Arguments in, Function<CollectionContents, T> query) {
        return ((DataModule) services.collections()).inspect(level(in), in.timeout(), query);
    }

    private static int limit(Arguments in) {
        int limit = in.number("limit", 100);
        if (limit < 1 || limit > FieldView.LIMIT_MAX) {
            throw in.invalid("limit", "1 to " + FieldView.LIMIT_MAX);
        }
        return limit;
    }

    private List<CollectionInfo> list(Arguments in) {
        int limit = limit(in);
        return read(
                in,
                all -> all.list()
                        .filter(each -> each.name().compareTo(in.text("after")) > 0)
                        .limit(limit)
                        .toList());
    }

    private CollectionPage page(Arguments in) {
        int offset = in.number("offset", 0);
        int limit = limit(in);
        if (offset < 0) {
            throw in.invalid("offset", "0, or 'next' of the previous page");
        }
        Captured page = capture(in, (all, info) -> all.page(info, offset, limit));
        return shown(page, page.lines.next());
    }

    private CollectionPage find(Arguments in) {
        return shown(capture(in, (all, info) -> all.find(info, in.text("key"))), 0);
    }

    private Captured capture(Arguments in, BiFunction<CollectionContents, CollectionInfo, CollectionLines> query) {
        return read(in, all -> {
            CollectionInfo info = DataExport.collection(all, in.text("name"));
            return new Captured(info, query.apply(all, info));
        });
    }

    private static CollectionPage shown(Captured page, int next) {
        StringWriter text = new StringWriter();
        try {
            page.lines.writeTo(new JsonLines(text, false));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new CollectionPage(
                page.info.type(),
                page.info.size(),
                next,
                text.toString()
                        .lines()
                        .map(line -> Objects.requireNonNull(Json.parseExactly(line)))
                        .toList());
    }

    private ApiResponse export(Arguments in) {
        boolean unmasked = DataExport.unmasked(node, in);
        if (node.config().membership().witness()) {
            throw new Rejection(503, "node '" + node.id() + "' is a witness and holds no data: ask another member");
        }
        boolean all = Stream.of("bean", "group", "collection", "entity").noneMatch(in.values::containsKey);
        return beans.exports().lines(unmasked, in.timeout(), export -> {
            export.describe("node", node.id())
                    .describe("time", node.host().clock().instant());
            if (all || in.values.containsKey("bean") || in.values.containsKey("group")) {
                addBeans(in, export);
            }
            if (all ? services.runs(Service.COLLECTIONS) : in.values.containsKey("collection")) {
                read(in, contents -> export.addCollections(contents, in.text("collection")));
            }
            if (all ? services.runs(Service.ENTITIES) : in.values.containsKey("entity")) {
                EntityLines states = new EntityLines(services.entities(), in.text("entity"), level(in));
                export.add(states, states.size());
            }
        });
    }

    private void addBeans(Arguments in, DataExport export) {
        String name = in.text("bean");
        Map<String, Long> indexes = new TreeMap<>();
        for (String group : name.isEmpty() ? beans.groups(in) : List.of(beans.groupOfBean(in))) {
            if (!beans.namesIn(group).isEmpty()) {
                indexes.put(group, beans.read(in, group, (objects, index) -> {
                    export.addBeans(group, objects, name);
                    return index;
                }));
            }
        }
        export.describe("groups", indexes);
    }
}
