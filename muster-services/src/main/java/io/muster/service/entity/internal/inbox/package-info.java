/**
 * The replicated state of entities in a shard: their inboxes, saved states and replies.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.entity.internal.inbox;

import org.jspecify.annotations.NullMarked;
