package io.muster.service.management.internal;

import io.muster.service.management.NodeInfo;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the OpenAPI description from the routes and the records that they return. */
final class OpenApi {
    private static final Map<String, String> PARAMETERS = Map.ofEntries(
            Map.entry(
                    "timeout",
                    "Limit of a change of members or leaders, a snapshot, a backup or a request; 30s by default."),
            Map.entry("group", "A group name."),
            Map.entry("at", "A log index, a time, or an age such as 10m."),
            Map.entry("cause", "The cause of a problem; selects the failures that have it."),
            Map.entry("attribute", "name=value; it may be repeated."),
            Map.entry("input", "JSON text in the query, or any value as a member of the body."),
            Map.entry("value", "JSON text in the query, or any value as a member of the body."),
            Map.entry("lines", "Instead of input, an object of up to 10,000 inputs by line number."),
            Map.entry("targets", "A JSON array of up to 1,000 targets of a dry run, the oldest first."),
            Map.entry("unmasked", "Includes sensitive values; needs muster.management.allow-unmasked."),
            Map.entry("deadline", "A time such as 2026-01-31T12:00:00Z, or a duration after the delay."),
            Map.entry("after", "Where the previous page or stream ended."),
            Map.entry("limit", "The page size, 1 to 1000; 100 by default."),
            Map.entry("node", "The id of the node that receives the request."),
            Map.entry("address", "The advertised host:port of the cluster port."),
            Map.entry("rate", "Such as 100/s or 600 per minute; none removes it."),
            Map.entry("keyRate", "Like rate, for each queue key."),
            Map.entry("every", "A fixed rate, such as 90s or 2h."),
            Map.entry("startAt", "A time such as 2026-01-31T12:00:00Z, instead of a delay."),
            Map.entry("start", "A time such as 2026-01-31T12:00:00Z; none removes it."),
            Map.entry("end", "A time such as 2026-01-31T12:00:00Z; none removes it."),
            Map.entry("overlap", "skip, queue or allow."));

    private final Map<String, Object> schemas = new TreeMap<>();

    private OpenApi() {}

    static Map<String, Object> describe(Collection<Route> routes) {
        OpenApi api = new OpenApi();
        Map<String, Object> paths = new TreeMap<>();
        routes.forEach(route -> paths.put(
                "/" + route.declared().path(),
                object(route.declared().method().toLowerCase(Locale.ROOT), api.operation(route))));
        paths.put(
                "/status",
                object(
                        "get",
                        object(
                                "summary",
                                "Returns a group's status with its digest. Open to all.",
                                "security",
                                List.of(),
                                "parameters",
                                List.of(parameter("group")),
                                "responses",
                                object("200", api.response("Success", "application/json", api.schema(Map.class))))));
        return object(
                "openapi", "3.1.0",
                "info", object("title", "Muster management API", "version", "1"),
                "servers", List.of(object("url", ".")),
                "security", List.of(object("bearer", List.of())),
                "paths", paths,
                "components",
                        object(
                                "securitySchemes",
                                object("bearer", object("type", "http", "scheme", "bearer")),
                                "schemas",
                                api.schemas));
    }

    private Map<String, Object> operation(Route route) {
        String type = route.result() == byte[].class
                ? "application/octet-stream"
                : route.result() == String.class && !route.many()
                        ? "text/event-stream"
                        : route.result() == DataExport.class ? BeanExports.LINES : "application/json";
        Object result = schema(route.result());
        return object(
                "operationId", route.declared().path().replaceAll("\\W", "_"),
                "summary", route.declared().summary(),
                "description",
                        "Needs the role "
                                + Access.needed(
                                                route.declared().method(),
                                                route.declared().path())
                                        .role() + ".",
                "parameters",
                        route.declared().parameters().stream()
                                .map(OpenApi::parameter)
                                .toList(),
                "responses",
                        object(
                                "200",
                                        response(
                                                "Success",
                                                type,
                                                route.many() ? object("type", "array", "items", result) : result),
                                "default", response("Failure", "application/json", schema(ApiResponse.Failure.class))));
    }

    private Map<String, Object> response(String description, String type, Object schema) {
        return object("description", description, "content", object(type, object("schema", schema)));
    }

    private static Map<String, Object> parameter(String declared) {
        String name = declared.replace("!", "");
        String type = switch (name) {
            case "limit", "weight", "slot", "priority", "concurrency", "keyConcurrency", "capacity" -> "integer";
            case "learner", "dryRun", "all", "unmasked", "ifAbsent", "oldestFirst", "create" -> "boolean";
            default -> "string";
        };
        return object(
                "name",
                name,
                "in",
                "query",
                "required",
                declared.endsWith("!"),
                "description",
                PARAMETERS.getOrDefault(name, ""),
                "schema",
                object("type", type));
    }

    private Map<String, Object> schema(Type type) {
        if (type instanceof ParameterizedType generic) {
            Map<String, Object> element = schema(generic.getActualTypeArguments()[0]);
            return generic.getRawType().equals(Optional.class)
                    ? nullable(element)
                    : generic.getRawType().equals(Map.class)
                            ? schema(Map.class)
                            : object("type", "array", "items", element);
        }
        Class<?> raw = (Class<?>) type;
        if (raw.isRecord()) {
            Map<String, Object> properties = new LinkedHashMap<>();
            for (RecordComponent component : raw.getRecordComponents()) {
                Map<String, Object> schema = schema(component.getGenericType());
                properties.put(
                        component.getName(),
                        component.getAnnotatedType().isAnnotationPresent(Nullable.class) && !schema.isEmpty()
                                ? nullable(schema)
                                : schema);
            }
            if (raw == NodeInfo.class) {
                // The route adds these properties to the response. They are no record components.
                properties.put("failuresTolerated", schema(int.class));
                properties.put("role", schema(String.class));
                properties.put("changes", object("type", "array", "items", schema(String.class)));
                properties.put("keyWindowMillis", schema(long.class));
            }
            schemas.put(raw.getSimpleName(), object("type", "object", "properties", properties));
            return object("$ref", "#/components/schemas/" + raw.getSimpleName());
        } else if (raw.isEnum()) {
            return object("type", "string", "enum", List.of(raw.getEnumConstants()));
        } else if (raw == Object.class) {
            return object();
        } else if (raw == Instant.class) {
            return object("type", "string", "format", "date-time");
        } else if (raw == int.class || raw == long.class) {
            return object("type", "integer", "format", raw == int.class ? "int32" : "int64");
        }
        return object("type", raw == boolean.class ? "boolean" : raw == Map.class ? "object" : "string");
    }

    private static Map<String, Object> nullable(Object schema) {
        return object("oneOf", List.of(schema, object("type", "null")));
    }

    private static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            map.put(namesAndValues[i].toString(), namesAndValues[i + 1]);
        }
        return map;
    }
}
