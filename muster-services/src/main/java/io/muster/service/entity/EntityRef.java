package io.muster.service.entity;

import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An immutable reference to one entity, with the options of a call.
 *
 * @param <T> the interface with the {@link Rpc} methods
 */
public interface EntityRef<T> {
    /**
     * A call with a result.
     *
     * @param <T> the entity's interface
     * @param <R> the result type
     * @param <E> what the method declares
     */
    interface Call<T, R extends @Nullable Object, E extends Exception> {
        /**
         * Calls a method.
         *
         * @param entity the client
         * @return the reply
         * @throws E if the method throws it
         */
        R on(T entity) throws E;
    }

    /**
     * A call whose result is not waited for.
     *
     * @param <T> the entity's interface
     */
    interface Tell<T> {
        /**
         * Calls exactly one method, which returns null, 0 or false here.
         *
         * @param entity a recorder of the call
         * @throws Exception never; it is declared so that any method can be named
         */
        void to(T entity) throws Exception;
    }

    /**
     * Returns a reference whose persisted call counts once for this entity and key, within
     * {@code muster.idempotency.window}. A repetition receives the first reply; another call with the key fails with
     * {@link IdempotencyConflictException}.
     *
     * @param key 1 to 255 bytes, or null for no key
     * @return the new reference
     * @throws IllegalArgumentException if the key is empty or too long
     */
    EntityRef<T> key(@Nullable String key);

    /**
     * {@return a reference whose persisted call is delivered after a delay}
     *
     * @param delay up to 100 years from when the call is stored; zero or less means no delay
     */
    EntityRef<T> after(Duration delay);

    /**
     * {@return a reference whose persisted call is delivered at a time, or at once if that has passed}
     *
     * @param time the log time, before the year 10000
     */
    EntityRef<T> at(Instant time);

    /**
     * {@return a reference whose calls wait this long instead of {@code muster.write.timeout}}
     *
     * @param timeout a positive duration
     */
    EntityRef<T> timeout(Duration timeout);

    /**
     * {@return a reference to another interface of the same entity, such as that of an RPC group}
     *
     * @param <U> the other interface
     * @param other its class
     */
    <U> EntityRef<U> as(Class<U> other);

    /** {@return a client whose methods call the entity with these options, and wait for its reply} */
    T client();

    /**
     * Calls the entity and waits for its reply.
     *
     * @param <R> the result type
     * @param <E> what the method declares
     * @param call calls one method
     * @return the reply
     * @throws E if the method throws it
     * @throws MusterException if there is no reply; a stored call is still delivered after the outcome UNKNOWN
     */
    default <R extends @Nullable Object, E extends Exception> R call(Call<T, R, E> call) throws E {
        return call.on(client());
    }

    /**
     * Sends a call without waiting for it to run. When this method returns, a persisted call has been committed, and a
     * best-effort call is in the entity's mailbox.
     *
     * <p>There is one exception. If an entity sends a persisted call without an {@linkplain #key idempotency key} from
     * one of its own persisted methods, the call is committed later, together with that method's result.
     *
     * @param tell calls exactly one method
     * @return the id of the message, or the empty string for a best-effort call
     */
    String tell(Tell<T> tell);
}
