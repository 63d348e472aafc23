package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.PackedNames;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.SignaturePath;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes enum constants by name, so that inserting a constant does not affect the others. */
@SuppressWarnings("EnumOrdinal") // an index into our own arrays, never written
public final class EnumShape<E extends Enum<E>> implements Shape<E> {
    private final Class<E> type;
    private final Map<String, E> byName = new HashMap<>();
    private final PackedNames<E> known = new PackedNames<>();
    private final byte[][] packedNames;
    private final long[] digests;

    EnumShape(Class<E> type, ShapeBuilder builder, SignaturePath place) {
        this.type = type;
        E[] constants = type.getEnumConstants();
        packedNames = new byte[constants.length][];
        digests = new long[constants.length];
        Map<String, StoredNames> declared = new TreeMap<>();
        for (Field field : type.getDeclaredFields()) {
            if (field.isEnumConstant()) {
                declared.put(field.getName(), StoredNames.of(field.getName(), field));
            }
        }
        StoredNames.check(declared.values(), Set.of(), builder, place);
        for (E constant : constants) {
            StoredNames names = declared.getOrDefault(constant.name(), StoredNames.of(constant.name()));
            names.accepted().forEach(name -> byName.put(name, constant));
            packedNames[constant.ordinal()] = Members.packed(names.stored());
            digests[constant.ordinal()] = Digests.of(names.stored());
            known.add(packedNames[constant.ordinal()], constant);
        }
    }

    /** Returns the enum's class. */
    public Class<E> type() {
        return type;
    }

    /** Returns the constant with a current or former name, or null. */
    public @Nullable E find(String name) {
        return byName.get(name);
    }

    /** Returns the current and former names of all constants. */
    public Set<String> acceptedNames() {
        return byName.keySet();
    }

    @Override
    public void write(Packer out, E value) {
        out.raw(packedNames[value.ordinal()]);
    }

    @Override
    public E read(Unpacker in) {
        E usual = known.take(in);
        if (usual != null) {
            return usual;
        }
        String name = in.string();
        E constant = byName.get(name);
        if (constant == null) {
            throw in.malformed("no constant " + name + " in " + type.getSimpleName()
                    + ". If it was renamed, add @Formerly(\"" + name + "\") to the new constant; otherwise restore it");
        }
        return constant;
    }

    @Override
    public long digest(E value, int depth) {
        return digests[value.ordinal()];
    }

    @Override
    public boolean isPlain() {
        return true;
    }

    @Override
    public boolean immutable(Set<Shape<?>> seen) {
        return true;
    }

    /** Returns the names that decoding accepts, including former ones. */
    public List<String> names() {
        return List.copyOf(byName.keySet());
    }
}
