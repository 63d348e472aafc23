package io.muster.codec.shape;

import io.muster.bytecode.OwnTypes;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.Resolved;
import io.muster.spi.ValueCodec;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The shapes that one deployment has built, and the source of its {@link ShapeBuilder}s. Confined to one thread. */
public final class ShapeCache {
    private final Map<Class<?>, Shape<Object>> foreign;
    private final Map<Resolved, Shape<?>> known = new HashMap<>();
    private final @Nullable JsonTypes json;
    private final @Nullable OwnTypes own;

    private ShapeCache(Map<Class<?>, Shape<Object>> foreign, boolean allTypes, @Nullable OwnTypes own) {
        this.own = own;
        this.foreign = foreign;
        this.json = allTypes ? new JsonTypes() : null;
    }

    /** Returns an empty cache that uses the given codecs for their types. Two codecs for one type are rejected. */
    public static ShapeCache of(Iterable<? extends ValueCodec<?>> valueCodecs) {
        Map<Class<?>, Shape<Object>> foreign = new HashMap<>();
        for (ValueCodec<?> codec : valueCodecs) {
            if (foreign.put(codec.type(), ValueCodecShape.of(codec)) != null) {
                throw new IllegalArgumentException(
                        "two value codecs for " + codec.type().getName() + ", one is " + codec + "; remove one");
            }
        }
        return new ShapeCache(Map.copyOf(foreign), true, null);
    }

    /** Makes all shapes that this JVM builds from now on store the named classes as JSON. */
    public static void storeAsJson(List<String> classNames) {
        JsonTypes.configure(classNames);
    }

    /** Returns an empty cache for the same types, which shares nothing mutable with this one. */
    public ShapeCache detached() {
        return new ShapeCache(foreign, json != null, own);
    }

    /** Returns an empty cache that also accepts the types that only beans may use. */
    public ShapeCache forBeans(OwnTypes ofApplication) {
        return new ShapeCache(foreign, true, ofApplication);
    }

    /** Returns whether this cache accepts the types that only beans may use. */
    public boolean isForBeans() {
        return own != null;
    }

    /** Returns an empty cache in which every open type has the given shape. */
    ShapeCache withObjects(NamedShape named) {
        Map<Class<?>, Shape<Object>> all = new HashMap<>(foreign);
        all.put(Object.class, named);
        return new ShapeCache(all, true, own);
    }

    boolean hasCodec(Class<?> type) {
        return foreign.containsKey(type);
    }

    /** Returns an empty cache that accepts only the types that every Muster version can encode. */
    public ShapeCache original() {
        return new ShapeCache(foreign, false, null);
    }

    /** Returns a builder that reuses the cached shapes. */
    public ShapeBuilder builder() {
        return new ShapeBuilder(known, foreign, json, own, new Subclasses(this::detached, null));
    }

    /** Appends the problems that a builder has found to {@code problems}. If it found none, caches its shapes. */
    public void keep(ShapeBuilder builder, List<CodecProblem> problems) {
        if (builder.problems().isEmpty()) {
            known.putAll(builder.fresh());
        }
        problems.addAll(builder.problems());
    }

    /** Returns the shape of a type, which is unusable if this call appends to {@code problems}. */
    public Shape<Object> shape(Type type, String where, List<CodecProblem> problems) {
        ShapeBuilder builder = builder();
        Shape<Object> shape = builder.shape(type, null, where);
        keep(builder, problems);
        return shape;
    }
}
