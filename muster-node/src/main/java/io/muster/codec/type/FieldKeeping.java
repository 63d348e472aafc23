package io.muster.codec.type;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mark of a switch that says what becomes of the fields that its target lacks.
 *
 * @param keeps whether the objects of the state keep them
 * @param omitted the {@linkplain #key keys} of the values that are not kept nevertheless, because the build
 *     that has written them reads the same value if the field is absent. Format number 8 has added them
 */
public record FieldKeeping(boolean keeps, List<Long> omitted) {
    /** The most omitted values. An entry with them fits even the smallest limit on command size. */
    public static final int OMITTED_MAX = 32;

    /** Keeps no field. */
    public static final FieldKeeping NONE = new FieldKeeping(false, List.of());

    /** Keeps every field that it can. */
    public static final FieldKeeping ALL = new FieldKeeping(true, List.of());

    private static final ScopedValue<Load> LOAD = ScopedValue.newInstance();

    private record Load(FieldKeeping keeping, @Nullable KeptCost cost) {}

    /** Loads another release's state under this mark. {@code cost} counts what keeping all fields would take. */
    public <T> T load(@Nullable KeptCost cost, ScopedValue.CallableOp<T, IOException> load) throws IOException {
        return ScopedValue.where(LOAD, new Load(this, cost)).call(load);
    }

    /** Returns the number that stands for one encoded value of a stored member. It is part of the data format. */
    public static long key(RemovedMembers owner, String member, byte[] value) {
        return Digests.then(Digests.of(owner.qualified(member)), Digests.of(value));
    }

    /** Returns whether the load on this thread begins to keep a member that its class lacks. */
    public static boolean begins(RemovedMembers owner, String member, byte[] value, boolean empty) {
        if (!LOAD.isBound()) {
            return false;
        }
        Load load = LOAD.get();
        if (load.cost != null && empty) {
            load.cost.addEmpty(owner.type(), member, key(owner, member, value));
        } else if (load.cost != null) {
            load.cost.add(owner.type(), member, value.length);
        }
        return load.keeping.keeps && !(empty && load.keeping.omitted.contains(key(owner, member, value)));
    }

    /** Writes the omitted keys, if there are any. */
    public void writeOmitted(Packer out) {
        if (!omitted.isEmpty()) {
            out.integer(omitted.size());
            omitted.forEach(out::integer);
        }
    }

    /** Reads a mark. {@code omits} tells whether {@link #writeOmitted} has written anything. */
    public static FieldKeeping read(boolean keeps, boolean omits, Unpacker in) {
        List<Long> omitted = new ArrayList<>();
        for (int left = omits ? in.integer(1, OMITTED_MAX) : 0; left > 0; left--) {
            omitted.add(in.integer());
        }
        return new FieldKeeping(keeps, List.copyOf(omitted));
    }
}
