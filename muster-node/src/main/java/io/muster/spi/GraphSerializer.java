package io.muster.spi;

import java.lang.reflect.Field;

/** Saves state fields marked {@link io.muster.ObjectGraph}. It is loaded with {@link java.util.ServiceLoader}. */
public interface GraphSerializer {
    /**
     * Creates the codec that saves and restores the value of a state field. Called when the application is deployed.
     *
     * @param field a field annotated with {@code ObjectGraph}
     * @return its codec
     * @throws IllegalArgumentException if the field's type cannot be saved; the message gives the reason
     * @throws UnsupportedOperationException if this JVM denies what the serializer needs
     */
    Codec codec(Field field);

    /**
     * Encodes and decodes the object graph held in one field of the replicated state. Any thread may call the codec.
     * The graph is not modified during a call.
     */
    interface Codec {
        /**
         * Encodes an object and all objects reachable from it. Equal object graphs may give different bytes.
         *
         * @param root the value of the state field to encode
         * @return bytes that another JVM can decode
         */
        byte[] encode(Object root);

        /**
         * Decodes an object graph. If a class in the graph cannot be decoded, throws an exception that names the class.
         *
         * @param bytes the output of {@link #encode}, possibly from another build of the application
         * @return a new graph
         */
        Object decode(byte[] bytes);

        /**
         * Computes a hash of the object graph in a state field. Replicas compare these hashes to detect that their
         * states have diverged.
         *
         * @param root the field's value
         * @return the same number on every JVM for a graph and its decoded copy
         */
        long digest(Object root);
    }
}
