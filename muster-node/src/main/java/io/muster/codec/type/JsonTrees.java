package io.muster.codec.type;

import io.muster.json.DeepJson;
import io.muster.json.JsonText;
import io.muster.spi.JsonBinding;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A binding for JSON-P values or Jackson's nodes that uses neither recursion nor the library's parser. It therefore
 * limits neither the depth of a tree nor the length of its names, strings and numbers. Thread-safe.
 */
abstract class JsonTrees implements JsonBinding, DeepJson.Folder<Object> {
    /** The remaining parts of an object or array, and the character that ends it. */
    private record Open(Iterator<?> parts, char end) {}

    /** Returns the members of an object as map entries, or null for any other value. */
    abstract @Nullable Iterator<?> members(Object value) throws Exception;

    /** Returns the elements of an array, or null for any other value. */
    abstract @Nullable Iterator<?> elements(Object value) throws Exception;

    @Override
    public String write(Object value, Type type) throws Exception {
        StringBuilder out = new StringBuilder();
        ArrayDeque<Open> path = new ArrayDeque<>();
        boolean first = begin(value, out, path);
        while (!path.isEmpty()) {
            Open open = path.getFirst();
            if (!open.parts.hasNext()) {
                out.append(path.pop().end);
                first = false;
                continue;
            }
            out.append(first ? "" : ",");
            Object part = open.parts.next();
            if (open.end == '}' && part instanceof Map.Entry<?, ?> member) {
                out.append(JsonText.write(member.getKey())).append(':');
                part = member.getValue();
            }
            first = begin(part, out, path);
        }
        return out.toString();
    }

    /** Writes a scalar, or opens an object or array and returns true. */
    private boolean begin(Object value, StringBuilder out, ArrayDeque<Open> path) throws Exception {
        Iterator<?> members = members(value);
        Iterator<?> parts = members == null ? elements(value) : members;
        if (parts == null) {
            out.append(value);
        } else {
            out.append(members == null ? '[' : '{');
            path.push(new Open(parts, members == null ? ']' : '}'));
        }
        return parts != null;
    }

    @Override
    public Object read(String json, Type type) throws Exception {
        return TypeVariables.erasure(type).cast(DeepJson.fold(json, this));
    }

    /** The trees of JSON-P. */
    static final class OfJsonp extends JsonTrees {
        private final Class<?> values;
        private final Object provider;
        private final Method objects;
        private final Method arrays;
        private final Method strings;
        private final Method numbers;
        private final Method buildObject;
        private final Method buildArray;

        OfJsonp(Class<?> values, Class<?> providers, Object provider) throws ReflectiveOperationException {
            this.values = values;
            this.provider = provider;
            objects = providers.getMethod("createObjectBuilder", Map.class);
            arrays = providers.getMethod("createArrayBuilder", Collection.class);
            strings = providers.getMethod("createValue", String.class);
            numbers = providers.getMethod("createValue", BigDecimal.class);
            buildObject = objects.getReturnType().getMethod("build");
            buildArray = arrays.getReturnType().getMethod("build");
        }

        @Override
        @Nullable
        Iterator<?> members(Object value) {
            return value instanceof Map<?, ?> object ? object.entrySet().iterator() : null;
        }

        @Override
        @Nullable
        Iterator<?> elements(Object value) {
            return value instanceof List<?> array ? array.iterator() : null;
        }

        @Override
        public Object scalar(@Nullable Object value) throws Exception {
            return switch (value) {
                case null -> values.getField("NULL").get(null);
                case Boolean flag -> values.getField(flag ? "TRUE" : "FALSE").get(null);
                case Number number -> numbers.invoke(provider, new BigDecimal(number.toString()));
                default -> strings.invoke(provider, value);
            };
        }

        @Override
        public Object object(Map<String, Object> members) throws Exception {
            return buildObject.invoke(objects.invoke(provider, members));
        }

        @Override
        public Object array(List<Object> elements) throws Exception {
            return buildArray.invoke(arrays.invoke(provider, elements));
        }
    }

    /** The trees of Jackson. Numbers get the classes that its parser gives them, unless that loses precision. */
    static final class OfJackson extends JsonTrees {
        private final Class<?> factories;
        private final Object factory;
        private final Constructor<?> objects;
        private final Constructor<?> arrays;
        private final Method members;

        OfJackson(Class<?> factories, Class<?> objectNodes, Class<?> arrayNodes) throws ReflectiveOperationException {
            this.factories = factories;
            factory = factories.getField("instance").get(null);
            objects = objectNodes.getConstructor(factories, Map.class);
            arrays = arrayNodes.getConstructor(factories, List.class);
            members = objectNodes.getMethod(objectNodes.getName().startsWith("tools.") ? "properties" : "fields");
        }

        @Override
        @Nullable
        Iterator<?> members(Object value) throws Exception {
            Object all = objects.getDeclaringClass().isInstance(value) ? members.invoke(value) : null;
            return all instanceof Iterable<?> set ? set.iterator() : (Iterator<?>) all;
        }

        @Override
        @Nullable
        Iterator<?> elements(Object value) {
            return arrays.getDeclaringClass().isInstance(value) ? ((Iterable<?>) value).iterator() : null;
        }

        @Override
        public Object scalar(@Nullable Object value) throws Exception {
            return switch (value) {
                case null -> factories.getMethod("nullNode").invoke(factory);
                case Boolean flag -> node("booleanNode", boolean.class, flag);
                case BigDecimal whole
                when whole.scale() == 0 -> node("numberNode", BigInteger.class, whole.toBigInteger());
                case BigDecimal near
                when JsonLibraries.fitsDoubles(near) -> node("numberNode", Double.class, near.doubleValue());
                case Number number -> node("numberNode", number.getClass(), number);
                default -> node("textNode", String.class, value);
            };
        }

        private Object node(String method, Class<?> type, Object value) throws ReflectiveOperationException {
            return factories.getMethod(method, type).invoke(factory, value);
        }

        @Override
        public Object object(Map<String, Object> all) throws Exception {
            return objects.newInstance(factory, all);
        }

        @Override
        public Object array(List<Object> elements) throws Exception {
            return arrays.newInstance(factory, elements);
        }
    }
}
