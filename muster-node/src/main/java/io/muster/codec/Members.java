package io.muster.codec;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes the named members of a record, class or exception as a map, and decodes them by name. */
final class Members {
    private final String owner;
    private final Member[] list;
    private final Map<String, Integer> indexes = new HashMap<>();

    /** A member's name, accessors and shape. */
    record Member(
            String name, Packed packed, Access.Getter getter, Access.@Nullable Setter setter, Shape<Object> shape) {
        Member(String name, Access.Getter getter, Access.@Nullable Setter setter, Shape<Object> shape) {
            this(name, new Packed(Members.packed(name), Digests.of(name)), getter, setter, shape);
        }
    }

    /** The encoded form and the digest of a name. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Packed(byte[] bytes, long digest) {}

    Members(String owner, List<Member> members) {
        this.owner = owner;
        this.list = members.toArray(Member[]::new);
        for (int i = 0; i < list.length; i++) {
            indexes.put(list[i].name(), i);
        }
    }

    static byte[] packed(String name) {
        Packer out = new Packer();
        out.string(name);
        return out.toByteArray();
    }

    int count() {
        return list.length;
    }

    Member member(int index) {
        return list[index];
    }

    /**
     * Writes all parts.
     *
     * @param made an instance as its constructor makes it, if the reader will have one
     */
    void write(Packer out, Object target, @Nullable Object made) {
        out.map(list.length);
        for (Member member : list) {
            out.raw(member.packed().bytes());
            try {
                Object there = made == null ? null : member.getter().get(made);
                member.shape().put(out, member.getter().get(target), there);
            } catch (NotEncodableException e) {
                throw e.within(owner + "." + member.name());
            }
        }
        out.end();
    }

    /** Folded so that the order of members does not count: neither the JVM nor the next version promises it. */
    long digest(Object target, int depth) {
        int below = Digests.below(depth);
        long sum = list.length;
        for (Member member : list) {
            long digest = member.shape().fold(member.getter().get(target), below);
            sum += Digests.then(member.packed().digest(), digest);
        }
        return Digests.mix(sum);
    }

    boolean immutable(Set<Shape<?>> seen) {
        for (Member member : list) {
            if (!member.shape().immutable(seen)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Reads all parts that the bytes hold and skips those that we do not know.
     *
     * @param made an instance as its constructor made it, if there is one; its collections are filled
     * @return one value per member; what the bytes do not mention is as it was made, else zero, null or empty
     */
    @Nullable
    Object[] read(Unpacker in, @Nullable Object made) {
        @Nullable Object[] values = new @Nullable Object[list.length];
        boolean[] seen = new boolean[list.length];
        int pairs = in.map();
        for (int i = 0; i < pairs; i++) {
            int index = next(in, i);
            if (index < 0) {
                in.skip();
            } else if (seen[index]) {
                throw in.malformed(owner + "." + list[index].name() + " occurs twice");
            } else {
                Member member = list[index];
                seen[index] = true;
                Object present = made == null ? null : member.getter().get(made);
                values[index] = member.shape().refill(in, present);
            }
        }
        in.end();
        for (int i = 0; i < list.length; i++) {
            if (!seen[i]) {
                values[i] = made == null
                        ? list[i].shape().missing()
                        : list[i].getter().get(made);
            }
        }
        return values;
    }

    /** Gives {@code to} the parts of {@code from}; both are of one class with setters. */
    void copy(Object from, Object to) {
        for (Member member : list) {
            Access.Setter setter = member.setter();
            if (setter != null) {
                setter.set(to, member.getter().get(from));
            }
        }
    }

    /** Usually the parts stand in our own order, so comparing bytes spares us a string. */
    private int next(Unpacker in, int expected) {
        if (expected < list.length && in.skips(list[expected].packed().bytes())) {
            return expected;
        }
        return indexes.getOrDefault(in.string(), -1);
    }
}
