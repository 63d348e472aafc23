package io.muster.spi;

import java.lang.reflect.Type;

/**
 * Converts the types that are stored as JSON, for an application that configures its own mapper.
 *
 * <p>An implementation is loaded with {@link java.util.ServiceLoader} and may be called from any thread. It must behave
 * alike on every node, and must read what earlier releases of the application have written.
 */
public interface JsonBinding {
    /**
     * Returns a value as JSON text.
     *
     * @param value never null
     * @param type its declared type
     * @throws Exception if the value cannot be written
     */
    String write(Object value, Type type) throws Exception;

    /**
     * Returns the value of a JSON text. The members of its objects may be in another order than they were written.
     *
     * @param json untrusted input, which may come from a damaged file or an operator
     * @param type the declared type
     * @throws Exception if the text is not a value of the type
     */
    Object read(String json, Type type) throws Exception;
}
