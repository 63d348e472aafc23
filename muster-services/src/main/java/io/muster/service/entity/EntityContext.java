package io.muster.service.entity;

import java.sql.Connection;
import java.util.Optional;

/** The entity whose method runs on the current thread. All methods throw {@link IllegalStateException} elsewhere. */
public interface EntityContext {
    /** {@return the name of the entity's type} */
    String type();

    /** {@return the entity's id} */
    String id();

    /** {@return a fencing token that is larger whenever the entity's shard has a new leader} */
    long token();

    /** {@return the id of the persisted call, the same in all deliveries; the empty string in other calls} */
    String messageId();

    /** {@return one more than the number of failed deliveries of this call} */
    int delivery();

    /**
     * {@return the saved state, including what this call has saved}
     *
     * @param <S> the type of the state
     * @param type the class that it was saved as
     */
    <S> Optional<S> state(Class<S> type);

    /**
     * Replaces the state when the method returns normally. Only persisted methods with a concurrency of 1 can save.
     *
     * @param state a value of at most 256 KiB whose class is not generic, such as a record
     */
    void save(Object state);

    /**
     * Like {@link #save(Object)}, for a state that is read as a sealed supertype.
     *
     * @param <S> the type of the state
     * @param type its class
     * @param state the value
     */
    <S> void save(Class<S> type, S state);

    /** Removes the state when the method returns normally. */
    void clear();

    /** {@return the connection of a method with {@code sql = true}, which Muster commits and closes} */
    Connection connection();

    /**
     * Returns a reference to this entity, for tells to itself. A call that waits is refused as a cycle.
     *
     * @param <T> the interface
     * @param api one of the entity's interfaces
     * @return a reference that stays valid after this call
     */
    <T> EntityRef<T> self(Class<T> api);

    /** {@return the name of the entity's shard, such as {@code muster-shard-3}} */
    String shard();

    /**
     * Returns whether a long method should stop: its shard is moving, its node is stopping, its stored message was
     * dropped, or the timeout of its best-effort call has passed. A persisted method that then throws {@link
     * java.util.concurrent.CancellationException} is delivered again, unless it was dropped, and that counts as no
     * failure. A method that returns has completed its call.
     *
     * @return true from that time on
     */
    boolean cancelRequested();
}
