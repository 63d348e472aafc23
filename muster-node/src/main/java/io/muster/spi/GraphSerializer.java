package io.muster.spi;

import java.lang.reflect.Field;

/** Saves state fields marked {@link io.muster.ObjectGraph}. It is loaded with {@link java.util.ServiceLoader}. */
public interface GraphSerializer {
    /**
     * Creates the codec of one field, at deployment.
     *
     * @param field a field with the annotation
     * @return its codec
     * @throws IllegalArgumentException if the field's type cannot be saved; the message gives the reason
     * @throws UnsupportedOperationException if this JVM denies what the serializer needs
     */
    Codec codec(Field field);

    /** Encodes the value of one field. It may be called from any thread, while the value does not change. */
    interface Codec {
        /**
         * Encodes a graph. Equal graphs may give different bytes.
         *
         * @param root the field's value
         * @return bytes that another JVM can decode
         */
        byte[] encode(Object root);

        /**
         * Decodes a graph, or throws an exception that names the class that prevents it.
         *
         * @param bytes from {@link #encode}, perhaps of another build
         * @return a new graph
         */
        Object decode(byte[] bytes);

        /**
         * Computes the hash that replicas compare to detect a difference in this field.
         *
         * @param root the field's value
         * @return the same number on every JVM for a graph and its decoded copy
         */
        long digest(Object root);
    }
}
