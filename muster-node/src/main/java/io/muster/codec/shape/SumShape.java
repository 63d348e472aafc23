package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.PackedNames;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes a sealed type as {@code [simple name of the permitted class, body]}. The names are fixed at deployment. */
public final class SumShape implements Shape<Object> {
    private final Class<?> type;
    private final String name;
    private final Map<Class<?>, Variant> byClass = new HashMap<>();
    private final Map<String, Variant> byName = new HashMap<>();
    private final PackedNames<Variant> packedNames = new PackedNames<>();
    private final Map<Class<?>, Shape<Object>> shapes = new LinkedHashMap<>();

    // The cached result of isPlain(), or null. Racing threads may compute it twice.
    private volatile @Nullable Boolean plain;

    /** A permitted subclass of the sealed type, with its encoded name and the digest of that name. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Variant(byte[] packedName, long digest, Shape<Object> shape) {}

    /**
     * Creates the codec of a sealed type, which is unusable until {@link #complete} supplies its subclasses. The two
     * steps let a recursive subclass refer to this codec.
     */
    SumShape(Class<?> type) {
        this.type = type;
        name = type.getSimpleName();
    }

    void complete(Map<Class<?>, Shape<Object>> variants) {
        shapes.putAll(variants);
        variants.forEach((type, shape) -> {
            StoredNames names = StoredNames.of(type);
            Variant variant = new Variant(Members.packed(names.stored()), Digests.of(names.stored()), shape);
            byClass.put(type, variant);
            packedNames.add(variant.packedName(), variant);
            names.accepted().forEach(accepted -> byName.put(accepted, variant));
        });
    }

    /** Returns the shapes of the permitted classes. */
    public Map<Class<?>, Shape<Object>> variants() {
        return shapes;
    }

    /** Returns the simple name of the sealed type. */
    public String name() {
        return name;
    }

    private Variant variantOf(Object value) {
        Class<?> type = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        Variant variant = byClass.get(type);
        if (variant == null) {
            throw new NotEncodableException(
                    "",
                    "an instance of " + type.getName() + ", which " + name + " does not permit",
                    "Make the class final, or seal it too");
        }
        return variant;
    }

    @Override
    public void write(Packer out, Object value) {
        Variant variant = variantOf(value);
        out.array(2);
        out.raw(variant.packedName());
        variant.shape().write(out, value);
        out.end();
    }

    @Override
    public Object read(Unpacker in) {
        if (in.array() != 2) {
            throw MalformedValueException.mismatch(in, "name and body of a " + name + " expected");
        }
        Variant usual = packedNames.take(in);
        Object value = (usual != null ? usual : variantNamed(in)).shape().read(in);
        in.end();
        return value;
    }

    private Variant variantNamed(Unpacker in) {
        String simple = in.string();
        Variant variant = byName.get(simple);
        if (variant == null) {
            throw in.malformed(name + " does not permit " + simple + ". If it was renamed, add @Formerly(\"" + simple
                    + "\") to the new class; otherwise restore it");
        }
        return variant;
    }

    @Override
    public boolean move(Object value, Object kept) {
        return value.getClass() == kept.getClass() && variantOf(value).shape().move(value, kept);
    }

    @Override
    public long digest(Object value, int depth) {
        Variant variant = variantOf(value);
        return Digests.then(variant.digest(), variant.shape().digest(value, Digests.below(depth)));
    }

    @Override
    public boolean isPlain() {
        Boolean known = plain;
        if (known == null) {
            known = isPlain(new HashSet<>());
            plain = known;
        }
        return known;
    }

    @Override
    public boolean isPlain(Set<Shape<?>> seen) {
        return !seen.add(this) || shapes.values().stream().allMatch(shape -> shape.isPlain(seen));
    }

    @Override
    public boolean immutable(Set<Shape<?>> seen) {
        return !seen.add(this)
                || byClass.values().stream().allMatch(v -> v.shape().immutable(seen));
    }

    /** Returns the sealed type. */
    public Class<?> type() {
        return type;
    }

    /** Returns the class of a value. For an enum constant, that is the enum, even if the constant has a body. */
    public static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }
}
