package io.muster.service.entity;

import java.util.Optional;

/**
 * Picks the shard group of an entity from its id, for example to run a tenant's entities in its region. With CDI, one
 * bean of this type serves all entity types.
 *
 * <p>The result for an id must be the same on every node and at all times, because an entity's state and messages stay
 * in the group in which they were stored. Implementations are thread-safe and do not block.
 */
@FunctionalInterface
public interface ShardGroupResolver {
    /** Leaves every entity in the shard group of its type. */
    ShardGroupResolver NONE = (_, _) -> Optional.empty();

    /**
     * {@return the name of an entity's shard group, or empty for the group of its type}
     *
     * @param type the name of the entity's type
     * @param id the entity's id
     */
    Optional<String> shardGroup(String type, String id);
}
