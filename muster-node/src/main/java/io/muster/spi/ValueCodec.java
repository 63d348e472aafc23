package io.muster.spi;

/**
 * A codec for a type that the built-in codec does not support, such as a library class.
 *
 * <p>Implementations are loaded with {@link java.util.ServiceLoader} and may be called from any thread. Replicas
 * compare their states, so {@link #encode} must return the same bytes for equal content on every JVM. It must not
 * depend on hash iteration order or object identity.
 *
 * @param <T> the type
 */
public interface ValueCodec<T> {

    /** Returns the declared class that this codec handles. Subclasses are not matched. */
    Class<T> type();

    /**
     * Encodes a value.
     *
     * @param value never null
     */
    byte[] encode(T value);

    /**
     * Decodes a value.
     *
     * @param bytes untrusted input, which may come from a damaged file or an attacker
     */
    T decode(byte[] bytes);
}
