/**
 * Shards: Raft groups whose leaders run the work of entities and workflows. Each of those is a {@link
 * io.muster.service.sharding.internal.ShardPart} with its own tables and commands.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.sharding.internal;

import org.jspecify.annotations.NullMarked;
