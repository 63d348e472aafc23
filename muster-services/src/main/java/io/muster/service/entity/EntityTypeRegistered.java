package io.muster.service.entity;

/**
 * The event that this node can call and run a type of entities. With CDI, it is fired once for each type.
 *
 * @param type the definition, with the attributes that the configuration has set
 */
public record EntityTypeRegistered(EntityType<?> type) {}
