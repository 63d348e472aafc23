package io.muster.codec.shape;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.SignaturePath;
import io.muster.spi.GraphSerializer;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Field;
import java.util.ServiceLoader;

/** Encodes an {@link io.muster.ObjectGraph} field as the output of its serializer, split into an array of chunks. */
public record GraphShape(GraphSerializer.Codec codec) implements Shape<Object> {
    /**
     * The size, in bytes, of the chunks into which a serialized object graph is split. It is split because one encoded
     * byte array is limited to {@link Packer#BYTES_MAX}.
     */
    private static final int CHUNK = 1 << 20;

    /**
     * Returns the encoder of an {@code @ObjectGraph} field. If no serializer is installed or it rejects the field,
     * reports the problem to the builder and returns a placeholder that must not be used.
     */
    public static Shape<Object> of(Field field, SignaturePath place, ShapeBuilder builder) {
        GraphSerializer serializer =
                ServiceLoader.load(GraphSerializer.class).findFirst().orElse(null);
        if (serializer == null) {
            return refused(
                    "@ObjectGraph needs a serializer",
                    "Add the dependency io.muster:muster-serializer-eclipse",
                    place,
                    builder);
        }
        try {
            return new GraphShape(serializer.codec(field));
        } catch (IllegalArgumentException e) {
            return refused(String.valueOf(e.getMessage()), "Use another type", place, builder);
        } catch (UnsupportedOperationException e) {
            String advice = "Start the JVM with --sun-misc-unsafe-memory-access=allow, or remove the annotation";
            return refused(String.valueOf(e.getMessage()), advice, place, builder);
        }
    }

    private static Shape<Object> refused(String reason, String advice, SignaturePath place, ShapeBuilder builder) {
        builder.problem(CodecProblem.Kind.NOT_ENCODABLE, place, reason, advice);
        return builder.shape(byte[].class, null, place.path());
    }

    @Override
    public void write(Packer out, Object value) {
        byte[] bytes = codec.encode(value);
        out.array(Math.ceilDiv(bytes.length, CHUNK));
        for (long at = 0; at < bytes.length; at += CHUNK) {
            out.binary(bytes, (int) at, (int) Math.min(CHUNK, bytes.length - at));
        }
        out.end();
    }

    @Override
    public Object read(Unpacker in) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int chunks = in.array(); chunks > 0; chunks--) {
            bytes.writeBytes(in.binary());
        }
        in.end();
        return codec.decode(bytes.toByteArray());
    }

    @Override
    public long digest(Object value, int depth) {
        return codec.digest(value);
    }
}
