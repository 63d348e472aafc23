package io.muster.service.internal;

import io.muster.CommandRejectedException;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.NotEncodableException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.util.function.Supplier;

/** Encodes the application's values for collections and topics, and turns codec failures into those of the API. */
public final class UserValues {
    private UserValues() {}

    /** Returns the wrapper class of a primitive type, and any other type unchanged. */
    public static Type boxed(Type type) {
        return type instanceof Class<?> plain
                ? MethodType.methodType(plain).wrap().returnType()
                : type;
    }

    /** Returns the codec of a type, or throws {@link IllegalArgumentException} that names the value's role. */
    public static <T> TypeCodec<T> codec(Codecs codecs, Type type, String role) {
        try {
            return codecs.of(type, role);
        } catch (NotEncodableException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Runs an encoder and checks the size of its result.
     *
     * @param limit the sentence that tells the user about {@code maxBytes}
     * @throws CommandRejectedException if the value cannot be encoded or is too large
     */
    public static Bytes encode(Supplier<byte[]> encoder, String typeName, int maxBytes, String limit) {
        byte[] bytes;
        try {
            bytes = encoder.get();
        } catch (NotEncodableException e) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, String.valueOf(e.getMessage()), null);
        }
        if (bytes.length > maxBytes) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.TOO_LARGE,
                    "a " + typeName + " of " + bytes.length + " bytes: " + limit,
                    null);
        }
        return Bytes.of(bytes);
    }
}
