package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.DigestedBytes;
import io.muster.spi.ValueCodec;

/** Encodes a type with the application's {@link ValueCodec}, storing its bytes unchanged. */
public record ValueCodecShape(ValueCodec<Object> codec) implements Shape<Object> {

    @SuppressWarnings("unchecked")
    static Shape<Object> of(ValueCodec<?> codec) {
        return new ValueCodecShape((ValueCodec<Object>) codec);
    }

    @Override
    public void write(Packer out, Object value) {
        out.binary(codec.encode(value));
    }

    @Override
    public Object read(Unpacker in) {
        return codec.decode(in.binary());
    }

    @Override
    public long digest(Object value, int depth) {
        byte[] encoded = codec.encode(value);
        return value instanceof DigestedBytes digested ? digested.digestOf(encoded) : Digests.of(encoded);
    }
}
