package io.muster.spi;

import java.nio.file.Path;

/**
 * Holds values of a node's replicated state on disk, so that they need no heap. It is a cache of the log and the
 * snapshots: it need not survive a crash, and no id is valid after a restart. Implementations are thread-safe, and an
 * interrupt does not disturb them. A failure is an unchecked exception.
 */
public interface BlobStore extends AutoCloseable {
    /** Opens stores of one kind. {@link java.util.ServiceLoader} finds the implementations. */
    interface Provider {
        /** {@return the value of {@code muster.workflow.store} that selects this provider} */
        String name();

        /**
         * Opens a store. The files of an earlier process are deleted unless it called {@link BlobStore#closeForReuse}.
         *
         * @param directory the node's data directory, which is locked
         * @return the store
         */
        BlobStore open(Path directory);
    }

    /**
     * Stores a value and returns the id with which to read it.
     *
     * @param group the name of the Raft group that owns the value; a group's values are mostly read in the order in
     *     which they were stored
     * @param value the bytes, which the caller does not change afterwards
     * @return an id that no other value of the group has had
     */
    long put(String group, byte[] value);

    /**
     * Stores a value, or reuses an identical value that was stored before the node restarted. Each old value is reused
     * at most once.
     *
     * @param group the name of the Raft group that owns the value
     * @param digest a hash that identifies the value
     * @param value the bytes, which the caller does not change afterwards
     * @return an id that no other value of the group has
     */
    default long putOrClaim(String group, long digest, byte[] value) {
        return put(group, value);
    }

    /**
     * Removes a group's values that were stored before the node restarted and that {@link #putOrClaim} has not reused.
     *
     * @param group the name of the Raft group that owns the values
     */
    default void freeUnclaimed(String group) {}

    /**
     * Closes the store. Unlike {@code close}, this may leave the stored values on disk so that the node can reuse them
     * after a restart.
     */
    default void closeForReuse() {
        close();
    }

    /**
     * Reads a value from the store.
     *
     * @param group the name of the Raft group that owns the value
     * @param id the id under which the value is stored; the value must not have been removed
     * @return the bytes, which the caller must not change
     */
    byte[] get(String group, long id);

    /**
     * Removes a value from the store.
     *
     * @param group the name of the Raft group that owns the value
     * @param id the id under which the value is stored
     */
    void free(String group, long id);

    /** Closes the store and deletes its files. */
    @Override
    void close();
}
