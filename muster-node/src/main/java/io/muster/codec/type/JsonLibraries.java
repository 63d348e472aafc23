package io.muster.codec.type;

import io.muster.json.JsonText;
import io.muster.spi.JsonBinding;
import java.io.Reader;
import java.io.StringReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the application's Jackson (2 or 3), JSON-B and JSON-P by reflection, since Muster depends on none of them. An
 * instance belongs to one deployment and its thread; the bindings that it returns are thread-safe.
 */
public final class JsonLibraries {
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind";
    private static final String JACKSON_3 = "tools.jackson.databind";
    private static final String JSONB = "jakarta.json.bind";
    private static final Map<String, Integer> PARSSON_LIMITS = Map.of(
            "org.eclipse.parsson.maxDepth", Integer.MAX_VALUE,
            "org.eclipse.parsson.maxBigDecimalLength", Integer.MAX_VALUE);

    /**
     * The adapter for each JSON library, keyed by its {@code ObjectMapper} or {@code JsonbBuilder} class. Adapters are
     * cached because mappers are expensive to create.
     */
    private final Map<Class<?>, JsonBinding> made = new HashMap<>();

    /** The same for {@link #unlimited}. */
    private final Map<Class<?>, JsonBinding> madeUnlimited = new HashMap<>();

    /** A conversion to or from JSON that calls a JSON library, and so may throw any exception. */
    private interface Conversion<A, R> {
        R apply(A value, Type type) throws Exception;
    }

    private record Binding(Conversion<Object, Object> writer, Conversion<String, Object> reader)
            implements JsonBinding {
        @Override
        public String write(Object value, Type type) throws Exception {
            return (String) writer.apply(value, type);
        }

        @Override
        public Object read(String json, Type type) throws Exception {
            return reader.apply(json, type);
        }
    }

    /**
     * Returns whether a class is a JSON-P value or a Jackson {@code JsonNode}. Such classes are stored as JSON even
     * without {@code @StoredAsJson}.
     */
    public static boolean isTree(Class<?> type) {
        return type.getPackageName().equals("jakarta.json") ? jsonValue(type) : jsonNode(type) != null;
    }

    private static boolean jsonValue(Class<?> type) {
        return type.getName().equals("jakarta.json.JsonValue")
                || Stream.of(type.getInterfaces()).anyMatch(JsonLibraries::jsonValue);
    }

    private static @Nullable Class<?> jsonNode(Class<?> type) {
        for (Class<?> at = type; at != null; at = at.getSuperclass()) {
            if (at.getName().equals(JACKSON_2 + ".JsonNode") || at.getName().equals(JACKSON_3 + ".JsonNode")) {
                return at;
            }
        }
        return null;
    }

    /**
     * Returns an adapter to the JSON library that converts values of this type, or null if the application has no
     * suitable library.
     */
    public @Nullable JsonBinding binding(Class<?> type, boolean prefersJsonb) throws Exception {
        if (isTree(type)) {
            Class<?> node = jsonNode(type);
            return node == null ? jsonp(type) : nodes(node);
        }
        return ofClass(type, prefersJsonb, false);
    }

    /** Like {@link #binding}, but without the library's limits of depth and length. It is slower. */
    public @Nullable JsonBinding unlimited(Class<?> type, boolean prefersJsonb) throws Exception {
        if (!isTree(type)) {
            JsonBinding binding = ofClass(type, prefersJsonb, true);
            return binding == null ? null : new LargeStackBinding(binding);
        }
        Class<?> node = jsonNode(type);
        if (node != null) {
            return new JsonTrees.OfJackson(
                    sibling(node, "node.JsonNodeFactory"),
                    sibling(node, "node.ObjectNode"),
                    sibling(node, "node.ArrayNode"));
        }
        Class<?> providers = sibling(type, "spi.JsonProvider");
        return new JsonTrees.OfJsonp(
                sibling(type, "JsonValue"), providers, call(providers.getMethod("provider"), null));
    }

