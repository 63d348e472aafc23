package io.muster.question;

import io.muster.codec.TypeCodec;
import io.muster.json.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;

/**
 * The codec of a question or of an answer. Its bytes pass between releases, so they must not change.
 *
 * @param <T> the type of the value
 */
public record Body<T>(Function<T, byte[]> encoder, Function<byte[], T> decoder) {
    /** No bytes. */
    public static final Body<Empty> EMPTY = new Body<>(_ -> new byte[0], _ -> Empty.VALUE);

    /** The bytes themselves. */
    public static final Body<byte[]> BYTES = new Body<>(bytes -> bytes, bytes -> bytes);

    /** One zero byte for true, and no bytes for false. */
    public static final Body<Boolean> FLAG = new Body<>(flag -> new byte[flag ? 1 : 0], bytes -> bytes.length > 0);

    /** Text in UTF-8. */
    public static final Body<String> TEXT = new Body<>(
            text -> text.getBytes(StandardCharsets.UTF_8), bytes -> new String(bytes, StandardCharsets.UTF_8));

    /** Eight bytes, the most significant first. */
    public static final Body<Long> LONG = new Body<>(
            number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array(),
            bytes -> ByteBuffer.wrap(bytes).getLong());

    /** Returns the body that holds a value in MessagePack. */
    public static <T> Body<T> of(TypeCodec<T> codec) {
        return new Body<>(codec::encode, bytes -> Objects.requireNonNull(codec.decode(bytes)));
    }

    /** Returns the body that holds a record as JSON text. */
    public static <T> Body<T> json(Class<T> type) {
        return new Body<>(
                value -> TEXT.encode(Json.write(value)), bytes -> Json.as(Json.parse(TEXT.decode(bytes)), type));
    }

    /** Returns the bytes of a value. */
    public byte[] encode(T value) {
        return encoder.apply(value);
    }

    /** Returns the value of some bytes, or throws an unchecked exception if they are malformed. */
    public T decode(byte[] bytes) {
        return decoder.apply(bytes);
    }
}
