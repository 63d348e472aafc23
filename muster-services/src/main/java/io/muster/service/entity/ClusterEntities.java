package io.muster.service.entity;

import io.muster.DeploymentRejectedException;
import io.muster.ServiceException;
import java.util.List;
import java.util.function.Consumer;

/** The entity types of this node, and the stored messages of all types. This interface is thread-safe. */
public interface ClusterEntities {
    /**
     * Registers a type. Register the same types on all nodes: stored calls wait while their leader lacks the type.
     *
     * @param <T> the type's interface
     * @param type the definition
     * @return its entities
     * @throws DeploymentRejectedException if an interface is not valid or the name is taken; it lists all problems
     */
    <T> Entities<T> register(EntityType<T> type);

    /**
     * Returns the entities of a registered type.
     *
     * @param <T> one of the type's interfaces
     * @param name the name of the type
     * @param api the class of that interface
     * @return the entities
     * @throws ServiceException if this node has no such type, or the type lacks the interface
     */
    <T> Entities<T> of(String name, Class<T> api);

    /**
     * Returns the entities of the only registered type that has an interface.
     *
     * @param <T> the interface
     * @param api its class
     * @return the entities
     * @throws ServiceException if no type has the interface, or several do
     */
    <T> Entities<T> of(Class<T> api);

    /**
     * Returns a page of stored messages, by shard and then by id.
     *
     * @param state the state of the messages, such as {@link StoredMessage.State#DEAD}
     * @param after the id of the last message of the previous page, or the empty string
     * @param limit 1 to 1,000
     * @return the page, which is shorter than the limit only at the end
     * @throws IllegalArgumentException if the limit or the id is not valid
     */
    List<StoredMessage> messages(StoredMessage.State state, String after, int limit);

    /**
     * Puts a dead letter at the end of its entity's inbox, and resets its count of failed deliveries.
     *
     * @param messageId its id
     * @return false if there is no such dead letter
     */
    boolean requeue(String messageId);

    /**
     * Removes a stored message in any state. If it is running, its reply, state and tells are discarded.
     *
     * @param messageId its id
     * @return false if there is no such message
     */
    boolean drop(String messageId);

    /**
     * Removes a stored message only if it is in a state, such as a dead letter that has not been requeued meanwhile.
     *
     * @param messageId its id
     * @param state the state that it must be in
     * @return false if there is no such message in this state
     */
    boolean drop(String messageId, StoredMessage.State state);

    /**
     * Returns the largest saved states of all types, the largest first.
     *
     * @param shard the name of one shard, such as {@code muster-shard-3}, or the empty string for all
     * @param limit 1 to 1,000
     * @return the states
     * @throws IllegalArgumentException if the limit or the shard is not valid
     */
    List<SavedState> largestStates(String shard, int limit);

    /**
     * Deletes the saved state of an entity without running its code. This also works in a full shard, and for a type
     * that the application no longer has. The next call gets a new instance.
     *
     * @param type the name of the entity type
     * @param id the id of the entity
     * @return false if the entity has no saved state
     * @throws ServiceException if a stored call of the entity is due or running
     */
    boolean deleteState(String type, String id);

    /**
     * Reports each type of this node once: the registered ones now, and later ones on the thread that registers them.
     *
     * @param listener the listener, whose failures are logged
     * @return a handle that removes the listener
     */
    AutoCloseable onRegistration(Consumer<EntityTypeRegistered> listener);
}
