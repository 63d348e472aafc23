package io.muster.codec;

import java.lang.reflect.RecordComponent;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes a record by component name. Decoding calls the canonical constructor, so its validation applies. */
final class RecordShape implements Shape<Object> {
    private final String name;
    private final RemovedMembers removed;
    private final BitSet added = new BitSet();
    private Members members;
    private Access.Maker maker;

    /** Incomplete until {@link #complete}: a recursive type refers to itself. */
    RecordShape(Class<?> type) {
        name = type.getSimpleName();
        removed = new RemovedMembers(type);
        RecordComponent[] components = type.getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            added.set(i, components[i].isAnnotationPresent(Added.class));
        }
        members = new Members(name, List.of(), null);
        maker = arguments -> {
            throw new IllegalStateException(name + " is not complete");
        };
    }

    void complete(List<Members.Member> components, Access.Maker canonical) {
        members = new Members(name, components, removed, added);
        maker = canonical;
    }

    Members members() {
        return members;
    }

    Object make(@Nullable Object[] values) {
        return maker.make(values);
    }

    @Override
    public void write(Packer out, Object value) {
        members.write(out, value, null);
    }

    @Override
    public Object read(Unpacker in) {
        long position = in.position();
        @Nullable Object[] values = members.read(in, null);
        try {
            return maker.make(values);
        } catch (RuntimeException e) {
            throw new MalformedValueException(position, "rejected by the constructor of " + name + ": " + e, e);
        }
    }

    @Override
    public long digest(Object value, int depth) {
        return members.digest(value, depth);
    }

    @Override
    public boolean immutable(Set<Shape<?>> seen) {
        return !seen.add(this) || members.immutable(seen);
    }
}
