package io.muster.service.entity;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entities of one type, from any node. An entity exists as soon as it is called. This interface is thread-safe.
 *
 * @param <T> the interface with the {@link Rpc} methods
 */
public interface Entities<T> {
    /**
     * Returns a client whose methods call an entity and wait for its reply.
     *
     * @param id the entity's id: 1 to 255 characters without control characters
     * @return the client
     * @throws IllegalArgumentException if the id is not valid
     */
    default T get(String id) {
        return ref(id).client();
    }

    /**
     * Returns a reference to an entity, for calls with options and for tells.
     *
     * @param id the entity's id
     * @return the reference
     * @throws IllegalArgumentException if the id is not valid
     */
    EntityRef<T> ref(String id);

    /**
     * Cancels a delayed message.
     *
     * @param messageId from {@link EntityRef#tell}
     * @return false if the message is not waiting for its time
     */
    boolean cancel(String messageId);

    /**
     * {@return the first 1,000 dead letters of an entity}
     *
     * @param id the entity's id
     */
    List<StoredMessage> deadLetters(String id);

    /**
     * {@return the decoded arguments of a message to this type}
     *
     * @param message the message
     */
    List<@Nullable Object> arguments(StoredMessage message);

    /**
     * Sends a persisted tell to each of many entities. They share their round trips and fsyncs, and are all
     * committed on return. They are not atomic: after a failure, repeat the call with the same key.
     *
     * @param ids the entities; with a key, an id may occur only once
     * @param key the {@linkplain EntityRef#key idempotency key} of each tell, or null
     * @param tells returns the tell for an id
     * @return the ids of the messages, in the same order
     * @throws io.muster.MusterException if a tell fails; the outcome is definite only if none was stored
     */
    default List<String> tellAll(
            Collection<String> ids, @Nullable String key, Function<String, EntityRef.Tell<T>> tells) {
        return ids.stream().map(id -> ref(id).key(key).tell(tells.apply(id))).toList();
    }
}
