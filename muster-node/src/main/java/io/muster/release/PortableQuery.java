package io.muster.release;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A query that a standby can send to a replica, which runs it with {@link ApplicationCode#query}.
 *
 * @param <T> the result type
 */
public interface PortableQuery<T extends @Nullable Object> extends Supplier<T> {

    /** Returns what decides where a standby or a client runs this query. */
    default ContextUse contextUse() {
        return ContextUse.NONE;
    }

    /** Tells a query that may use its caller's context that it runs on another node, because there is no copy. */
    default void onNoCopy() {}

    /** Returns the encoded query, or null if its arguments cannot be sent. */
    byte @Nullable [] encode();

    /** Decodes the result that a replica has returned. */
    T decode(byte[] result);

    /** Returns whether the query reads state of the caller's thread, so that a replica must not forward it. */
    default boolean usesCallersThread() {
        return false;
    }

    /** Returns whether a result from another node is a failure that might not occur on the caller's thread. */
    default boolean needsCaller(T result) {
        return false;
    }
}
