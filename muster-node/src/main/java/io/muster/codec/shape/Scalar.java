package io.muster.codec.shape;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.BitSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The shape of a type that has no components.
 *
 * @param zero the value of a missing primitive; null for all reference types
 * @param constant whether its values are immutable
 */
public record Scalar<T>(
        BiConsumer<Packer, T> writer,
        Function<Unpacker, T> reader,
        ToLongFunction<T> digester,
        @Nullable T zero,
        boolean constant)
        implements Shape<T> {

    static <T> Scalar<T> of(BiConsumer<Packer, T> writer, Function<Unpacker, T> reader, ToLongFunction<T> digester) {
        return new Scalar<>(writer, reader, digester, null, true);
    }

    Scalar<T> primitive(T zeroValue) {
        return new Scalar<>(writer, reader, digester, zeroValue, true);
    }

    Scalar<T> mutable() {
        return new Scalar<>(writer, reader, digester, null, false);
    }

    @Override
    public void write(Packer out, T value) {
        writer.accept(out, value);
    }

    @Override
    public T read(Unpacker in) {
        return reader.apply(in);
    }

    @Override
    public long digest(T value, int depth) {
        return digester.applyAsLong(value);
    }

    @Override
    public boolean move(T value, T kept) {
        if (value instanceof byte[] bytes && kept instanceof byte[] into && bytes.length == into.length) {
            System.arraycopy(bytes, 0, into, 0, bytes.length);
            return true;
        }
        if (value instanceof BitSet bits && kept instanceof BitSet into) {
            into.clear();
            into.or(bits);
            return true;
        }
        return false;
    }

    @Override
    public boolean isPlain() {
        return constant;
    }

    @Override
    public boolean immutable(Set<Shape<?>> seen) {
        return constant;
    }

    @Override
    public @Nullable T missing() {
        return zero;
    }

    @Override
    public void put(Packer out, @Nullable T value) {
        if (value != null) {
            writer.accept(out, value);
        } else if (zero == null) {
            out.nil();
        } else {
            throw new NotEncodableException("", "null for a primitive", "Pass a value");
        }
    }

    @Override
    public @Nullable T take(Unpacker in) {
        if (zero == null && in.nil()) {
            return null;
        }
        return reader.apply(in);
    }
}
