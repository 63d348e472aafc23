package io.muster.service.management.internal;

import io.muster.Consistency;
import io.muster.GroupException;
import io.muster.MusterNode;
import io.muster.codec.view.FieldView;
import io.muster.codec.view.StateObject;
import io.muster.inspect.ReplicaAccess;
import io.muster.internal.NodeInternals;
import io.muster.json.Json;
import io.muster.service.internal.Names;
import io.muster.service.internal.operations.Operation;
import io.muster.service.management.BeanOperations.BeanInfo;
import io.muster.service.management.BeanOperations.FieldInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The routes that show the data of beans: their fields, pages of entries and single keys. */
public final class BeanRoutes {
    /**
     * A page of the entries of a bean's field. Keys and values are nested JSON, not strings. {@code next} is the offset
     * of the next page, or 0 after the last.
     */
    public record EntryPage(long appliedIndex, int size, int next, List<FieldEntry> entries) {}

    /** An entry of an {@code EntryPage}. */
    public record FieldEntry(@Nullable Object key, @Nullable Object value) {}

    private final MusterNode node;
    private final BeanExports exports;

    BeanRoutes(MusterNode node) {
        this.node = node;
        this.exports = new BeanExports(
                node.host(),
                node.config().storage().dataDirectory(),
                NodeInternals.of(node).heap()::fitsHere);
    }

    List<Route> routes() {
        return List.of(
                Route.list(Operation.BEANS, BeanInfo.class, this::beans),
                Route.of(Operation.BEANS_ENTRIES, EntryPage.class, this::page),
                Route.of(Operation.BEANS_ENTRY, EntryPage.class, this::find));
    }

    private ReplicaAccess replicas() {
        return NodeInternals.of(node).replicas();
    }

    BeanExports exports() {
        return exports;
    }

    List<String> namesIn(String group) {
        try {
            return replicas().stateNames(group);
        } catch (IllegalArgumentException | GroupException deletedMeanwhile) {
            return List.of();
        }
    }

    List<String> groups(Arguments in) {
        return in.text("group").isEmpty() ? node.groups() : List.of(ClusterRoutes.group(node, in));
    }

    <T> T read(Arguments in, String group, BiFunction<List<StateObject>, Long, T> query) {
        return replicas()
                .read(group, in.flag("local") ? Consistency.LOCAL : Consistency.LINEARIZABLE, in.timeout(), query);
    }

    private List<BeanInfo> beans(Arguments in) {
        List<BeanInfo> all = new ArrayList<>();
        for (String group : groups(in)) {
            if (!namesIn(group).isEmpty()) {
                all.addAll(read(
                        in,
                        group,
                        (beans, _) ->
                                beans.stream().map(bean -> info(bean, group)).toList()));
            }
        }
        return all;
    }

    private static BeanInfo info(StateObject bean, String group) {
        List<FieldInfo> fields = new ArrayList<>();
        bean.fields()
                .forEach((name, view) -> fields.add(new FieldInfo(name, view.type(), view.size(), view.sensitive())));
        return new BeanInfo(bean.name(), group, fields);
    }

    String groupOfBean(Arguments in) {
        return groupOf(in.text("bean"), groups(in));
    }

    String groupOf(String bean, List<String> groups) {
        List<String> found =
                groups.stream().filter(group -> namesIn(group).contains(bean)).toList();
        if (found.size() > 1) {
            throw new Rejection(400, "several groups have a " + bean + ": give 'group' as one of " + shown(found));
        } else if (found.isEmpty()) {
            List<String> known = groups.stream()
                    .flatMap(group -> namesIn(group).stream())
                    .distinct()
                    .toList();
            throw new Rejection(
                    404,
                    "this node has no bean '" + Names.shown(bean, 100) + "': "
                            + (known.isEmpty()
                                    ? "it holds no state in fields that Muster saves"
                                    : "use one of " + shown(known)));
        }
        return found.getFirst();
    }

    private static String shown(Collection<String> names) {
        return Names.shown(names.toString(), 400);
    }

    <T> T readBean(Arguments in, String group, BiFunction<StateObject, Long, T> query) {
        return read(
                in,
                group,
                (beans, index) -> query.apply(
                        beans.stream()
                                .filter(bean -> bean.name().equals(in.text("bean")))
                                .findFirst()
                                .orElseThrow(),
                        index));
    }

    private static FieldView field(Arguments in, StateObject bean) {
        Map<String, FieldView> fields = bean.fields();
        FieldView field = fields.get(in.text("field"));
        if (field == null) {
            throw new Rejection(
                    404,
                    bean.name() + " has no saved field '" + Names.shown(in.text("field"), 100) + "': use one of "
                            + shown(fields.keySet()));
        }
        return field;
    }

    private EntryPage page(Arguments in) {
        int offset = in.number("offset", 0);
        int limit = in.number("limit", 100);
        if (offset < 0) {
            throw in.invalid("offset", "0, or 'next' of the previous page");
        } else if (limit < 1 || limit > FieldView.LIMIT_MAX) {
            throw in.invalid("limit", "1 to " + FieldView.LIMIT_MAX);
        }
        return readBean(in, groupOfBean(in), (bean, index) -> {
            FieldView field = field(in, bean);
            List<FieldView.Entry> entries = field.page(offset, limit);
            int end = offset + entries.size();
            return new EntryPage(index, field.size(), end < field.size() ? end : 0, parsed(entries));
        });
    }

    private EntryPage find(Arguments in) {
        // Test for presence, not for emptiness, because the empty string is a valid key.
        if (!in.values.containsKey("key")) {
            throw new Rejection(400, "the parameter 'key' is missing: add it to the query");
        }
        return readBean(in, groupOfBean(in), (bean, index) -> {
            FieldView field = field(in, bean);
            return new EntryPage(
                    index,
                    field.size(),
                    0,
                    parsed(field.find(in.text("key")).stream().toList()));
        });
    }

    private static List<FieldEntry> parsed(List<FieldView.Entry> entries) {
        return entries.stream()
                .map(entry -> new FieldEntry(Json.parseExactly(entry.key()), Json.parseExactly(entry.value())))
                .toList();
    }
}