    private @Nullable JsonBinding ofClass(Class<?> type, boolean prefersJsonb, boolean unlimited) throws Exception {
        JsonBinding own = ServiceLoader.load(JsonBinding.class).findFirst().orElse(null);
        if (own != null) {
            return own;
        }
        Map<Class<?>, JsonBinding> known = unlimited ? madeUnlimited : made;
        for (String library : prefersJsonb ? List.of(JSONB) : List.of(JACKSON_2, JACKSON_3, JSONB)) {
            Class<?> entry = find(library + (library.equals(JSONB) ? ".JsonbBuilder" : ".ObjectMapper"), type);
            if (entry != null) {
                if (!known.containsKey(entry)) {
                    known.put(entry, library.equals(JSONB) ? jsonb(entry, unlimited) : jackson(entry, unlimited));
                }
                return known.get(entry);
            }
        }
        return null;
    }

    private static @Nullable Class<?> find(String name, Class<?> user) {
        Class<?> found = load(name, Thread.currentThread().getContextClassLoader());
        return found != null ? found : load(name, user.getClassLoader());
    }

    private static @Nullable Class<?> load(String name, @Nullable ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException absent) {
            return null;
        }
    }

    private static Class<?> sibling(Class<?> known, String name) throws ClassNotFoundException {
        return Class.forName(known.getPackageName() + "." + name, true, known.getClassLoader());
    }

    private static JsonBinding jsonp(Class<?> declared) throws Exception {
        Class<?> providers = sibling(declared, "spi.JsonProvider");
        Object provider = call(providers.getMethod("provider"), null);
        Method create = providers.getMethod("createReader", Reader.class);
        Method read = create.getReturnType().getMethod("readValue");
        return new Binding(
                (value, _) -> value.toString(),
                (json, _) -> declared.cast(call(read, call(create, provider, new StringReader(json)))));
    }

    private static JsonBinding jsonb(Class<?> builder, boolean unlimited) throws Exception {
        Method create = builder.getMethod("create");
        Object jsonb = call(create, null);
        Method write = create.getReturnType().getMethod("toJson", Object.class, Type.class);
        Method read = create.getReturnType().getMethod("fromJson", String.class, Type.class);
        Class<?> yasson =
                load("org.eclipse.yasson.YassonJsonb", jsonb.getClass().getClassLoader());
        return new Binding(
                (value, type) -> call(write, jsonb, value, type),
                unlimited && yasson != null && yasson.isInstance(jsonb)
                        ? unlimitedReader(yasson, jsonb)
                        : (json, type) -> call(read, jsonb, json, type));
    }

    /** Returns a reader for Yasson, which accepts a parser with other limits. */
    private static Conversion<String, Object> unlimitedReader(Class<?> yasson, Object jsonb) {
        return (json, type) -> {
            Class<?> providers = Class.forName("jakarta.json.spi.JsonProvider", true, yasson.getClassLoader());
            Method factories = providers.getMethod("createParserFactory", Map.class);
            Object factory = call(factories, call(providers.getMethod("provider"), null), PARSSON_LIMITS);
            Method create = factories.getReturnType().getMethod("createParser", Reader.class);
            Method read = yasson.getMethod("fromJson", create.getReturnType(), Type.class);
            return call(read, jsonb, call(create, factory, new StringReader(json)), type);
        };
    }

    /** Returns the builder of a Jackson mapper without the limits that its versions from 2.15 on have. */
    private static Object unlimitedBuilder(Class<?> mappers, boolean second) throws Exception {
        String core = mappers.getPackageName().replace("databind", "core");
        Class<?> factories =
                Class.forName(core + (second ? "" : ".json") + ".JsonFactory", true, mappers.getClassLoader());
        Object factory = call(factories.getMethod("builder"), null);
        for (String kind : List.of("ReadConstraints", "WriteConstraints")) {
            Class<?> constraints = load(core + ".Stream" + kind, mappers.getClassLoader());
            if (constraints != null) {
                Object limits = call(constraints.getMethod("builder"), null);
                for (Method limit : limits.getClass().getMethods()) {
                    if (limit.getName().matches("max(NestingDepth|(String|Number|Name)Length)")) {
                        call(
                                limit,
                                limits,
                                limit.getName().endsWith("Depth") ? LargeStackBinding.DEPTH_MAX : Integer.MAX_VALUE);
                    }
                }
                Object built = call(limits.getClass().getMethod("build"), limits);
                call(factory.getClass().getMethod("stream" + kind, constraints), factory, built);
            }
        }
        return call(
                sibling(mappers, "json.JsonMapper").getMethod("builder", factories),
                null,
                call(factory.getClass().getMethod("build"), factory));
    }

    /**
     * Creates a Jackson binding that ignores unknown properties, so that fields can be removed, and that preserves time
     * offsets and zones.
     */
    private static JsonBinding jackson(Class<?> mappers, boolean unlimited) throws Exception {
        boolean second = mappers.getPackageName().equals(JACKSON_2);
        Object builder = unlimited
                ? unlimitedBuilder(mappers, second)
                : call(sibling(mappers, "json.JsonMapper").getMethod("builder"), null);
        call(builder.getClass().getMethod("findAndAddModules"), builder);
        Class<?> reading = sibling(mappers, "DeserializationFeature");
        configure(builder, reading, "FAIL_ON_UNKNOWN_PROPERTIES", false);
        Class<?> readingTimes = second ? reading : sibling(mappers, "cfg.DateTimeFeature");
        Class<?> writingTimes = second ? sibling(mappers, "SerializationFeature") : readingTimes;
        configure(builder, readingTimes, "ADJUST_DATES_TO_CONTEXT_TIME_ZONE", false);
        configure(builder, writingTimes, "WRITE_DATES_AS_TIMESTAMPS", false);
        configure(builder, writingTimes, "WRITE_DATES_WITH_ZONE_ID", true);
        Object mapper = call(builder.getClass().getMethod("build"), builder);
        Method construct = mappers.getMethod("constructType", Type.class);
        Method writerFor = mappers.getMethod("writerFor", construct.getReturnType());
        Method write = writerFor.getReturnType().getMethod("writeValueAsString", Object.class);
        Method read = mappers.getMethod("readValue", String.class, construct.getReturnType());
        return new Binding(
                (value, type) -> call(write, call(writerFor, mapper, call(construct, mapper, type)), value),
                (json, type) -> call(read, mapper, json, call(construct, mapper, type)));
    }

    private static void configure(Object builder, Class<?> features, String name, boolean on) throws Exception {
        Object feature = features.getField(name).get(null);
        for (Method method : builder.getClass().getMethods()) {
            if (method.getName().equals("configure") && method.getParameterTypes()[0].isInstance(feature)) {
                call(method, builder, feature, on);
                return;
            }
        }
        throw new NoSuchMethodException("configure(" + features.getName() + ", boolean)");
    }

    /** Returns the binding for Jackson's {@code JsonNode}. It reads decimals as doubles unless that loses precision. */
    private JsonBinding nodes(Class<?> node) throws Exception {
        JsonBinding known = made.get(node);
        if (known != null) {
            return known;
        }
        Class<?> mappers = sibling(node, "ObjectMapper");
        Class<?> features = sibling(node, "DeserializationFeature");
        Object reader =
                call(mappers.getMethod("reader"), mappers.getConstructor().newInstance());
        Class<?> readers = sibling(node, "ObjectReader");
        Object decimals = features.getField("USE_BIG_DECIMAL_FOR_FLOATS").get(null);
        Object exact = call(readers.getMethod("with", features), reader, decimals);
        Method read = readers.getMethod("readTree", String.class);
        JsonBinding binding = new Binding(
                (value, _) -> value.toString(),
                (json, type) -> TypeVariables.erasure(type)
                        .cast(call(read, fitsDoubles(JsonText.parseState(json)) ? reader : exact, json)));
        made.put(node, binding);
        return binding;
    }

    /** Returns whether each decimal number in a JSON tree survives a conversion to {@code double}. */
    public static boolean fitsDoubles(@Nullable Object tree) {
        return switch (tree) {
            case Map<?, ?> map -> map.values().stream().allMatch(JsonLibraries::fitsDoubles);
            case List<?> list -> list.stream().allMatch(JsonLibraries::fitsDoubles);
            case BigDecimal number ->
                Double.isFinite(number.doubleValue())
                        && BigDecimal.valueOf(number.doubleValue()).compareTo(number) == 0;
            case null, default -> true;
        };
    }

    private static Object call(Method method, @Nullable Object target, Object... arguments) throws Exception {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
