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
        byte[] bytes = codec.encode(value);
        out.binary(bytes);
        if (out.readsBack()) {
            var _ = ReadBack.require(codec.type(), () -> decode(bytes));
        }
    }

    @Override
    public Object read(Unpacker in) {
        return decode(in.binary());
    }

    private Object decode(byte[] bytes) {
        try {
            return codec.decode(bytes);
        } catch (RuntimeException e) {
            return DecodingClock.retry(e, null, () -> codec.decode(bytes));
        }
    }

    @Override
    public long digest(Object value, int depth) {
        byte[] encoded = codec.encode(value);
        return value instanceof DigestedBytes digested ? digested.digestOf(encoded) : Digests.of(encoded);
    }
}
