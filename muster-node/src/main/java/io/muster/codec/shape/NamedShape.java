package io.muster.codec.shape;

import io.muster.bytecode.Classes;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.JsonLibraries;
import io.muster.codec.type.RemovedMembers;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a part of a result as {@code [str class name, value]}, where the declared type does not determine its class.
 * Only members of the cluster write results, so no name from outside is loaded. Arguments and state never use this
 * shape. Thread-safe.
 */
public final class NamedShape implements Shape<Object> {
    /** Precedes a named value in the place of another shape. */
    private static final byte[] TAG = {(byte) 0x92, (byte) 0xc7, 0, 6};

    /** The types as which the instances of the JDK's other classes are encoded. */
    private static final List<Class<?>> SUPERTYPES = List.of(
            Properties.class,
            Map.class,
            Set.class,
            List.class,
            Collection.class,
            Map.Entry.class,
            ZoneId.class,
            Date.class);

    private final ShapeCache cache;
    private final Class<?> user;
    private final Map<Class<?>, Variant> byClass = new ConcurrentHashMap<>();

    private record Variant(String name, Shape<Object> shape) {}

    /** Creates a shape for the types of a cache, which finds classes through the loader of {@code user}. */
    public NamedShape(ShapeCache types, Class<?> user) {
        this.user = user;
        this.cache = types.withObjects(this);
    }

    /** Returns the shape of a type in which {@code Object}, raw types and wildcards stand for named values. */
    public synchronized Shape<Object> within(Type type, String where, List<CodecProblem> problems) {
        return cache.shape(type, where, problems);
    }

    /** Returns the argument of {@link Packer#extend} and {@link Unpacker#extend} that allows named values. */
    public Object extensions() {
        return new Extensions(this, null, null, null);
    }

    /** Writes a value that its declared shape cannot encode, or returns false if it is not part of a result. */
    static boolean writes(Packer out, Object value) {
        NamedShape named = Extensions.of(out).named();
        if (named != null) {
            out.raw(TAG);
            named.write(out, value);
        }
        return named != null;
    }

    /** Reads what {@link #writes} has written, or returns null if something else is next. */
    static @Nullable Object reads(Unpacker in, Class<?> declared) {
        NamedShape named = Extensions.of(in).named();
        return named != null && in.skips(TAG) ? named.read(in, declared) : null;
    }

    @Override
    public void write(Packer out, Object value) {
        Variant variant = variant(SumShape.classOf(value));
        out.array(2);
        out.string(variant.name);
        variant.shape.write(out, value);
        out.end();
    }

    @Override
    public Object read(Unpacker in) {
        return read(in, Object.class);
    }

    private Object read(Unpacker in, Class<?> declared) {
        if (in.array() != 2) {
            throw MalformedValueException.mismatch(in, "a class name and a value expected");
        }
        String name = in.string();
        Class<?> type = Classes.load(name, user)
                .filter(declared::isAssignableFrom)
                .orElseThrow(() -> in.malformed("this build has no " + declared.getSimpleName() + " of the class "
                        + RemovedMembers.printable(name)));
        Object value = variant(type).shape.read(in);
        in.end();
        return value;
    }

    @Override
    public long digest(Object value, int depth) {
        Variant variant = variant(SumShape.classOf(value));
        return Digests.then(Digests.of(variant.name), variant.shape.digest(value, Digests.below(depth)));
    }

    /** Returns the shape of a value's own class. */
    Shape<Object> shapeOf(Object value) {
        return variant(SumShape.classOf(value)).shape;
    }

    private Variant variant(Class<?> actual) {
        return byClass.computeIfAbsent(actual, key -> {
            Class<?> type = encodedAs(key);
            if (type.isHidden()
                    || type.isAnonymousClass()
                    || type == Object.class
                    || Proxy.isProxyClass(type)
                    || type.getName().contains("$$")) {
                // The name of such a class may differ between replicas, and this message is a result.
                throw new NotEncodableException(
                        "",
                        "a lambda, a proxy or an anonymous object",
                        "Return a record, a String or a byte[] in its place");
            }
            List<CodecProblem> problems = new ArrayList<>();
            Shape<Object> shape = within(type, "", problems);
            if (!problems.isEmpty()) {
                throw CodecProblem.exception(problems);
            }
            return new Variant(type.getName(), shape);
        });
    }

    private Class<?> encodedAs(Class<?> type) {
        // A hash table keeps its class, and with it the order of its keys.
        if (type == HashMap.class
                || type == HashSet.class
                || Scalars.of(type) != null
                || JsonTypes.covers(type)
                || cache.hasCodec(type)) {
            return type;
        }
        Stream<Class<?>> trees = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getInterfaces()))
                .filter(JsonLibraries::isTree);
        return Stream.concat(trees, SUPERTYPES.stream().filter(each -> each.isAssignableFrom(type)))
                .findFirst()
                .orElse(type);
    }
}
