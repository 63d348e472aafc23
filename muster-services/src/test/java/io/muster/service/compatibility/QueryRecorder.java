package io.muster.service.compatibility;

import static io.muster.service.compatibility.Samples.field;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.codec.TypeCodec;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.GroupQueries;
import io.muster.service.internal.GroupQuery;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes a file that {@link GoldenQueriesTest} reads. Run it with the classes of a release. */
public final class QueryRecorder {
    private QueryRecorder() {}

    /** Creates the file that the argument names. */
    public static void main(String[] arguments) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("# Written by QueryRecorder; never edit it. Columns: type, value, bytes.");
        codecs().forEach((name, codec) -> Samples.of(codec.type(), "value").stream()
                .map(value -> line(name, codec, value))
                .distinct()
                .forEach(lines::add));
        Files.write(Path.of(arguments[0]), lines, StandardOpenOption.CREATE_NEW);
    }

    static String line(String name, TypeCodec<Object> codec, Object value) {
        return name + "\t" + Samples.describe(value) + "\t" + HexFormat.of().formatHex(codec.encode(value));
    }

    /** Returns the codecs of the requests and responses, and of each query that a node with all services answers. */
    @SuppressWarnings("unchecked") // a codec gets only values of its own type
    static SortedMap<String, TypeCodec<Object>> codecs() {
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .memory()
                .property("muster.shards", "1");
        SortedMap<String, TypeCodec<Object>> codecs = new TreeMap<>();
        try (Services services = Services.start(node, Service.values())) {
            for (GroupQueries<?> queries : queriesIn(services)) {
                codecs.put("request", (TypeCodec<Object>) field(queries, "REQUESTS"));
                codecs.put("response", (TypeCodec<Object>) field(queries, "RESPONSES"));
                ((Map<String, GroupQuery<?, Object, Object>>) field(queries, "served")).forEach((name, query) -> {
                    codecs.put(field(queries, "topic") + " " + name + " argument", query.arguments());
                    codecs.put(field(queries, "topic") + " " + name + " result", query.results());
                });
            }
        }
        return codecs;
    }

    /** Searches the objects of the services, so that the queries of a new service cannot be overlooked. */
    private static List<GroupQueries<?>> queriesIn(Services services) {
        List<GroupQueries<?>> found = new ArrayList<>();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        ArrayDeque<Object> open = new ArrayDeque<>(List.of(services));
        while (!open.isEmpty()) {
            Object next = open.remove();
            if (next instanceof GroupQueries<?> queries) {
                found.add(queries);
            }
            parts(next).stream().filter(part -> part != null && seen.add(part)).forEach(open::add);
        }
        return found;
    }

    /** Reads only the collections of {@link Services} itself, because running threads change the others. */
    private static List<Object> parts(Object owner) {
        List<Object> parts = new ArrayList<>();
        if (owner.getClass().getName().startsWith("io.muster.service.")) {
            for (Field each : owner.getClass().getDeclaredFields()) {
                Object part = Modifier.isStatic(each.getModifiers()) ? null : field(owner, each.getName());
                switch (part) {
                    case Map<?, ?> map when owner instanceof Services -> parts.addAll(map.values());
                    case List<?> list when owner instanceof Services -> parts.addAll(list);
                    case null, default -> parts.add(part);
                }
            }
        }
        return parts;
    }
}
