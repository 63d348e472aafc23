package io.muster.service.entity;

/**
 * The size of the state that an entity has saved.
 *
 * @param type the name of the entity type
 * @param entityId the id of the entity
 * @param shard the name of the shard that holds the state
 * @param bytes the encoded size of the state
 */
public record SavedState(String type, String entityId, String shard, int bytes) {}
